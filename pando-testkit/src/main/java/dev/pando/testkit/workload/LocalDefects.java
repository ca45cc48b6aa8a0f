package dev.pando.testkit.workload;

import dev.pando.Alarm;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.MemberEvent;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.Remedy;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.workload.TallyMachine.Action;
import dev.pando.testkit.workload.TallyMachine.Command;
import dev.pando.testkit.world.ResultsFiles;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a defect that only one member has, such as a missing library. On that member, the state machine
 * {@link TallyMachine#LOCAL} throws from a command, throws from a restore, or diverges by returning wrong results.
 * Pando then halts the state machine there.
 *
 * <p>One defect is active at a time. This class also acts as the operator who fixes the cause, restarts the member
 * and settles the alarm. {@link HealthRules} checks how the cluster treats the member meanwhile. Runs on the
 * simulation's thread.
 */
public final class LocalDefects {
    private static final long SUBMIT_INTERVAL_NANOS = 300_000_000;

    private final World world;
    private final Cluster cluster;
    private final ClusterHistory history;
    private final SituationCounter reached;
    private final Consumer<Violation> onViolation;

    private @Nullable Defect active;

    private boolean hasBegun;

    /** The operator's latest request to replace the state, for each run of a member. */
    private final IdentityHashMap<LocalMember, CompletableFuture<?>> replacements = new IdentityHashMap<>();

    /**
     * Whether any member has been made to diverge in this run. A member without a defect may then halt too: a learner
     * compares its results with a single voter, which may be the diverged one.
     */
    private boolean hasDiverged;

    /** The id of the latest command. These ids are negative, to differ from those of {@link TallyCalls}. */
    private long lastId;

    /** @param isFromJoin whether the member has had the defect since it was created */
    record Defect(FaultKind kind, SimulatedMachine host, boolean isFromJoin, long startNanos) {}

    public LocalDefects(
            World world,
            Cluster cluster,
            ClusterHistory history,
            SituationCounter reached,
            Consumer<Violation> onViolation) {
        this.world = world;
        this.cluster = cluster;
        this.history = history;
        this.reached = reached;
        this.onViolation = onViolation;
    }

    public boolean isActive() {
        return active != null;
    }

    /** Returns whether any member has had a defect in this run. */
    public boolean hasBegun() {
        return hasBegun;
    }

    @Nullable Defect active() {
        return active;
    }

    /** Gives a host a defect for a while, and submits commands that show it. */
    public void begin(FaultKind kind, SimulatedMachine host, boolean isFromJoin, long forNanos) {
        Defect defect = new Defect(kind, host, isFromJoin, world.nowNanos());
        active = defect;
        hasBegun = true;
        if (kind == FaultKind.DIVERGENCE) {
            hasDiverged = true;
        }
        if (kind == FaultKind.FAILED_RESTORE && !isFromJoin) {
            restart(host);
        }
        submitWhileActive(defect);
        world.time().schedule(forNanos, () -> {
            if (defect.equals(active)) {
                end();
            }
        });
    }

    private void submitWhileActive(Defect defect) {
        if (defect.equals(active)) {
            submit();
            world.time().schedule(SUBMIT_INTERVAL_NANOS, () -> submitWhileActive(defect));
        }
    }

    /** Submits a command through the leader, if there is one. The final comparison of states checks its effect. */
    public void submit() {
        LocalMember member = servingLeader();
        if (member != null) {
            lastId--;
            member.machine(TallyMachine.LOCAL).submitAsync(new Command(Action.COUNT, lastId, /* delayMs= */ 0));
        }
    }

    private @Nullable LocalMember servingLeader() {
        SimulatedMachine leader = cluster.leader();
        return leader == null || leader.isWitness() ? null : leader.member();
    }

    /** Fixes the defect, if there is one, and restarts its member. */
    public void end() {
        Defect ended = active;
        active = null;
        if (ended != null) {
            restart(ended.host);
        }
    }

    private void restart(SimulatedMachine host) {
        if (host.member() != null) {
            host.kill();
            cluster.start(host);
        }
    }

    /** Returns whether a simulated defect accounts for a divergence that a member has reported. */
    public boolean explains(MemberEvent divergence) {
        // An event has no field for the state machine. Only its text names it.
        return hasDiverged && divergence.detail().contains(" " + TallyMachine.LOCAL.name() + " ");
    }

    /** Returns whether a halt's message is about a replacement, which halts all state machines of its member. */
    boolean explainsHalt(String message) {
        return !replacements.isEmpty() && message.contains("at an operator's request");
    }

    /** Handles a halt of the state machine, which the operator has noticed. */
    void halted(SimulatedMachine host, MachineStatus halted) {
        Defect defect = active;
        if (defect != null && defect.host == host) {
            reached.reachedIf(defect.kind == FaultKind.DIVERGENCE, Situation.DIVERGED_MEMBER_HALTED);
            reached.reachedIf(defect.kind == FaultKind.FAILED_RESTORE, Situation.RESTORE_FAILED);
            reached.reachedIf(host.hasFailedToJoin(), Situation.UNHEALTHY_JOIN_FAILED);
        } else if (!hasDiverged) {
            onViolation.accept(
                    new Violation(HealthyOperations.NAME, "'local' halted on " + host + " without a defect"));
        } else if (ResultsFiles.isChangedResult(halted) && needsRestart(host, halted)) {
            host.kill();
            ResultsFiles.delete(host); // the defect has caused the recorded results
            cluster.start(host);
        }
    }

    /** As the halt's message says, a member that awaits a snapshot needs a restart too if no other member can lead. */
    private boolean needsRestart(SimulatedMachine host, MachineStatus halted) {
        return Remedy.ofText(halted.remedy()) == Remedy.RESTART
                || cluster.quorumGuard().isLastFullVoter(host);
    }

    /**
     * Settles the alarms about a member once the defect is fixed, and returns the request. The defect changes results
     * but no state, so the operator dismisses a dispute. While a member is outvoted, only a replacement is possible.
     */
    CompletableFuture<?> settleAlarm(LocalMember member) {
        if (active != null) {
            return CompletableFuture.completedFuture(null);
        }
        MemberId self = member.self().id();
        List<Alarm> alarms = member.briefStatus().alarms();
        if (alarms.stream().noneMatch(alarm -> alarm.members().contains(self))) {
            return asksForReplacement(member) ? replaceState(member) : CompletableFuture.completedFuture(null);
        }
        if (alarms.stream().allMatch(alarm -> alarm.kind() == Alarm.Kind.DISPUTED)) {
            return member.dismissAlarmAsync();
        }
        return replaceState(member);
    }

    /** A member that has lost the snapshot which replaced its state halts again, although the alarm has ended. */
    private static boolean asksForReplacement(LocalMember member) {
        return MachineOperator.haltedOn(member).stream()
                .anyMatch(halted -> Remedy.ofText(halted.remedy()) == Remedy.REPLACE_STATE);
    }

    CompletableFuture<?> replaceState(LocalMember member) {
        CompletableFuture<?> request = member.replaceStateAsync(member.self().id());
        replacements.put(member, request);
        return request;
    }

    /** Returns whether a running member still has a request to replace its state, which will halt it for a while. */
    public boolean awaitsReplacement() {
        return cluster.running().stream()
                .map(host -> replacements.get(host.member()))
                .anyMatch(request -> request != null && !request.isDone());
    }

    /** Restarts a member whose replacement has no state left to copy, as the manual says. That cancels the request. */
    void cancelStrandedReplacement(SimulatedMachine host, LocalMember member) {
        boolean isStranded = isReplacing(host)
                && cluster.quorumGuard().isReplacementStranded(member.self().id(), this::isReplacing);
        if (isStranded) {
            restart(host);
        }
    }

    private boolean isReplacing(SimulatedMachine host) {
        LocalMember member = host.member();
        return member != null
                && MachineOperator.haltedOn(member).stream().anyMatch(halted -> explainsHalt(halted.trouble()));
    }

    /** Handles a member on which nothing is halted. If a divergence has failed its join, a restart repeats the join. */
    void running(SimulatedMachine host) {
        if (hasDiverged && host.hasFailedToJoin()) {
            restart(host);
        }
    }

    /** Returns the hooks through which a host's state machine misbehaves while that host has the active defect. */
    TallyMachine.Hooks hooks(SimulatedMachine host) {
        return new TallyMachine.Hooks() {
            @Override
            public void applies(long index) {
                throwIf(FaultKind.LOCAL_HALT);
            }

            @Override
            public void restores() {
                throwIf(FaultKind.FAILED_RESTORE);
            }

            @Override
            public long result(long right) {
                return has(FaultKind.DIVERGENCE) ? -right : right;
            }

            private void throwIf(FaultKind kind) {
                if (has(kind)) {
                    throw new NoClassDefFoundError("a library that this host lacks");
                }
            }

            private boolean has(FaultKind kind) {
                return active != null && active.host == host && active.kind == kind;
            }
        };
    }

    /**
     * Returns hooks that simulate corrected code on a new member. The operator has skipped some commands because they
     * threw. The corrected code could apply them, but the member must still skip them as the others did.
     */
    TallyMachine.Hooks corrected(SimulatedMachine host) {
        boolean isNewMember = host.processes() == 1;
        Set<Long> skipped = isNewMember ? skippedIndexes() : Set.of();
        return new TallyMachine.Hooks() {
            @Override
            public boolean tolerates(long index) {
                reached.reachedIf(skipped.contains(index), Situation.SKIPPED_COMMAND_UNDONE);
                return skipped.contains(index);
            }
        };
    }

    /** A skip is a log entry of the operator, whose payload begins with the index of the skipped command. */
    private Set<Long> skippedIndexes() {
        Set<Long> skipped = new HashSet<>();
        int operator = MachineIds.of("pando/operator");
        for (LogEntry entry : history.committed()) {
            if (entry.machine() == operator) {
                skipped.add(ByteBuffer.wrap(entry.payload()).getLong());
            }
        }
        return skipped;
    }
}
