package dev.pando.jdbc.internal.connection;

import java.time.Duration;

/** One place of this member in the queue of the replicated lock, from its request until it leaves. Thread-safe. */
final class Ticket {
    private static final int RENEWALS_PER_LEASE = 3;

    private final long leaseNanos;

    /** Whether the member has applied the request. Until then, the applied lock may show an earlier place. */
    private volatile boolean isApplied;

    /** When the latest command was sent that renews the lease. */
    private volatile long renewedNanos;

    /** Until when no other member can take the lock, by the commands that the leader has confirmed. */
    private volatile long certainUntilNanos;

    /** When the member began to use the lock. */
    private volatile long turnNanos;

    Ticket(Duration lease, long sentNanos) {
        leaseNanos = lease.toNanos();
        renewedNanos = sentNanos;
        certainUntilNanos = sentNanos;
        turnNanos = sentNanos;
    }

    boolean isApplied() {
        return isApplied;
    }

    /** The leader counts a lease from a later moment than this. Half of it is left as a margin for the clocks. */
    void confirm(long sentNanos) {
        certainUntilNanos = sentNanos + leaseNanos / 2;
        isApplied = true;
    }

    boolean isWithinLease() {
        return certainUntilNanos - System.nanoTime() > 0;
    }

    boolean needsRenewal(long nowNanos) {
        return nowNanos - renewedNanos > leaseNanos / RENEWALS_PER_LEASE;
    }

    void noteRenewal(long sentNanos) {
        renewedNanos = sentNanos;
    }

    void beginTurn() {
        turnNanos = System.nanoTime();
    }

    long turnLengthNanos() {
        return System.nanoTime() - turnNanos;
    }
}
