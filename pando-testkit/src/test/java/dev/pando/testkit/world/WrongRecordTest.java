package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.core.membership.Change;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * A read replica with a faulty release records wrong results, and sends that record to the voters after its restart.
 * The record must not halt a voter that is right. A payment adds 110, or 125 in the faulty release.
 */
final class WrongRecordTest extends ReleasesScenario {
    private final UnaryOperator<RaftOptions> faultyRelease = newRelease;

    @Test
    void recordHaltsNoVoterThatAppliedTheCommandAfterItsCatchUp() {
        List<SimulatedMachine> all = start(2);
        SimulatedMachine voter = all.get(0);
        SimulatedMachine replica = all.get(1);
        makeFaultyReplica(replica);
        beginRestart(voter, oldRelease);
        cluster.runUntil(voter::isReady, 10_000, "the voter is ready");
        cluster.runFor(100);
        pay(voter);
        long paidIndex = appliedIndex(voter);
        cluster.runUntil(() -> appliedIndex(replica) >= paidIndex, 10_000, "the replica has applied the payment");

        resume(List.of(replica), oldRelease);

        assertThat(member(replica).readiness().state()).isEqualTo(Readiness.State.HALTED);
        assertServe(List.of(voter), 110);
    }

    @Test
    void recordOfAReplacedStateHaltsNoVoterThatMissedTheCommand() {
        List<SimulatedMachine> all = start(4);
        SimulatedMachine behind = all.get(2);
        SimulatedMachine replica = all.get(3);
        makeFaultyReplica(replica);
        close(behind);
        pay(all.get(0));
        cluster.runFor(5_000);
        resume(List.of(replica), oldRelease);
        cluster.await(
                member(all.get(0)).replaceStateAsync(member(replica).self().id()));
        cluster.runFor(5_000);

        resume(List.of(behind), oldRelease);

        assertServe(all, 110);
        assertThat(snapshotCount(behind)).as("copied snapshots").isZero();
    }

    private void makeFaultyReplica(SimulatedMachine machine) {
        cluster.reconfigure(
                cluster.leader(), new Change.Demote(member(machine).self().id()));
        resume(List.of(machine), faultyRelease);
    }

    private static void beginRestart(SimulatedMachine machine, UnaryOperator<RaftOptions> release) {
        machine.kill();
        machine.tune(release);
        assertThat(machine.start(Intent.RESUME, List.of())).isNull();
    }
}
