package dev.pando.core.entry;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.fuzz.Checksums;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Fuzzes the entry record, which the disk, the wire and backups share. */
final class RecordFuzzTest {
    private static final long GROUP = 7;

    @FuzzTest
    void decodeRecord(byte[] bytes) {
        decode(bytes);
        decode(corrected(bytes));
    }

    private static void decode(byte[] bytes) {
        LogEntry entry;
        try {
            entry = LogEntry.decode(GROUP, bytes, 0, bytes.length);
        } catch (InvalidEntryException expected) {
            return;
        }
        Proposal proposal =
                new Proposal(entry.kind(), entry.session(), entry.sequence(), entry.machine(), entry.payload());
        LogEntry again = LogEntry.encode(GROUP, entry.index(), entry.term(), entry.timeMs(), proposal);
        assertThat(again).isEqualTo(entry);
        assertThat(again.record()).isEqualTo(ByteBuffer.wrap(Arrays.copyOf(bytes, entry.length())));
    }

    /** Returns a copy with a valid length and checksum. */
    private static byte[] corrected(byte[] bytes) {
        byte[] corrected = Checksums.with(bytes, 0, bytes.length);
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, GROUP));
        if (corrected.length > 8) {
            crc.update(corrected, 8, corrected.length - 8);
        }
        return Checksums.with(corrected, 4, (int) crc.getValue());
    }
}
