package dev.pando.runtime.health;

import dev.pando.Readiness;
import dev.pando.core.Event;
import dev.pando.core.FollowerStatus;
import dev.pando.core.Outcome;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a leader from giving a vote to an unhealthy member, and from taking it from the last healthy one. A new voter
 * must first report that it has applied what was committed when its promotion came up. Runs on the node's event loop.
 */
public final class VoterChecks {
    private final NodeContext node;
    private final ClusterHealth health;
    private final Map<MemberId, Start> learners = new TreeMap<>();

    /** What the Raft core was last given, and in which term. */
    private Event.@Nullable HealthChanged given;

    private long givenTerm;

    /** The commit index and the time at which a change came up. Only later reports decide it. */
    public record Start(long index, long nanos) {}

    public VoterChecks(NodeContext node, ClusterHealth health) {
        this.node = node;
        this.health = health;
    }

    public Start start() {
        return new Start(node.commitIndex(), node.loop().nanoTime());
    }

    /** Called before the Raft core's output is processed, so before a new leader can have heard from a learner. */
    public void beforeOutput() {
        if (node.isLeader()
                && (givenTerm != node.term() || !node.configuration().learners().isEmpty())) {
            update();
        }
    }

    /** Gives the Raft core the members' health, if that has changed. */
    public void update() {
        if (!node.isLeader() || node.isStopped()) {
            return;
        }
        boolean isNewTerm = givenTerm != node.term();
        learners.keySet().removeIf(id -> isNewTerm || !node.configuration().isLearner(id));
        Set<MemberId> promotable = new TreeSet<>();
        Set<MemberId> unhealthy = new TreeSet<>();
        for (FollowerStatus follower : node.core().followers()) {
            if (health.isKnownUnhealthy(follower.member())) {
                unhealthy.add(follower.member());
            } else if (node.configuration().isLearner(follower.member())
                    && (!health.hasMachines() || hasApplied(follower))) {
                promotable.add(follower.member());
            }
        }
        Event.HealthChanged next = new Event.HealthChanged(promotable, unhealthy);
        if (isNewTerm || !next.equals(given)) {
            given = next;
            givenTerm = node.term();
            node.step(next);
        }
    }

    private boolean hasApplied(FollowerStatus learner) {
        long configurationIndex = node.core().configuration().index();
        if (!node.core().hasCommittedInTerm()
                || !node.isResponsive(learner.member())
                || Math.min(learner.matchIndex(), node.commitIndex()) < configurationIndex) {
            learners.remove(learner.member());
            return false;
        }
        Start start = learners.computeIfAbsent(learner.member(), id -> start());
        return health.await(learner.member(), start.index, start.nanos) != null;
    }

    /** Returns why a change must wait or is rejected; null if it is for the Raft core to decide. */
    public Outcome.@Nullable Refused check(Reconfiguration wanted, Start start) {
        Configuration current = node.configuration();
        Set<MemberId> staying = new TreeSet<>();
        Set<MemberId> leaving = new TreeSet<>();
        for (Server voter : current.voters()) {
            staying.add(voter.id());
        }
        for (Change change : wanted.changes()) {
            MemberId member = change.member();
            if (change instanceof Change.Promote && staying.add(member) && node.isResponsive(member)) {
                HealthReport report = reportOf(member, start);
                if (report == null || report.isStuck()) { // a long restore or snapshot ends by itself
                    return notReady(member);
                } else if (report.problem() != null) {
                    return rejection("Only a healthy member can become a voter. " + health.describe(member, report));
                }
            } else if ((change instanceof Change.Remove || change instanceof Change.Demote) && staying.remove(member)) {
                leaving.add(member);
            }
        }
        if (!wanted.isForced() && leavesOnlyWitnessesResponsive(staying, leaving)) {
            return rejection("The change would leave no responsive full voter, and witnesses cannot serve the"
                    + " application. Start or replace the other full voters first.");
        }
        return wanted.isForced() || leaving.isEmpty() || !health.hasMachines()
                ? null
                : checkOneStaysHealthy(staying, leaving, start);
    }

    /** Returns false if no full voter stays at all, which the Raft core rejects. */
    private boolean leavesOnlyWitnessesResponsive(Set<MemberId> staying, Set<MemberId> leaving) {
        Configuration current = node.configuration();
        return staying.stream().anyMatch(current::isWitness)
                && !staying.stream().allMatch(current::isWitness)
                && staying.stream().noneMatch(this::isResponsiveFullMember)
                && leaving.stream().anyMatch(this::isResponsiveFullMember);
    }

    private boolean isResponsiveFullMember(MemberId member) {
        return node.isResponsive(member) && !node.configuration().isWitness(member);
    }

    /** The last healthy voter may have the only correct state. */
    private Outcome.@Nullable Refused checkOneStaysHealthy(Set<MemberId> staying, Set<MemberId> leaving, Start start) {
        staying.removeIf(node.configuration()::isWitness);
        leaving.removeIf(node.configuration()::isWitness);
        staying.removeIf(member -> !node.isResponsive(member));
        leaving.removeIf(member -> !node.isResponsive(member));
        if (staying.isEmpty() || leaving.isEmpty()) {
            return null;
        }
        Outcome.Refused undecided = null;
        String problem = "";
        long haltedIndex = 0;
        for (MemberId member : staying) {
            HealthReport report = reportOf(member, start);
            if (report == null) {
                undecided = notReady(member);
            } else if (report.problem() == null) {
                return null;
            } else {
                problem = health.describe(member, report);
                haltedIndex = Math.max(haltedIndex, report.haltedIndex());
            }
        }
        if (undecided != null) {
            return undecided;
        }
        for (MemberId member : leaving) {
            HealthReport report = reportOf(member, new Start(Math.max(start.index, haltedIndex), start.nanos));
            if (report == null) {
                return notReady(member);
            } else if (report.problem() == null) {
                return rejection(
                        "The change would leave no healthy voter. Fix or replace the other voters first. " + problem);
            }
        }
        return null;
    }

    /** Returns null until the member has reported its health as of the start. */
    private @Nullable HealthReport reportOf(MemberId member, Start start) {
        if (!member.equals(node.self())) {
            HealthReport last = health.of(member);
            if (last != null && last.isStuck()) {
                return last; // it may never reach the start
            }
            return health.hasMachines() || health.isKnownUnhealthy(member)
                    ? health.await(member, start.index, start.nanos)
                    : new HealthReport(ClusterHealth.OK, null, start.index, 0, false);
        }
        Readiness problem = health.problem();
        return new HealthReport(
                health.state(),
                problem == null ? null : problem.reason(),
                start.index,
                health.progress().haltedIndex(),
                false);
    }

    private static Outcome.Refused notReady(MemberId member) {
        return new Outcome.Refused(
                0, Outcome.Reason.NOT_READY, null, "Member " + member.brief() + " has not caught up yet.");
    }

    private static Outcome.Refused rejection(String detail) {
        return new Outcome.Refused(0, Outcome.Reason.IMPOSSIBLE, null, detail);
    }
}
