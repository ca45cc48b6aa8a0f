package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Raft;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.message.Message;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.transport.Packet;
import dev.pando.transport.testing.NetworkTap;
import dev.pando.transport.testing.PacketFaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Frames that take several election timeouts to cross a link. */
@Tag("extended")
final class SlowLinkTest {
    private static final int BYTES_PER_SECOND = 200 << 10;

    /** Five election timeouts on such a link. */
    private static final byte[] LARGE = new byte[1 << 20];

    private final SimulatedCluster cluster =
            SimulatedCluster.of(3, 1, Raft.options().segmentBytes(64 << 10));
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine follower = cluster.othersThan(leader).get(0);
    private final SimulatedMachine other = cluster.othersThan(leader).get(1);
    private final long term = member(leader).term().number();

    /** One element for each time that the large payload was sent. */
    private final List<String> copies = new ArrayList<>();

    private final List<Message> voteRequests = new ArrayList<>();

    @BeforeEach
    void observeTheNetwork() {
        cluster.await(SimulatedCluster.append(leader, "opens a session"));
        cluster.await(SimulatedCluster.append(follower, "opens a session"));
        cluster.network().tap(new NetworkTap() {
            @Override
            public long sent(String from, String to, Packet packet) {
                if (packet instanceof Packet.Raft raft && raft.message() instanceof Message.VoteRequest request) {
                    voteRequests.add(request);
                }
                if (isLarge(packet)) {
                    copies.add(from + " to " + to);
                }
                return 0;
            }

            @Override
            public void arrived(long number) {}
        });
    }

    private static boolean isLarge(Packet packet) {
        if (packet instanceof Packet.Raft raft && raft.message() instanceof Message.AppendRequest request) {
            return request.entries().stream().map(LogEntry::payload).anyMatch(SlowLinkTest::isLarge);
        }
        return packet instanceof Packet.Append append
                && append.payloads().stream().anyMatch(SlowLinkTest::isLarge);
    }

    private static boolean isLarge(byte[] payload) {
        return payload.length == LARGE.length;
    }

    private static String way(SimulatedMachine from, SimulatedMachine to) {
        return from.host() + " to " + to.host();
    }

    private static long applied(SimulatedMachine machine) {
        return member(machine).status().appliedIndex();
    }

    private void assertThatNoElectionBegan() {
        assertThat(voteRequests).isEmpty();
        assertThat(cluster.leader()).isEqualTo(leader);
        assertThat(member(leader).term().number()).isEqualTo(term);
    }

    @Test
    void aLargeEntryCommitsWithoutAnElection() {
        cluster.limitBandwidth(leader, BYTES_PER_SECOND);

        CompletableFuture<Appended> append = member(leader).log().appendAsync(LARGE);
        cluster.runFor(4_500);
        assertThat(append).isNotDone();
        cluster.runFor(1_500);

        assertThat(append).isCompleted();
        assertThatNoElectionBegan();
        assertThat(copies).containsExactlyInAnyOrder(way(leader, follower), way(leader, other));
    }

    @Test
    void readsDoNotWaitBehindALargeEntry() {
        cluster.limitBandwidth(leader, BYTES_PER_SECOND);
        CompletableFuture<Appended> append = member(leader).log().appendAsync(LARGE);
        cluster.runFor(1_000);

        List<CompletableFuture<Long>> reads = List.of(
                member(leader).sync().barrierAsync(), member(follower).sync().barrierAsync());
        cluster.runFor(100);

        assertThat(append).isNotDone();
        assertThat(reads).allSatisfy(read -> assertThat(read).isCompletedWithValue(applied(leader)));
    }

    @Test
    void bytesInTransitCountAsContactWhenNoHeartbeatArrives() {
        cluster.limitBandwidth(leader, BYTES_PER_SECOND);
        CompletableFuture<Appended> append = member(leader).log().appendAsync(LARGE);
        cluster.runFor(10);

        cluster.network().packetFaults(new PacketFaults(1_000, 0, 0, 1));
        cluster.runFor(4_000);
        cluster.network().packetFaults(PacketFaults.NONE);

        cluster.await(append);
        assertThatNoElectionBegan();
    }

