package dev.pando.host.mux;

import static dev.pando.host.mux.MuxWorld.payload;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.client.VirtualLoop;
import dev.pando.host.mux.MuxWorld.Node;
import dev.pando.host.mux.MuxWorld.Pair;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How channels share a link's bandwidth and memory. */
@Tag("extended")
final class FlowControlTest {
    private static final Packet SHORT = payload(60_000);

    private final MuxWorld world = new MuxWorld(1);
    private final Node a = world.host("a", 1);
    private final Node b = world.host("b", 2);

    private List<Pair> pairs(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> world.pair(a, b, "g" + i))
                .toList();
    }

    private static void send(Pair pair, int count, Packet packet) {
        for (int i = 0; i < count; i++) {
            assertThat(pair.near().send(packet)).isTrue();
        }
    }

    @Test
    void channelsGetEqualSharesWhateverTheirPacketSizes() {
        List<Pair> pairs = pairs(2);
        world.network.bandwidth("a", "b", 4 << 20);
        send(pairs.get(0), 1, payload(8 << 20));
        send(pairs.get(1), 2_000, payload(1_000));
        long smallMs = world.runUntil(() -> pairs.get(1).far().packets.size() == 2_000);
        long largeMs =
                smallMs + world.runUntil(() -> !pairs.get(0).far().packets.isEmpty());
        assertThat(smallMs).isBetween(900L, 1_200L);
        assertThat(largeMs).isBetween(2_400L, 2_700L);
    }

    @Test
    void busyGroupsDoNotStarveLiveness() {
        List<Pair> busy = pairs(100);
        Pair quiet = world.pair(a, b, "quiet");
        world.network.bandwidth("a", "b", 1 << 20);
        busy.forEach(pair -> send(pair, 1, payload(200_000)));
        world.runMs(2_000);
        for (int i = 1; i <= 10; i++) {
            int expected = i;
            quiet.near().send(MuxWorld.HEARTBEAT);
            assertThat(world.runUntil(() -> quiet.far().packets.size() == expected))
                    .isLessThan(400);
            assertThat(quiet.far().channel().hostSilentNanos()).isLessThan(400_000_000);
        }
    }

    @Test
    void theWindowFillsALinkWithTenMillisecondsOfDelay() {
        world.network.delays("a", "b", 10_000_000, 10_000_000);
        world.network.delays("b", "a", 10_000_000, 10_000_000);
        Pair pair = world.pair(a, b, "g");
        world.network.bandwidth("a", "b", 120_000_000);
        send(pair, 600, SHORT);
        world.runUntil(() -> pair.far().packets.size() == 200);
        assertThat(world.runUntil(() -> pair.far().packets.size() == 600)).isLessThan(220); // 200 ms at full speed
    }

    @Test
    void aSlowGroupStallsOnlyItself() {
        List<Pair> pairs = pairs(2);
        Pair slow = pairs.get(0);
        slow.far().isFull = true;
        pairs.forEach(pair -> send(pair, 100, SHORT));
        world.runMs(1_000);
        assertThat(slow.far().packets).hasSize(70); // 4 MiB of credit
        assertThat(pairs.get(1).far().packets).hasSize(100);
        assertThat(slow.near().connection.queuedBytes()).isBetween(30 * 60_000L, 30 * 61_000L);
        slow.far().isFull = false;
        slow.far().resume.run();
        world.runMs(100);
        assertThat(slow.far().packets).hasSize(100);
        assertThat(slow.near().connection.queuedBytes()).isZero();
    }

    @Test
    void aFullChannelRejectsPacketsAloneAndAFullLinkStillTakesHeartbeats() {
        List<Pair> pairs = pairs(6);
        List<Long> queuedMiB = new ArrayList<>();
        for (Pair pair : pairs.subList(0, 5)) {
            while (pair.near().send(SHORT)) {
                assertThat(pair.near().connection.queuedBytes()).isLessThan(100 << 20);
            }
            queuedMiB.add(pair.near().connection.queuedBytes() >> 20);
        }
        assertThat(queuedMiB).startsWith(Outbox.MAX_LANE_BYTES >> 20).endsWith(0L);
        assertThat(pairs.stream()
                        .mapToLong(pair -> pair.near().connection.queuedBytes())
                        .sum())
                .isBetween(Link.MAX_HOST_QUEUED_BYTES, Link.MAX_HOST_QUEUED_BYTES + (1 << 20));
        assertThat(pairs.get(5).near().send(new Packet.Leave(1))).isTrue();
        world.runUntil(() -> !pairs.get(5).far().packets.isEmpty());
        assertThat(pairs).allMatch(pair -> pair.near().isOpen);
    }

    @Test
    void aClosedChannelWithoutCreditGivesUpItsQueue() {
        Pair pair = world.pair(a, b, "g");
        pair.far().isFull = true;
        send(pair, 100, SHORT);
        pair.near().connection.close();
        assertThat(world.runUntil(() -> pair.far().reason != null)).isBetween(1_000L, 1_010L);
        assertThat(pair.near().connection.queuedBytes()).isZero();
    }

    @Test
    void manyLongPacketsStayWithinTheReassemblyLimitEvenIfSomeAreAbandoned() {
        List<Pair> pairs = pairs(14);
        pairs.forEach(pair -> send(pair, 1, payload(3 << 20)));
        world.runMs(3);
        pairs.subList(0, 6).forEach(pair -> pair.far().connection.close());
        world.runMs(1_000);
        assertThat(pairs.subList(6, 14))
                .allMatch(pair -> pair.far().isOpen && pair.far().packets.size() == 1);
    }

    @Test
    void overloadedGroupsAreResetOnceTheyHoldTooMuchTogether() {
        List<Pair> full = pairs(17);
        Pair healthy = world.pair(a, b, "healthy");
        for (Pair pair : full) {
            pair.far().isFull = true;
            send(pair, 69, SHORT);
            world.runMs(100);
        }
        send(healthy, 100, SHORT);
        world.runMs(100);
        assertThat(full.subList(0, 16)).allMatch(pair -> pair.near().isOpen);
        assertThat(full.get(16).near().reason.kind()).isEqualTo(CloseReason.Kind.LOST);
        assertThat(healthy.far().packets).hasSize(100);
    }

    @Test
    void aSlowLinkShowsProgressAndStaysOpen() {
        Pair pair = world.pair(a, b, "g");
        world.network.bandwidth("a", "b", 10_000);
        send(pair, 1, payload(100_000));
        world.runMs(300);
        for (int i = 0; i < 25; i++) {
            long sender = pair.near().connection.transferProgress();
            long receiver = pair.far().connection.transferProgress();
            world.runMs(300);
            assertThat(pair.near().connection.transferProgress()).isNotEqualTo(sender);
            assertThat(pair.far().connection.transferProgress()).isNotEqualTo(receiver);
        }
        world.runUntil(() -> !pair.far().packets.isEmpty());
    }

    @Test
    void aBusyGroupIsNoProgressForAnIdleOne() {
        List<Pair> pairs = pairs(2);
        world.network.bandwidth("a", "b", 4 << 20);
        send(pairs.get(0), 1, payload(8 << 20));
        for (int i = 0; i < 10; i++) {
            world.runMs(100);
            assertThat(pairs.get(1).near().connection.transferProgress()).isZero();
            assertThat(pairs.get(1).far().connection.transferProgress()).isZero();
        }
    }

    @Test
    void trafficIsCountedPerGroup() {
        List<MuxWorld.End> accepted = b.serve("g");
        send(world.pair(a, b, "other"), 1, SHORT);
        Transport transport = a.mux.channels("g");
        MuxWorld.End end = MuxWorld.connect(transport, "b:1", MuxWorld.MEMBER_HELLO);
        world.runUntil(() -> end.isOpen);
        end.send(new Packet.Leave(1));
        accepted.get(0).send(new Packet.ReadIndexReply(1, 1));
        world.runMs(10);
        assertThat(transport.traffic()).isEqualTo(new Transport.Traffic(1, 17, 25));
    }

    @Test
    void oneGroupWritesAtOnceAndManyGroupsShareAWrite() {
        List<String> writes = new ArrayList<>();
        Connection connection = new Connection() {
            @Override
            public boolean send(long group, Packet packet) {
                return true;
            }

            @Override
            public void flush() {
                writes.add("write");
            }

            @Override
            public long queuedBytes() {
                return 0;
            }

            @Override
            public String remoteAddress() {
                return "b:1";
            }

            @Override
            public void close() {}
        };
        FlushBatcher batcher = new FlushBatcher(connection, new VirtualLoop(world.scheduler));
        batcher.flush("one");
        batcher.flush("one");
        assertThat(writes).hasSize(2);
        IntStream.range(0, 256).forEach(i -> batcher.flush("g" + i));
        world.runMs(1);
        assertThat(writes).hasSize(3);
        batcher.flush("one");
        assertThat(writes).hasSize(4);
    }

    @Test
    void theClientThatHoldsMostIsDisconnected() {
        ClientMemory memory = new ClientMemory(new VirtualLoop(world.scheduler), 1_000);
        List<String> disconnected = new ArrayList<>();
        ClientMemory.Account[] large = new ClientMemory.Account[1];
        large[0] = memory.open(detail -> {
            disconnected.add("large");
            large[0].accept(-800);
        });
        large[0].accept(800);
        memory.open(detail -> disconnected.add("small")).accept(300);
        world.runMs(1);
        assertThat(disconnected).containsExactly("large");
    }
}
