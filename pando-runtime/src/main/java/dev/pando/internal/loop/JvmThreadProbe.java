package dev.pando.internal.loop;

import java.lang.management.ManagementFactory;
import java.util.List;

/** Observes a real thread. Thread-safe. */
final class JvmThreadProbe implements ThreadProbe {
    /** A thread counts as busy if it ran for at least 1/25 of the elapsed time. A thread that polls runs for less. */
    private static final int BUSY_DIVISOR = 25;

    private static final long UNKNOWN = -1;

    private final Thread thread;
    private long sampledCpuNanos;

    JvmThreadProbe(Thread thread) {
        this.thread = thread;
        this.sampledCpuNanos = cpuNanos(thread);
    }

    @Override
    public boolean isAlive() {
        return thread.isAlive();
    }

    @Override
    public synchronized boolean sampleCpu(long elapsedNanos) {
        long beforeNanos = sampledCpuNanos;
        sampledCpuNanos = cpuNanos(thread);
        if (sampledCpuNanos == UNKNOWN || beforeNanos == UNKNOWN) {
            return isRunningJavaCode();
        }
        return sampledCpuNanos - beforeNanos >= elapsedNanos / BUSY_DIVISOR;
    }

    /** A thread that waits for a socket is runnable too, but in a native method. */
    private boolean isRunningJavaCode() {
        List<StackTraceElement> stack = stack();
        return thread.getState() == Thread.State.RUNNABLE
                && !stack.isEmpty()
                && !stack.get(0).isNativeMethod();
    }

    /** The time is unknown for a virtual thread, and in a runtime image without {@code java.management}. */
    private static long cpuNanos(Thread thread) {
        try {
            return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
        } catch (UnsupportedOperationException | LinkageError e) {
            return UNKNOWN;
        }
    }

    @Override
    public List<StackTraceElement> stack() {
        return List.of(thread.getStackTrace());
    }
}
