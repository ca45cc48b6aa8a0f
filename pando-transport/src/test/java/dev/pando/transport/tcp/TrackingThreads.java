package dev.pando.transport.tcp;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** A thread factory that tracks its threads. */
final class TrackingThreads implements ThreadFactory {
    private final Collection<Thread> made = new ConcurrentLinkedQueue<>();
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicInteger peakRunning = new AtomicInteger();

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(() -> {
            peakRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
            try {
                task.run();
            } finally {
                running.decrementAndGet();
            }
        });
        thread.setDaemon(true);
        made.add(thread);
        return thread;
    }

    List<Thread> alive() {
        return made.stream().filter(Thread::isAlive).toList();
    }

    int made() {
        return made.size();
    }

    /** Returns the peak number of running threads. */
    int peakRunning() {
        return peakRunning.get();
    }
}
