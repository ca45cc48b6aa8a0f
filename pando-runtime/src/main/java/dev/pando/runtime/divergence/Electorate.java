package dev.pando.runtime.divergence;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.Quorum;
import dev.pando.core.membership.MemberId;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides whose results count in one round of comparisons. A restarted member may run a faulty release, so its replay
 * weighs less than results that no restart has touched, or that a voter has confirmed. Created on the node's loop, and
 * not changed afterwards.
 *
 * <p>A starting read replica or a joining member needs no majority against it. It is outvoted if one voter contradicts
 * its replay, and none confirms it.
 *
 * @param confirmed the full voters that are known not to be replaying, including this member if it is not replaying
 * @param inDispute the members whose results differ from another's, while no majority has decided between the two
 */
record Electorate(Configuration configuration, MemberId self, Set<MemberId> confirmed, Set<MemberId> inDispute) {
    /** Returns whether a voter's agreement alone can confirm a replay. */
    boolean mayConfirm(MemberId voter) {
        return confirmed.contains(voter) && !inDispute.contains(voter);
    }

    /**
     * Returns whether the voters on one side prove a member wrong. They must be a majority, and replays alone do not
     * outvote a confirmed member.
     */
    boolean outvotes(Predicate<MemberId> side, MemberId member) {
        boolean hasEqualStanding =
                !confirmed.contains(member) || confirmed.stream().anyMatch(side);
        return hasEqualStanding && Quorum.isQuorumOfFullVoters(configuration, side);
    }
}
