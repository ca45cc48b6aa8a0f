package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Appended;
import dev.pando.RemovedException;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.directory.Admission;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients and members learn of membership changes that they missed. */
@Tag("extended")
final class MissedMembershipChangeTest {
    @Test
    void memberRemovedDuringAPartitionStopsOnceItHeals() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        SimulatedMachine leaver = cluster.machines().get(2);
        LocalMember member = SimulatedCluster.member(leaver);
        member.leaveAsync(); // the request arrives, and the member is then partitioned
        while (SimulatedCluster.member(cluster.machines().get(0))
                        .roster()
                        .voters()
                        .size()
                == 3) {
            cluster.runFor(1);
        }
        cluster.machines().subList(0, 2).forEach(other -> cluster.network().cutBoth(leaver.host(), other.host()));
        cluster.runFor(200_000);
        assertThat(member.closed()).isNotDone();

        cluster.network().healAll();
        cluster.runUntil(() -> member.closed().isDone(), 20_000, "the removed member stops");
        assertThatThrownBy(member.closed()::join).hasCauseInstanceOf(RemovedException.class);
    }

    @Test
    void removedMemberWithAHigherTermLearnsOfItsRemovalFromFollowers() {
        SimulatedCluster cluster = SimulatedCluster.withoutPreVote(3, 1);
        SimulatedMachine first = cluster.machines().get(0);
        SimulatedMachine second = cluster.machines().get(1);
        SimulatedMachine removed = cluster.machines().get(2);
        LocalMember member = SimulatedCluster.member(removed);
        cluster.network().cutBoth(removed.host(), first.host());
        cluster.network().cutBoth(removed.host(), second.host());
        SimulatedMachine late = cluster.machine(); // unknown to the partitioned member
        cluster.await(SimulatedCluster.member(first).removeAsync(member.self().id()));
        cluster.up(late, MemberBootstrap.Intent.JOIN, first);
        MemberId leader = SimulatedCluster.member(late).self().id();
        cluster.await(SimulatedCluster.member(first).transferLeadershipAsync(leader));
        cluster.runUntil(() -> member.term().number() > 20, 100_000, "the partitioned member campaigns repeatedly");
        assertThat(member.term().number())
                .isGreaterThan(SimulatedCluster.member(late).term().number());

        cluster.network().healAll();
        cluster.runUntil(() -> member.closed().isDone(), 20_000, "the removed member stops");
        assertThatThrownBy(member.closed()::join).hasCauseInstanceOf(RemovedException.class);
        assertThat(SimulatedCluster.member(first).term().leader())
                .hasValueSatisfying(peer -> assertThat(peer.id()).isEqualTo(leader));
    }

    @Test
    void readReplicaRemovedDuringAPartitionStopsOnceItHeals() {
        SimulatedCluster cluster = SimulatedCluster.of(2, 1);
        SimulatedMachine first = cluster.machines().get(0);
        SimulatedMachine away = cluster.machine();
        away.start(MemberBootstrap.Intent.JOIN, new Admission(List.of(first.address()), true, null));
        cluster.runUntil(away::isReady, 20_000, "the replica has joined");
        LocalMember replica = SimulatedCluster.member(away);
        cluster.machines().subList(0, 2).forEach(other -> cluster.network().cutBoth(away.host(), other.host()));
        cluster.await(SimulatedCluster.member(first).removeAsync(replica.self().id()));
        cluster.runFor(20_000);
        assertThat(replica.closed()).isNotDone();

        cluster.network().healAll();
        cluster.runUntil(() -> replica.closed().isDone(), 20_000, "the removed replica stops");
        assertThatThrownBy(replica.closed()::join).hasCauseInstanceOf(RemovedException.class);
    }

    @Test
    void clientContinuesAfterAllItsInitialMembersHaveLeft() {
        SimulatedCluster cluster = SimulatedCluster.of(1, 1);
        SimulatedMachine first = cluster.machines().get(0);
        List<ThreadlessClient> clients = new ArrayList<>();
        cluster.machine()
                .startClient((loop, transport) -> clients.add(
                        new ThreadlessClient(loop, transport, new SeededRandom(1), List.of(first.address()))));
        cluster.await(append(clients.get(0), "to the first"));
        SimulatedMachine second = cluster.machine();
        cluster.up(second, MemberBootstrap.Intent.JOIN, first);
        cluster.await(SimulatedCluster.member(first).leaveAsync());

        CompletableFuture<Appended> append = append(clients.get(0), "to the second");
        cluster.runUntil(append::isDone, 20_000, "the client finds the other member");
        assertThat(append.join().index()).isGreaterThan(1);
    }

    private static CompletableFuture<Appended> append(ThreadlessClient client, String payload) {
        return client.append(payload.getBytes(UTF_8));
    }
}
