package dev.pando.core;

import dev.pando.core.membership.MemberId;

/**
 * A leader's view of another member.
 *
 * @param member the member; possibly a removed one that is still being notified
 * @param state how the log is replicated to it
 * @param matchIndex the index up to which its log is durable and matches the leader's; meaningless until it responds
 * @param hasAnswered whether it has responded in this leader's term
 * @param silentTicks ticks since its last response, or since the leader was elected or the member was added
 */
public record FollowerStatus(MemberId member, State state, long matchIndex, boolean hasAnswered, int silentTicks) {

    /** The replication mode of a follower. */
    public enum State {
        /** The leader sends one request at a time until it finds where the logs match. */
        PROBE,
        /** The leader sends requests without waiting for responses. */
        PIPELINE,
        /** The follower needs entries that the leader has compacted, and must fetch a snapshot (§5.1). */
        SNAPSHOT,
        /** The follower was removed and is being notified. */
        REMOVED
    }

    static FollowerStatus of(Progress progress, long baseIndex) {
        return new FollowerStatus(
                progress.member,
                state(progress, baseIndex),
                progress.matchIndex,
                progress.hasAnswered,
                progress.silentTicks);
    }

    private static State state(Progress progress, long baseIndex) {
        if (progress.removalIndex != 0) {
            return State.REMOVED;
        } else if (progress.needsSnapshot(baseIndex)) {
            return State.SNAPSHOT;
        }
        return progress.isPipeline ? State.PIPELINE : State.PROBE;
    }
}
