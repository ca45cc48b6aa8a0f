package dev.pando.core.entry;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.fuzz.Checksums;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Records of entries, as they are on disk, on the wire and in backups. */
final class RecordFuzzTest {
    private static final long GROUP = 7;

    @FuzzTest
    void aRecord(byte[] bytes) {
        decode(bytes);
        decode(mended(bytes));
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

    /** With a length and a checksum that fit. */
    private static byte[] mended(byte[] bytes) {
        byte[] mended = Checksums.with(bytes, 0, bytes.length);
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, GROUP));
        if (mended.length > 8) {
            crc.update(mended, 8, mended.length - 8);
        }
        return Checksums.with(mended, 4, (int) crc.getValue());
    }
}
