package dev.pando.transport.tcp;

import static dev.pando.transport.tcp.TestTcpOptions.BEYOND_A_STALL;
import static dev.pando.transport.tcp.TestTcpOptions.longTimeouts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.testing.RecordingAcceptor;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A receiver reports a slow frame with keepalives, which a closed socket would answer with a reset. */
@Tag("real-clock")
@Tag("slow")
final class SlowCloseTest {
    @Test
    void packetsThatAreStillCrossingASlowLinkOutliveTheCloseTimeout() throws Exception {
        RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);
        TcpOptions options = longTimeouts().closeTimeout(BEYOND_A_STALL).build();
        try (TcpTransport server = new TcpTransport(options);
                Socket slow = new Socket()) {
            slow.setReceiveBufferSize(4_096);
            slow.setSoTimeout(RealClock.TIMEOUT_MS);
            slow.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(),
                    server.listen(":0", acceptor).port()));
            slow.getOutputStream().write(Handshake.encode(Hello.client(ClusterId.UNKNOWN)));
            slow.getInputStream().readNBytes(Handshake.encode(LoopbackServer.WELCOME).length);
            RecordingAcceptor.Accepted accepted = Await.next(acceptor.accepted());
            Packet last = new Packet.Append(1, 1, 1, false, 0, List.of(new byte[400 << 10]));
            accepted.connection().send(0, last);
            accepted.connection().close();

            ByteArrayOutputStream received = new ByteArrayOutputStream();
            byte[] part = slow.getInputStream().readNBytes(1_024);
            while (part.length == 1_024) {
                received.write(part);
                slow.getOutputStream().write(RawPeer.keepalive());
                accepted.handler().events().poll(14, TimeUnit.MILLISECONDS); // 5.6 s for the packet
                part = slow.getInputStream().readNBytes(1_024);
            }
            received.write(part);

            assertThat(received.toByteArray()).endsWith(FrameCodec.encode(0, last));
        }
    }
}
