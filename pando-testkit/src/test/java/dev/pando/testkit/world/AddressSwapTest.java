package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Peer;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members that start at an address which the roster lists for another member. */
@Tag("extended")
final class AddressSwapTest {

    @ParameterizedTest(name = "{1} of {0} members, leader among them: {2}")
    @CsvSource({"2, 2, true", "3, 2, false", "3, 2, true", "3, 3, true", "5, 3, false", "5, 5, true"})
    void membersRotateTheirAddressesWithoutHints(int members, int movers, boolean movesLeader) {
        SimulatedCluster cluster = SimulatedCluster.of(members, movers);
        List<SimulatedMachine> all = List.copyOf(cluster.machines());
        List<SimulatedMachine> moving = movesLeader ? all.subList(0, movers) : all.subList(1, movers + 1);
        moving.forEach(SimulatedMachine::crash);
        moving.subList(1, movers).forEach(moving.get(0)::swapAddresses);
        moving.forEach(AddressSwapTest::resume);

        awaitRoster(cluster, all, peers(all));
        for (SimulatedMachine leader : all) {
            var member = SimulatedCluster.member(leader);
            cluster.await(member.transferLeadershipAsync(member.self().id()));
            all.forEach(machine -> cluster.await(SimulatedCluster.append(machine, "whichever member leads")));
        }
    }

    @Test
    void theOnlySurvivorsFindEachOtherWhenOneTakesTheAddressOfTheOther() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        List<SimulatedMachine> all = List.copyOf(cluster.machines());
        Set<Peer> roster = peers(all.subList(2, 3));
        all.forEach(SimulatedMachine::crash);
        all.get(0).swapAddresses(all.get(1));
        all.get(0).move();
        List<SimulatedMachine> survivors = all.subList(0, 2);
        survivors.forEach(AddressSwapTest::resume);

        roster.addAll(peers(survivors));
        awaitRoster(cluster, survivors, roster);
    }

    @Test
    void aJoinerTakesTheAddressOfAMemberThatReturnsElsewhereLater() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine away = cluster.othersThan(leader).get(0);
        SimulatedMachine stayer = cluster.othersThan(leader).get(1);
        Peer before = SimulatedCluster.member(away).self();
        away.crash();
        SimulatedMachine joiner = cluster.machine();
        joiner.swapAddresses(away);
        cluster.up(joiner, MemberBootstrap.Intent.JOIN, leader);

        List<SimulatedMachine> running = List.of(leader, stayer, joiner);
        Set<Peer> roster = peers(running);
        roster.add(new Peer(before.id(), "unknown-" + before.id().brief() + ".invalid:0"));
        awaitRoster(cluster, running, roster);
        assertThat(joiner.address()).isEqualTo(before.address());

        resume(away);
        List<SimulatedMachine> all = List.of(leader, stayer, joiner, away);
        awaitRoster(cluster, all, peers(all));
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aMemberThatMerelyClaimsAnAddressDisplacesNoOtherMember(boolean isLeaders) {
        SimulatedCluster cluster = SimulatedCluster.of(5, 1);
        Set<Peer> before = peers(List.copyOf(cluster.machines()));
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine claimant = cluster.othersThan(leader).get(0);
        SimulatedMachine holder =
                isLeaders ? leader : cluster.othersThan(leader).get(1);
        if (!isLeaders) {
            holder.crash();
        }
        claimant.crash();
        claimant.move();
        claimant.tune(options -> options.advertise(holder.address()));
        resume(claimant);
        cluster.runFor(10_000);
        assertThat(SimulatedCluster.member(leader).roster().voters()).containsExactlyInAnyOrderElementsOf(before);
    }

    private static void resume(SimulatedMachine machine) {
        assertThat(machine.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
    }

    private static Set<Peer> peers(List<SimulatedMachine> machines) {
        return machines.stream()
                .map(machine -> new Peer(SimulatedCluster.member(machine).self().id(), machine.address()))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static void awaitRoster(SimulatedCluster cluster, List<SimulatedMachine> running, Set<Peer> voters) {
        cluster.runUntil(
                () -> running.stream()
                        .allMatch(machine -> voters.equals(Set.copyOf(
                                SimulatedCluster.member(machine).roster().voters()))),
                30_000,
                "every roster is " + voters);
    }
}
