package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.registering;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.RaftOptions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two full members and a witness that are started with the same list of peers. Once all are up, one full member, the
 * seed, bootstraps the cluster, and the others join it.
 *
 * <p>A witness is a voter that stores the log and snapshots, but runs no state machine. The other members are full
 * members.
 */
@Tag("extended")
final class WitnessPeersTest {

    private final SupervisedPeers peers = new SupervisedPeers(3, /* seed= */ 1);
    private final SimulatedCluster cluster = peers.cluster;

    /** Configures this peer as the witness and the others as full members, and returns the witness. */
    private SimulatedMachine makeWitness(int number) {
        peers.machines.forEach(machine -> peers.configure(machine, registering(List.of(A))));
        SimulatedMachine witness = peers.machines.get(number);
        peers.configure(witness, RaftOptions::witness);
        return witness;
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 1", "0, 2", "1, 0", "1, 1", "1, 2", "2, 0", "2, 1", "2, 2"})
    void clusterFormsWhereverTheWitnessSortsAndWhicheverPeerStartsLast(int witnessNumber, int lastToStart) {
        SimulatedMachine witness = makeWitness(witnessNumber);
        cluster.othersThan(peers.machines.get(lastToStart)).forEach(peers::run);
        cluster.runFor(10_000);
        assertThat(peers.machines).noneMatch(peers::hasData);

        peers.runAllUntilFormed();

        assertThat(peers.clusters).hasSize(1);
        assertThat(member(cluster.leader()).roster().witnesses())
                .containsExactly(member(witness).self());
        cluster.await(submit(cluster.leader(), A, "x"));
    }

    @Test
    void seedAndWitnessAcceptWritesIfTheOtherPeerStopsBeforeItJoins() {
        SimulatedMachine witness = makeWitness(0);
        SimulatedMachine seed = peers.machines.get(1);
        peers.machines.forEach(peers::run);
        cluster.runUntil(() -> peers.hasData(seed), 20_000, "the bootstrap");
        peers.machines.get(2).crash();

        cluster.runUntil(witness::isReady, 20_000, "the witness's join");

        cluster.await(submit(seed, A, "x"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void wipedPeerReplacesItsPredecessorInTheSameRole(int number) {
        SimulatedMachine witness = makeWitness(0);
        peers.runAllUntilFormed();
        cluster.await(submit(cluster.leader(), A, "kept"));

        peers.wipe(peers.machines.get(number));
        peers.runAllUntilFormed();

        assertThat(peers.clusters).hasSize(1);
        for (SimulatedMachine full : cluster.othersThan(witness)) {
            assertThat(member(full).roster().witnesses())
                    .containsExactly(member(witness).self());
            assertThat(cluster.await(JournalMachine.read(full, A))).contains("kept");
        }
    }

    @Test
    void witnessesAloneWriteNothing() {
        peers.machines.forEach(machine -> peers.configure(machine, RaftOptions::witness));
        peers.machines.forEach(peers::run);
        cluster.runFor(30_000);
        assertThat(peers.machines).noneMatch(peers::hasData);
    }

    @Test
    void witnessWithAnotherEntryLimitPreventsTheBootstrap() {
        SimulatedMachine witness = makeWitness(0);
        peers.configure(witness, options -> options.witness().maxEntryBytes(1_000));
        peers.machines.forEach(peers::run);
        cluster.runFor(30_000);
        assertThat(peers.machines).noneMatch(peers::hasData);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5_000})
    void witnessPointsToRecoveryIfTheFullMembersReturnEmpty(int downMs) {
        SimulatedMachine witness = makeWitness(0);
        peers.runAllUntilFormed();
        cluster.othersThan(witness).forEach(peers::wipe);
        cluster.runFor(downMs);
        cluster.othersThan(witness).forEach(peers::run);
        cluster.runFor(30_000);

        assertThat(cluster.await(member(witness).clusterStatus()).obstacle())
                .contains("lost their data", "pando recover");
    }
}
