package dev.pando.transport.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import dev.pando.transport.testing.RecordingHandler.Event;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the in-memory network's faults and determinism. */
final class MemoryNetworkTest {
    private static final ClusterId CLUSTER = new ClusterId(7, 8);
    private static final Verdict.Welcome WELCOME = new Verdict.Welcome(
            Hello.LEVEL, CLUSTER, new MemberId(1, 2), 1 << 20, 9, 10, 300, Descent.NONE, 1 << 20, Optional.empty());
    private static final Hello CLIENT = Hello.client(CLUSTER);
    private static final long SECOND = 1_000_000_000L;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final MemoryNetwork network = new MemoryNetwork(scheduler, new SplittableRandom(1));
    private final MemoryTransport a = network.transport("a");
    private final MemoryTransport b = network.transport("b");
    private final RecordingAcceptor acceptor = new RecordingAcceptor(WELCOME);
    private final RecordingHandler client = new RecordingHandler();

    /** Opens a connection from a to b, and clears the client's events. */
    private Connection connected() throws IOException {
        b.listen("b:1", acceptor);
        Connection connection = a.connect("b:1", CLIENT, client);
        scheduler.runFor(SECOND);
        assertThat(client.events()).containsExactly(new Event.Opened(connection, WELCOME));
        client.events().clear();
        return connection;
    }

    private RecordingAcceptor.Accepted accepted() {
        return acceptor.accepted().element();
    }

    private List<Object> serverEvents() {
        List<Object> observed = new ArrayList<>();
        for (Event event : accepted().handler().events()) {
            observed.add(event instanceof Event.Received received ? received.packet() : kind(event));
        }
        return observed;
    }

    private List<Object> clientEvents() {
        List<Object> observed = new ArrayList<>();
        for (Event event : client.events()) {
            observed.add(event instanceof Event.Received received ? received.packet() : kind(event));
        }
        return observed;
    }

    private static CloseReason.Kind kind(Event event) {
        return ((Event.Closed) event).reason().kind();
    }

    @Test
    void oneWayPartitionDelaysPacketsInThatDirectionUntilHealed() throws IOException {
        Connection connection = connected();
        network.cut("a", "b");
        for (int i = 0; i < 10; i++) {
            connection.send(0, new Packet.Leave(i));
        }
        accepted().connection().send(0, new Packet.Left(1));
        scheduler.runFor(SECOND);
        assertThat(serverEvents()).isEmpty();
        assertThat(clientEvents()).containsExactly(new Packet.Left(1));
        network.heal("a", "b");
        scheduler.runFor(SECOND);
        assertThat(serverEvents())
                .containsExactlyElementsOf(java.util.stream.IntStream.range(0, 10)
                        .mapToObj(i -> (Object) new Packet.Leave(i))
                        .toList());
    }

    @Test
    void longOneWayPartitionClosesBothEnds() throws IOException {
        connected();
        network.cut("a", "b");
        scheduler.runFor(9 * SECOND);
        assertThat(serverEvents()).isEmpty();
        scheduler.runFor(2 * SECOND);
        assertThat(serverEvents()).containsExactly(CloseReason.Kind.LOST);
        assertThat(clientEvents()).containsExactly(CloseReason.Kind.LOST);
    }

    @Test
    void longTwoWayPartitionClosesBothEnds() throws IOException {
        connected();
        network.cutBoth("a", "b");
        scheduler.runFor(11 * SECOND);
        assertThat(serverEvents()).containsExactly(CloseReason.Kind.LOST);
        assertThat(clientEvents()).containsExactly(CloseReason.Kind.LOST);
    }

    @Test
    void healingAPartitionResetsThePeerTimeout() throws IOException {
        connected();
        for (int i = 0; i < 3; i++) {
            network.cut("a", "b");
            scheduler.runFor(8 * SECOND);
            network.healAll();
        }
        scheduler.runFor(20 * SECOND);
        assertThat(serverEvents()).isEmpty();
    }

    @Test
    void partitionInEitherDirectionMakesTheServerUnreachable() throws IOException {
        b.listen("b:1", acceptor);
        for (boolean outbound : List.of(true, false)) {
            network.cut(outbound ? "a" : "b", outbound ? "b" : "a");
            RecordingHandler handler = new RecordingHandler();
            a.connect("b:1", CLIENT, handler);
            scheduler.runFor(4 * SECOND);
            assertThat(handler.events())
                    .extracting(MemoryNetworkTest::kind)
                    .containsExactly(CloseReason.Kind.UNREACHABLE);
            network.healAll();
        }
        assertThat(acceptor.accepted()).isEmpty();
    }

