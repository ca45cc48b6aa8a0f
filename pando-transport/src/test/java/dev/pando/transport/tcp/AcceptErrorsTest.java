package dev.pando.transport.tcp;

import static dev.pando.transport.tcp.TestTcpOptions.longTimeouts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import java.io.IOException;
import java.net.SocketException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a listener survives accept errors without spinning, and that closing it frees the port. */
@Tag("real-clock")
@Tag("extended")
final class AcceptErrorsTest {

    /** Fails a given number of accept calls. */
    private static final class Failing extends Sockets {
        private final AtomicInteger failuresLeft;
        private final CountDownLatch failed;
        private volatile long firstFailureNanos;
        private volatile long lastFailureNanos;

        Failing(int failures, int awaited) {
            failuresLeft = new AtomicInteger(failures);
            failed = new CountDownLatch(awaited);
        }

        @Override
        SocketChannel accept(ServerSocketChannel server) throws IOException {
            if (failuresLeft.getAndDecrement() > 0) {
                lastFailureNanos = System.nanoTime();
                firstFailureNanos = firstFailureNanos == 0 ? lastFailureNanos : firstFailureNanos;
                failed.countDown();
                throw new SocketException("Too many open files");
            }
            return super.accept(server);
        }
    }

    @Test
    void acceptIsRetriedWithGrowingBackoff() throws IOException, InterruptedException {
        Failing sockets = new Failing(5, 5);
        try (TcpTransport transport = new TcpTransport(TcpOptions.defaults(), sockets)) {
            Transport.Listening listening = transport.listen(":0", new RecordingAcceptor(LoopbackServer.WELCOME));
            RecordingHandler clientHandler = new RecordingHandler();
            transport.connect(":" + listening.port(), Hello.client(ClusterId.UNKNOWN), clientHandler);
            Await.next(clientHandler, Event.Opened.class);
            // The delays between the five failures are 10, 20, 40 and 80 ms.
            assertThat(sockets.lastFailureNanos - sockets.firstFailureNanos).isGreaterThan(150_000_000L);
        }
    }

    @Test
    void closingDuringBackoffLeavesNoThread() throws IOException, InterruptedException {
        TrackingThreads threads = new TrackingThreads();
        Failing sockets = new Failing(Integer.MAX_VALUE, 3);
        TcpTransport transport =
                new TcpTransport(longTimeouts().threadFactory(threads).build(), sockets);
        Transport.Listening listening = transport.listen(":0", new RecordingAcceptor(LoopbackServer.WELCOME));
        RawPeer.connect(listening.port()).close();
        Await.latch(sockets.failed);
        transport.close();
        assertThat(threads.alive()).isEmpty();
    }

    /** The operating system frees a port only when no selector watches it. */
    @Test
    void closingReturnsWhenThePortIsFree() throws IOException, InterruptedException {
        try (TcpTransport transport = new TcpTransport(TcpOptions.defaults())) {
            RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);
            Transport.Listening listening = transport.listen(":0", acceptor);
            for (int i = 0; i < 20; i++) {
                RawPeer.afterHandshake(listening.port()).close();
                Await.closed(Await.next(acceptor.accepted()).handler());
                listening.close();
                listening = transport.listen(":" + listening.port(), acceptor);
            }
        }
    }

    /** A connection may be evicted, or closed by the peer, before its handshake begins. */
    @Test
    void connectionClosedBeforeItsHandshakeFreesItsSlot() throws IOException, InterruptedException {
        AtomicInteger gone = new AtomicInteger(10);
        Sockets losing = new Sockets() {
            @Override
            SocketChannel accept(ServerSocketChannel server) throws IOException {
                SocketChannel channel = super.accept(server);
                if (channel != null && gone.getAndDecrement() > 0) {
                    channel.close();
                }
                return channel;
            }
        };
        TcpOptions options = TcpOptions.builder().maxGreeting(2).build();
        try (TcpTransport server = new TcpTransport(options, losing);
                TcpTransport client = new TcpTransport(TcpOptions.defaults())) {
            Transport.Listening listening = server.listen(":0", new RecordingAcceptor(LoopbackServer.WELCOME));
            for (int i = 0; i < 10; i++) {
                try (RawPeer peer = RawPeer.connect(listening.port())) {
                    assertThat(peer.receiveUntilClosed()).isEmpty();
                }
            }
            RecordingHandler clientHandler = new RecordingHandler();
            client.connect(":" + listening.port(), Hello.client(ClusterId.UNKNOWN), clientHandler);
            Await.next(clientHandler, Event.Opened.class);
        }
    }
}
