package dev.pando.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import dev.pando.transport.spi.WireFormat;
import java.net.ProtocolException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the encoding that custom transports use. */
final class WireFormatTest {
    private static final Hello HELLO = Hello.client(new ClusterId(1, 2));
    private static final Verdict.Welcome WELCOME = new Verdict.Welcome(
            Hello.LEVEL,
            new ClusterId(1, 2),
            new MemberId(3, 4),
            1 << 20,
            5,
            6,
            700,
            Descent.NONE,
            1 << 20,
            Optional.empty());

    @Test
    void everyPacketIsItsTcpFrameWithoutTheLength() throws ProtocolException {
        for (Packet packet : Stream.concat(
                        Samples.packets().values().stream(), Samples.levelTwoPackets().values().stream())
                .toList()) {
            byte[] tcp = FrameCodec.encode(Samples.GROUP, packet);
            byte[] message = WireFormat.encodePacket(Samples.GROUP, packet, WELCOME);
            assertThat(message).isEqualTo(Arrays.copyOfRange(tcp, Integer.BYTES, tcp.length));
            WireFormat.Frame frame = WireFormat.decodePacket(message);
            assertThat(FrameCodec.encode(frame.group(), frame.packet())).isEqualTo(tcp);
        }
    }

    @Test
    void theHandshakeSurvivesEncoding() throws ProtocolException {
        assertThat(WireFormat.decodeHello(WireFormat.encodeHello(HELLO))).isEqualTo(HELLO);
        for (Verdict verdict : List.of(WELCOME, new Verdict.Refusal(Verdict.Code.BUSY, "Too many clients."))) {
            assertThat(WireFormat.decodeVerdict(WireFormat.encodeVerdict(verdict), HELLO))
                    .isEqualTo(verdict);
        }
    }

    @Test
    void aPacketMayFillTheLimitButNotExceedIt() {
        int limit = WireFormat.maxPacketBytes(WELCOME);
        int fits = limit - WireFormat.encodePacket(0, append(0), WELCOME).length;
        assertThat(WireFormat.encodePacket(0, append(fits), WELCOME).length).isEqualTo(limit);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> WireFormat.encodePacket(0, append(fits + 1), WELCOME))
                .withMessage(
                        "A packet of %d bytes exceeds the connection's limit of %d bytes. Send it in parts.",
                        limit + 1, limit);
    }

    private static Packet append(int bytes) {
        return new Packet.Append(1, 1, 1, false, 0, List.of(new byte[bytes]));
    }

    @Test
    void invalidMessagesThrowProtocolException() {
        byte[] keepalive = {0, 0, 0, 0, 0, 0, 0, 0, 4};
        for (byte[] message : List.of(new byte[0], new byte[20], keepalive)) {
            assertThatThrownBy(() -> WireFormat.decodePacket(message)).isInstanceOf(ProtocolException.class);
            assertThatThrownBy(() -> WireFormat.decodeHello(message)).isInstanceOf(ProtocolException.class);
            assertThatThrownBy(() -> WireFormat.decodeVerdict(message, HELLO)).isInstanceOf(ProtocolException.class);
        }
    }
}
