package dev.pando.runtime.env;

import dev.pando.internal.loop.ThreadProbe;
import java.util.ArrayList;
import java.util.List;

/** Counts the threads of a process that hold abandoned handlers, including those of closed members. Thread-safe. */
public final class AbandonedThreads {
    private static final int MAX_THREADS = 256;

    private final List<ThreadProbe> threads = new ArrayList<>();

    public synchronized boolean isFull() {
        threads.removeIf(thread -> !thread.isAlive());
        return threads.size() >= MAX_THREADS;
    }

    public synchronized void add(ThreadProbe thread) {
        threads.add(thread);
    }
}
