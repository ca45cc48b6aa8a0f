package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Peer;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.local.LocalMember;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One, most or all members restart at new addresses, or advertise addresses at which they are unreachable. */
@Tag("extended")
final class AddressChangeTest {
    private static final int MEMBERS = 5;

    private final SimulatedCluster cluster = SimulatedCluster.of(MEMBERS, 1);
    private final List<SimulatedMachine> machines = List.copyOf(cluster.machines());

    private static void move(List<SimulatedMachine> movers) {
        movers.forEach(SimulatedMachine::crash);
        movers.forEach(SimulatedMachine::move);
    }

    private static void start(SimulatedMachine machine, List<SimulatedMachine> via) {
        assertThat(machine.start(
                        MemberBootstrap.Intent.JOIN,
                        via.stream().map(SimulatedMachine::address).toList()))
                .isNull();
    }

    /** Asserts that every roster has every member's current address, and that every member can append. */
    private void assertAllAreKnown() {
        List<String> addresses =
                machines.stream().map(SimulatedMachine::address).toList();
        cluster.runUntil(
                () -> machines.stream().allMatch(machine -> known(machine).containsAll(addresses)),
                30_000,
                "every roster has the current addresses");
        for (SimulatedMachine machine : machines) {
            cluster.await(SimulatedCluster.append(machine, "from everybody"));
        }
    }

