package dev.pando.testkit.inprocess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.spi.WireFormat;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what the in-process network does beyond the transport contract. */
@Tag("real-clock")
final class InProcessNetworkTest {
    private static final Hello HELLO = Hello.client(ClusterId.UNKNOWN);
    private static final Verdict.Welcome WELCOME = new Verdict.Welcome(
            Hello.LEVEL,
            new ClusterId(1, 2),
            new MemberId(3, 4),
            1 << 20,
            5,
            0,
            0,
            Descent.NONE,
            1 << 20,
            Optional.empty());
    private static final Packet PACKET = new Packet.Leave(1);

    private final InProcessNetwork network = new InProcessNetwork();
    private final Transport a = network.transport("a");
    private final Transport b = network.transport("b");
    private final Transport c = network.transport("c");
    private final RecordingAcceptor acceptor = new RecordingAcceptor(WELCOME);
    private final RecordingHandler handler = new RecordingHandler();

    @BeforeEach
    void listen() throws IOException {
        a.listen("a:1", acceptor);
    }

    @AfterEach
    void close() {
        List.of(a, b, c).forEach(Transport::close);
    }

    private static Connection open(Transport from, RecordingHandler recorder) throws InterruptedException {
        Connection connection = from.connect("a:1", HELLO, recorder);
        assertThat(recorder.events().take()).isEqualTo(new Event.Opened(connection, WELCOME));
        return connection;
    }

    private static CloseReason closed(RecordingHandler recorder) throws InterruptedException {
        return ((Event.Closed) recorder.events().take()).reason();
    }

    @Test
    void aPartitionBreaksConnectionsAndPreventsNewOnesUntilItIsHealed() throws InterruptedException {
        Connection fromB = open(b, handler);
        RecordingAcceptor.Accepted toB = acceptor.accepted().take();
        Connection fromC = open(c, new RecordingHandler());
        RecordingAcceptor.Accepted toC = acceptor.accepted().take();

        network.partition(List.of("a"), List.of("b"));

        assertThat(fromB.send(0, PACKET)).isFalse();
        assertThat(toB.connection().send(0, PACKET)).isFalse();
        assertThat(closed(handler))
                .isEqualTo(new CloseReason(CloseReason.Kind.LOST, "A network partition broke the connection to a:1."));
        assertThat(closed(toB.handler()).kind()).isEqualTo(CloseReason.Kind.LOST);
        b.connect("a:1", HELLO, handler);
        assertThat(closed(handler))
                .isEqualTo(new CloseReason(
                        CloseReason.Kind.UNREACHABLE, "Can't connect to a:1: the network is partitioned."));
        assertThat(fromC.send(0, PACKET)).isTrue();
        assertThat(toC.handler().events().take()).isEqualTo(new Event.Received(toC.connection(), 0, PACKET));

        network.heal();
        open(b, handler);
    }

    @Test
    void aBlockedHandlerFillsTheQueueInsteadOfBlockingTheSender() throws InterruptedException {
        CompletableFuture<Void> released = new CompletableFuture<>();
        b.connect("a:1", HELLO, whenOpened(released::join));
        Connection sender = acceptor.accepted().take().connection();
        Packet large = new Packet.Append(1, 1, 1, false, 0, List.of(new byte[1 << 20]));
        try {
            for (int i = 0; i < InProcessConnection.MAX_QUEUED_BYTES >> 20; i++) {
                assertThat(sender.send(0, large)).isTrue();
            }
            assertThat(sender.send(0, large)).isFalse();
            assertThat(sender.queuedBytes()).isGreaterThanOrEqualTo(InProcessConnection.MAX_QUEUED_BYTES);
        } finally {
            sender.close();
            network.partition(List.of("a"), List.of("b"));
            released.complete(null);
        }
        assertThat(closed(handler).kind())
                .as("the partition lost the queued packets")
                .isEqualTo(CloseReason.Kind.LOST);
    }

    @Test
    void aHandlerThatThrowsLosesItsConnection() throws InterruptedException {
        b.connect("a:1", HELLO, whenOpened(() -> {
            throw new IllegalStateException("Broken.");
        }));
        assertThat(closed(handler))
                .isEqualTo(new CloseReason(
                        CloseReason.Kind.CLOSED_HERE,
                        "The connection's handler threw java.lang.IllegalStateException: Broken."));
    }

    private ConnectionHandler whenOpened(Runnable action) {
        return new ConnectionHandler() {
            @Override
            public void opened(Connection connection, Verdict.Welcome welcome) {
                action.run();
            }

            @Override
            public void received(Connection connection, long group, Packet packet) {
                handler.received(connection, group, packet);
            }

            @Override
            public void closed(Connection connection, CloseReason reason) {
                handler.closed(connection, reason);
            }
        };
    }

    @Test
    void trafficIsCounted() throws InterruptedException {
        open(b, handler).send(0, PACKET);
        assertThat(b.traffic())
                .isEqualTo(new Transport.Traffic(
                        1,
                        WireFormat.encodeHello(HELLO).length + WireFormat.encodePacket(0, PACKET, WELCOME).length,
                        WireFormat.encodeVerdict(WELCOME).length));
    }

    @Test
    void invalidHostsAreRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> network.transport(""));
        assertThatIllegalArgumentException().isThrownBy(() -> network.transport("two words"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> network.partition(List.of("a", "b"), List.of("b")))
                .withMessage("The host 'b' is on both sides of the partition. List it on one side only.");
    }
}
