package dev.pando.runtime.snapshot;

import dev.pando.core.membership.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member to fetch a snapshot from: first the member that the leader names, which may not have one, and then
 * the leader. Each member serves its own file, so a partial copy can only be completed from the same member. A member
 * that has sent part of a snapshot therefore stays the source until it is abandoned. Runs on the node's event loop.
 */
final class SnapshotSourceSelector {
    /** The follower that failed to serve a snapshot, and that the leader replaces as the source; null if none. */
    private @Nullable MemberId passedOver;

    /** The member whose snapshot is partly on this member's disk; null if there is none or it is unknown. */
    private @Nullable MemberId partOf;

    /** Returns the member to fetch from. */
    MemberId choose(MemberId named, @Nullable MemberId leader) {
        if (partOf != null) {
            return partOf;
        }
        return leader != null && named.equals(passedOver) ? leader : named;
    }

    /** Records whether part of the source's snapshot is on disk. */
    void has(MemberId source, boolean hasPart) {
        partOf = hasPart ? source : null;
    }

    boolean hasPartOf(MemberId source) {
        return source.equals(partOf);
    }

    /** Abandons a source whose snapshot is missing, too old or corrupt, or that has timed out. */
    void abandonSource(MemberId source, @Nullable MemberId leader) {
        forgetPartOf(source);
        passedOver = source.equals(leader) ? null : source; // the next member named may have a snapshot by now
    }

    /** Clears the selection when no snapshot is needed any more. */
    void reset() {
        passedOver = null;
        partOf = null;
    }

    private void forgetPartOf(MemberId source) {
        if (source.equals(partOf)) {
            partOf = null;
        }
    }
}
