package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.client.ThreadlessClient;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * An inactive client session expires permanently (
 * 6.3).
 */
final class SessionExpiryTest {
    private static final long SESSION = 77;
    private static final int TTL_MS = 1_000;

    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);

    /** Sends a request to a follower over a new client connection, and returns the response. */
    private Packet exchange(Packet request) {
        SimulatedMachine follower = cluster.machines().stream()
                .filter(machine -> machine.member() != null && machine != cluster.leader())
                .findFirst()
                .orElseThrow();
        Requester requester = Requester.sendFrom(cluster.machine(), follower, request);
        cluster.runUntil(() -> !requester.responses().isEmpty(), 10_000, "a response to " + request);
        return requester.responses().get(0);
    }

    private long open() {
        Packet response = exchange(new Packet.OpenSession(1, SESSION, null, TTL_MS, false));
        assertThat(response).isInstanceOf(Packet.SessionOpened.class);
        return ((Packet.SessionOpened) response).index();
    }

    private static Packet.Append append(long opened, String... payloads) {
        List<byte[]> bytes = new ArrayList<>();
        for (String payload : payloads) {
            bytes.add(payload.getBytes(UTF_8));
        }
        return new Packet.Append(SESSION, opened, 1, false, 0, bytes);
    }

    private void othersAppendFor(int millis) {
        for (int passed = 0; passed < millis; passed += 500) {
            cluster.runFor(500);
            cluster.await(SimulatedCluster.append(cluster.leader(), "of others"));
        }
    }

    private List<String> texts() {
        return cluster.readAll(cluster.leader()).stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> new String(entry.payload(), UTF_8))
                .filter(text -> !text.equals("of others"))
                .toList();
    }

    private static void assertNoSession(Packet response) {
        assertThat(response)
                .isInstanceOfSatisfying(
                        Packet.AppendRefused.class,
                        refused -> assertThat(refused.refusal().code()).isEqualTo(Packet.Refusal.Code.NO_SESSION));
    }

    @Test
    void s24_lateOpenRequestDoesNotReviveAnExpiredSession() {
        long opened = open();
        assertThat(exchange(append(opened, "once"))).isInstanceOf(Packet.Appended.class);
        othersAppendFor(2 * TTL_MS);
        assertNoSession(exchange(append(opened, "once")));
        assertNoSession(exchange(append(opened))); // a renewal

        long again = open();
        assertThat(again).isGreaterThan(opened);
        assertNoSession(exchange(append(opened, "once")));
        assertNoSession(exchange(append(opened)));
        assertThat(exchange(append(again))).isInstanceOf(Packet.Appended.class);
        assertThat(texts()).containsExactly("once");
    }

    @Test
    void sessionDoesNotExpireWhileTheLogIsIdle() {
        long opened = open();
        cluster.runFor(10 * TTL_MS);
        assertThat(exchange(append(opened, "late"))).isInstanceOf(Packet.Appended.class);
    }

    @Test
    void anIdleClientKeepsItsSessionUnderAnyLeader() {
        List<ThreadlessClient> clients = new ArrayList<>();
        List<String> via =
                cluster.machines().stream().map(SimulatedMachine::address).toList();
        cluster.machine()
                .startClient((loop, transport) ->
                        clients.add(new ThreadlessClient(loop, transport, new SeededRandom(1), via, 3 * TTL_MS)));
        ThreadlessClient client = clients.get(0);
        cluster.await(client.append("first".getBytes(UTF_8)));
        othersAppendFor(10 * TTL_MS);
        SimulatedMachine former = cluster.leader();
        cluster.await(SimulatedCluster.member(former).transferLeadershipAsync());
        cluster.runUntil(() -> cluster.leader() != former, 10_000, "another member leads");
        othersAppendFor(10 * TTL_MS);
        cluster.await(client.append("last".getBytes(UTF_8)));

        List<Entry> log = cluster.readAll(cluster.leader());
        assertThat(log.stream()
                        .filter(entry -> entry.kind() == Entry.Kind.SESSION && entry.payload().length == Long.BYTES))
                .hasSize(1);
        assertThat(log.stream().filter(entry -> entry.kind() == Entry.Kind.NOOP && entry.session() != 0))
                .hasSizeGreaterThan(10);
        assertThat(texts()).containsExactly("first", "last");
    }
}
