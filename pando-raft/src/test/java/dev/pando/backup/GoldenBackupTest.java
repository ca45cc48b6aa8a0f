package dev.pando.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** A backup of format 1, byte by byte as {@code docs/reference/storage-format.md} has it: whatever comes later reads it. */
final class GoldenBackupTest {
    private static final byte[] GOLDEN = HexFormat.of().parseHex("""
            50414e444f42414b
            00000001
            00000000000000010000000000000002
            000000351c9e501d
            00000000000000010000000000000001000000000000000a000000000000000000000000000000000200000061
            00000036077182d5
            00000000000000020000000000000001000000000000001400000000000000000000000000000000020000006263
            0000000000000000000000020000000000000001da6313af
            """.replaceAll("\\s", ""));

    private static BackupReader.Source source(byte[] bytes) {
        return new BackupReader.Source() {
            @Override
            public InputStream open() {
                return new ByteArrayInputStream(bytes);
            }

            @Override
            public String name() {
                return "old.backup";
            }
        };
    }

    @Test
    void itIsReadAndWouldBeWrittenTheSameToday() throws IOException {
        assertThat(BackupReader.check(source(GOLDEN)))
                .isEqualTo(new BackupReader.Summary(new ClusterId(1, 2), 0, 2, 1, 20, 1, List.of()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, new ClusterId(1, 2));
        writer.write(LogEntry.encode(BackupFormat.GROUP, 1, 1, 10, Proposal.data("a".getBytes(UTF_8))));
        writer.write(LogEntry.encode(BackupFormat.GROUP, 2, 1, 20, Proposal.data("bc".getBytes(UTF_8))));
        writer.finish();
        assertThat(out.toByteArray()).isEqualTo(GOLDEN);
    }

    @Test
    void aNewerFormatIsRefusedByName() {
        byte[] newer = GOLDEN.clone();
        newer[11] = 3;
        assertThatThrownBy(() -> BackupReader.check(source(newer)))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("old.backup is a backup of format 3")
                .hasMessageContaining("newer version of Pando");
    }

    /** Its checksum is right, so that nothing is damaged. */
    @Test
    void soIsAnEntryOfAKindThatOnlyNewerVersionsKnow() {
        byte[] newer = GOLDEN.clone();
        int second = 28 + 0x35;
        newer[second + 48] = 9;
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, BackupFormat.GROUP));
        crc.update(newer, second + 8, 0x36 - 8);
        ByteBuffer.wrap(newer).putInt(second + 4, (int) crc.getValue());
        assertThatThrownBy(() -> BackupReader.check(source(newer)))
                .isInstanceOf(BackupException.class)
                .hasMessage("old.backup cannot be read from entry 2 on: The record has the unknown kind 9: a newer "
                        + "version of Pando wrote it. Restore it with the version of Pando that wrote it, or"
                        + " a newer one.");
    }
}
