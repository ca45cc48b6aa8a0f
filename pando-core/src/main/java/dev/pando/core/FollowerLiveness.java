package dev.pando.core;

import dev.pando.core.Outcome.Reason;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.Quorum;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which followers have responded to the leader within an election timeout, and rejects configurations that
 * depend on unresponsive ones: an absent voter can cost the cluster its quorum.
 */
final class FollowerLiveness {
    private final MemberState state;

    FollowerLiveness(MemberState state) {
        this.state = state;
    }

    /** Returns whether a non-voter may be promoted: it responds and has the current configuration (§4.2.1). */
    boolean mayBeVoter(Progress follower) {
        return isResponsive(follower)
                && follower.matchIndex >= state.configurationAt().index();
    }

    /** Returns whether the follower has responded recently in this term and has not lost acknowledged entries. */
    boolean isResponsive(Progress follower) {
        return follower.hasAnswered && !follower.isUnresponsive(state.options) && !follower.isLacking;
    }

    /** Returns why one of the voters that {@code next} adds cannot be promoted yet, or null if all of them can. */
    @Nullable Obstacle checkNewVoters(LeaderState leader, Configuration next) {
        for (Server voter : next.voters()) {
            Progress progress = leader.followers.get(voter.id());
            boolean isMissing = progress == null || !mayBeVoter(progress);
            if (isMissing && !state.configuration().isVoter(voter.id())) {
                return progress != null && progress.isUnresponsive(state.options)
                        ? new Obstacle(
                                Reason.WOULD_LOSE_QUORUM,
                                "A member must be reachable to become a voter, but " + describe(List.of(voter))
                                        + " is not responding. Start it or remove it.")
                        : new Obstacle(Reason.NOT_READY, "Member " + voter.id().brief() + " has not caught up yet.");
            }
        }
        return null;
    }

    /**
     * If {@code next} changes the voters, checks that the responsive members form a quorum of it (of both halves if it
     * is joint, §4.3). A newly elected leader may not know yet. Returns null if the check passes.
     */
    @Nullable Obstacle checkResponsiveQuorum(LeaderState leader, Configuration next) {
        Predicate<MemberId> hasResponded = id -> passes(leader, id, this::isResponsive);
        if (next.voters().equals(state.configuration().voters()) || Quorum.isQuorum(next, hasResponded)) {
            return null;
        }
        List<Server> unresponsive = Stream.concat(next.voters().stream(), next.outgoing().stream())
                .filter(server -> !hasResponded.test(server.id()))
                .distinct()
                .sorted()
                .toList();
        if (Quorum.isQuorum(next, id -> passes(leader, id, progress -> !progress.isUnresponsive(state.options)))) {
            return new Obstacle(
                    Reason.NOT_READY,
                    "The leader has not yet received a response from " + describe(unresponsive) + ".");
        }
        return new Obstacle(
                Reason.WOULD_LOSE_QUORUM,
                "The change would leave too few responsive voters for a quorum. Not responding: "
                        + describe(unresponsive)
                        + ". Start enough of them, first remove those that are permanently lost, or force "
                        + "the change.");
    }

    /** Tests a member's progress. The leader itself always passes. */
    private boolean passes(LeaderState leader, MemberId member, Predicate<Progress> condition) {
        Progress progress = leader.followers.get(member);
        return member.equals(state.self) || (progress != null && condition.test(progress));
    }

    private static String describe(List<Server> servers) {
        return String.join(
                ", ",
                servers.stream()
                        .map(server -> "member " + server.id().brief() + " at " + server.address())
                        .toList());
    }
}
