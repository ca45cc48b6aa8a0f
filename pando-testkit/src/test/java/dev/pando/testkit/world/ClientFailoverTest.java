package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Raft;
import dev.pando.client.ThreadlessClient;
import dev.pando.transport.Packet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client and a follower that is cut off from the other members, with an election timeout below the default. */
final class ClientFailoverTest {
    private static final int ELECTION_TIMEOUT_MS = 300;

    private final SimulatedCluster cluster = SimulatedCluster.of(
            3, 1, Raft.options().segmentBytes(64 << 10).electionTimeout(Duration.ofMillis(ELECTION_TIMEOUT_MS)));
    private final SimulatedMachine follower =
            cluster.othersThan(cluster.leader()).get(0);

    @Test
    void anAppendCommitsThroughAnotherMemberWithinTwoElectionTimeouts() {
        List<ThreadlessClient> clients = new ArrayList<>();
        cluster.machine()
                .startClient((loop, transport) -> clients.add(
                        new ThreadlessClient(loop, transport, new SeededRandom(1), List.of(follower.address()))));
        Appended first = cluster.await(clients.get(0).append(new byte[1]));

        cluster.cutOff(follower, cluster.othersThan(follower));
        CompletableFuture<Appended> second = clients.get(0).append(new byte[1]);
        cluster.runFor(2 * ELECTION_TIMEOUT_MS);

        assertThat(second).isCompletedWithValue(new Appended(first.index() + 1, first.term()));
    }

    @Test
    void aTailEndsAtTheFollowersOwnLogOnlyAfterTheClientHadTimeToLeave() {
        cluster.cutOff(follower, cluster.othersThan(follower));
        cluster.runFor(3 * ELECTION_TIMEOUT_MS);

        Requester tail = Requester.sendFrom(cluster.machine(), follower, new Packet.Tail(1, 1, false, 1 << 20));
        cluster.runFor(2 * ELECTION_TIMEOUT_MS - 1);
        assertThat(tail.responses()).isEmpty();

        cluster.runFor(ELECTION_TIMEOUT_MS);
        long committed = SimulatedCluster.member(follower).log().committed();
        assertThat(tail.responses()).endsWith(new Packet.TailEnd(1, committed));
    }
}
