package dev.pando.jdbc.internal.connection;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the lock for the transaction that is running a statement on the member's writing connection. SQLite reports
 * progress only between its instructions, and one of them can drop a whole table or sort an index. Thread-safe.
 */
final class Heartbeat {
    private static final int BEATS_PER_LEASE = 4;

    /** A statement that shows no progress for so long may wait for a failed disk, and must not block all writers. */
    private static final int MAX_LEASES_WITHOUT_PROGRESS = 12;

    private final DriverEnvironment environment;
    private final long intervalNanos;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicInteger beatsLeft = new AtomicInteger();

    /** Keeps the running transaction's lock; null between statements. */
    private volatile @Nullable Runnable touch;

    Heartbeat(DriverEnvironment environment, long leaseNanos) {
        this.environment = environment;
        this.intervalNanos = Math.max(1, leaseNanos / BEATS_PER_LEASE);
    }

    /** Called by the thread that has the writing connection. */
    void start(Runnable keepLock) {
        noteProgress();
        touch = keepLock;
        schedule();
    }

    void noteProgress() {
        beatsLeft.set(BEATS_PER_LEASE * MAX_LEASES_WITHOUT_PROGRESS);
    }

    void stop() {
        touch = null;
    }

    private void schedule() {
        boolean wasScheduled = isScheduled.getAndSet(true);
        if (!wasScheduled) {
            environment.schedule(intervalNanos, this::beat);
        }
    }

    private void beat() {
        isScheduled.set(false);
        Runnable current = touch;
        if (current == null) {
            return;
        }
        int left = beatsLeft.getAndUpdate(beats -> Math.max(0, beats - 1));
        if (left > 0) {
            current.run();
        }
        schedule();
    }
}
