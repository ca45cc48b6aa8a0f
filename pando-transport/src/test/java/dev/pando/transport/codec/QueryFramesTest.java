package dev.pando.transport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.transport.Packet;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class QueryFramesTest {
    private static FrameCodec.Frame roundTrip(Packet packet) throws WireFormatException {
        byte[] frame = FrameCodec.encode(0, packet);
        return FrameCodec.decode(Arrays.copyOfRange(frame, FrameCodec.LENGTH_BYTES, frame.length));
    }

    @Test
    void responsesAreDecodedAsTheyWereEncoded() throws WireFormatException {
        for (Packet packet : List.of(
                new Packet.QueryChunk(21, 5, 3, ByteBuffer.wrap(new byte[] {1, 2, 3, 4, 5}, 3, 2)),
                new Packet.QueryNull(21),
                new Packet.QueryThrew(21, "java.lang.IllegalStateException", null, 0),
                new Packet.QueryThrew(21, "dev.pando.CompactedException", "gone", 14),
                new Packet.QueryHalted(21, 14, "halted"))) {
            assertThat(roundTrip(packet).packet()).isEqualTo(packet);
        }
    }

    @Test
    void aChunkBeyondTheEndOfItsResultIsAnError() {
        assertThatThrownBy(() -> roundTrip(new Packet.QueryChunk(21, 5, 4, ByteBuffer.allocate(2))))
                .isInstanceOf(WireFormatException.class)
                .hasMessage("A chunk of 2 bytes at offset 4 does not fit a query result of 5 bytes.");
    }
}