    private static List<String> known(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).roster().voters().stream()
                .map(Peer::address)
                .toList();
    }

    @Test
    void rostersFollowALeaderThatMoves() {
        SimulatedMachine leader = cluster.leader();
        move(List.of(leader));
        start(leader, List.of());
        assertAllAreKnown();
    }

    @Test
    void clusterRecoversWithoutHintsWhenAllButOneMemberMove() {
        List<SimulatedMachine> movers = machines.subList(0, MEMBERS - 1);
        move(movers);
        movers.forEach(machine -> start(machine, List.of()));
        assertAllAreKnown();
    }

    @Test
    void clusterRecoversWhenAllMoveWithHintsToEarlierStarters() {
        move(machines);
        List<SimulatedMachine> there = new ArrayList<>();
        for (SimulatedMachine machine : machines) {
            start(machine, there);
            there.add(machine);
        }
        assertAllAreKnown();
    }

    /**
     * The moved member does not know the only electable member, which dials the old address. A third member knows both.
     */
    @Test
    void movedMemberIsFoundByAMemberThatJoinedWhileItWasDown() {
        SimulatedCluster some = SimulatedCluster.of(3, 1);
        SimulatedMachine leader = some.leader();
        SimulatedMachine mover = some.othersThan(leader).get(0);
        SimulatedMachine third = some.othersThan(leader).get(1);
        mover.kill();
        SimulatedMachine late = some.machine();
        some.up(late, MemberBootstrap.Intent.JOIN, leader);
        some.cutOff(third, List.of(leader, late));
        CompletableFuture<?> unused = SimulatedCluster.append(leader, "what the third one does not get");
        some.runFor(100);
        leader.kill();
        some.network().healAll();
        some.runFor(5_000); // two of four voters

        move(List.of(mover));
        start(mover, List.of());
        some.runUntil(() -> SimulatedCluster.leads(late), 30_000, "the member with the longest log leads");
        some.await(SimulatedCluster.append(mover, "from who has moved"));
    }

    /** The leader and a follower may at first know each other's new address only through the third member. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void clusterRecoversWhenAllMoveWithAHintToOneMember(int seed) {
        SimulatedCluster three = SimulatedCluster.of(3, seed);
        List<SimulatedMachine> all = List.copyOf(three.machines());
        move(all);
        start(all.get(0), List.of());
        start(all.get(1), List.of(all.get(0)));
        start(all.get(2), List.of(all.get(0)));
        List<String> addresses = all.stream().map(SimulatedMachine::address).toList();
        three.runUntil(
                () -> all.stream().allMatch(machine -> known(machine).containsAll(addresses)),
                30_000,
                "every roster has the current addresses");
    }

    /** Only the moved member's log has the removal. Truncating that entry may need the member that it removes. */
    @Test
    void movedMemberFindsAMemberWhoseRemovalIsUncommitted() {
        SimulatedCluster three = SimulatedCluster.of(3, 1);
        SimulatedMachine mover = three.leader();
        List<SimulatedMachine> others = new ArrayList<>(three.machines());
        others.remove(mover);
        SimulatedMachine lost = others.get(0);
        SimulatedMachine left = others.get(1);
        LocalMember oldLeader = SimulatedCluster.member(mover);
        long last = oldLeader.status().lastIndex();
        three.cutOff(mover, others);
        oldLeader.removeAsync(SimulatedCluster.member(left).self().id());
        three.runUntil(() -> oldLeader.status().lastIndex() > last, 1_000, "the removal is in the leader's log");
        three.runFor(20);
        move(List.of(mover));
        three.await(SimulatedCluster.append(left, "by the two others"));
        lost.crash();
        three.network().healAll();
        start(mover, List.of());
        three.await(SimulatedCluster.append(left, "by those that are left"));
    }

    @Test
    void hintToAServerWithoutAClusterIsNotAClusterMismatch() {
        SimulatedMachine joiner = cluster.machine();
        assertThat(joiner.start(MemberBootstrap.Intent.JOIN, List.of("127.0.0.99:1")))
                .isNull();
        SimulatedMachine mover = machines.get(1);
        move(List.of(mover));
        start(mover, List.of(joiner));
        assertAllAreKnown();
    }

    @Test
    void unreachableHintsDoNotDelayAMovedMember() {
        SimulatedMachine mover = machines.get(1);
        List<SimulatedMachine> unreachable = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            SimulatedMachine machine = cluster.machine();
            cluster.cutOff(machine, List.of(mover));
            unreachable.add(machine);
        }
        move(List.of(mover));
        start(mover, unreachable);
        cluster.runUntil(mover::isReady, 3_000, "the moved member is ready");
        assertAllAreKnown();
    }

    @Test
    void rosterNeverListsTwoMembersAtOneAddress() {
        SimulatedMachine one = machines.get(1);
        SimulatedMachine two = machines.get(2);
        move(List.of(one, two));
        one.tune(options -> options.advertise(two.address()));
        start(one, List.of());
        start(two, List.of());
        cluster.runFor(20_000);
        assertThat(known(machines.get(0)))
                .contains(two.address())
                .doesNotContain(one.address())
                .hasSize(MEMBERS)
                .doesNotHaveDuplicates();

        one.crash();
        one.tune(UnaryOperator.identity());
        start(one, List.of());
        assertAllAreKnown();
    }

    @Test
    void unreachableAdvertisedAddressStaysOutOfTheRoster() {
        SimulatedMachine wrong = cluster.othersThan(cluster.leader()).get(0);
        wrong.crash();
        wrong.tune(options -> options.advertise("127.0.0.99:1"));
        start(wrong, List.of());
        cluster.runFor(20_000);
        assertThat(known(cluster.leader())).contains(wrong.address()).doesNotContain("127.0.0.99:1");
        cluster.await(SimulatedCluster.append(wrong, "it belongs to the cluster all the same"));
    }

    /** The member has also left its old address, so no response from there contradicts the wrong one. */
    @Test
    void unreachableAddressOfAMovedMemberStaysOutOfTheRoster() {
        SimulatedMachine wrong = cluster.othersThan(cluster.leader()).get(0);
        String before = wrong.address();
        move(List.of(wrong));
        wrong.tune(options -> options.advertise("127.0.0.99:1"));
        start(wrong, List.of());
        cluster.runFor(20_000);
        assertThat(known(cluster.leader())).contains(before).doesNotContain("127.0.0.99:1");
        cluster.await(SimulatedCluster.append(wrong, "it belongs to the cluster all the same"));
    }

    @Test
    void rostersConvergeAfterRepeatedMoves() {
        for (int round = 0; round < 10; round++) {
            for (SimulatedMachine machine : machines) {
                move(List.of(machine));
                start(machine, machines);
                cluster.runFor(cluster.random().nextInt(2_000));
            }
        }
        assertAllAreKnown();
    }
}
