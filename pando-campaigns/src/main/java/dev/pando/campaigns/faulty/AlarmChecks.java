package dev.pando.campaigns.faulty;

import dev.pando.Alarm;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.NotDoneException;
import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.Remedy;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a divergence stops a rollout, and stays until the operator ends it.
 *
 * <p>An <i>intervention</i> is anything by which the operator may end an alarm: replacing a state, dismissing the
 * alarm, emptying a directory or retiring a ledger. {@link HealthChecks} polls through {@link #observe}, on the
 * simulation's thread.
 */
final class AlarmChecks {
    /** The election timeouts without a fault in which a member stores an alarm, and all others learn of it. */
    private static final int SPREAD_TIMEOUTS = 2;

    private static final long NEVER = Long.MAX_VALUE;

    private final Deployment deployment;
    private final Site site;

    /** The members that have halted because they were outvoted, and have not had their state replaced. */
    private final Set<MemberId> outvoted = new HashSet<>();

    /** The members whose state the operator has ever asked to replace. */
    private final Set<MemberId> replaced = new HashSet<>();

    /** The number of interventions that may still take effect. */
    private int openInterventions;

    private long lastInterventionNanos;

    /** Since when the leader has shown an alarm at every poll, or {@link #NEVER}. */
    private long shownSinceNanos = NEVER;

    /** When an alarm was found to have reached all members, or {@link #NEVER} if there was an intervention since. */
    private long standsSinceNanos = NEVER;

    /** The active version at that time. */
    private int frozenVersion;

    AlarmChecks(Deployment deployment) {
        this.deployment = deployment;
        this.site = deployment.site;
    }

    /** Returns the alarms that any running member shows. */
    List<Alarm> shown() {
        return site.nodes().stream()
                .flatMap(node -> alarmsOf(node).stream())
                .distinct()
                .toList();
    }

    private static List<Alarm> alarmsOf(Node node) {
        LocalMember member = node.machine.member();
        return member == null ? List.of() : member.briefStatus().alarms();
    }

    /** Notes an intervention that takes effect now. */
    void intervened() {
        lastInterventionNanos = site.world.nowNanos();
        standsSinceNanos = NEVER;
    }

    /** Notes that a recovery or a restore has begun a new cluster, which takes over no alarm. */
    void bootstrapped() {
        intervened();
        outvoted.clear();
    }

    /** Notes an intervention by a request. {@code member} is null unless the request is to replace its state. */
    void requested(@Nullable MemberId member, CompletableFuture<Void> outcome) {
        intervened();
        if (member != null) {
            replaced.add(member);
        }
        openInterventions++;
        CompletableFuture<?> unused = outcome.whenComplete((done, failure) -> {
            intervened();
            if (failure == null || failure instanceof NotDoneException) {
                openInterventions--;
            }
            if (failure == null) {
                outvoted.remove(member);
            }
        });
    }

    /** Returns whether the operator has ever asked to replace a member's state, which halts the member for a while. */
    boolean wasReplaced(@Nullable LocalMember member) {
        return member != null && replaced.contains(member.self().id());
    }

    void observe() {
        List<Alarm> alarms = shown();
        long nowNanos = site.world.nowNanos();
        // A follower that has missed a replacement shows the alarm until it reaches the replaced member.
        boolean isShownByLeader = site.nodes(node -> node.machine == site.leader()).stream()
                .anyMatch(node -> !alarmsOf(node).isEmpty());
        shownSinceNanos = isShownByLeader ? Math.min(shownSinceNanos, nowNanos) : NEVER;
        if (!alarms.isEmpty() && !deployment.divergence.hasBegun()) {
            fail(OperatorCheck.NO_NEEDLESS_STOP, "no state is wrong, but a member reports " + alarms);
        }
        if (openInterventions > 0) {
            return;
        }
        for (Node node : deployment.nodes()) {
            checkStaysHalted(node);
            checkReplayKeepsUnready(node);
        }
        long sinceNanos = nowNanos - SPREAD_TIMEOUTS * site.electionTimeoutNanos;
        boolean isAlarmExpected = shownSinceNanos <= sinceNanos || standsSinceNanos != NEVER;
        if (isAlarmExpected && isSteadySince(sinceNanos)) {
            checkAlarmStands();
        }
    }

    private void checkStaysHalted(Node node) {
        LocalMember member = node.machine.member();
        if (member == null) {
            return;
        }
        MemberId id = member.self().id();
        if (HealthChecks.halts(node).stream().anyMatch(AlarmChecks::isOutvoted)) {
            outvoted.add(id);
        } else if (outvoted.contains(id) && HealthChecks.isReady(node)) {
            fail(
                    OperatorCheck.DIVERGENCE_STAYS,
                    node + " was outvoted, and is ready although its state was not replaced");
        }
    }

    /** The operator may retire the spare ledger, which ends its halt. */
    private static boolean isOutvoted(MachineStatus halt) {
        return halt.name().equals(Ledger.MAIN) && Remedy.ofText(halt.remedy()) == Remedy.REPLACE_STATE;
    }

    /** A member must not become ready if it has replayed a wrong result, and could compare it with the right one. */
    private void checkReplayKeepsUnready(Node node) {
        long sinceNanos = node.startedNanos - site.electionTimeoutNanos;
        boolean isUndisturbed = site.isCalmSince(sinceNanos) && lastInterventionNanos < sinceNanos;
        if (node.serving() == null || !isUndisturbed || deployment.divergence.mayHavePrevailed()) {
            return;
        }
        AppProcess process = deployment.process(node);
        if (process.hasCauseToHalt(Ledger.MAIN)) {
            return; // the commands that have waited behind a halt are compared like new ones
        }
        boolean isContradicted = deployment.nodes().stream()
                .filter(other -> other.hasServedSince(sinceNanos) && HealthChecks.isReady(other))
                .anyMatch(other -> deployment.process(other).contradictsReplayOf(process));
        site.reached.reachedIf(isContradicted, Situation.WRONG_REPLAY_KEPT_UNREADY);
        if (isContradicted && HealthChecks.isReady(node)) {
            fail(OperatorCheck.FAULTY_ROLLOUT_STOPS, node + " is ready, although it has replayed a wrong result");
        }
    }

    private boolean isSteadySince(long nanos) {
        return site.isCalmSince(nanos)
                && lastInterventionNanos < nanos
                && site.nodes().stream().allMatch(node -> node.hasServedSince(nanos) && node.canCommit());
    }

    /** Checks that all full members keep showing an alarm, and that no version activates meanwhile. */
    private void checkAlarmStands() {
        int version = deployment.nodes().stream()
                .mapToInt(HealthChecks::activeVersion)
                .max()
                .orElse(0);
        if (standsSinceNanos == NEVER) {
            standsSinceNanos = site.world.nowNanos();
            frozenVersion = version;
        }
        for (Node node : deployment.nodes()) {
            site.reached.reachedIf(node.startedNanos > standsSinceNanos, Situation.ALARM_OUTLASTED_RESTART);
            if (alarmsOf(node).isEmpty()) {
                fail(OperatorCheck.DIVERGENCE_STAYS, node + " shows no alarm, although the operator has not ended it");
            }
        }
        if (version > frozenVersion) {
            fail(OperatorCheck.FAULTY_ROLLOUT_STOPS, "version " + version + " has activated during an alarm");
        }
    }

    private void fail(OperatorCheck check, String detail) {
        site.violated(check.violation(detail));
    }
}
