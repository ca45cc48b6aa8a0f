package dev.pando.internal.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** The timers of one event loop, earliest first. Guarded by the loop's lock, which only a cancellation takes itself. */
final class TimerQueue {
    /** More than a century, yet short enough that the difference of two due times does not overflow. */
    private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 2;

    /** Removing a timer searches the queue, so a longer queue drops its cancelled timers in batches. */
    private static final int MAX_SEARCH = 64;

    private final Lock lock;
    private final PriorityQueue<ScheduledTask> timers = new PriorityQueue<>(1);
    private long nextOrder;

    /** At least as many as the cancelled timers that are still queued. */
    private int cancellations;

    TimerQueue(Lock lock) {
        this.lock = lock;
    }

    /** Returns a timer that is not queued yet. */
    ScheduledTask create(long nowNanos, long delayNanos, Runnable task) {
        return new ScheduledTask(nowNanos + Math.min(Math.max(0, delayNanos), MAX_DELAY_NANOS), nextOrder++, task);
    }

    void add(ScheduledTask timer) {
        timers.add(timer);
    }

    @Nullable ScheduledTask first() {
        return timers.peek();
    }

    /** Reads the loop's clock only if there is a timer. */
    boolean hasDue(EventLoop loop) {
        ScheduledTask first = timers.peek();
        return first != null && first.atNanos - loop.nanoTime() <= 0;
    }

    /** Removes and returns the due timers, earliest first. */
    List<ScheduledTask> removeDue(EventLoop loop) {
        List<ScheduledTask> due = new ArrayList<>();
        while (hasDue(loop)) {
            due.add(timers.remove());
        }
        return due;
    }

    void clear() {
        timers.clear();
    }

    final class ScheduledTask implements EventLoop.Timer, Runnable, Comparable<ScheduledTask> {
        final long atNanos;
        private final long order;
        private final Runnable task;
        private volatile boolean cancelled;

        private ScheduledTask(long atNanos, long order, Runnable task) {
            this.atNanos = atNanos;
            this.order = order;
            this.task = task;
        }

        @Override
        public void run() {
            if (!cancelled) {
                task.run();
            }
        }

        @Override
        public void cancel() {
            cancelled = true;
            lock.lock();
            try {
                if (timers.size() <= MAX_SEARCH && cancellations == 0) {
                    timers.remove(this);
                } else if (++cancellations > timers.size() / 4) {
                    timers.removeIf(timer -> timer.cancelled);
                    cancellations = 0;
                }
            } finally {
                lock.unlock();
            }
        }

        @Override
        public int compareTo(ScheduledTask other) {
            int byTime = Long.signum(atNanos - other.atNanos);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }

        @Override
        public boolean equals(Object other) {
            return this == other;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(order);
        }
    }
}
