package dev.pando.testkit.workload;

import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.MemberEvent;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.format.MachineIds;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.workload.TallyMachine.Action;
import dev.pando.testkit.workload.TallyMachine.Command;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes {@link TallyMachine#LOCAL} halt, diverge or fail to restore on one member at a time, and acts as the operator
 * who fixes the cause and restarts that member. {@link HealthRules} checks how the cluster treats it meanwhile.
 */
public final class LocalDefects {
    private static final long POLL_NANOS = 300_000_000;

    private final World world;
    private final Cluster cluster;
    private final ClusterHistory history;
    private final SituationCounter reached;
    private final Consumer<Violation> onViolation;

    private @Nullable Defect active;

    /** Whether results have been wrong in this run. A learner then halts if its only voter is the wrong one. */
    private boolean hasDiverged;

    /** Negative, to differ from the ids of {@link TallyCalls}. */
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

    @Nullable Defect active() {
        return active;
    }

    /** Gives a host a defect for a while, and submits commands that show it. */
    public void begin(FaultKind kind, SimulatedMachine host, boolean isFromJoin, long forNanos) {
        Defect defect = new Defect(kind, host, isFromJoin, world.nowNanos());
        active = defect;
        hasDiverged |= kind == FaultKind.DIVERGENCE;
        if (kind == FaultKind.FAILED_RESTORE && !isFromJoin) {
            restart(host);
        }
        submitWhile(defect);
        world.time().schedule(forNanos, () -> {
            if (defect.equals(active)) {
                end();
            }
        });
    }

    private void submitWhile(Defect defect) {
        if (defect.equals(active)) {
            submit();
            world.time().schedule(POLL_NANOS, () -> submitWhile(defect));
        }
    }

    /** Submits a command through the leader, if there is one. The final comparison of states checks its effect. */
    public void submit() {
        LocalMember member = servingLeader();
        if (member != null) {
            member.machine(TallyMachine.LOCAL).submitAsync(new Command(Action.COUNT, --lastId, 0));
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

    public boolean explains(MemberEvent divergence) {
        return hasDiverged && divergence.detail().contains(" " + TallyMachine.LOCAL.name() + " ");
    }

    /** Handles a halt of the state machine, which the operator has noticed. */
    void halted(SimulatedMachine host, MachineStatus halted) {
        Defect defect = active;
        if (defect != null && defect.host == host) {
            reached.reachedIf(defect.kind == FaultKind.DIVERGENCE, Situation.DIVERGED_MEMBER_HALTED);
            reached.reachedIf(defect.kind == FaultKind.FAILED_RESTORE, Situation.RESTORE_FAILED);
            reached.reachedIf(host.hasFailedToJoin(), Situation.UNHEALTHY_JOIN_FAILED);
        } else if (hasDiverged && hasWrongSnapshot(halted)) {
            submit();
            LocalMember member = servingLeader();
            if (member != null) {
                member.compactAsync();
            }
        } else if (hasDiverged) {
            restart(host);
        } else {
            onViolation.accept(
                    new Violation(HealthyOperations.NAME, "'local' halted on " + host + " without a defect"));
        }
    }

    /** Such a member needs a newer snapshot from the leader, not a restart. */
    private static boolean hasWrongSnapshot(MachineStatus halted) {
        return halted.trouble().contains(RejectionMarks.WRONG_SNAPSHOT);
    }

    /** Repeats a join that has failed because of a wrong snapshot, which the member has since replaced. */
    void running(SimulatedMachine host) {
        if (hasDiverged && host.hasFailedToJoin()) {
            restart(host);
        }
    }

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

    /** Gives a new member the fixes for the poison that has been skipped so far. It must still skip those commands. */
    TallyMachine.Hooks corrected(SimulatedMachine host) {
        Set<Long> skipped = new HashSet<>();
        int operator = MachineIds.of("pando/operator");
        for (LogEntry entry : host.processes() == 1 ? history.committed() : List.<LogEntry>of()) {
            if (entry.machine() == operator) {
                skipped.add(ByteBuffer.wrap(entry.payload()).getLong());
            }
        }
        return new TallyMachine.Hooks() {
            @Override
            public boolean tolerates(long index) {
                reached.reachedIf(skipped.contains(index), Situation.SKIPPED_COMMAND_UNDONE);
                return skipped.contains(index);
            }
        };
    }
}
