package dev.pando.testkit.workload;

import dev.pando.Consistency;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.history.Observer;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.workload.TallyMachine.Command;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Checks how the cluster treats an unhealthy member: one on which a state machine has halted, and applies no more
 * commands. {@link LocalDefects} causes such halts in {@link TallyMachine#LOCAL}.
 *
 * <p>An unhealthy member must not be ready, serve a consistent read, or be promoted to voter. It may lead only if no
 * healthy voter can. Runs on the simulation's thread.
 */
final class HealthRules implements Observer {
    private static final long SECOND = 1_000_000_000;

    /** Allows for the detection of a divergence, and for the longest back-off between leadership transfers. */
    private static final long TRANSFER_NANOS = 70 * SECOND;

    /** How long the old leader is watched. A member with a higher priority would get the leadership back sooner. */
    private static final long STABLE_NANOS = 7 * SECOND;

    private final World world;
    private final Cluster cluster;
    private final ClusterHistory history;
    private final LocalDefects defects;
    private final SituationCounter reached;
    private final Consumer<Violation> onViolation;

    /** The index of the committed configuration that added each member. */
    private final Map<MemberId, Long> admissions = new HashMap<>();

    private Configuration committed = Configuration.EMPTY;

    HealthRules(
            World world,
            Cluster cluster,
            ClusterHistory history,
            LocalDefects defects,
            SituationCounter reached,
            Consumer<Violation> onViolation) {
        this.world = world;
        this.cluster = cluster;
        this.history = history;
        this.defects = defects;
        this.reached = reached;
        this.onViolation = onViolation;
    }

    private static Violation violation(String detail) {
        return new Violation("UnhealthyMembers", detail);
    }

    @Override
    public void onCommit(MemberHistory member, LogEntry entry) {
        if (entry.kind() == EntryKind.CONFIG) {
            committed = Configuration.decode(entry.payload());
            committed.servers().forEach(server -> admissions.putIfAbsent(server.id(), entry.index()));
        }
    }

    /** Checks a member on which a state machine is halted. */
    void checkHalted(SimulatedMachine host, LocalMember member, MachineStatus halted) {
        if (member.readiness().isReady() || member.readiness().reason().isEmpty()) {
            onViolation.accept(violation(host + " is halted, but its readiness is " + member.readiness()));
        }
        if (!halted.name().equals(TallyMachine.LOCAL.name())) {
            return;
        }
        checkNotPromoted(host, member, halted);
        checkServesNoRead(host, member, halted, Consistency.LINEARIZABLE);
        checkServesNoRead(host, member, halted, Consistency.LEASE);
    }

    private void checkNotPromoted(SimulatedMachine host, LocalMember member, MachineStatus halted) {
        LocalDefects.Defect defect = defects.active();
        MemberId id = member.self().id();
        boolean hasJoinedWithDefect = defect != null && defect.host() == host && defect.isFromJoin();
        boolean hasHaltedBeforeAdmission = halted.haltedIndex() < admissions.getOrDefault(id, 0L);
        if (hasJoinedWithDefect && hasHaltedBeforeAdmission && committed.isVoter(id)) {
            onViolation.accept(violation(host + " was promoted, although it cannot apply the log up to its admission"));
        }
    }

    private void checkServesNoRead(
            SimulatedMachine host, LocalMember member, MachineStatus halted, Consistency consistency) {
        CompletableFuture<?> read = member.machine(TallyMachine.LOCAL).readAsync(Command.QUERY, consistency);
        read.thenRun(() -> {
            boolean isStillHalted = MachineOperator.haltedOn(member).contains(halted);
            if (isStillHalted) {
                onViolation.accept(violation(host + " answered a read, although: " + halted.trouble()));
            }
        });
    }

    /** Gives the leader of the healed cluster a defect. It must transfer its leadership, and not get it back. */
    void checkLeaderIsReplaced(FaultKind kind, Mistakes.Waiter waiter) {
        SimulatedMachine leader = cluster.leader();
        if (leader == null || !canReplace(leader, kind)) {
            return;
        }
        LocalMember member = Objects.requireNonNull(leader.member());
        defects.begin(kind, leader, /* isFromJoin= */ false, 2 * TRANSFER_NANOS);
        waiter.await(
                () -> isHalted(member) && cluster.leader() != null && cluster.leader() != leader,
                TRANSFER_NANOS,
                "a leader with " + kind + " to halt and to transfer its leadership");
        checkDoesNotLeadAgain(leader, member, waiter);
        reached.reached(Situation.UNHEALTHY_LEADER_REPLACED);
        defects.end();
    }

    /** Returns whether the cluster can detect this kind of defect on its leader, and has a successor. */
    private boolean canReplace(SimulatedMachine leader, FaultKind kind) {
        long successors = history.members().stream()
                .filter(member -> member.isUp() && member.machine() != leader && committed.isVoter(member.id()))
                .filter(member -> !committed.isWitness(member.id()))
                .count();
        if (kind != FaultKind.DIVERGENCE) {
            return successors > 0;
        }
        long fullVoters =
                committed.voters().stream().filter(voter -> !voter.isWitness()).count();
        boolean canOutvoteLeader = 2 * successors > fullVoters;
        return canOutvoteLeader;
    }

    private void checkDoesNotLeadAgain(SimulatedMachine oldLeader, LocalMember member, Mistakes.Waiter waiter) {
        long endNanos = world.nowNanos() + STABLE_NANOS;
        BooleanSupplier hasReturned = () -> cluster.leader() == oldLeader || !isHalted(member);
        waiter.await(() -> hasReturned.getAsBoolean() || world.nowNanos() >= endNanos, TRANSFER_NANOS, "time to pass");
        if (hasReturned.getAsBoolean()) {
            throw violation(oldLeader + " still has its defect, but leads again or has ended its halt");
        }
    }

    private static boolean isHalted(LocalMember member) {
        return !MachineOperator.haltedOn(member).isEmpty();
    }
}
