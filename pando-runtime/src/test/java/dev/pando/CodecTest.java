package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class CodecTest {
    /** Returns the bytes as they appear in the log: read-only, with other data before and after them. */
    private static ByteBuffer inLog(byte[] bytes) {
        ByteBuffer log = ByteBuffer.allocate(bytes.length + 10).putInt(-1).put(bytes);
        log.putInt(-1);
        return log.position(4).limit(4 + bytes.length).asReadOnlyBuffer();
    }

    private static <T> void assertRoundTrip(Codec<T> codec, T value) {
        assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
        assertThat(codec.decode(inLog(codec.encode(value)))).isEqualTo(value);
    }

    @Test
    void valuesRoundTripThroughArraysAndLogBuffers() {
        assertRoundTrip(Codec.strings(), "");
        assertRoundTrip(Codec.strings(), "zażółć 🌳");
        assertRoundTrip(Codec.longs(), Long.MIN_VALUE);
        assertRoundTrip(Codec.longs(), 258L);
        assertRoundTrip(Codec.bytes(), new byte[0]);
        assertRoundTrip(Codec.bytes(), new byte[] {1, 2, 3});
        assertRoundTrip(Codec.buffers(), ByteBuffer.wrap(new byte[] {1, 2, 3}));
    }

    @Test
    void malformedBytesAreRejected() {
        byte[] invalidUtf8 = {(byte) 0xc3};
        assertThatIllegalArgumentException().isThrownBy(() -> Codec.strings().decode(invalidUtf8));
        assertThatIllegalArgumentException().isThrownBy(() -> Codec.strings().decode(inLog(invalidUtf8)));
        byte[] truncatedLong = new byte[Long.BYTES - 1];
        assertThatIllegalArgumentException().isThrownBy(() -> Codec.longs().decode(truncatedLong));
        assertThatIllegalArgumentException().isThrownBy(() -> Codec.longs().decode(inLog(truncatedLong)));
    }

    @Test
    void decodedBufferIsReadOnlyAndHasItsOwnPosition() {
        ByteBuffer command = inLog(new byte[] {1, 2, 3});
        ByteBuffer kept = Codec.buffers().decode(command);
        command.position(1); // the reader moves to another command
        assertThat(kept).isEqualTo(ByteBuffer.wrap(new byte[] {1, 2, 3}));
        assertThat(kept.isReadOnly()).isTrue();
    }

    @Test
    void encodingABufferWritesItsRemainingBytesAndKeepsItsPosition() {
        byte[] whole = "whole".getBytes(UTF_8);
        assertThat(Codec.buffers().encode(ByteBuffer.wrap(whole))).isSameAs(whole);
        ByteBuffer part = ByteBuffer.wrap(whole, 1, 3);
        assertThat(Codec.buffers().encode(part)).asString(UTF_8).isEqualTo("hol");
        assertThat(Codec.buffers().encode(part.slice())).asString(UTF_8).isEqualTo("hol");
        assertThat(Codec.buffers().encode(part.asReadOnlyBuffer()))
                .asString(UTF_8)
                .isEqualTo("hol");
        assertThat(part.remaining()).isEqualTo(3);
    }
}