    @Test
    void breakingAConnectionDropsPacketsInFlight() throws IOException {
        Connection connection = connected();
        connection.send(0, new Packet.Leave(1));
        network.breakConnections("a", "b");
        scheduler.runFor(SECOND);
        assertThat(clientEvents()).containsExactly(CloseReason.Kind.LOST);
        assertThat(serverEvents()).containsExactly(CloseReason.Kind.LOST);
        assertThat(connection.send(0, new Packet.Leave(1))).isFalse();
    }

    @Test
    void crashedHostGetsNoEventsAndItsPeerLosesTheConnection() throws IOException {
        Connection connection = connected();
        connection.close();
        accepted().connection().send(0, new Packet.Left(1));
        a.crash();
        scheduler.runFor(20 * SECOND);
        assertThat(clientEvents()).isEmpty();
        assertThat(serverEvents()).containsExactly(CloseReason.Kind.LOST);
    }

    @Test
    void afterACrashTheHostCanStartAgain() throws IOException {
        connected();
        b.crash();
        scheduler.runFor(SECOND);
        assertThat(clientEvents()).containsExactly(CloseReason.Kind.LOST);
        RecordingAcceptor again = new RecordingAcceptor(WELCOME);
        network.transport("b").listen("b:1", again);
        RecordingHandler handler = new RecordingHandler();
        Connection connection = a.connect("b:1", CLIENT, handler);
        scheduler.runFor(SECOND);
        assertThat(handler.events()).containsExactly(new Event.Opened(connection, WELCOME));
    }

    @Test
    void aHostHasOneTransportAtATime() {
        assertThatThrownBy(() -> network.transport("a")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void bytesInFlightAreBounded() throws IOException {
        MemoryNetwork small = new MemoryNetwork(
                scheduler, new SplittableRandom(1), MemoryOptions.defaults().withSendQueueBytes(1_000));
        small.transport("b").listen(":1", acceptor);
        Connection connection = small.transport("a").connect("b:1", CLIENT, client);
        scheduler.runFor(SECOND);
        Packet packet = new Packet.Append(1, 1, 1, false, 0, List.of(new byte[400]));
        assertThat(connection.send(0, packet)).isTrue();
        assertThat(connection.send(0, packet)).isTrue();
        assertThat(connection.send(0, packet)).isFalse();
        scheduler.runFor(SECOND);
        assertThat(connection.queuedBytes()).isZero();
        assertThat(connection.send(0, new Packet.Append(1, 1, 1, false, 0, List.of(new byte[4_000]))))
                .isTrue();
    }

    @Test
    void delaysKeepToTheirBoundsAndNeverChangeTheOrder() throws IOException {
        Connection connection = connected();
        network.delays("a", "b", SECOND, 5 * SECOND);
        for (int i = 0; i < 100; i++) {
            connection.send(0, new Packet.Leave(i));
        }
        scheduler.runFor(SECOND - 1);
        assertThat(serverEvents()).isEmpty();
        scheduler.runFor(4 * SECOND + 1);
        assertThat(serverEvents()).hasSize(100).startsWith(new Packet.Leave(0), new Packet.Leave(1));
    }

    /** Exchanges packets under random faults, and returns a trace of all events with their times. */
    private static String traceOf(long seed) throws IOException {
        ManualScheduler time = new ManualScheduler();
        SplittableRandom random = new SplittableRandom(seed);
        MemoryNetwork net = new MemoryNetwork(time, random.split());
        RecordingAcceptor acceptor = new RecordingAcceptor(WELCOME);
        net.transport("b").listen(":1", acceptor);
        MemoryTransport from = net.transport("a");
        StringBuilder trace = new StringBuilder();
        for (int i = 0; i < 20; i++) {
            RecordingHandler handler = new RecordingHandler();
            Connection connection = from.connect("b:1", CLIENT, handler);
            for (int j = 0; j < 20; j++) {
                time.runFor(random.nextLong(SECOND));
                connection.send(j, new Packet.Leave(j));
                switch (random.nextInt(10)) {
                    case 0 -> net.cut("a", "b");
                    case 1 -> net.breakConnections("b", "a");
                    case 2, 3 -> net.healAll();
                    default -> acceptor.accepted().forEach(x -> x.connection().send(0, new Packet.Left(1)));
                }
                handler.events().forEach(event -> trace.append(time.nowNanos()).append(event));
                handler.events().clear();
            }
        }
        return trace.toString();
    }

    @Test
    void seedDeterminesTheRun() throws IOException {
        assertThat(traceOf(7)).hasSizeGreaterThan(1_000).isEqualTo(traceOf(7)).isNotEqualTo(traceOf(8));
    }
}
