package dev.pando.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Backups of formats 1 and 2, byte for byte as in {@code docs/reference/storage-format.md}. */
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

    private static final byte[] WITH_SNAPSHOT = HexFormat.of().parseHex("""
            50414e444f42414b
            00000002
            00000000000000010000000000000002
            00000050
            00000000000000010000000000000001000000000000000a000000000000000100000001000000000000000500000000
            00000006010001a1a2a3a4a5a6a7a8a9aaabacadaeafa00003613a3100000000
            b3fe2b2e
            000000057374617465
            00000000
            00000036077182d5
            00000000000000020000000000000001000000000000001400000000000000000000000000000000020000006263
            0000000000000000000000020000000000000001ced64ec9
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
    void formatOneIsReadAndWrittenUnchanged() throws IOException {
        assertThat(BackupReader.check(source(GOLDEN)))
                .isEqualTo(new BackupReader.Summary(new ClusterId(1, 2), 0, 2, 1, 20, 1, List.of(), false));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, new ClusterId(1, 2));
        writer.write(LogEntry.encode(BackupFormat.GROUP, 1, 1, 10, Proposal.data("a".getBytes(UTF_8))));
        writer.write(LogEntry.encode(BackupFormat.GROUP, 2, 1, 20, Proposal.data("bc".getBytes(UTF_8))));
        writer.finish();
        assertThat(out.toByteArray()).isEqualTo(GOLDEN);
    }

    @Test
    void formatTwoIsReadAndWrittenUnchanged() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (BackupReader reader = BackupReader.open(source(WITH_SNAPSHOT))) {
            BackupWriter writer =
                    new BackupWriter(out, new ClusterId(1, 2), reader.snapshot(), reader.snapshotContent());
            writer.write(LogEntry.encode(BackupFormat.GROUP, 2, 1, 20, Proposal.data("bc".getBytes(UTF_8))));
            writer.finish();
            assertThat(writer.bytes()).isEqualTo(WITH_SNAPSHOT.length);
        }
        assertThat(out.toByteArray()).isEqualTo(WITH_SNAPSHOT);
        assertThat(BackupReader.check(source(WITH_SNAPSHOT)))
                .isEqualTo(new BackupReader.Summary(new ClusterId(1, 2), 1, 2, 1, 20, 1, List.of(), false));
    }

    private static LogEntry noop(long index, String payload) {
        Proposal proposal = new Proposal(EntryKind.NOOP, 0, 0, 0, payload.getBytes(UTF_8));
        return LogEntry.encode(BackupFormat.GROUP, index, 1, 20, proposal);
    }

    private static byte[] backupOf(boolean isPolicyEnforced, LogEntry... entries) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, new ClusterId(1, 2));
        for (LogEntry entry : entries) {
            writer.write(entry);
        }
        writer.finish(isPolicyEnforced);
        assertThat(writer.bytes()).isEqualTo(out.size());
        return out.toByteArray();
    }

    /** Earlier releases can therefore restore the backup. */
    @Test
    void policyRecordHasTheBytesOfAFinalNoopButIsNoEntry() throws IOException {
        byte[] backup = backupOf(/* isPolicyEnforced= */ true, noop(1, ""));

        assertThat(backup).isEqualTo(backupOf(/* isPolicyEnforced= */ false, noop(1, ""), noop(2, "policy-enforced")));
        assertThat(BackupReader.check(source(backup)))
                .isEqualTo(new BackupReader.Summary(new ClusterId(1, 2), 0, 1, 1, 20, 1, List.of(), true));
    }

    @Test
    void policyRecordThatAnEarlierReleaseHasRestoredIsAnOrdinaryEntry() throws IOException {
        byte[] backup = backupOf(/* isPolicyEnforced= */ false, noop(1, "policy-enforced"), noop(2, ""));

        assertThat(BackupReader.check(source(backup)))
                .isEqualTo(new BackupReader.Summary(new ClusterId(1, 2), 0, 2, 1, 20, 1, List.of(), false));
    }

    @Test
    void everyTruncationAndFlippedBitOfFormatTwoIsRejected() {
        for (int at = 0; at < WITH_SNAPSHOT.length; at++) {
            byte[] truncated = Arrays.copyOf(WITH_SNAPSHOT, at);
            assertThatThrownBy(() -> BackupReader.check(source(truncated)))
                    .isInstanceOf(BackupException.class)
                    .hasMessageStartingWith(at < 8 ? "old.backup is not a Pando backup" : "old.backup is truncated");
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] flipped = WITH_SNAPSHOT.clone();
                flipped[at] ^= (byte) (1 << bit);
                assertThatThrownBy(() -> BackupReader.check(source(flipped))).isInstanceOf(BackupException.class);
            }
        }
    }

    @Test
    void newerFormatIsRejectedWithTheFileName() {
        byte[] newer = GOLDEN.clone();
        newer[11] = 3;
        assertThatThrownBy(() -> BackupReader.check(source(newer)))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("old.backup is a backup of format 3")
                .hasMessageContaining("newer version of Pando");
    }

    /** The entry's checksum is valid, so the error must not report corruption. */
    @Test
    void unknownEntryKindIsRejectedAsWrittenByANewerVersion() {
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
