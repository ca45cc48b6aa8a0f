package dev.pando.runtime.health;

import dev.pando.Readiness;
import dev.pando.core.Event;
import dev.pando.core.FollowerStatus;
import dev.pando.core.Outcome;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.internal.format.MemberState;
import dev.pando.runtime.context.NodeContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The Raft core does not know whether a member is {@linkplain ClusterHealth healthy}. This class keeps a leader from
 * making an unhealthy member a voter, and from removing or demoting the last healthy voter. It tells the core which
 * learners may be promoted automatically ({@link #update}), and checks the changes that operators request
 * ({@link #check}).
 *
 * <p>An old report of good health proves little. A new voter must therefore first report that it has applied everything
 * that was committed at the {@link Start} of its promotion. Runs on the node's event loop.
 *
 * <p>A join or move of an unhealthy member fails with the cause, and the voter that it would replace stays. It waits
 * until its timeout instead if the member is stuck, its disk is full, or the leader is halted too.
 */
public final class VoterChecks {
    private final NodeContext node;
    private final ClusterHealth health;
    private final Predicate<MemberId> isOutvoted;

    /** The start of the promotion of each learner that has received the current configuration. */
    private final Map<MemberId, Start> promotions = new TreeMap<>();

    /** What the Raft core was last given, in {@link #givenTerm}; null before the first update. */
    private Event.@Nullable HealthChanged given;

    private long givenTerm;

    /** The commit index and the time at which a change was first considered. Only later reports decide it. */
    public record Start(long index, long nanos) {}

    public VoterChecks(NodeContext node, ClusterHealth health, Predicate<MemberId> isOutvoted) {
        this.isOutvoted = isOutvoted;
        this.node = node;
        this.health = health;
    }

    public Start start() {
        return new Start(node.commitIndex(), node.loop().nanoTime());
    }

    /** Called before the Raft core's output is processed, so before a new leader can have heard from a learner. */
    public void beforeOutput() {
        if (!node.isLeader()) {
            return;
        }
        boolean isNewTerm = givenTerm != node.term();
        if (isNewTerm || !node.configuration().learners().isEmpty()) {
            update();
        }
    }

    /** Gives the Raft core the members' health, if that has changed. */
    public void update() {
        if (!node.isLeader() || node.isStopped()) {
            return;
        }
        boolean isNewTerm = givenTerm != node.term();
        promotions.keySet().removeIf(id -> isNewTerm || !node.configuration().isLearner(id));
        Set<MemberId> promotable = new TreeSet<>();
        Set<MemberId> unhealthy = new TreeSet<>();
        for (FollowerStatus follower : node.core().followers()) {
            if (health.isKnownUnhealthy(follower.member())) {
                unhealthy.add(follower.member());
            } else if (node.configuration().isLearner(follower.member())) {
                boolean isPromotable = advancePromotion(follower);
                if (isPromotable) {
                    promotable.add(follower.member());
                }
            }
        }
        Event.HealthChanged next = new Event.HealthChanged(promotable, unhealthy);
        if (isNewTerm || !next.equals(given)) {
            given = next;
            givenTerm = node.term();
            node.step(next);
        }
    }

    /** Starts, continues or abandons the wait for a learner's report. Returns whether the learner may be promoted. */
    private boolean advancePromotion(FollowerStatus learner) {
        if (!health.hasMachines()) {
            return true;
        }
        MemberId member = learner.member();
        long committedMatchIndex = Math.min(learner.matchIndex(), node.commitIndex());
        boolean hasConfiguration =
                committedMatchIndex >= node.core().configuration().index();
        if (!node.core().hasCommittedInTerm() || !node.isResponsive(member) || !hasConfiguration) {
            promotions.remove(member);
            return false;
        }
        Start start = promotions.computeIfAbsent(member, id -> start());
        HealthReport report = health.reportOrPoll(member, start.index, start.nanos);
        return report != null;
    }

    /** Returns why a change must wait or is rejected; null if health gives no reason to object. */
    public Outcome.@Nullable Refused check(Reconfiguration wanted, Start start) {
        Configuration current = node.configuration();
        Set<MemberId> staying = new TreeSet<>();
        Set<MemberId> leaving = new TreeSet<>();
        for (Server voter : current.voters()) {
            staying.add(voter.id());
        }
        for (Change change : wanted.changes()) {
            MemberId member = change.member();
            boolean losesVote = change instanceof Change.Remove || change instanceof Change.Demote;
            if (change instanceof Change.Promote && !staying.contains(member)) {
                staying.add(member);
                Outcome.Refused objection = checkNewVoter(member, start);
                if (objection != null) {
                    return objection;
                }
            } else if (losesVote && staying.contains(member)) {
                staying.remove(member);
                leaving.add(member);
            }
        }
        if (wanted.isForced()) {
            return null;
        }
        if (leavesOnlyWitnessesResponsive(staying, leaving)) {
            return rejection("The change would leave no responsive full voter, and witnesses cannot serve the"
                    + " application. Start or replace the other full voters first.");
        }
        if (leaving.isEmpty() || !health.hasMachines()) {
            return null;
        }
        boolean keepsOnlyWrongStates = staying.stream().anyMatch(isOutvoted)
                && staying.stream().allMatch(id -> isOutvoted.test(id) || current.isWitness(id));
        if (keepsOnlyWrongStates && !leaving.stream().allMatch(id -> isOutvoted.test(id) || current.isWitness(id))) {
            return rejection("The change would leave no healthy voter, because the others have diverged. Replace their"
                    + " state first (pando replace-state).");
        }
        return checkOneStaysHealthy(responsiveFullMembers(staying), responsiveFullMembers(leaving), start);
    }

    private Outcome.@Nullable Refused checkNewVoter(MemberId member, Start start) {
        if (!node.isResponsive(member)) {
            return null; // the Raft core decides on unresponsive members
        }
        Optional<HealthReport> report = reportOrPoll(member, start);
        if (report.isEmpty() || report.get().isStuck()) { // a long restore or snapshot ends by itself
            return notReady(member);
        }
        if (!report.get().isHealthy()) {
            return rejection("Only a healthy member can become a voter. " + health.describe(member, report.get()));
        }
        return null;
    }

    /** Returns false if no full voter stays at all, which the Raft core rejects. */
    private boolean leavesOnlyWitnessesResponsive(Set<MemberId> staying, Set<MemberId> leaving) {
        Configuration current = node.configuration();
        boolean keepsWitness = staying.stream().anyMatch(current::isWitness);
        boolean keepsFullVoter = !staying.stream().allMatch(current::isWitness);
        return keepsWitness
                && keepsFullVoter
                && staying.stream().noneMatch(this::isResponsiveFullMember)
                && leaving.stream().anyMatch(this::isResponsiveFullMember);
    }

    private List<MemberId> responsiveFullMembers(Set<MemberId> members) {
        return members.stream().filter(this::isResponsiveFullMember).toList();
    }

    private boolean isResponsiveFullMember(MemberId member) {
        return node.isResponsive(member) && !node.configuration().isWitness(member);
    }

    /** Rejects a change in which a healthy voter leaves and none stays. That voter may have the only correct state. */
    private Outcome.@Nullable Refused checkOneStaysHealthy(
            List<MemberId> staying, List<MemberId> leaving, Start start) {
        if (staying.isEmpty() || leaving.isEmpty()) {
            return null;
        }
        Outcome.Refused undecided = null;
        String problem = "";
        long haltedIndex = 0;
        for (MemberId member : staying) {
            Optional<HealthReport> report = reportOrPoll(member, start);
            if (report.isEmpty()) {
                undecided = notReady(member);
            } else if (report.get().isHealthy()) {
                return null;
            } else {
                problem = health.describe(member, report.get());
                haltedIndex = Math.max(haltedIndex, report.get().haltedIndex());
            }
        }
        if (undecided != null) {
            return undecided;
        }
        // No healthy voter stays. A leaving voter counts as healthy only once it has passed the others' halts.
        Start afterHalts = new Start(Math.max(start.index, haltedIndex), start.nanos);
        return checkNoHealthyVoterLeaves(leaving, afterHalts, problem);
    }

    private Outcome.@Nullable Refused checkNoHealthyVoterLeaves(List<MemberId> leaving, Start start, String problem) {
        for (MemberId member : leaving) {
            Optional<HealthReport> report = reportOrPoll(member, start);
            if (report.isEmpty()) {
                return notReady(member);
            }
            if (report.get().isHealthy()) {
                return rejection(
                        "The change would leave no healthy voter. Fix or replace the other voters first. " + problem);
            }
        }
        return null;
    }

    /** Returns a member's health as of the start. If that is not known yet, polls the member and returns nothing. */
    private Optional<HealthReport> reportOrPoll(MemberId member, Start start) {
        if (member.equals(node.self())) {
            return Optional.of(ownReport(start));
        }
        HealthReport last = health.of(member);
        if (last != null && last.isStuck()) {
            return Optional.of(last); // it may never reach the start
        }
        if (health.hasMachines() || health.isKnownUnhealthy(member)) {
            return Optional.ofNullable(health.reportOrPoll(member, start.index, start.nanos));
        }
        // Without state machines, no entry can make a member unhealthy.
        return Optional.of(HealthReport.withoutHalt(MemberState.OK, /* problem= */ null, start.index));
    }

    private HealthReport ownReport(Start start) {
        Readiness problem = health.problem();
        String reason = problem == null ? null : problem.reason();
        return new HealthReport(
                health.state(), reason, start.index, health.progress().haltedIndex(), /* isLogAtLimit= */ false);
    }

    private static Outcome.Refused notReady(MemberId member) {
        return new Outcome.Refused(
                /* requestId= */ 0,
                Outcome.Reason.NOT_READY,
                /* leader= */ null,
                "Member " + member.brief() + " has not caught up yet.");
    }

    private static Outcome.Refused rejection(String detail) {
        return new Outcome.Refused(/* requestId= */ 0, Outcome.Reason.IMPOSSIBLE, /* leader= */ null, detail);
    }
}
