package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.internal.FailureCause;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.offline.LocalRecovery;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of three peers lose their disks. They must join the cluster that the operator recovers from the third. */
@Tag("extended")
final class EmptyPeersAfterRecoveryTest implements SimulatedMachine.Owner {
    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final List<SimulatedMachine> peers =
            List.of(cluster.machine(this), cluster.machine(this), cluster.machine(this));
    private final List<SimulatedMachine> lost = peers.subList(0, 2);
    private final SimulatedMachine survivor = peers.get(2);
    private final List<Throwable> failures = new ArrayList<>();

    EmptyPeersAfterRecoveryTest() {
        peers.forEach(peer -> run(peer, options -> options));
        awaitVoters();
    }

    private void run(SimulatedMachine machine, UnaryOperator<RaftOptions> role) {
        List<String> addresses = peers.stream().map(SimulatedMachine::address).toList();
        machine.tune(options -> role.apply(options.peers(addresses)));
        machine.run(failures::add);
    }

    private void awaitVoters() {
        cluster.runUntil(() -> peers.stream().allMatch(SimulatedMachine::isReady), 60_000, "all peers are voters");
    }

    private void loseMajority() {
        peers.forEach(SimulatedMachine::crash);
        lost.forEach(machine -> machine.disk().wipe());
        survivor.run(failures::add);
        cluster.runFor(3_000);
    }

    private void recoverSurvivor() {
        survivor.crash();
        Path data = Path.of("/" + survivor.host());
        try (Recovery recovery =
                LocalRecovery.open(survivor.disk(), new SeededRandom(1), data, ProtocolLevel.HIGHEST)) {
            recovery.run();
        }
        survivor.run(failures::add);
    }

    @Override
    public void stopped(SimulatedMachine machine, Throwable cause) {
        failures.add(cause);
    }

    @Test
    void emptyPeersIgnoreTheDeadLeaderThatAReadReplicaNames() {
        SimulatedMachine replica = cluster.machine(this);
        run(replica, RaftOptions::readReplica);
        cluster.runUntil(replica::isReady, 30_000, "the read replica has joined");
        loseMajority();

        lost.forEach(machine -> machine.run(failures::add));
        cluster.runFor(20_000);

        assertThat(member(replica).status().leader()).isPresent();
        assertThat(lost).noneMatch(machine -> machine.hasFile(Path.of("/" + machine.host(), "identity")));
        replica.crash();
        recoverSurvivor();
        awaitVoters();
        assertThat(failures).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatBeganToJoinTheOldClusterJoinsItsSuccessor(boolean hasPeers) {
        loseMajority();
        SimulatedMachine joiner = cluster.machine(this); // at an address that the successor does not poll
        List<String> via = List.of(survivor.address());
        assertThat(joiner.start(Intent.JOIN, via)).isNull();
        cluster.runFor(3_000);
        assertThat(member(joiner).cluster()).isEqualTo(member(survivor).cluster());
        joiner.crash();
        joiner.tune(options -> hasPeers ? options.peers(via) : options);
        assertThat(joiner.start(Intent.JOIN, via)).isNull();

        recoverSurvivor();
        cluster.runUntil(() -> !failures.isEmpty(), 30_000, "the joiner gives up the old cluster");
        joiner.kill();

        assertThat(failures).singleElement().matches(cause -> FailureCause.is(cause, FailureCause.Kind.DISPLACED));
        assertThat(joiner.start(Intent.JOIN, via)).isNull(); // as the launcher does
        cluster.runUntil(joiner::isReady, 30_000, "the joiner is a voter");
        assertThat(member(survivor).roster().voters()).contains(member(joiner).self());
    }

    @Test
    void aDisplacedMemberWithEntriesDoesNotJoinAgain() {
        SimulatedMachine returned = lost.get(0);
        peers.forEach(SimulatedMachine::crash);
        recoverSurvivor();
        returned.run(failures::add);
        cluster.runUntil(() -> !failures.isEmpty(), 30_000, "the returned member is displaced");
        returned.kill();

        assertThat(returned.start(Intent.JOIN, List.of(survivor.address()))).hasMessageContaining("was replaced by");
    }
}
