package dev.pando.internal.loop;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The one thread that wakes the loops of any number of {@link LoopPool}s when their timers are due. A loop keeps its
 * own timers and sets one {@link Alarm} here, for the earliest. The thread runs no loop's tasks. Thread-safe.
 */
public final class LoopTimer implements AutoCloseable {
    /** Alarms at least this far ahead are rounded up to {@link #GRANULE_NANOS}, so that many share one wake-up. */
    private static final long COARSE_FROM_NANOS = 16_000_000;

    private static final long GRANULE_NANOS = 1 << 20;

    private static final Comparator<Alarm> EARLIEST_FIRST = (a, b) -> {
        int byTime = Long.signum(a.atNanos - b.atNanos);
        return byTime != 0 ? byTime : Long.compare(a.order, b.order);
    };

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition firstChanged = lock.newCondition();

    // Guarded by lock.
    private final TreeSet<Alarm> alarms = new TreeSet<>(EARLIEST_FIRST);
    private long nextOrder;
    private boolean closed;

    /** @param name the name of the thread */
    public LoopTimer(String name, ThreadFactory threads) {
        startThread(name, threads, this::run);
    }

    static void startThread(String name, ThreadFactory threads, Runnable task) {
        Thread thread = threads.newThread(task);
        if (thread == null) { // which the interface allows
            throw new IllegalStateException("The configured thread factory returned null for " + name + ".");
        }
        thread.setName(name);
        thread.start();
    }

    /** The clock of alarms and pooled loops. */
    static long nanoTime() {
        return System.nanoTime();
    }

    /** @param task runs on the timer's thread each time that the alarm goes off; must not block */
    Alarm newAlarm(Runnable task) {
        return new Alarm(task);
    }

    /** Returns how many alarms are set. */
    int size() {
        lock.lock();
        try {
            return alarms.size();
        } finally {
            lock.unlock();
        }
    }

    /** Drops all alarms and lets the thread end. Does not wait for it. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            alarms.clear();
            firstChanged.signal();
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        while (runNext()) {
            // No variable here refers to the last alarm, which would keep a closed loop from being collected.
        }
    }

    private boolean runNext() {
        Alarm due = awaitDue();
        if (due == null) {
            return false;
        }
        try {
            due.task.run();
        } catch (RuntimeException | Error e) { // every other loop depends on this thread
            LoggerFactory.getLogger(LoopTimer.class).error("An event loop could not be woken for its timer.", e);
        }
        return true;
    }

    /** Returns null once the timer is closed. */
    private @Nullable Alarm awaitDue() {
        lock.lock();
        try {
            while (!closed) {
                long leftNanos = alarms.isEmpty() ? Long.MAX_VALUE : alarms.first().atNanos - nanoTime();
                if (leftNanos <= 0) {
                    Alarm due = alarms.first();
                    due.unset();
                    return due;
                }
                try {
                    long unused = firstChanged.awaitNanos(leftNanos);
                } catch (InterruptedException e) {
                    // The timer ends by being closed, so it ignores interrupts.
                }
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * A reusable wake-up call. It may go off earlier than last requested, so its task checks what is due and sets the
     * alarm again. The owner calls it under a lock that the task also takes.
     */
    final class Alarm {
        private final Runnable task;

        // Changed only under the timer's lock.
        private long atNanos;
        private long order;
        private volatile boolean isSet;

        private Alarm(Runnable task) {
            this.task = task;
        }

        /** Sets the alarm, unless it is already set for that time or an earlier one. */
        void setNoLaterThan(long dueNanos) {
            long nanos = dueNanos - nanoTime() < COARSE_FROM_NANOS ? dueNanos : dueNanos | (GRANULE_NANOS - 1);
            if (isSet && atNanos - nanos <= 0) {
                return;
            }
            lock.lock();
            try {
                if (!closed) {
                    unset();
                    atNanos = nanos;
                    order = nextOrder++;
                    isSet = true;
                    alarms.add(this);
                    if (alarms.first() == this) {
                        firstChanged.signal();
                    }
                }
            } finally {
                lock.unlock();
            }
        }

        void cancel() {
            lock.lock();
            try {
                unset();
            } finally {
                lock.unlock();
            }
        }

        private void unset() {
            if (isSet) {
                alarms.remove(this);
                isSet = false;
            }
        }
    }
}
