package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.testing.RecordingAcceptor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A full socket becomes writable only once much of its buffer is free, which on a slow link outlasts the timeout. */
@Tag("slow")
final class SlowReaderTest {
    private static final Hello MEMBER = new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, null, null, 1 << 20, 1_000, 8);
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    /** A peer that only reports progress models one behind a proxy, whose buffer hides the reads. */
    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "false, true"})
    void aPeerThatReadsSlowlyOrReportsProgressStaysConnected(boolean isMember, boolean onlyReports) throws Exception {
        RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);
        TcpOptions options = TcpOptions.builder()
                .keepaliveInterval(Duration.ofMillis(400))
                .peerTimeout(PEER_TIMEOUT)
                .build();
        try (TcpTransport server = new TcpTransport(options);
                Socket slow = new Socket()) {
            slow.setReceiveBufferSize(16 << 10);
            slow.setTcpNoDelay(true);
            slow.setSoTimeout(20_000);
            slow.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(),
                    server.listen(":0", acceptor).port()));
            slow.getOutputStream().write(Handshake.encode(isMember ? MEMBER : Hello.client(ClusterId.UNKNOWN)));
            RecordingAcceptor.Accepted accepted = Await.next(acceptor.accepted());
            Packet packet = new Packet.Append(1, 1, 1, false, 0, List.of(new byte[1 << 20]));
            for (int i = 0; i < 32; i++) {
                accepted.connection().send(0, packet);
            }

            for (int step = 0; step < 15; step++) { // 160 KiB/s, for one and a half timeouts
                slow.getOutputStream().write(RawPeer.keepalive());
                if (onlyReports) {
                    slow.getOutputStream().write(RawPeer.keepalive());
                } else {
                    slow.getInputStream().readNBytes(32 << 10);
                }
                assertThat(accepted.handler().events().poll(PEER_TIMEOUT.toMillis() / 10, TimeUnit.MILLISECONDS))
                        .isNull();
            }
        }
    }
}
