package dev.pando.lab.chaos.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.MemberId;
import dev.pando.testsupport.RealClock;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-clock")
@Tag("extended")
final class FaultProxyTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final MemberId ANN = new MemberId(1, 2);
    private static final MemberId BOB = new MemberId(3, 4);

    private final List<Socket> sockets = new ArrayList<>();
    private final FaultProxy proxy;
    private final ServerSocket member;

    FaultProxyTest() throws IOException {
        proxy = new FaultProxy(new Random(1));
        member = new ServerSocket(0, 50, LOOPBACK);
        member.setSoTimeout(RealClock.TIMEOUT_MS);
    }

    @BeforeEach
    void memberIsUp() {
        proxy.forwardTo("127.0.0.1:" + member.getLocalPort());
    }

    @AfterEach
    void closeAll() throws IOException {
        proxy.close();
        member.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** A connection through the relay. */
    private record Ends(Socket caller, Socket member) {

        /** Sends text from the caller, and asserts that the member receives it. */
        void call(String text) throws IOException {
            caller.getOutputStream().write(text.getBytes(US_ASCII));
            assertThat(receive(member, text.length())).isEqualTo(text);
        }

        /** Sends text from the member, and asserts that the caller receives it. */
        void respond(String text) throws IOException {
            member.getOutputStream().write(text.getBytes(US_ASCII));
            assertThat(receive(caller, text.length())).isEqualTo(text);
        }
    }

    private static String receive(Socket socket, int length) throws IOException {
        return new String(socket.getInputStream().readNBytes(length), US_ASCII);
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(US_ASCII));
    }

    private static void resetConnection(Socket socket) throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    private static void assertEnded(Socket socket) throws IOException {
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    private static void assertReset(Socket socket) {
        assertThatThrownBy(() -> socket.getInputStream().read())
                .isInstanceOf(SocketException.class)
                .hasMessageContaining("reset");
    }

    private static void assertNothingReceived(Socket socket) throws IOException {
        assertThat(socket.getInputStream().available()).isZero();
    }

    private Socket dial() throws IOException {
        return dial(proxy);
    }

    private Socket dial(FaultProxy called) throws IOException {
        return tracked(new Socket(LOOPBACK, port(called)));
    }

    private static int port(FaultProxy called) {
        return Integer.parseInt(called.address().substring("127.0.0.1:".length()));
    }

    private Socket tracked(Socket socket) throws IOException {
        sockets.add(socket);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(RealClock.TIMEOUT_MS);
        return socket;
    }

    private Ends connect() throws IOException {
        return new Ends(dial(), tracked(member.accept()));
    }

    /** Connects and sends the handshake, without waiting for the member to receive it. */
    private Ends connect(byte[] handshake) throws IOException {
        Ends ends = connect();
        ends.caller().getOutputStream().write(handshake);
        return ends;
    }

    private Ends connectAndAwaitHandshake(byte[] handshake) throws IOException {
        Ends ends = connect(handshake);
        assertThat(ends.member().getInputStream().readNBytes(handshake.length)).isEqualTo(handshake);
        return ends;
    }

    private Ends ofAnn() throws IOException {
        return connectAndAwaitHandshake(CallerIdentifierTest.of(ANN));
    }

    private Ends ofClient() throws IOException {
        return connectAndAwaitHandshake(CallerIdentifierTest.of(null));
    }

    /** Waits until the relay has processed all bytes sent so far. The relay serves older connections first. */
    private void letTheRelayForward() throws IOException {
        Ends later = ofClient();
        later.respond("later");
        later.caller().shutdownOutput();
        assertEnded(later.member());
        later.member().close();
        assertEnded(later.caller());
    }

    private static CompletableFuture<Void> inBackground(Runnable task) {
        return CompletableFuture.runAsync(task, command -> {
            Thread thread = new Thread(command, "relay-test");
            thread.setDaemon(true);
            thread.start();
        });
    }

    private static void echo(Socket socket) {
        try {
            socket.getInputStream().transferTo(socket.getOutputStream());
            socket.close();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void bytesAreForwardedInBothDirections() throws Exception {
        Ends ends = ofClient();
        CompletableFuture<Void> echo = inBackground(() -> echo(ends.member()));
        byte[] payload = new byte[3 << 20];
        new Random(2).nextBytes(payload);
        CompletableFuture<Void> writing = inBackground(() -> {
            try {
                ends.caller().getOutputStream().write(payload);
                ends.caller().shutdownOutput();
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });

        assertThat(ends.caller().getInputStream().readAllBytes()).isEqualTo(payload);
        writing.join();
        echo.join();
        assertThat(proxy.connections()).isZero();
    }

    @Test
    void halfClosedConnectionStillForwardsTheOtherDirection() throws Exception {
        Ends ends = ofAnn();
        ends.caller().shutdownOutput();
        assertEnded(ends.member());
        ends.respond("after that");
        ends.member().shutdownOutput();
        assertEnded(ends.caller());
        assertThat(proxy.connections()).isZero();

        Ends others = ofAnn();
        others.member().shutdownOutput();
        assertEnded(others.caller());
        others.call("after that");
        others.caller().close();
        assertEnded(others.member());
        assertThat(proxy.connections()).isZero();
    }

    @Test
    void cutResetsOnlyTheConnectionsOfTheGivenCaller() throws Exception {
        Ends ann = ofAnn();
        Ends annAgain = ofAnn();
        Ends bob = connectAndAwaitHandshake(CallerIdentifierTest.of(BOB));
        Ends client = ofClient();

        assertThat(proxy.cut(new Caller(ANN))).isEqualTo(2);
        for (Ends cut : List.of(ann, annAgain)) {
            assertReset(cut.caller());
            assertReset(cut.member());
        }
        bob.call("still here");
        client.call("still here");
        assertThat(proxy.cut(Caller.CLIENT)).isEqualTo(1);
        assertReset(client.caller());
        bob.respond("still here");
        assertThat(proxy.connections()).isEqualTo(1);
        ofAnn().call("back");
    }

    @Test
    void fragmentedHandshakeIdentifiesTheCaller() throws Exception {
        byte[] handshake = CallerIdentifierTest.of(ANN);
        Ends ends = connect();
        for (byte chunk : handshake) {
            ends.caller().getOutputStream().write(chunk);
        }
        assertThat(ends.member().getInputStream().readNBytes(handshake.length)).isEqualTo(handshake);
        assertThat(proxy.cut(new Caller(ANN))).isEqualTo(1);
    }

    @Test
    void unrecognizedBytesAreForwardedAsClientTraffic() throws Exception {
        Ends http = connect();
        http.call("GET / HTTP/1.1\r\n\r\n");
        http.respond("HTTP/1.1 400 Bad Request\r\n\r\n");
        assertThat(proxy.cut(Caller.CLIENT)).isEqualTo(1);

        Ends cutOff = connect();
        send(cutOff.caller(), "PANDO");
        cutOff.caller().shutdownOutput();
        assertThat(new String(cutOff.member().getInputStream().readAllBytes(), US_ASCII))
                .isEqualTo("PANDO");
        assertThat(proxy.cut(Caller.CLIENT)).isEqualTo(1);
    }

    @Test
    void closeByTheMemberReachesACallerThatSentNothing() throws Exception {
        Ends idle = connect();
        idle.member().close();
        assertEnded(idle.caller());
        idle.caller().close();
    }

    @Test
    void holdingOneDirectionDoesNotBlockTheOther() throws Exception {
        Ends ann = ofAnn();
        proxy.hold(new Caller(ANN), Direction.FROM_MEMBER);
        send(ann.member(), "held ");
        ann.call("one");
        letTheRelayForward();
        assertNothingReceived(ann.caller());

        proxy.hold(new Caller(ANN), Direction.TO_MEMBER);
        proxy.release(new Caller(ANN), Direction.FROM_MEMBER);
        send(ann.caller(), "held too ");
        send(ann.member(), "two");
        assertThat(receive(ann.caller(), 8)).isEqualTo("held two");
        letTheRelayForward();
        assertNothingReceived(ann.member());

        proxy.release(new Caller(ANN), Direction.TO_MEMBER);
        send(ann.caller(), "three");
        assertThat(receive(ann.member(), 14)).isEqualTo("held too three");
    }

    @Test
    void holdDoesNotAffectOtherCallers() throws Exception {
        Ends bob = connectAndAwaitHandshake(CallerIdentifierTest.of(BOB));
        Ends client = ofClient();
        proxy.hold(new Caller(ANN), Direction.TO_MEMBER);
        proxy.hold(new Caller(ANN), Direction.FROM_MEMBER);
        proxy.hold(Caller.CLIENT, Direction.TO_MEMBER);
        bob.call("a");
        bob.respond("b");
        client.respond("c");
    }

    @Test
    void releasedBytesArriveInOrderBeforeTheEndOfStream() throws Exception {
        Ends ann = ofAnn();
        proxy.hold(new Caller(ANN), Direction.TO_MEMBER);
        StringBuilder output = new StringBuilder();
        for (int i = 0; i < 200; i++) {
            String chunk = i + " ".repeat(i);
            send(ann.caller(), chunk);
            output.append(chunk);
        }
        ann.caller().shutdownOutput();
        letTheRelayForward();
        assertNothingReceived(ann.member());

        proxy.release(new Caller(ANN), Direction.TO_MEMBER);
        assertThat(new String(ann.member().getInputStream().readAllBytes(), US_ASCII))
                .isEqualTo(output.toString());
        ann.respond("heard");
    }

    @Test
    void holdAppliesToTheHandshake() throws Exception {
        proxy.hold(new Caller(ANN), Direction.TO_MEMBER);
        byte[] handshake = CallerIdentifierTest.of(ANN);
        Ends ann = connect(handshake);
        letTheRelayForward();
        assertNothingReceived(ann.member());

        proxy.release(new Caller(ANN), Direction.TO_MEMBER);
        assertThat(ann.member().getInputStream().readNBytes(handshake.length)).isEqualTo(handshake);
    }

    @Test
    void holdAppliesToResponsesOnNewConnections() throws Exception {
        proxy.hold(new Caller(ANN), Direction.FROM_MEMBER);
        Ends ann = ofAnn();
        send(ann.member(), "welcome");
        letTheRelayForward();
        assertNothingReceived(ann.caller());

        proxy.release(new Caller(ANN), Direction.FROM_MEMBER);
        assertThat(receive(ann.caller(), 7)).isEqualTo("welcome");
    }

    @Test
    void resetByTheMemberIsHeldUntilRelease() throws Exception {
        Ends ann = ofAnn();
        proxy.hold(new Caller(ANN), Direction.FROM_MEMBER);
        resetConnection(ann.member());
        letTheRelayForward();
        assertThat(proxy.connections()).isEqualTo(1);
        send(ann.caller(), "are you there?");
        letTheRelayForward();

        proxy.release(new Caller(ANN), Direction.FROM_MEMBER);
        assertReset(ann.caller());
        assertThat(proxy.connections()).isZero();
    }

    @Test
    void callerResetDetectedOnlyByAWriteReachesTheMember() throws Exception {
        Ends ann = ofAnn();
        proxy.hold(new Caller(ANN), Direction.TO_MEMBER);
        ann.caller().getOutputStream().write(new byte[Flow.MAX_BYTES + 1]); // more than the relay buffers
        letTheRelayForward();
        resetConnection(ann.caller());
        send(ann.member(), "are you there?");
        letTheRelayForward();

        proxy.release(new Caller(ANN), Direction.TO_MEMBER);
        assertThatThrownBy(() -> ann.member().getInputStream().transferTo(OutputStream.nullOutputStream()))
                .isInstanceOf(SocketException.class);
        assertThat(proxy.connections()).isZero();
    }

    @Test
    void heldSenderGetsBackPressureAndLosesNoBytes() throws Exception {
        long maxBytes = 64L << 20;
        try (SocketChannel ann = SocketChannel.open(new InetSocketAddress(LOOPBACK, port(proxy)))) {
            Socket atMember = tracked(member.accept());
            byte[] handshake = CallerIdentifierTest.of(ANN);
            ann.write(ByteBuffer.wrap(handshake));
            atMember.getInputStream().readNBytes(handshake.length);
            proxy.hold(new Caller(ANN), Direction.TO_MEMBER);
            ann.configureBlocking(false);

            byte[] payload = new byte[(1 << 16) + 1];
            new Random(3).nextBytes(payload);
            long sent = 0;
            int blockedWrites = 0;
            while (blockedWrites < 3 && sent < maxBytes) {
                int position = (int) (sent % payload.length);
                int written = ann.write(ByteBuffer.wrap(payload, position, payload.length - position));
                sent += written;
                blockedWrites = written == 0 ? blockedWrites + 1 : 0;
                if (written == 0) {
                    letTheRelayForward(); // lets the relay fill its buffer
                }
            }
            assertThat(sent).isGreaterThan(Flow.MAX_BYTES).isLessThan(maxBytes);

            proxy.release(new Caller(ANN), Direction.TO_MEMBER);
            for (long left = sent; left > 0; left -= payload.length) {
                byte[] received = atMember.getInputStream().readNBytes((int) Math.min(left, payload.length));
                assertThat(received)
                        .isEqualTo(ByteBuffer.allocate(received.length)
                                .put(payload, 0, received.length)
                                .array());
            }
        }
    }

    @Test
    void delayedBytesArriveInOrderAfterTheDelay() throws Exception {
        Ends ann = ofAnn();
        proxy.delay(Duration.ofMillis(30), Duration.ofMillis(20), 0);
        assertDelayed(ann.caller(), ann.member(), 30);
        assertDelayed(ann.member(), ann.caller(), 30);

        proxy.delay(Duration.ZERO, Duration.ZERO, 0);
        ann.call("at once");
        ann.respond("at once");
    }

    @Test
    void packetLossAddsARetransmissionDelay() throws Exception {
        Ends ann = ofAnn();
        proxy.delay(Duration.ZERO, Duration.ZERO, 100);
        assertDelayed(ann.caller(), ann.member(), 200);
    }

    private static void assertDelayed(Socket from, Socket to, int delayMs) throws IOException {
        long[] sentNs = new long[50];
        for (int i = 0; i < sentNs.length; i++) {
            sentNs[i] = System.nanoTime();
            from.getOutputStream().write(i);
        }
        for (int i = 0; i < sentNs.length; i++) {
            assertThat(to.getInputStream().read()).isEqualTo(i);
            assertThat(System.nanoTime() - sentNs[i]).isGreaterThanOrEqualTo(delayMs * 1_000_000L);
        }
    }

    @Test
    void delayAppliesToTheEndOfStream() throws Exception {
        Ends ann = ofAnn();
        proxy.delay(Duration.ofMillis(30), Duration.ZERO, 0);
        long startNs = System.nanoTime();
        ann.caller().shutdownOutput();
        assertEnded(ann.member());
        assertThat(System.nanoTime() - startNs).isGreaterThanOrEqualTo(30_000_000L);
    }

    @Test
    void newConnectionsAreResetWhileTheMemberIsDown() throws Exception {
        try (FaultProxy beforeMember = new FaultProxy(new Random(4))) {
            assertThatThrownBy(() -> dial(beforeMember).getInputStream().read()).isInstanceOf(SocketException.class);
        }
        member.close();
        assertThatThrownBy(() -> dial().getInputStream().read()).isInstanceOf(SocketException.class);
        assertThat(proxy.connections()).isZero();

        try (ServerSocket again = new ServerSocket(0, 50, LOOPBACK)) {
            again.setSoTimeout(RealClock.TIMEOUT_MS);
            proxy.forwardTo("127.0.0.1:" + again.getLocalPort());
            new Ends(dial(), tracked(again.accept())).call("You are back?");
        }
    }

    @Test
    void resetIsForwardedInBothDirections() throws Exception {
        Ends ann = ofAnn();
        resetConnection(ann.caller());
        assertReset(ann.member());
        Ends again = ofAnn();
        resetConnection(again.member());
        assertReset(again.caller());
        assertThat(proxy.connections()).isZero();
    }

    @Test
    void cutResetsAHeldConnection() throws Exception {
        Ends ann = ofAnn();
        proxy.hold(new Caller(ANN), Direction.FROM_MEMBER);
        assertThat(proxy.cut(new Caller(ANN))).isEqualTo(1);
        assertReset(ann.caller());
        assertReset(ann.member());
    }

    @Test
    void closeResetsConnectionsAndReleasesThePortAndThread() throws Exception {
        Ends ann = ofAnn();
        Ends held = ofClient();
        proxy.hold(Caller.CLIENT, Direction.TO_MEMBER);
        proxy.close();

        for (Ends closed : List.of(ann, held)) {
            assertReset(closed.caller());
            assertReset(closed.member());
        }
        assertThatThrownBy(this::dial).isInstanceOf(ConnectException.class);
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .doesNotContain("relay-" + port(proxy));
        proxy.release(Caller.CLIENT, Direction.TO_MEMBER); // harmless after close
        assertThat(proxy.cut(Caller.CLIENT)).isZero();
        proxy.close();
    }

    @Test
    void negativeDelayIsRejected() {
        assertThatThrownBy(() -> proxy.delay(Duration.ofMillis(-1), Duration.ZERO, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid delay PT-0.001S, jitter PT0S or loss percentage 0.");
    }
}
