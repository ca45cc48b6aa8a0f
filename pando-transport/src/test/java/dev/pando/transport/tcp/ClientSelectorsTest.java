package dev.pando.transport.tcp;

import static dev.pando.transport.tcp.TestTcpOptions.longTimeouts;
import static org.assertj.core.api.Assertions.assertThat;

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
import dev.pando.transport.codec.FrameInput;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import dev.pando.transport.testing.TestAuthority;
import dev.pando.transport.tls.CredentialFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients share a member's threads and memory, and none of them holds up the others. */
@Tag("real-clock")
@Tag("slow")
final class ClientSelectorsTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");
    private static final Hello CLIENT = Hello.client(ClusterId.UNKNOWN);
    private static final Hello MEMBER =
            new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, null, null, 1 << 20, 1_000, 8, "", Descent.NONE);

    private final TrackingThreads threads = new TrackingThreads();
    private final RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
        assertThat(threads.alive()).isEmpty();
    }

    private <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }

    private TcpOptions.Builder options(boolean usesTls) {
        return longTimeouts()
                .tls(usesTls ? AUTHORITY.member().in(directory, "files" + resources.size(), AUTHORITY) : null);
    }

    private TcpListener listen(TcpOptions.Builder options, Transport.Acceptor accepting) throws IOException {
        return (TcpListener)
                closing(new TcpTransport(options.threadFactory(threads).build()))
                        .listen(":0", accepting);
    }

    private static Packet append(int bytes) {
        byte[] payload = new byte[bytes];
        new SplittableRandom(bytes).nextBytes(payload);
        return new Packet.Append(1, 1, 1, false, 0, List.of(payload));
    }

    private static byte[] nextFrame(RecordingHandler handler) throws InterruptedException {
        return FrameCodec.encode(0, ((Event.Received) Await.next(handler.events())).packet());
    }

    /** Checks that a new client is served, once for each selector thread. */
    private void assertOthersAreServed(int port) throws Exception {
        for (int i = 0; i < ClientSelectors.THREADS; i++) {
            RawPeer other = closing(RawPeer.afterHandshake(port));
            RecordingAcceptor.Accepted accepted = Await.next(acceptor.accepted());
            other.send(new Packet.Leave(i));
            assertThat(Await.next(accepted.handler().events()))
                    .isEqualTo(new Event.Received(accepted.connection(), 0, new Packet.Leave(i)));
            accepted.connection().send(0, new Packet.Left(i));
            Packet reply = null;
            while (reply == null) {
                reply = other.receive().packet();
            }
            assertThat(reply).isEqualTo(new Packet.Left(i));
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aClientCostsOneDescriptorAndNoThread() throws Exception {
        int port = listen(options(false), acceptor).port();
        long before = DescriptorUsage.measure().open();
        for (int i = 0; i < 300; i++) {
            closing(RawPeer.afterHandshake(port));
            Await.next(acceptor.accepted());
        }
        // Both ends are in this process, in which other code may open a few files.
        assertThat(DescriptorUsage.measure().open() - before).isLessThan(2 * 300 + 50);
        assertThat(threads.made()).isEqualTo(2 + ClientSelectors.THREADS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void burstOfClientsAndAMemberAreAllAccepted(boolean usesTls) throws Exception {
        int port = listen(options(usesTls), acceptor).port();
        TcpTransport crowd = closing(new TcpTransport(options(usesTls).build()));
        RecordingHandler clientHandler = new RecordingHandler();
        for (int i = 0; i < 150; i++) {
            crowd.connect(":" + port, i == 100 ? MEMBER : CLIENT, clientHandler);
        }
        for (int i = 0; i < 150; i++) {
            assertThat(Await.next(clientHandler.events())).isInstanceOf(Event.Opened.class);
        }
    }

    @Test
    void clientThatDoesNotReadBlocksNoOtherAndLosesNothing() throws Exception {
        int port = listen(options(false), acceptor).port();
        RawPeer slow = closing(RawPeer.afterHandshake(port));
        Connection toSlow = Await.next(acceptor.accepted()).connection();
        Packet packet = append(100_000);
        for (int i = 0; i < 300; i++) {
            assertThat(toSlow.gather(i, packet)).isTrue();
            toSlow.flush();
        }
        assertOthersAreServed(port);
        assertThat(toSlow.queuedBytes()).isPositive();

        toSlow.close();
        for (int i = 0; i < 300; ) {
            FrameCodec.Frame frame = slow.receive();
            if (frame.packet() != null) {
                assertThat(Arrays.equals(
                                FrameCodec.encode(frame.group(), frame.packet()), FrameCodec.encode(i++, packet)))
                        .isTrue();
            }
        }
        assertThat(toSlow.transferProgress()).isPositive();
    }

    @Test
    void theClientFurthestBehindIsClosedWhenAllQueuesTogetherExceedTheLimit() throws Exception {
        TcpListener listener = listen(options(false), acceptor);
        SendMemory memory = listener.clients().sendMemory();
        long others = memory.limitBytes() - (40 << 20);
        memory.add(others); // as if other clients held it
        RawPeer worst = closing(RawPeer.afterHandshake(listener.port()));
        RecordingAcceptor.Accepted toWorst = Await.next(acceptor.accepted());
        RawPeer next = closing(RawPeer.afterHandshake(listener.port()));
        RecordingAcceptor.Accepted toNext = Await.next(acceptor.accepted());
        Packet large = new Packet.Append(1, 1, 1, false, 0, List.of(new byte[1 << 20]));
        for (int i = 0; i < 36; i++) {
            assertThat(toWorst.connection().gather(i, large)).isTrue();
        }
        assertThat(toWorst.connection().queuedBytes()).isEqualTo(36 * FrameCodec.length(large));
        for (int i = 0; i < 5; i++) {
            assertThat(toNext.connection().gather(i, large)).isTrue();
        }

        assertThat(memory.usedBytes()).isLessThanOrEqualTo(memory.limitBytes());
        assertThat(Await.closed(toWorst.handler()).detail())
                .contains("the data queued for all clients exceeded " + memory.limitBytes() + " bytes");
        worst.close();
        toNext.connection().flush();
        for (int i = 0; i < 5; ) {
            FrameCodec.Frame frame = next.receive();
            if (frame.packet() != null) {
                assertThat(frame.group()).isEqualTo(i++);
            }
        }
        next.close();
        Await.closed(toNext.handler());
        assertThat(memory.usedBytes()).isEqualTo(others);
    }

    @Test
    void aHandlerWithoutCapacityPausesOnlyItsOwnConnection() throws Exception {
        BlockingQueue<Runnable> resumes = new LinkedBlockingQueue<>();
        AtomicBoolean hasCapacity = new AtomicBoolean();
        RecordingHandler paused = new RecordingHandler();
        ConnectionHandler full = new ConnectionHandler() {
            @Override
            public void opened(Connection connection, Verdict.Welcome welcome) {}

            @Override
            public void received(Connection connection, long group, Packet packet) {
                paused.received(connection, group, packet);
            }

            @Override
            public boolean hasCapacity(Runnable resume) {
                return hasCapacity.get() || !resumes.add(resume);
            }

            @Override
            public void closed(Connection connection, CloseReason reason) {}
        };
        AtomicBoolean isFirst = new AtomicBoolean(true);
        int port = listen(options(false), new Transport.Acceptor() {
                    @Override
                    public Verdict greet(Hello hello) {
                        return LoopbackServer.WELCOME;
                    }

                    @Override
                    public ConnectionHandler accepted(Connection connection, Hello hello) {
                        return isFirst.getAndSet(false) ? full : acceptor.accepted(connection, hello);
                    }
                })
                .port();
        closing(RawPeer.afterHandshake(port)).send(new Packet.Leave(7));
        Runnable resume = Await.next(resumes);
        assertOthersAreServed(port);
        assertThat(paused.events()).isEmpty();
        assertThat(resumes).isEmpty();

        hasCapacity.set(true);
        resume.run();
        assertThat(nextFrame(paused)).isEqualTo(FrameCodec.encode(0, new Packet.Leave(7)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void largeFramesWaitForMemoryAndAllArrive(boolean usesTls) throws Exception {
        TcpListener listener = listen(options(usesTls), acceptor);
        FrameMemory memory = listener.clients().memory();
        memory.add(32 << 20); // as if other clients held all of it
        TcpTransport clients = closing(new TcpTransport(options(usesTls).build()));
        Packet packet = append(300_000);
        List<RecordingHandler> atServer = new ArrayList<>();
        List<Connection> connections = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            RecordingHandler clientHandler = new RecordingHandler();
            connections.add(clients.connect(":" + listener.port(), CLIENT, clientHandler));
            Await.next(clientHandler, Event.Opened.class);
            atServer.add(Await.next(acceptor.accepted()).handler());
        }
        for (int round = 0; round < 3; round++) {
            connections.forEach(connection -> connection.send(0, packet));
        }
        for (RecordingHandler handler : atServer) {
            for (int round = 0; round < 3; round++) {
                assertThat(Arrays.equals(nextFrame(handler), FrameCodec.encode(0, packet)))
                        .isTrue();
            }
        }
        clients.close();
        for (RecordingHandler handler : atServer) {
            Await.closed(handler);
        }
        assertThat(memory.usedBytes()).isEqualTo(32 << 20);
    }

    @Test
    void atTheMemoryLimitOneFrameGrowsAndSmallRequestsPass() throws Exception {
        TcpListener listener = listen(options(false), acceptor);
        FrameMemory memory = listener.clients().memory();
        memory.add(32 << 20);
        Runnable another = () -> {};
        assertThat(memory.tryExceed(another)).isTrue();
        byte[] frame = FrameCodec.encode(0, append(20_000));
        closing(RawPeer.afterHandshake(listener.port())).send(frame);
        RecordingHandler waiting = Await.next(acceptor.accepted()).handler();

        while (!memory.isAwaited(another)) {
            assertThat(waiting.events().poll(1, TimeUnit.MILLISECONDS)).isNull();
        }
        assertOthersAreServed(listener.port());
        assertThat(memory.usedBytes()).isLessThanOrEqualTo((32 << 20) + 2 * FrameMemory.FREE_BYTES);

        memory.leave(another);
        assertThat(nextFrame(waiting)).isEqualTo(frame);
    }

    @Test
    void tlsSurvivesAKeyUpdateAndEndsWithACloseNotification() throws Exception {
        int port = listen(options(true), acceptor).port();
        SSLEngine engine = new CredentialFiles(AUTHORITY.client().in(directory, "client", AUTHORITY), null)
                .current()
                .dial("127.0.0.1");
        Socket socket = closing(new Socket(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(RealClock.TIMEOUT_MS);
        TlsStreams tls = new TlsStreams(engine, socket.getInputStream(), socket.getOutputStream());
        tls.handshake();
        tls.output().write(Handshake.encode(CLIENT));
        tls.input().readNBytes(Handshake.encode(LoopbackServer.WELCOME).length);
        RecordingAcceptor.Accepted accepted = Await.next(acceptor.accepted());

        engine.beginHandshake(); // in TLS 1.3, a key update that requests one in return
        byte[] request = FrameCodec.encode(0, new Packet.Leave(1));
        tls.output().write(request);
        assertThat(nextFrame(accepted.handler())).isEqualTo(request);
        accepted.connection().send(0, new Packet.Left(1));
        FrameInput in = new FrameInput(tls.input(), 4_096);
        Packet reply = null;
        while (reply == null) {
            reply = FrameCodec.decode(in.frame(4_096)).packet();
        }
        assertThat(reply).isEqualTo(new Packet.Left(1));

        tls.finish(); // the socket stays open
        assertThat(Await.closed(accepted.handler()))
                .isEqualTo(new CloseReason(
                        CloseReason.Kind.LOST, accepted.connection().remoteAddress() + " closed the connection."));
    }
}
