package dev.pando.runtime.quiescence;

import dev.pando.core.FollowerStatus;
import dev.pando.core.RaftCore;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The conditions that the Raft core must meet before a replica quiesces. Called on the node's loop. */
final class Conditions {
    private Conditions() {}

    /** Returns whether the core is in contact with its group, and its log ends in this term, committed and durable. */
    static boolean isAtRest(RaftCore core) {
        long last = core.lastIndex();
        return core.canCommit()
                && !core.hasReady()
                && core.commitIndex() == last
                && core.durableIndex() == last
                && core.termAt(last) == core.term()
                && core.transferTarget() == null
                && !core.configuration().configuration().isJoint();
    }

    /** Returns whether a follower is at rest in the state that its leader's request describes. */
    static boolean matches(RaftCore core, MemberId sender, Packet.Quiesce request) {
        return sender.equals(core.leader())
                && core.term() == request.term()
                && core.lastIndex() == request.index()
                && isAtRest(core);
    }

    /**
     * Returns the followers that a leader must ask to quiesce, which are the responsive ones; null if one of them lags
     * or awaits its promotion, or a removed member is still being notified.
     */
    static @Nullable List<MemberId> followersToAsk(RaftCore core, int electionTicks) {
        List<MemberId> responsive = new ArrayList<>();
        for (FollowerStatus follower : core.followers()) {
            if (follower.state() == FollowerStatus.State.REMOVED) {
                return null;
            }
            if (follower.silentTicks() <= electionTicks) {
                if (follower.state() != FollowerStatus.State.PIPELINE
                        || follower.matchIndex() < core.lastIndex()
                        || core.configuration().configuration().isLearner(follower.member())) {
                    return null;
                }
                responsive.add(follower.member());
            }
        }
        return responsive;
    }
}
