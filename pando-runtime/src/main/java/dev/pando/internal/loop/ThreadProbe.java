package dev.pando.internal.loop;

import java.util.List;

/** Observes the thread that runs a loop's task. The simulator has no threads, and supplies its own. Thread-safe. */
public interface ThreadProbe {
    /** Returns false once the thread has ended, which it does after returning from an abandoned task. */
    boolean isAlive();

    /** Returns whether the thread has used a CPU since the previous call, or since this probe was created. */
    boolean sampleCpu(long elapsedNanos);

    List<StackTraceElement> stack();
}
