package dev.pando.runtime.snapshot;

import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member to fetch a snapshot from: first the member that the leader suggests, which may have no snapshot,
 * and then the leader itself. Each member serves its own file, so a partial copy can only be completed from the same
 * member. A member that has sent part of a snapshot therefore stays the source until it is abandoned. Runs on the
 * node's event loop.
 */
final class SnapshotSourceFailover {
    /** The follower that failed to serve a snapshot, and that the leader replaces as the source; null if none. */
    private @Nullable MemberId failedFollower;

    /** The member whose snapshot is partly on this member's disk; null if there is none or it is unknown. */
    private @Nullable MemberId partialSource;

    /** Returns the member to fetch from. */
    MemberId choose(MemberId suggested, @Nullable MemberId leader) {
        if (partialSource != null) {
            return partialSource;
        }
        return leader != null && suggested.equals(failedFollower) ? leader : suggested;
    }

    void recordPartial(MemberId source, boolean isOnDisk) {
        partialSource = isOnDisk ? source : null;
    }

    boolean hasPartialFrom(MemberId source) {
        return source.equals(partialSource);
    }

    /** Abandons a source whose snapshot is missing, too old or corrupt, or that has timed out. */
    void abandonSource(MemberId source, @Nullable MemberId leader) {
        if (hasPartialFrom(source)) {
            partialSource = null;
        }
        failedFollower = source.equals(leader) ? null : source; // the next member named may have a snapshot by now
    }

    void reset() {
        failedFollower = null;
        partialSource = null;
    }
}
