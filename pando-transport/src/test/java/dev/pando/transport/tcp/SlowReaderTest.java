package dev.pando.transport.tcp;

import static dev.pando.transport.tcp.TestTcpOptions.BEYOND_A_STALL;
import static dev.pando.transport.tcp.TestTcpOptions.longTimeouts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A full socket becomes writable only once much of its buffer is free, which on a slow link outlasts the timeout. */
@Tag("real-clock")
@Tag("slow")
final class SlowReaderTest {
    private static final Hello MEMBER =
            new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, null, null, 1 << 20, 1_000, 8, "", Descent.NONE);
    private static final long STEP_MS = 250;

    /** The peers run side by side, because each has to outlast the peer timeout. */
    @Test
    void peersThatReadSlowlyOrReportProgressStayConnected() throws Exception {
        RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);
        TcpOptions options = longTimeouts()
                .keepaliveInterval(Duration.ofMillis(400))
                .peerTimeout(BEYOND_A_STALL)
                .build();
        try (TcpTransport server = new TcpTransport(options);
                Socket member = new Socket();
                Socket client = new Socket();
                Socket behindProxy = new Socket()) {
            int port = server.listen(":0", acceptor).port();
            connect(member, port, MEMBER);
            connect(client, port, Hello.client(ClusterId.UNKNOWN));
            connect(behindProxy, port, Hello.client(ClusterId.UNKNOWN));
            List<RecordingHandler> handlers = List.of(floodNext(acceptor), floodNext(acceptor), floodNext(acceptor));

            for (long passedMs = 0; passedMs < BEYOND_A_STALL.toMillis() + 1_000; passedMs += STEP_MS) {
                for (Socket reader : List.of(member, client)) {
                    reader.getOutputStream().write(RawPeer.keepalive());
                    reader.getInputStream().readNBytes(32 << 10);
                }
                // A proxy's buffer hides the reads. Two keepalives in quick succession report them.
                behindProxy.getOutputStream().write(RawPeer.keepalive());
                behindProxy.getOutputStream().write(RawPeer.keepalive());
                assertThat(handlers.get(0).events().poll(STEP_MS, TimeUnit.MILLISECONDS))
                        .isNull();
            }

            assertThat(handlers)
                    .allSatisfy(handler -> assertThat(handler.events()).isEmpty());
        }
    }

    private static void connect(Socket socket, int port, Hello hello) throws IOException {
        socket.setReceiveBufferSize(16 << 10);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(RealClock.TIMEOUT_MS);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.getOutputStream().write(Handshake.encode(hello));
    }

    /** Queues more on the next accepted connection than its socket holds. */
    private static RecordingHandler floodNext(RecordingAcceptor acceptor) throws InterruptedException {
        RecordingAcceptor.Accepted accepted = Await.next(acceptor.accepted());
        Packet packet = new Packet.Append(1, 1, 1, false, 0, List.of(new byte[1 << 20]));
        for (int i = 0; i < 32; i++) {
            accepted.connection().send(0, packet);
        }
        return accepted.handler();
    }
}
