package dev.pando.testkit.workload;

import dev.pando.Consistency;
import dev.pando.MachinesStatus.MachineStatus;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.Configuration;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Checks how the cluster treats an unhealthy member: it is not ready, answers no consistent read, is not promoted, and
 * leads only if no healthy voter can.
 */
final class HealthRules implements Observer {
    private static final long SECOND = 1_000_000_000;

    /** Allows for a comparison of results, and for the longest back-off between transfers. */
    private static final long TRANSFER_NANOS = 70 * SECOND;

    /** Longer than the wait before a transfer by priority. */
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
        LocalDefects.Defect defect = defects.active();
        MemberId id = member.self().id();
        if (defect != null
                && defect.host() == host
                && defect.isFromJoin()
                && committed.isVoter(id)
                && halted.haltedIndex() < admissions.getOrDefault(id, 0L)) {
            onViolation.accept(violation(host + " was promoted, although it cannot apply the log up to its admission"));
        }
        for (Consistency consistency : List.of(Consistency.LINEARIZABLE, Consistency.LEASE)) {
            member.machine(TallyMachine.LOCAL)
                    .readAsync(Command.QUERY, consistency)
                    .thenRun(() -> {
                        if (MachineOperator.haltedOn(member).contains(halted)) {
                            onViolation.accept(violation(host + " answered a read, although: " + halted.trouble()));
                        }
                    });
        }
    }

    /** Gives the leader of the healed cluster a defect. It must transfer its leadership, and not get it back. */
    void checkLeaderIsReplaced(FaultKind kind, Mistakes.Waiter waiter) {
        SimulatedMachine leader = cluster.leader();
        long others = history.members().stream()
                .filter(member -> member.isUp() && member.machine() != leader && committed.isVoter(member.id()))
                .filter(member -> !committed.isWitness(member.id()))
                .count();
        long fullVoters =
                committed.voters().stream().filter(voter -> !voter.isWitness()).count();
        boolean isDetectable = kind != FaultKind.DIVERGENCE
                || (2 * others > fullVoters && committed.level() >= FeatureLevel.DIVERGENCE_CHECKS);
        if (leader == null || others == 0 || !isDetectable) {
            return;
        }
        LocalMember member = Objects.requireNonNull(leader.member());
        defects.begin(kind, leader, false, 2 * TRANSFER_NANOS);
        waiter.await(
                () -> !MachineOperator.haltedOn(member).isEmpty()
                        && cluster.leader() != null
                        && cluster.leader() != leader,
                TRANSFER_NANOS,
                "a leader with " + kind + " to halt and to transfer its leadership");
        long endNanos = world.nowNanos() + STABLE_NANOS;
        BooleanSupplier isHalted = () -> !MachineOperator.haltedOn(member).isEmpty(); // a divergence repairs itself
        waiter.await(
                () -> cluster.leader() == leader || !isHalted.getAsBoolean() || world.nowNanos() >= endNanos,
                TRANSFER_NANOS,
                "time to pass");
        if (cluster.leader() == leader && isHalted.getAsBoolean()) {
            throw violation(leader + " is unhealthy, but has become the leader again");
        }
        reached.reached(Situation.UNHEALTHY_LEADER_REPLACED);
        defects.end();
    }
}
