package dev.pando.jdbc.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.sqlite.internal.jdbc.Rows;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RowCodecTest {
    private static final int BLOCK_BYTES = 64 << 10;

    /** The first value moves the end of a block across every byte of the others, and finally exceeds a block. */
    @Test
    void rowsAreReadBackWhereverABlockEnds() throws IOException {
        for (int length = BLOCK_BYTES - 90; length <= BLOCK_BYTES + 2; length++) {
            Rows.StoredText invalid = new Rows.StoredText("\ufffd", new byte[] {(byte) 0xff});
            List<Object> row = Arrays.asList("x".repeat(length), null, 7L, 0.5, "", "é", invalid, new byte[0]);
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            RowCodec.Writer writer = new RowCodec.Writer(file);
            writer.write(row);
            writer.write(row);
            writer.flush();

            DataInputStream in = new DataInputStream(new ByteArrayInputStream(file.toByteArray()));
            RowCodec.Reader reader = new RowCodec.Reader(in);

            assertThat(List.of(reader.read(), reader.read()))
                    .usingRecursiveComparison()
                    .isEqualTo(List.of(row, row));
            assertThat(in.available()).isZero();
        }
    }
}
