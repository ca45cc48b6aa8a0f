package dev.pando.transport.tcp;

import static dev.pando.transport.tcp.TestTcpOptions.BEYOND_A_STALL;
import static dev.pando.transport.tcp.TestTcpOptions.NEVER;
import static dev.pando.transport.tcp.TestTcpOptions.longTimeouts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests behaviour that is specific to TCP: addresses, timeouts, threads and write batching. */
@Tag("real-clock")
@Tag("extended")
final class TcpTransportTest {
    private static final Hello CLIENT = Hello.client(ClusterId.UNKNOWN);

    private final TrackingThreads threads = new TrackingThreads();
    private final List<TcpTransport> transports = new ArrayList<>();
    private final RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);
    private final RecordingHandler clientHandler = new RecordingHandler();

    private TcpTransport transport(TcpOptions.Builder options, Sockets sockets) {
        TcpTransport transport = new TcpTransport(options.threadFactory(threads).build(), sockets);
        transports.add(transport);
        return transport;
    }

    private TcpTransport transport() {
        return transport(longTimeouts(), new Sockets());
    }

    private static TcpOptions.Builder withoutKeepalives() {
        return longTimeouts().keepaliveInterval(NEVER.dividedBy(2));
    }

    @AfterEach
    void noThreadIsLeft() {
        transports.forEach(TcpTransport::close);
        assertThat(threads.alive()).isEmpty();
    }

    private static String local(int port) {
        return "127.0.0.1:" + port;
    }

    // Addresses.

    @Test
    void anEmptyHostIsLoopbackForBothEnds() throws IOException, InterruptedException {
        Transport.Listening listening = transport().listen(":0", acceptor);
        transport().connect(":" + listening.port(), CLIENT, clientHandler);
        Await.next(clientHandler, Event.Opened.class);
        assertThat(Await.next(acceptor.accepted()).connection().remoteAddress()).startsWith("127.0.0.1:");
    }

    @Test
    void portInUseIsNamedInTheError() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = local(other.getLocalPort());
            assertThatThrownBy(() -> transport().listen(address, acceptor))
                    .isInstanceOf(BindException.class)
                    .hasMessage("Can't listen on " + address + ": port " + other.getLocalPort()
                            + " is in use by a running member or another program. Stop it or choose another port.");
        }
    }

    @Test
    void nonLocalListenAddressIsNamedInTheError() {
        assertThatThrownBy(() -> transport().listen("192.0.2.1:0", acceptor))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(BindException.class)
                .hasMessageStartingWith("Can't listen on 192.0.2.1:0: 192.0.2.1 is not an address of this host.");
    }

    // Connecting.

    @Test
    void connectTimeoutIsReportedAsUnreachable() throws InterruptedException {
        Sockets unresponsive = new Sockets() {
            @Override
            Socket unconnected() {
                return new Socket() {
                    @Override
                    public void connect(java.net.SocketAddress address, int timeoutMs) throws IOException {
                        throw new java.net.SocketTimeoutException("Connect timed out");
                    }
                };
            }
        };
        transport(longTimeouts().connectTimeout(Duration.ofSeconds(3)), unresponsive)
                .connect("127.0.0.1:1", CLIENT, clientHandler);
        assertThat(Await.closed(clientHandler))
                .isEqualTo(new CloseReason(
                        CloseReason.Kind.UNREACHABLE,
                        "Can't connect to 127.0.0.1:1 (no response within 3000 ms): is the member"
                                + " running there?"));
    }

    @Test
    void handshakeTimeoutIsReportedAsUnreachable() throws IOException, InterruptedException {
        try (ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            transport(longTimeouts().greetingTimeout(Duration.ofMillis(100)), new Sockets())
                    .connect(local(unresponsive.getLocalPort()), CLIENT, clientHandler);
            CloseReason reason = Await.closed(clientHandler);
            assertThat(reason.kind()).isEqualTo(CloseReason.Kind.UNREACHABLE);
            assertThat(reason.detail()).contains("did not respond within 100 ms");
        }
    }

    @Test
    void httpResponseToTheHandshakeIsAProtocolError() throws IOException, InterruptedException {
        try (ServerSocket web = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            transport().connect(local(web.getLocalPort()), CLIENT, clientHandler);
            try (Socket socket = web.accept()) {
                socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                CloseReason reason = Await.closed(clientHandler);
                assertThat(reason.kind()).isEqualTo(CloseReason.Kind.PROTOCOL);
                assertThat(reason.detail())
                        .startsWith("The server at " + local(web.getLocalPort()) + " is not a Pando");
            }
        }
    }

    @Test
    void closeDuringTheHandshakeIsReportedAsLost() throws IOException, InterruptedException {
        try (ServerSocket closing = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            transport().connect(local(closing.getLocalPort()), CLIENT, clientHandler);
            closing.accept().close();
            assertThat(Await.closed(clientHandler).kind()).isEqualTo(CloseReason.Kind.LOST);
        }
    }

    @Test
    void aConnectionCanBeClosedWhileItIsOpening() throws IOException, InterruptedException {
        try (ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Connection connection = transport().connect(local(unresponsive.getLocalPort()), CLIENT, clientHandler);
            try (Socket accepted = unresponsive.accept()) {
                assertThat(connection.send(0, new Packet.Leave(1))).isFalse();
                connection.close();
                assertThat(Await.next(clientHandler.events()))
                        .isEqualTo(new Event.Closed(
                                connection,
                                new CloseReason(CloseReason.Kind.CLOSED_HERE, "The connection was closed locally.")));
                assertThat(accepted.isConnected()).isTrue();
            }
        }
    }

    @Test
    void clientAdoptsTheMembersEntrySizeLimit() throws IOException, InterruptedException {
        int large = 32 << 20;
        RecordingAcceptor member = new RecordingAcceptor(new Verdict.Welcome(
                1,
                LoopbackServer.WELCOME.cluster(),
                LoopbackServer.WELCOME.member(),
                large,
                0,
                0,
                0,
                Descent.NONE,
                large,
                Optional.empty()));
        Transport.Listening listening =
                transport(longTimeouts().maxEntryBytes(large), new Sockets()).listen(":0", member);
        Connection client = transport().connect(local(listening.port()), CLIENT, clientHandler);
        Await.next(clientHandler, Event.Opened.class);
        RecordingAcceptor.Accepted accepted = Await.next(member.accepted());
        Packet down = new Packet.TailEntries(1, List.of(LogEntry.encode(0, 1, 1, 1, Proposal.data(new byte[large]))));
        assertThat(accepted.connection().send(0, down)).isTrue();
        assertThat(Await.next(clientHandler.events())).isEqualTo(new Event.Received(client, 0, down));
        assertThat(client.send(0, new Packet.Append(1, 1, 1, false, 0, List.of(new byte[large]))))
                .isTrue();
        assertThat(Await.next(accepted.handler().events())).isInstanceOf(Event.Received.class);
    }

    // Keepalives.

    @Test
    @Tag("slow")
    void neitherAnIdlePeerThatSendsKeepalivesNorASlowHandlerTriggersThePeerTimeout() throws Exception {
        TcpOptions.Builder options =
                longTimeouts().keepaliveInterval(Duration.ofMillis(100)).peerTimeout(BEYOND_A_STALL);
        int idlePort = transport(options, new Sockets()).listen(":0", acceptor).port();
        CountDownLatch received = new CountDownLatch(1);
        CountDownLatch proceed = new CountDownLatch(1);
        RecordingHandler slow = new RecordingHandler();
        Transport.Listening listening = transport(options, new Sockets())
                .listen(":0", handledBy(new ConnectionHandler() {
                    @Override
                    public void opened(Connection connection, Verdict.Welcome welcome) {}

                    @Override
                    public void received(Connection connection, long group, Packet packet) {
                        received.countDown();
                        awaitQuietly(proceed);
                        slow.received(connection, group, packet);
                    }

                    @Override
                    public void closed(Connection connection, CloseReason reason) {
                        slow.closed(connection, reason);
                    }
                }));
        try (RawPeer idle = RawPeer.afterHandshake(idlePort);
                RawPeer waiting = RawPeer.afterHandshake(listening.port())) {
            RecordingAcceptor.Accepted accepted = Await.next(acceptor.accepted());
            waiting.send(new Packet.Leave(1));
            Await.latch(received);

            long endNanos = System.nanoTime() + BEYOND_A_STALL.plusMillis(500).toNanos();
            while (System.nanoTime() - endNanos < 0) {
                assertThat(idle.receive())
                        .as("a keepalive")
                        .isNotNull()
                        .extracting("packet")
                        .isNull();
                assertThat(waiting.receive()).as("a keepalive").isNotNull();
                idle.sendKeepalive();
            }
            proceed.countDown();
            idle.send(new Packet.Leave(2));

            assertThat(Await.next(slow.events())).isInstanceOf(Event.Received.class);
            assertThat(Await.next(accepted.handler().events()))
                    .isEqualTo(new Event.Received(accepted.connection(), 0, new Packet.Leave(2)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFrameThatArrivesSlowlyCountsAsProgressAndIsReportedToItsSender(boolean isMember) throws Exception {
        Hello member = new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, null, null, 1 << 20, 1_000, 8, "", Descent.NONE);
        int port = transport(withoutKeepalives(), new Sockets())
                .listen(":0", acceptor)
                .port();
        try (RawPeer peer = RawPeer.afterHandshake(port, isMember ? member : CLIENT)) {
            Connection accepted = Await.next(acceptor.accepted()).connection();
            byte[] frame = FrameCodec.encode(0, new Packet.Append(1, 1, 1, false, 0, List.of(new byte[4_000])));

            boolean isReported = peer.sendSlowlyUntilAResponse(frame);

            assertThat(isReported).isTrue();
            assertThat(accepted.transferProgress()).isPositive();
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            Await.latch(latch);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static Transport.Acceptor handledBy(ConnectionHandler handler) {
        return new Transport.Acceptor() {
            @Override
            public Verdict greet(Hello hello) {
                return LoopbackServer.WELCOME;
            }

            @Override
            public ConnectionHandler accepted(Connection connection, Hello hello) {
                return handler;
            }
        };
    }

    // Handlers that throw or close.

    @Test
    void aHandlerThatFailsLosesItsConnectionAndNoOther() throws IOException, InterruptedException {
        RecordingHandler failing = new RecordingHandler();
        Transport.Listening listening = transport().listen(":0", handledBy(new ConnectionHandler() {
            @Override
            public void opened(Connection connection, Verdict.Welcome welcome) {}

            @Override
            public void received(Connection connection, long group, Packet packet) {
                throw new IllegalStateException("a fault in the handler");
            }

            @Override
            public void closed(Connection connection, CloseReason reason) {
                failing.closed(connection, reason);
                throw new IllegalStateException("and another");
            }
        }));
        TcpTransport clients = transport();
        Connection first = clients.connect(local(listening.port()), CLIENT, clientHandler);
        RecordingHandler secondHandler = new RecordingHandler();
        Connection second = clients.connect(local(listening.port()), CLIENT, secondHandler);
        Await.next(clientHandler, Event.Opened.class);
        Await.next(secondHandler, Event.Opened.class);
        first.send(0, new Packet.Leave(1));
        assertThat(Await.closed(clientHandler).kind()).isEqualTo(CloseReason.Kind.LOST);
        CloseReason reason = Await.closed(failing);
        assertThat(reason.kind()).isEqualTo(CloseReason.Kind.CLOSED_HERE);
        assertThat(reason.detail()).contains("a fault in the handler");
        assertThat(second.send(0, new Packet.Leave(1))).isTrue();
        assertThat(Await.closed(secondHandler).kind()).isEqualTo(CloseReason.Kind.LOST);
    }

    @Test
    void aHandlerMayCloseTheWholeTransport() throws IOException, InterruptedException {
        TcpTransport server = transport();
        CountDownLatch returned = new CountDownLatch(1);
        Transport.Listening listening = server.listen(":0", handledBy(new ConnectionHandler() {
            @Override
            public void opened(Connection connection, Verdict.Welcome welcome) {}

            @Override
            public void received(Connection connection, long group, Packet packet) {
                connection.send(0, new Packet.Left(1));
                server.close();
                returned.countDown();
            }

            @Override
            public void closed(Connection connection, CloseReason reason) {}
        }));
        Connection client = transport().connect(local(listening.port()), CLIENT, clientHandler);
        Await.next(clientHandler, Event.Opened.class);
        client.send(0, new Packet.Leave(1));
        Await.latch(returned);
        assertThat(Await.next(clientHandler.events())).isEqualTo(new Event.Received(client, 0, new Packet.Left(1)));
        Await.closed(clientHandler);
    }

    @Test
    void closingDoesNotWaitForAPeerThatDoesNotClose() throws IOException, InterruptedException {
        TcpOptions.Builder options = withoutKeepalives().closeTimeout(Duration.ofMillis(200));
        // Its threads are not tracked, because close() waits for them only as long as the close timeout.
        TcpTransport server = new TcpTransport(options.build());
        transports.add(server);
        Transport.Listening listening = server.listen(":0", acceptor);
        try (RawPeer peer = RawPeer.afterHandshake(listening.port())) {
            RecordingAcceptor.Accepted accepted = Await.next(acceptor.accepted());
            accepted.connection().close();
            assertThat(Await.closed(accepted.handler()).kind()).isEqualTo(CloseReason.Kind.CLOSED_HERE);
            assertThat(peer.receiveUntilClosed()).isEmpty();
        }
    }

    @Test
    void concurrentClosesNotifyEachHandlerExactlyOnce() throws Exception {
        int count = 100;
        TcpTransport server = transport();
        TcpTransport client = transport();
        Transport.Listening listening = server.listen(":0", acceptor);
        List<RecordingHandler> handlers = new ArrayList<>();
        ExecutorService closers = Executors.newFixedThreadPool(4);
        try {
            for (int i = 0; i < count; i++) {
                RecordingHandler handler = new RecordingHandler();
                handlers.add(handler);
                Connection connection = client.connect(local(listening.port()), CLIENT, handler);
                if (i % 2 == 0) {
                    Await.next(handler, Event.Opened.class);
                    RecordingAcceptor.Accepted accepted = Await.next(acceptor.accepted());
                    handlers.add(accepted.handler());
                    connection.send(0, new Packet.Leave(1));
                    closers.execute(accepted.connection()::close);
                }
                closers.execute(connection::close);
                closers.execute(connection::close);
            }
        } finally {
            closers.shutdown();
            assertThat(closers.awaitTermination(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS))
                    .isTrue();
        }
        client.close();
        server.close(); // afterwards no thread can deliver an event
        assertThat(threads.alive()).isEmpty();
        acceptor.accepted().forEach(accepted -> handlers.add(accepted.handler()));
        for (RecordingHandler handler : handlers) {
            List<Event> events = List.copyOf(handler.events());
            assertThat(events).filteredOn(Event.Closed.class::isInstance).hasSize(1);
            assertThat(events.get(events.size() - 1)).isInstanceOf(Event.Closed.class);
        }
    }

    // Threads and writes.

    @Test
    void aTransportThatIsClosedLeavesNoThread() throws IOException, InterruptedException {
        TcpTransport server = transport();
        TcpTransport client = transport();
        Transport.Listening listening = server.listen(":0", acceptor);
        for (int i = 0; i < 10; i++) {
            RecordingHandler handler = new RecordingHandler();
            client.connect(local(listening.port()), CLIENT, handler);
            Await.next(handler, Event.Opened.class);
        }
        assertThat(threads.alive()).hasSizeGreaterThanOrEqualTo(20);
        server.close();
        client.close();
        assertThat(threads.alive()).isEmpty();
    }

    @Test
    void queuedPacketsAreBatchedIntoFewWrites() throws IOException, InterruptedException {
        CountingSockets sockets = new CountingSockets();
        Transport.Listening listening = transport().listen(":0", acceptor);
        Connection client =
                transport(withoutKeepalives(), sockets).connect(local(listening.port()), CLIENT, clientHandler);
        Await.next(clientHandler, Event.Opened.class);
        RecordingHandler server = Await.next(acceptor.accepted()).handler();
        assertThat(sockets.writes()).isEqualTo(1); // the handshake
        CountDownLatch gate = sockets.closeGate();
        for (int i = 0; i < 1_000; i++) { // 22,000 bytes; a buffer has 65,536
            assertThat(client.send(0, new Packet.ReadIndex(i, false, false))).isTrue();
        }
        gate.countDown();
        for (int i = 0; i < 1_000; i++) {
            assertThat(((Event.Received) Await.next(server.events())).packet())
                    .isEqualTo(new Packet.ReadIndex(i, false, false));
        }
        // The writer had taken the first, and perhaps a few more, when the gate stopped it.
        assertThat(sockets.writes()).isLessThanOrEqualTo(3);
    }
}
