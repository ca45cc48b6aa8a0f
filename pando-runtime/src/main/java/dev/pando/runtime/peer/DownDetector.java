package dev.pando.runtime.peer;

import java.util.concurrent.TimeUnit;

/**
 * Decides from failed connection attempts whether a member's process has ended. Wrongly suspecting a leader costs only
 * a pre-vote, but this verdict takes a lock from its holder, so it needs more evidence. Runs on the node's loop.
 */
final class DownDetector {
    /** A proxy that restarts may reject one attempt. */
    private static final int MIN_REJECTIONS = 2;

    /** An attempt that fails later than this may have timed out, as it does if the process is only paused. */
    private static final long MAX_REJECTION_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The attempts that were rejected since the member was last connected, up to {@link #MIN_REJECTIONS}. */
    private int rejections;

    /** This member's term at the last rejection. */
    private long rejectedTerm;

    /** Called when a connection opens, in either direction. */
    void onConnected() {
        rejections = 0;
    }

    /** Called when an attempt has found no running member, and the member has no connection to this one either. */
    void onFailedAttempt(long durationNanos, long term) {
        if (durationNanos < MAX_REJECTION_NANOS) {
            rejections = Math.min(rejections + 1, MIN_REJECTIONS);
            rejectedTerm = term;
        }
    }

    /** Rejections in an earlier term do not suffice, because they may come from a partition that has healed since. */
    boolean isDownIn(long term) {
        return rejections == MIN_REJECTIONS && rejectedTerm == term;
    }

    /** Returns whether one more rejection would show that the member is still down. */
    boolean wasDownBefore(long term) {
        return rejections == MIN_REJECTIONS && rejectedTerm != term;
    }
}
