package dev.pando.runtime.metrics;

/**
 * Decides whether a member has caught up with its cluster. Lag is measured in time, because the number of entries in
 * flight grows with the load. A member falls behind when it has not applied what was committed a limit ago, and has
 * caught up again when it trails by at most half of that, so the result does not flap. A new tracker starts behind.
 * Runs on the node's loop.
 */
public final class CatchUpTracker {
    private final long maxLagNanos;
    private boolean isBehind = true;

    /** The index whose application is being timed, and when it was known to be committed. */
    private long timedIndex = Long.MAX_VALUE;

    private long timedSinceNanos;

    /** The commit index at the last update. */
    private long commitIndex = Long.MAX_VALUE;

    public CatchUpTracker(long maxLagNanos) {
        this.maxLagNanos = maxLagNanos;
    }

    /** Marks the member as behind, because it cannot know how much it is missing. */
    public void reset() {
        isBehind = true;
        timedIndex = Long.MAX_VALUE;
        commitIndex = Long.MAX_VALUE;
    }

    /** Makes the lag count from now, unless the member is behind already. */
    public void excuseLag(long nowNanos) {
        if (!isBehind) {
            timedSinceNanos = nowNanos;
        }
    }

    /** @param committed the cluster's commit index, as far as this member knows */
    public void update(long applied, long committed, long nowNanos) {
        long lagNanos = nowNanos - timedSinceNanos;
        if (applied >= Math.min(commitIndex, committed) || (applied >= timedIndex && lagNanos <= maxLagNanos / 2)) {
            isBehind = false;
        } else if (applied < timedIndex && lagNanos > maxLagNanos) {
            isBehind = true;
        }
        if (applied >= timedIndex || committed < timedIndex || applied >= committed) {
            timedIndex = committed;
            timedSinceNanos = nowNanos;
        }
        commitIndex = committed;
    }

    /** Returns the index that the member must apply to have caught up; 0 if it has. */
    public long requiredIndex() {
        return isBehind ? commitIndex : 0;
    }
}
