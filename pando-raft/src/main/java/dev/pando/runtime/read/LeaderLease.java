package dev.pando.runtime.read;

/**
 * Tracks the leader lease: the period during which no other member can be leader (§6.4.1). A follower that acknowledges
 * a ReadIndex round of heartbeats grants no vote for one election timeout on its own clock. Each round that a quorum
 * acknowledges therefore extends the lease by that time, measured from the start of the round. Clock rates may differ
 * by up to 10%. This class reads no clock: callers pass in the monotonic time. Runs on the node's event loop.
 */
final class LeaderLease {
    private final long durationNanos;

    /** The term in which the lease was granted; 0 before the first grant. */
    private long grantedTerm;

    private long expiryNanos;

    /**
     * The lease is one tick shorter than the election timeout, because a follower's first tick may come just after it
     * heard from the leader. A further 10% is deducted for clock drift.
     */
    LeaderLease(int electionTicks, int tickMs) {
        durationNanos = (electionTicks - 1) * (tickMs * 1_000_000L) / 10 * 9;
    }

    /** Extends the lease after a quorum confirmed leadership in a round that started at the given term and time. */
    void extend(long roundTerm, long roundStartNanos) {
        long expiry = roundStartNanos + durationNanos;
        if (roundTerm != grantedTerm || expiry - expiryNanos > 0) {
            grantedTerm = roundTerm;
            expiryNanos = expiry;
        }
    }

    boolean isValid(long term, long nowNanos) {
        return term == grantedTerm && expiryNanos - nowNanos > 0;
    }

    /** Whether more than half of the lease has elapsed, so that it should be renewed. */
    boolean needsRenewal(long nowNanos) {
        return expiryNanos - nowNanos < durationNanos / 2;
    }
}
