package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Raft;
import dev.pando.Status;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.transport.testing.MemoryOptions;
import dev.pando.transport.testing.PacketFaults;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A connected quorum elects a leader, and members outside that quorum do not disrupt it. */
@Tag("extended")
final class LeadershipTest {
    private static final int LONG_MS = 60_000;

    /** Shorter than the detection of dead connections, so that only the Raft core can react. */
    private static final int BEFORE_CONNECTIONS_END_MS = 8_000;

    private static Status status(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).status();
    }

    private static long term(SimulatedMachine machine) {
        return status(machine).term();
    }

    @Test
    void l3_followerPartitionedOnlyFromTheLeaderDoesNotDeposeIt() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        SimulatedMachine leader = cluster.leader();
        List<SimulatedMachine> others = cluster.othersThan(leader);
        cluster.cutOff(leader, others.subList(0, 1)); // the second follower still reaches both
        long term = term(leader);
        cluster.runFor(LONG_MS);
        assertThat(cluster.machines()).allMatch(machine -> term(machine) == term);
        assertThat(cluster.leader()).isSameAs(leader);
    }

    @Test
    void l3_leaderThatSendsButCannotReceiveIsReplaced() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        SimulatedMachine leader = cluster.leader();
        List<SimulatedMachine> others = cluster.othersThan(leader);
        others.forEach(other -> cluster.network().cut(other.host(), leader.host()));
        cluster.runUntil(
                () -> others.stream()
                        .anyMatch(other -> status(other)
                                .leader()
                                .equals(Optional.of(
                                        SimulatedCluster.member(other).self().id()))),
                BEFORE_CONNECTIONS_END_MS,
                "one of the others leads");
        Appended appended = cluster.await(SimulatedCluster.append(others.get(0), "without the old leader"));
        assertThat(appended.term()).isGreaterThan(1);
    }

    /** P20: the timestamps of entries that never committed must not affect replicated time. */
    @Test
    void replicatedTimeDoesNotJumpWhenALeaderWithTruncatedEntriesReturns() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        cluster.runFor(LONG_MS); // without appends
        SimulatedMachine first = cluster.leader();
        List<SimulatedMachine> others = cluster.othersThan(first);
        cluster.cutOff(first, others);
        SimulatedCluster.append(first, "cut later");
        cluster.await(SimulatedCluster.append(others.get(0), "by another leader"));
        long timeMs = cluster.replicatedTimeMs(others.get(0));
        cluster.network().healAll();
        cluster.runFor(1_000);
        cluster.await(SimulatedCluster.member(first)
                .transferLeadershipAsync(SimulatedCluster.member(first).self().id()));
        assertThat(cluster.leader()).isSameAs(first);
        cluster.await(SimulatedCluster.append(first, "by the first again"));
        assertThat(cluster.replicatedTimeMs(first)).isBetween(timeMs, timeMs + 5_000);
    }

    @Test
    void l4_returningMinorityDoesNotDisruptTheLeader() {
        SimulatedCluster cluster = SimulatedCluster.of(5, 1);
        SimulatedMachine leader = cluster.leader();
        List<SimulatedMachine> others = cluster.othersThan(leader);
        List<SimulatedMachine> away = others.subList(0, 2);
        List<SimulatedMachine> majority = cluster.othersThan(away.toArray(SimulatedMachine[]::new));
        away.forEach(machine -> cluster.cutOff(machine, majority));
        long term = term(leader);
        cluster.runFor(LONG_MS);
        assertThat(away).allMatch(machine -> term(machine) == term);

        cluster.network().healAll();
        cluster.runFor(LONG_MS);
        assertThat(cluster.machines()).allMatch(machine -> term(machine) == term);
        assertThat(cluster.leader()).isSameAs(leader);
    }

    @Test
    void l4_memberWithAnInflatedTermRejoinsAfterAPartition() {
        SimulatedCluster cluster = SimulatedCluster.withoutPreVote(3, 1);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine away = cluster.othersThan(leader).get(0);
        cluster.cutOff(away, cluster.othersThan(away));
        cluster.runFor(LONG_MS);
        assertThat(term(away)).isGreaterThan(term(leader) + 10);

        cluster.network().healAll();
        Appended appended = cluster.await(SimulatedCluster.append(away, "back again"));
        cluster.runUntil(
                () -> cluster.machines().stream()
                        .allMatch(machine -> status(machine).appliedIndex() >= appended.index()),
                20_000,
                "all members have applied the new entry");
    }

    /** The voter has the higher term, and the only electable member has the longer log. */
    @Test
    void l4_memberWithALongerLogAndALowerTermIsElected() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        SimulatedMachine longer = cluster.leader();
        List<SimulatedMachine> others = cluster.othersThan(longer);
        cluster.cutOff(longer, others);
        CompletableFuture<Appended> append = SimulatedCluster.append(longer, "only on the leader");
        long term = term(longer);
        cluster.runUntil(() -> others.stream().anyMatch(other -> term(other) > term), 20_000, "a follower campaigns");
        SimulatedMachine candidate = term(others.get(0)) > term ? others.get(0) : others.get(1);
        SimulatedMachine voter = cluster.othersThan(longer, candidate).get(0);
        cluster.runUntil(() -> term(voter) > term, 1_000, "the other follower votes");
        cluster.cutOff(candidate, cluster.othersThan(candidate)); // before the vote arrives
        cluster.runFor(LONG_MS); // connections time out and lose their queued packets
        assertThat(status(voter).lastIndex()).isLessThan(status(longer).lastIndex());
        assertThat(term(voter)).isGreaterThan(term(longer));

        cluster.network().heal(longer.host(), voter.host());
        cluster.network().heal(voter.host(), longer.host());
        cluster.runUntil(append::isDone, 20_000, "the member with the longer log leads");
        assertThat(append).isCompleted();
    }

    @Test
    void l5_soleVoterWithAStalledDiskCampaignsOnlyOnce() {
        SimulatedCluster cluster = SimulatedCluster.of(1, 1);
        SimulatedMachine machine = cluster.leader();
        long term = term(machine);
        machine.crash();
        machine.start(MemberBootstrap.Intent.RESUME, List.of());
        machine.stallDiskFor(20_000_000_000L);
        cluster.runUntil(() -> term(machine) > term, 1_000, "the member campaigns");
        long firstCampaign = term(machine);
        cluster.runFor(20_000);
        cluster.await(SimulatedCluster.append(machine, "at last"));
        assertThat(term(machine)).isEqualTo(firstCampaign);
    }

    @Test
    void l5_followersCommitWhileTheLeadersDiskIsStalled() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine other = cluster.othersThan(leader).get(0);
        leader.stallDiskFor(5_000_000_000L);
        CompletableFuture<Appended> append = SimulatedCluster.append(other, "without the leader's disk");
        cluster.runUntil(append::isDone, 1_000, "the others commit");
        assertThat(append).isCompleted();
    }

    @Test
    void l5_leadershipGoesToAMemberWhoseDiskWorks() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine other = cluster.othersThan(leader).get(0);
        leader.stallDiskFor(60_000_000_000L);
        for (int i = 0; i < 40; i++) { // for two election timeouts
            SimulatedCluster.append(other, "line " + i);
            cluster.runFor(50);
        }
        assertThat(cluster.leader()).isNotEqualTo(leader);
        cluster.await(SimulatedCluster.append(leader, "afterwards"));
    }

    /** The round trip averages 200 ms, and a tenth of all packets is lost. */
    @Test
    void l3_slowAndLossyNetworkCausesNoElection() {
        SimulatedCluster cluster = SimulatedCluster.of(
                3,
                1,
                Raft.options().segmentBytes(256 << 10),
                MemoryOptions.defaults().withDelays(50_000_000, 150_000_000));
        cluster.network().packetFaults(new PacketFaults(100, 0, 0, 1));
        SimulatedMachine leader = cluster.leader();
        long term = term(leader);
        for (int i = 0; i < 100; i++) {
            cluster.await(SimulatedCluster.append(leader, "line " + i));
        }
        cluster.runFor(60_000);
        assertThat(term(leader)).isEqualTo(term);
    }
}
