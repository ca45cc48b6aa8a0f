package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Members that start with the same list of peers bootstrap a cluster if none of them has data. But the cluster may
 * since have grown, so that members outside the list hold its majority. If the listed peers then lose their disks, they
 * must rejoin that cluster when it dials (connects to) them, and must not bootstrap a second one.
 *
 * <p>The first peer therefore bootstraps only after every peer has listened for 2.5 election timeouts (2.5 s here).
 */
@Tag("extended")
final class UnlistedMembersTest {
    private final List<SimulatedMachine> unlisted = new ArrayList<>();
    private SupervisedPeers peers;
    private SimulatedCluster cluster;
    private SimulatedMachine first;

    /** Forms a cluster of the listed peers, and adds enough unlisted members to outnumber them by one. */
    private void form(int listed, long seed) {
        peers = new SupervisedPeers(listed, seed);
        cluster = peers.cluster;
        first = peers.machines.get(0);
        peers.runAllUntilFormed();
        for (int i = 0; i <= listed; i++) {
            SimulatedMachine machine = cluster.machine(peers);
            cluster.up(machine, Intent.JOIN, first);
            unlisted.add(machine);
        }
    }

    private void assertRejoins(SimulatedMachine machine) {
        cluster.runUntil(machine::isReady, 60_000, "the listed peer is a voter");
        peers.check();
        assertThat(peers.clusters).hasSize(1);
        assertThat(member(machine).roster().voters()).contains(member(machine).self());
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "1, 700", "1, 6000", "1, 30000", "2, 6000", "3, 0", "3, 9000"})
    void emptyPeersJoinTheClusterThatDialsThem(int listed, long downMs) {
        form(listed, /* seed= */ downMs);
        peers.machines.forEach(peers::wipe);
        cluster.runFor(downMs);

        peers.machines.forEach(peers::run);

        peers.machines.forEach(this::assertRejoins);
    }

    @Test
    void theFirstPeerWaitsUntilALatePeerCouldBeDialled() {
        form(/* listed= */ 2, /* seed= */ 1);
        SimulatedMachine late = peers.machines.get(1);
        peers.machines.forEach(peers::wipe);

        // A firewall hides the cluster from both peers, so the first peer listens without being dialled.
        cluster.resetConnections(first, unlisted);
        cluster.resetConnections(late, unlisted);
        peers.run(first);
        cluster.runFor(10_000);

        // Both peers now run and are empty. The late peer's firewall opens about halfway through its 2.5 s.
        peers.run(late);
        cluster.runFor(1_200);
        unlisted.forEach(
                other -> cluster.network().resetConnections(late.host(), other.host(), /* isResetting= */ false));

        assertRejoins(late);
    }

    @Test
    void aPeerThatIsNotDialledFindsTheLeaderThroughAnIsolatedPeer() {
        form(/* listed= */ 2, /* seed= */ 1);
        SimulatedMachine isolated = peers.machines.get(1);
        cluster.await(member(first).leaveAsync());
        peers.wipe(first);
        cluster.cutOff(isolated, unlisted);
        for (SimulatedMachine other : unlisted) {
            cluster.restart(other, options -> options); // forgets the address that it joined through
        }
        cluster.runFor(20_000);

        peers.run(first);

        assertRejoins(first);
    }

    @Test
    void anInterruptedJoinContinuesThroughTheUnlistedMembers() {
        form(/* listed= */ 2, /* seed= */ 1);
        peers.machines.forEach(peers::wipe);
        peers.run(first);
        cluster.runUntil(() -> first.member() != null, 60_000, "the join begins");

        first.kill();
        peers.run(first);

        assertRejoins(first);
    }

    @Test
    void aSinglePeerBootstrapsOnceTheClusterThatDialledItIsGone() {
        form(/* listed= */ 1, /* seed= */ 1);
        peers.wipe(first);
        peers.wipe(unlisted.get(0));
        cluster.runFor(5_000);
        peers.run(first);
        cluster.runFor(30_000);
        assertThat(peers.hasData(first)).isFalse();

        // Without its last member, the old cluster stops dialling.
        peers.wipe(unlisted.get(1));

        peers.runAllUntilFormed();
    }

    @Test
    void theListedPeersClusterTakesPrecedenceOverAnotherThatDials() {
        form(/* listed= */ 2, /* seed= */ 1);
        peers.machines.forEach(peers::wipe);

        // The empty peer gets an address that the old cluster dials, but its list names a member of a new cluster.
        SimulatedMachine listed = cluster.machine();
        cluster.up(listed, Intent.START);
        SimulatedMachine empty = cluster.machine();
        empty.swapAddresses(first);
        empty.tune(options -> options.peers(empty.address(), listed.address()));
        cluster.runFor(5_000);

        // The listed member responds late, which gives the old cluster time to dial first.
        // The pause ends just within the 3 s that the empty peer waits for a response.
        listed.pauseFor(Duration.ofMillis(2_950).toNanos());
        empty.run(failure -> {
            throw failure;
        });

        cluster.runUntil(empty::isReady, 60_000, "the empty peer is a voter");
        assertThat(member(empty).status().cluster())
                .isEqualTo(member(listed).status().cluster());
    }

    @Test
    void aFirstStartTakesLessThanThreeElectionTimeouts() {
        SupervisedPeers fresh = new SupervisedPeers(3, /* seed= */ 1);
        fresh.machines.forEach(fresh::run);

        fresh.cluster.runFor(2_800);

        assertThat(fresh.hasData(fresh.machines.get(0))).isTrue();
    }

    @Test
    void anEmptyPeerRejoinsAClusterThatGrantsClientsNothing() {
        form(/* listed= */ 1, /* seed= */ 1);
        for (SimulatedMachine other : unlisted) {
            cluster.restart(other, options -> options.authorizer((principal, role, group, machine) -> false));
        }
        peers.configure(first, options -> options.authorizer((principal, role, group, machine) -> false));
        peers.wipe(first);

        peers.run(first);
        cluster.runFor(60_000);

        peers.check();
        assertThat(peers.clusters).hasSize(1);
        assertRejoins(first);
    }
}