    @Test
    void aLeaderThatIsCutOffInTheMiddleOfAFrameIsReplaced() {
        cluster.limitBandwidth(leader, BYTES_PER_SECOND);
        CompletableFuture<Appended> unused = member(leader).log().appendAsync(LARGE);
        cluster.runFor(1_000);

        cluster.cutOff(leader, List.of(follower, other));
        cluster.runFor(3_000);

        assertThat(cluster.leader()).isIn(follower, other);
    }

    @Test
    void aFollowerForwardsALargeAppendOnce() {
        cluster.limitBandwidth(follower, BYTES_PER_SECOND);

        cluster.await(member(follower).log().appendAsync(LARGE));

        assertThatNoElectionBegan();
        assertThat(copies).containsExactlyInAnyOrder(way(follower, leader), way(leader, follower), way(leader, other));
    }

    @Test
    void aFollowerForwardsAClientsRetriesOnlyWhenTheLinkIsFree() {
        cluster.limitBandwidth(follower, 2 * BYTES_PER_SECOND);
        List<ThreadlessClient> clients = new ArrayList<>();
        cluster.machine()
                .startClient((loop, transport) -> clients.add(
                        new ThreadlessClient(loop, transport, new SeededRandom(1), List.of(follower.address()))));

        cluster.await(clients.get(0).append(LARGE));

        assertThatNoElectionBegan();
        assertThat(copies).containsOnlyOnce(way(follower, leader));
    }

    @Test
    void aRejectedEntryIsSentAgainOnlyAfterTheLinkHasDrained() {
        cluster.limitBandwidth(follower, BYTES_PER_SECOND);
        cluster.network().packetFaults(new PacketFaults(1_000, 0, 0, 1));
        CompletableFuture<Appended> unused = SimulatedCluster.append(leader, "leaves a gap");
        cluster.runFor(10);
        cluster.network().packetFaults(PacketFaults.NONE);
        List<CompletableFuture<Appended>> appends = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            appends.add(member(leader).log().appendAsync(LARGE));
        }

        // The first large entry is rejected after 5 s, and the other two occupy the link for 10 s more.
        cluster.runFor(14_000);
        assertThat(copies).filteredOn(way(leader, follower)::equals).hasSize(3);

        appends.forEach(cluster::await);
        cluster.runUntil(() -> applied(follower) == applied(leader), 20_000, "the follower has caught up");
        assertThat(copies).filteredOn(way(leader, follower)::equals).hasSize(6);
    }

    @Test
    void aSnapshotCrossesASlowLinkOnce() {
        long bytes = restartFollowerBehindASnapshot();

        cluster.runUntil(() -> applied(follower) == applied(leader), 1_100 * bytes / (50 << 10), "it has caught up");

        assertThatNoElectionBegan();
        assertThat(cluster.sources(follower)).containsExactly(leader);
    }

    @Test
    void aFormerLeadersSnapshotChunksDoNotPreventAnElection() {
        restartFollowerBehindASnapshot();
        cluster.runFor(3_000);

        // The leader steps down when it loses its quorum, and then needs the follower's vote.
        other.crash();
        cluster.network().cut(follower.host(), leader.host());
        cluster.runFor(1_500);
        assertThat(SimulatedCluster.leads(leader)).isFalse();
        cluster.network().healAll();

        cluster.runUntil(() -> SimulatedCluster.leads(leader), 6_000, "the former leader is elected again");
    }

    /** Each chunk of the snapshot takes 5 s. Returns the snapshot's size. */
    private long restartFollowerBehindASnapshot() {
        follower.crash();
        cluster.runFor(2_000);
        for (int i = 0; i < 4; i++) {
            cluster.await(member(leader).log().appendAsync(new byte[60_000]));
        }
        List<byte[]> events = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            events.add(new byte[1 << 20]);
            new Random(i).nextBytes(events.get(i));
        }
        cluster.await(member(leader).log().compactAsync(applied(leader), events));
        cluster.limitBandwidth(follower, 50 << 10);
        cluster.up(follower, MemberBootstrap.Intent.RESUME);
        return 2 << 20;
    }
}
