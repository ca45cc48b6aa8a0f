package dev.pando.runtime.read;

/**
 * Tracks the leader lease: the period during which no other member can be leader (§6.4.1). A follower that acknowledges
 * a ReadIndex round of heartbeats grants no vote for one election timeout on its own clock. Each round that a quorum
 * acknowledges therefore extends the lease by that time, measured from the start of the round. Clock rates may differ
 * by up to 10%. This class reads no clock: callers pass in the monotonic time. Runs on the node's event loop.
 *
 * <p>Heartbeats do not renew the lease, because a lease delays failover. From the start of a lease's round until a
 * quorum confirms it, no request is marked lease-free, so that quorum withholds its votes whatever it suspects.
 */
final class LeaderLease {
    private final int electionTicks;
    private long durationNanos;

    /** Where the lease applies; term 0 before the first grant. */
    private Scope grantedScope = new Scope(0, 0);

    private long expiryNanos;

    /**
     * A term and a configuration. A lease ends with its configuration, because a quorum of a later one need not include
     * a member that granted the lease.
     */
    record Scope(long term, long configurationIndex) {}

    LeaderLease(int electionTicks, int tickMs) {
        this.electionTicks = electionTicks;
        limitTo(tickMs);
    }

    /**
     * Limits later extensions to the election timeout of a member with this tick length. The lease is one tick shorter
     * than that timeout, because a follower's first tick may come just after it heard from the leader. A further 10% is
     * deducted for clock drift.
     */
    void limitTo(int tickMs) {
        durationNanos = (electionTicks - 1) * (tickMs * 1_000_000L) / 10 * 9;
    }

    /** Extends the lease after a quorum confirmed leadership in a round that started in the given scope and at that time. */
    void extend(Scope roundScope, long roundStartNanos) {
        long expiry = roundStartNanos + durationNanos;
        if (!roundScope.equals(grantedScope) || expiry - expiryNanos > 0) {
            grantedScope = roundScope;
            expiryNanos = expiry;
        }
    }

    boolean isValid(Scope scope, long nowNanos) {
        return scope.equals(grantedScope) && expiryNanos - nowNanos > 0;
    }

    /** Whether more than half of the lease has elapsed, so that it should be renewed. */
    boolean needsRenewal(long nowNanos) {
        return expiryNanos - nowNanos < durationNanos / 2;
    }
}
