package dev.pando.jdbc.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.jdbc.internal.connection.OpenMode;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class ValueCodecTest {
    private final Queue<byte[]> blocks = new ArrayDeque<>();
    private final ValueWriter out = new ValueWriter((block, length) -> blocks.add(Arrays.copyOf(block, length)));

    /** The first value moves the end of a block across every byte of the others, and finally exceeds a block. */
    @Test
    void rowsAreReadBackWhereverABlockEnds() throws IOException {
        for (int length = Packet.Sql.MAX_BYTES - 90; length <= Packet.Sql.MAX_BYTES + 2; length++) {
            Rows.StoredText invalid = new Rows.StoredText("\ufffd", new byte[] {(byte) 0xff});
            List<Object> row = Arrays.asList("x".repeat(length), null, 7L, 0.5, "", "é\ufffd", invalid, new byte[0]);
            out.putRow(row);
            out.putRow(row);
            out.flush();

            ValueReader in = new ValueReader(blocks::remove);

            assertThat(List.of(in.row(), in.row())).usingRecursiveComparison().isEqualTo(List.of(row, row));
            assertThat(blocks).isEmpty();
        }
    }

    @Test
    void fieldThatMayNotBeAllocatedIsSkipped() throws IOException {
        out.putText("x".repeat(100_000));
        out.putText("next");
        out.flush();

        ValueReader in = new ValueReader(blocks::remove, bytes -> bytes < 100);

        assertThat(List.of(in.text(), in.text())).containsExactly("", "next");
    }

    /** A client and a member of different releases must agree on these codes, so each list may only grow at its end. */
    @Test
    void constantsKeepTheirCodes() {
        assertThat(Operation.ALL.toString())
                .startsWith(
                        "[CONNECT, VALIDATE, COMPILE, QUERY, REPORT, DESCRIBE, WRITE, NEEDS_WRITE, WRITES_TEMPORARY,"
                                + " OPTIMIZE, LOCK, KEEP_LOCK, COMMIT, ROLLBACK, FETCH, BEGIN_CALL, BEGIN, SAVEPOINT, ROLLBACK_TO,"
                                + " RELEASE, SETTING, FOREIGN_KEYS, QUERY_ONLY, READ_ONLY, TUNE, COUNTERS, CLOSE_RESULT,"
                                + " IGNORE_RESULT");
        assertThat(RowMark.ALL.toString()).startsWith("[ROW, PAUSE, END, END_AT_MAX_ROWS, ERROR");
        assertThat(Arrays.toString(Ending.Cause.values())).startsWith("[UNAVAILABLE, FULL, DENIED, LOST");
        assertThat(Arrays.toString(Packet.Sql.Kind.values()))
                .startsWith("[OPEN, DATA, CREDIT, CANCEL, INTERRUPT, TOUCH, CLOSE");
        assertThat(Arrays.toString(OpenMode.values())).startsWith("[CREATE, READ_WRITE, QUERY_ONLY, READ_ONLY");
        assertThat(Arrays.toString(Setting.values()))
                .startsWith("[DEFER_FOREIGN_KEYS, LEGACY_ALTER_TABLE, RECURSIVE_TRIGGERS, LIMITED_ANALYSIS");
    }
}
