package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.RaftException;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An empty member starts at or beside the addresses of a running cluster of three. */
@Tag("extended")
final class ReusedAddressTest {
    private final SupervisedPeers live = new SupervisedPeers(3, /* seed= */ 1);
    private final SimulatedCluster cluster = live.cluster;
    private final List<RaftException> failures = new ArrayList<>();

    private SimulatedMachine loseFirstDisk() {
        live.runAllUntilFormed();
        SimulatedMachine lost = live.machines.get(0);
        live.wipe(lost);
        return lost;
    }

    private static void list(List<SimulatedMachine> peers, List<SimulatedMachine> on) {
        List<String> addresses = peers.stream().map(SimulatedMachine::address).toList();
        on.forEach(machine -> machine.tune(options -> options.peers(addresses)));
    }

    private void assertRefused(List<SimulatedMachine> empty, String reason) {
        assertThat(empty).noneMatch(live::hasData);
        assertThat(failures)
                .isNotEmpty()
                .allSatisfy(failure -> assertThat(failure).rootCause().hasMessageContaining(reason));
        failures.clear();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 700, 6_000, 30_000})
    void aMemberThatBootstrapsYieldsAtEveryAttempt(long downMs) {
        SimulatedMachine lost = loseFirstDisk();
        cluster.runFor(downMs);

        for (int attempt = 0; attempt < 5; attempt++) {
            lost.bootstrap(failures::add);
            cluster.runFor(4_000);

            assertRefused(List.of(lost), "expects a member at " + lost.address());
        }
    }

    @Test
    void aMemberBootstrapsOnceTheClusterIsStopped() {
        SimulatedMachine lost = loseFirstDisk();
        live.machines.subList(1, 3).forEach(live::wipe);

        lost.bootstrap(failures::add);

        cluster.runUntil(lost::isReady, 3_000, "the member has bootstrapped");
    }

    @Test
    void aServerThatAsksToJoinDoesNotPreventABootstrap() {
        SimulatedMachine first = cluster.machine();
        SimulatedMachine early = cluster.machine();
        early.start(Intent.JOIN, List.of(first.address()));

        first.bootstrap(failures::add);

        cluster.runUntil(early::isReady, 10_000, "the early server has joined");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aNewClusterAtTheAddressOfALostMemberDoesNotStart(int size) {
        List<SimulatedMachine> peers = new ArrayList<>(List.of(loseFirstDisk()));
        while (peers.size() < size) {
            peers.add(cluster.machine(live));
        }
        list(peers, peers);

        peers.forEach(peer -> peer.run(failures::add));
        cluster.runFor(60_000);

        assertRefused(peers, "only in part");
    }

    @Test
    void aNewClusterThatListsOneRunningMemberDoesNotStart() {
        live.runAllUntilFormed();
        List<SimulatedMachine> empty = List.of(cluster.machine(live), cluster.machine(live));
        list(List.of(live.machines.get(0), empty.get(0), empty.get(1)), empty);

        empty.forEach(peer -> peer.run(failures::add));
        cluster.runFor(60_000);

        assertRefused(empty, "only in part");
    }

    /** Returns a member that has bootstrapped alone, and now runs with a list of three peers. */
    private SimulatedMachine listFormerSingleMember(SimulatedMachine single) {
        single.tune(options -> options.peers(List.of(single.address())));
        live.run(single);
        cluster.runUntil(single::isReady, 60_000, "the single member is ready");
        single.kill();
        list(live.machines, List.of(single));
        return single;
    }

    @Test
    void aSingleMembersDataDoesNotSpreadUntilEveryPeerIsKnownToBeEmpty() {
        SimulatedMachine trial = listFormerSingleMember(live.machines.get(0));
        SimulatedMachine empty = live.machines.get(1);
        live.run(trial);
        live.run(empty);
        cluster.runFor(60_000);
        assertThat(live.hasData(empty)).isFalse();

        live.run(live.machines.get(2));

        cluster.runUntil(() -> live.machines.stream().allMatch(SimulatedMachine::isReady), 60_000, "all are ready");
    }

    @Test
    void aSeedRestartsAlthoughItKnowsTheAddressOfAMemberThatHasNotJoined() {
        SimulatedMachine seed = live.machines.get(0);
        seed.tune(options -> options); // without the list of peers
        seed.start(MemberBootstrap.Intent.START, List.of());
        cluster.runUntil(seed::isReady, 60_000, "the seed is ready");
        seed.kill();

        seed.start(MemberBootstrap.Intent.START, List.of(live.machines.get(1).address()));
        cluster.runFor(10_000);

        assertThat(seed.isReady()).isTrue();
    }

    @Test
    void aLongerListJoinsTheCluster() {
        live.runAllUntilFormed();
        SimulatedMachine added = cluster.machine(live);
        list(cluster.machines(), List.of(added));

        live.run(added);

        cluster.runUntil(added::isReady, 60_000, "the added peer is a voter");
        live.check();
    }

    @Test
    void theListThatBootstrappedTheClusterJoinsItAfterMostMembersWereReplaced() {
        live.runAllUntilFormed();
        SimulatedMachine kept = live.machines.get(2);
        ClusterId id = member(kept).status().cluster();
        cluster.up(cluster.machine(live), Intent.JOIN, kept);
        cluster.up(cluster.machine(live), Intent.JOIN, kept);
        for (SimulatedMachine replaced : live.machines.subList(0, 2)) {
            cluster.await(member(replaced).leaveAsync());
            live.wipe(replaced);
        }
        SimulatedMachine returning = live.machines.get(0);

        live.run(returning);

        cluster.runUntil(returning::isReady, 60_000, "the returning peer is a voter");
        assertThat(member(returning).status().cluster()).isEqualTo(id);
    }
}
