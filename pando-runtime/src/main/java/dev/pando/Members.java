package dev.pando;

import dev.pando.Status.MemberStatus;
import java.util.List;
import java.util.function.Predicate;

/**
 * The cluster's membership and each member's status, as seen by one member at one point in time.
 *
 * @param roster the membership
 * @param status the status of the members, including which one is the leader
 * @apiNote Application API.
 */
public record Members(Roster roster, Status status) {

    /** Derives the membership from a status. */
    public static Members of(Status status) {
        Predicate<MemberStatus> isLearner = member -> member.role().equals("learner");
        Predicate<MemberStatus> isReplica = member -> member.role().equals("replica");
        return new Members(
                new Roster(
                        status.rosterIndex(),
                        peers(status, isLearner.or(isReplica).negate()),
                        peers(status, isLearner),
                        peers(status, isReplica)),
                status);
    }

    private static List<Peer> peers(Status status, Predicate<MemberStatus> which) {
        return status.members().stream()
                .filter(which)
                .map(member -> new Peer(member.id(), member.address(), member.isWitness()))
                .toList();
    }
}
