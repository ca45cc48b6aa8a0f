package dev.pando.core.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VarintTest {
    @ParameterizedTest
    @CsvSource({"0, 00", "127, 7f", "128, 8001", "624485, e58e26", "-1, ffffffffffffffffff01"})
    void numberHasTheBytesOfLeb128(long number, String hex) {
        // The number starts at offset 1, to check that each method respects the offset.
        ByteBuffer buffer = ByteBuffer.allocate(1 + Varint.bytes(number));

        Varint.put(buffer.position(1), number);

        assertThat(HexFormat.of().formatHex(buffer.array())).isEqualTo("00" + hex);
        assertThat(Varint.get(buffer.array(), 1)).isEqualTo(number);
        assertThat(Varint.get(buffer.position(1))).isEqualTo(number);
    }
}
