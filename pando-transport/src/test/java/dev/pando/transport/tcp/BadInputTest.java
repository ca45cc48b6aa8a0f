package dev.pando.transport.tcp;

import static dev.pando.transport.tcp.TestTcpOptions.BEYOND_A_STALL;
import static dev.pando.transport.tcp.TestTcpOptions.longTimeouts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.FrameBound;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that invalid traffic closes the offending connection and affects no other. */
@Tag("real-clock")
@Tag("slow")
final class BadInputTest {
    /** Expires at any moment on a busy host, so a test that uses it has no connection that must stay open. */
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(200);

    private final RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);

    private static TcpTransport withShortHandshakeTimeout() {
        return new TcpTransport(longTimeouts().greetingTimeout(SHORT_TIMEOUT).build());
    }

    private int listen(TcpTransport server) throws IOException {
        return server.listen(":0", acceptor).port();
    }

    private static byte[] lengthAndBytes(int length, int bytes) {
        return ByteBuffer.allocate(Integer.BYTES + bytes).putInt(length).array();
    }

    @Test
    void garbageClosesTheConnection() throws IOException, InterruptedException {
        SplittableRandom random = new SplittableRandom(1);
        try (LoopbackServer server = new LoopbackServer(longTimeouts())) {
            for (int i = 0; i < 50; i++) {
                byte[] garbage = new byte[4 + random.nextInt(100_000)];
                random.nextBytes(garbage);
                try (RawPeer rawPeer = RawPeer.connect(server.port())) {
                    try {
                        rawPeer.send(garbage);
                    } catch (IOException closedAlready) {
                        // the server closed the connection after the first bytes
                    }
                    assertThat(rawPeer.receiveUntilClosed()).isEmpty();
                }
            }
            server.assertHealthyClientIsServed();
            assertThat(server.unexpectedlyAccepted()).isZero();
        }
    }

    @Test
    void httpRequestGetsAnExplanatory400() throws IOException, InterruptedException {
        try (LoopbackServer server = new LoopbackServer(longTimeouts())) {
            for (String method : List.of("GET", "POST", "PUT", "OPTIONS")) {
                try (RawPeer browser = RawPeer.connect(server.port())) {
                    browser.send(method + " / HTTP/1.1\r\nHost: localhost\r\nAccept: */*\r\n\r\n");
                    String response = new String(browser.receiveUntilClosed(), StandardCharsets.US_ASCII);
                    assertThat(response)
                            .startsWith("HTTP/1.1 400 Bad Request\r\n")
                            .endsWith("not HTTP. Use the pando command.\n");
                }
            }
            server.assertHealthyClientIsServed();
        }
    }

    @Test
    void tlsHelloToAPlaintextServerIsRejectedWithTheReason() throws IOException, InterruptedException {
        try (LoopbackServer server = new LoopbackServer(longTimeouts());
                RawPeer rawPeer = RawPeer.connect(server.port())) {
            rawPeer.send(new byte[] {0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00, 0x01, (byte) 0xfc, 0x03, 0x03});
            Verdict.Refusal rejection =
                    new Verdict.Refusal(Verdict.Code.CERTIFICATE, "This member does not have TLS enabled.");
            assertThat(rawPeer.receiveUntilClosed()).isEqualTo(Handshake.encode(rejection));
            server.assertHealthyClientIsServed();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, FrameBound.HANDSHAKE_BYTES + 1, 8, 0})
    void invalidHandshakeLengthClosesTheConnection(int length) throws IOException, InterruptedException {
        try (LoopbackServer server = new LoopbackServer(longTimeouts());
                RawPeer rawPeer = RawPeer.connect(server.port())) {
            rawPeer.send(Handshake.magic());
            rawPeer.send(lengthAndBytes(length, 0));
            assertThat(rawPeer.receiveUntilClosed()).isEmpty();
            server.assertHealthyClientIsServed();
        }
    }

    @Test
    void packetBeforeTheHandshakeClosesTheConnection() throws IOException, InterruptedException {
        try (LoopbackServer server = new LoopbackServer(longTimeouts());
                RawPeer rawPeer = RawPeer.connect(server.port())) {
            rawPeer.send(Handshake.magic());
            rawPeer.send(new Packet.Leave(1));
            assertThat(rawPeer.receiveUntilClosed()).isEmpty();
            server.assertHealthyClientIsServed();
            assertThat(server.unexpectedlyAccepted()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, (9 << 20) + 53, 8, 0})
    void invalidFrameLengthClosesTheConnection(int length) throws IOException, InterruptedException {
        try (LoopbackServer server = new LoopbackServer(longTimeouts());
                RawPeer rawPeer = RawPeer.afterHandshake(server.port())) {
            RecordingHandler handler = server.accepted().handler();
            rawPeer.send(lengthAndBytes(length, 0));
            CloseReason reason = Await.closed(handler);
            assertThat(reason.kind()).isEqualTo(CloseReason.Kind.PROTOCOL);
            assertThat(reason.detail()).contains(Integer.toUnsignedString(length) + " bytes");
            rawPeer.receiveUntilClosed();
            server.assertHealthyClientIsServed();
        }
    }

    @Test
    void malformedFrameClosesTheConnection() throws IOException, InterruptedException {
        try (LoopbackServer server = new LoopbackServer(longTimeouts());
                RawPeer rawPeer = RawPeer.afterHandshake(server.port())) {
            RecordingHandler handler = server.accepted().handler();
            rawPeer.send(new Packet.Leave(1));
            rawPeer.send(lengthAndBytes(100, 100));
            assertThat(Await.next(handler, Event.Received.class).packet()).isEqualTo(new Packet.Leave(1));
            assertThat(Await.closed(handler).kind()).isEqualTo(CloseReason.Kind.PROTOCOL);
            rawPeer.receiveUntilClosed();
            server.assertHealthyClientIsServed();
        }
    }

    @Test
    void peersThatStopWithinAFrameOrNeverReadTimeOutAndTheQueueStaysBounded() throws IOException, InterruptedException {
        long queueBytes = 1 << 20;
        TcpOptions.Builder options = longTimeouts()
                .keepaliveInterval(Duration.ofMillis(100))
                .peerTimeout(BEYOND_A_STALL)
                .sendQueueBytes(queueBytes);
        try (LoopbackServer server = new LoopbackServer(options);
                RawPeer stopping = RawPeer.afterHandshake(server.port())) {
            RecordingHandler handler = server.accepted().handler();
            stopping.send(lengthAndBytes(8 << 20, 1 << 20));

            assertThatAPeerThatNeverReadsTimesOut(server, queueBytes);

            CloseReason reason = Await.closed(handler);
            assertThat(reason.kind()).isEqualTo(CloseReason.Kind.LOST);
            assertThat(reason.detail()).startsWith("No data was received from 127.0.0.1:");
            stopping.receiveUntilClosed();
            server.assertHealthyClientIsServed();
        }
    }

    private static void assertThatAPeerThatNeverReadsTimesOut(LoopbackServer server, long queueBytes)
            throws IOException, InterruptedException {
        try (RawPeer rawPeer = RawPeer.afterHandshake(server.port())) {
            RecordingAcceptor.Accepted accepted = server.accepted();
            Packet packet = new Packet.Append(1, 1, 1, false, 0, List.of(new byte[100_000]));
            CloseReason reason = null;
            boolean wasFull = false;
            while (reason == null) {
                while (accepted.connection().send(0, packet)) {
                    assertThat(accepted.connection().queuedBytes()).isLessThanOrEqualTo(queueBytes);
                }
                wasFull |= accepted.connection().queuedBytes() > queueBytes - 200_000;
                try {
                    rawPeer.sendKeepalive(); // prevents the read timeout
                } catch (IOException closed) {
                    // the handler is about to be notified
                }
                // At an idle peer's pace: keepalives in quick succession would report progress.
                Event event = accepted.handler().events().poll(100, TimeUnit.MILLISECONDS);
                reason = event == null ? null : ((Event.Closed) event).reason();
            }
            assertThat(reason.kind()).isEqualTo(CloseReason.Kind.LOST);
            assertThat(reason.detail()).contains(" read nothing for " + BEYOND_A_STALL.toMillis() + " ms");
            assertThat(wasFull).isTrue();
            assertThat(accepted.connection().queuedBytes()).isZero();
        }
    }

    @Test
    void disconnectWithinAFrameIsReportedAsLost() throws IOException, InterruptedException {
        try (LoopbackServer server = new LoopbackServer(longTimeouts())) {
            byte[] frame = FrameCodec.encode(0, new Packet.ReadIndex(1, false, true));
            for (int length = 1; length < frame.length; length++) {
                RawPeer rawPeer = RawPeer.afterHandshake(server.port());
                RecordingHandler handler = server.accepted().handler();
                rawPeer.send(Arrays.copyOf(frame, length));
                rawPeer.close();
                assertThat(Await.next(handler.events()))
                        .extracting(event -> ((Event.Closed) event).reason().kind())
                        .isEqualTo(CloseReason.Kind.LOST);
            }
            server.assertHealthyClientIsServed();
        }
    }

    @Test
    void missingOrPartialHandshakeTimesOut() throws IOException {
        byte[] handshake = Handshake.encode(Hello.client(ClusterId.UNKNOWN));
        List<RawPeer> rawPeers = new ArrayList<>();
        try (TcpTransport server = withShortHandshakeTimeout()) {
            int port = listen(server);
            for (int length : new int[] {0, 1, 4, 7, 8, 10, 12, 20, handshake.length - 1}) {
                RawPeer rawPeer = RawPeer.connect(port);
                rawPeers.add(rawPeer);
                rawPeer.send(Arrays.copyOf(handshake, length));
            }
            for (RawPeer rawPeer : rawPeers) {
                assertThat(rawPeer.receiveUntilClosed()).isEmpty();
                rawPeer.close();
            }
            assertThat(acceptor.accepted()).isEmpty();
        }
    }

    @Test
    void sendingTheHandshakeByteByByteDoesNotExtendItsTimeout() throws IOException {
        ByteBuffer handshake = ByteBuffer.allocate(4_000).put(Handshake.magic()).putInt(3_900);
        try (TcpTransport server = withShortHandshakeTimeout();
                RawPeer rawPeer = RawPeer.connect(listen(server))) {
            rawPeer.sendSlowlyUntilClosed(handshake.array());

            assertThat(acceptor.accepted()).isEmpty();
        }
    }

    @Test
    void pendingHandshakesAreBoundedAndDoNotBlockNewClients() throws IOException, InterruptedException {
        int maxHandshakes = 8;
        List<RawPeer> rawPeers = new ArrayList<>();
        try (LoopbackServer server = new LoopbackServer(longTimeouts().maxGreeting(maxHandshakes))) {
            for (int i = 0; i < 500; i++) {
                rawPeers.add(RawPeer.connect(server.port()));
                if (i >= maxHandshakes) { // the eviction of the oldest shows that the newest was accepted
                    assertThat(rawPeers.get(i - maxHandshakes).receiveUntilClosed())
                            .isEmpty();
                }
            }
            RecordingHandler handler = new RecordingHandler();
            server.connect(handler);
            Await.next(handler, Event.Opened.class);
            server.accepted();
            server.assertHealthyClientIsServed();
            // The acceptor thread, the timer thread and the selectors.
            assertThat(server.threads().peakRunning()).isEqualTo(2 + ClientSelectors.THREADS);
        } finally {
            for (RawPeer rawPeer : rawPeers) {
                rawPeer.close();
            }
        }
    }

    @Test
    void connectionBeyondTheLimitIsRejectedAsBusy() throws IOException, InterruptedException {
        try (LoopbackServer server = new LoopbackServer(longTimeouts().maxConnections(2))) {
            RecordingHandler second = new RecordingHandler();
            Connection connection = server.connect(second);
            Await.next(second, Event.Opened.class);
            RecordingHandler atServer = server.accepted().handler();

            RecordingHandler third = new RecordingHandler();
            server.connect(third);
            assertThat(Await.closed(third))
                    .isEqualTo(new CloseReason(
                            CloseReason.Kind.REFUSED,
                            "This member has 2 client connections, which is its limit: close some, or raise"
                                    + " maxConnections (--max-connections).",
                            Verdict.Code.BUSY));

            connection.close();
            Await.closed(atServer);
            RecordingHandler fourth = new RecordingHandler();
            server.connect(fourth);
            Await.next(fourth, Event.Opened.class);
            server.assertHealthyClientIsServed();
        }
    }

    @Test
    void disjointProtocolLevelsAreRejected() throws IOException, InterruptedException {
        try (LoopbackServer server = new LoopbackServer(longTimeouts());
                RawPeer peer = RawPeer.connect(server.port())) {
            peer.send(Handshake.encode(new Hello(8, 9, ClusterId.UNKNOWN, null, null, 0, 0, 0, "", Descent.NONE)));
            assertThat(new String(peer.receiveUntilClosed(), StandardCharsets.UTF_8))
                    .endsWith(
                            "The member supports protocol levels 6 to 7, but the connecting side supports levels 8 to"
                                    + " 9. Upgrade the member, and raise or unset its maxProtocolLevel (--max-protocol-level).");
            server.assertHealthyClientIsServed();
        }
    }
}
