package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Connection;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import java.io.IOException;
import java.util.Optional;

/** A server on loopback with one healthy client, which shows whether other connections disturb the server. */
final class LoopbackServer implements AutoCloseable {
    static final Verdict.Welcome WELCOME = new Verdict.Welcome(
            Hello.LEVEL,
            new ClusterId(7, 8),
            new MemberId(1, 2),
            1 << 20,
            3,
            4,
            0,
            Descent.NONE,
            1 << 20,
            Optional.empty());

    private final TrackingThreads threads = new TrackingThreads();
    private final RecordingAcceptor acceptor = new RecordingAcceptor(WELCOME);
    private final TcpTransport transport;
    private final Transport.Listening listening;

    private final TcpTransport clients;
    private final RecordingHandler healthyClientHandler = new RecordingHandler();
    private final Connection healthyClient;
    private final RecordingAcceptor.Accepted healthyClientAccepted;
    private long nextRequest;

    /** @param options used by the server and its clients; the server gets its own thread factory */
    LoopbackServer(TcpOptions.Builder options) throws IOException, InterruptedException {
        clients = new TcpTransport(options.build());
        transport = new TcpTransport(options.threadFactory(threads).build());
        listening = transport.listen(":0", acceptor);
        healthyClient = connect(healthyClientHandler);
        Await.next(healthyClientHandler, Event.Opened.class);
        healthyClientAccepted = accepted();
    }

    int port() {
        return listening.port();
    }

    TrackingThreads threads() {
        return threads;
    }

    /** The next connection that was accepted. */
    RecordingAcceptor.Accepted accepted() throws InterruptedException {
        return Await.next(acceptor.accepted());
    }

    /** Returns the number of accepted connections that the test has not taken with {@link #accepted()}. */
    int unexpectedlyAccepted() {
        return acceptor.accepted().size();
    }

    Connection connect(RecordingHandler handler) {
        return clients.connect("127.0.0.1:" + port(), Hello.client(ClusterId.UNKNOWN), handler);
    }

    /** Exchanges a request and a response on the healthy client's original connection. */
    void assertHealthyClientIsServed() throws InterruptedException {
        Packet request = new Packet.ReadIndex(nextRequest++, false, false);
        Packet reply = new Packet.ReadIndexReply(nextRequest, 5);
        assertThat(healthyClient.send(0, request)).isTrue();
        assertThat(Await.next(healthyClientAccepted.handler().events()))
                .isEqualTo(new Event.Received(healthyClientAccepted.connection(), 0, request));
        assertThat(healthyClientAccepted.connection().send(0, reply)).isTrue();
        assertThat(Await.next(healthyClientHandler.events())).isEqualTo(new Event.Received(healthyClient, 0, reply));
    }

    @Override
    public void close() {
        clients.close();
        transport.close();
        assertThat(threads.alive()).isEmpty();
    }
}
