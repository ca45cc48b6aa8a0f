package dev.pando.core;

import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.Quorum;
import dev.pando.core.message.Message;
import java.util.List;

/**
 * Loads in advance the classes that a follower first needs when its leader fails. Loading one takes longer than a round
 * trip on a local network, and would otherwise happen while the cluster has no leader.
 */
final class FailoverClasses {
    private FailoverClasses() {}

    static void load() {
        for (Class<?> host : List.of(
                Event.class,
                Message.class,
                Outcome.class,
                CandidateState.class,
                LeaderState.class,
                Quorum.class,
                Progress.class,
                Inflight.class,
                CatchUp.class,
                FollowerStatus.class,
                Appending.class,
                Proposal.class)) {
            Class<?>[] unused = host.getNestMembers();
        }
    }
}
