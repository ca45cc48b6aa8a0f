package dev.pando.storage.wal;

import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.term;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.StorageException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A bit that flips during a read must not corrupt the disk, although recovery rewrites some of the data it reads. */
@Tag("extended")
class FlippedReadTest {
    private static final int SEEDS = 60;
    private static final List<LogEntry> DURABLE = entries(1, 20, 1, 100);

    /** The whole log fits in one segment. */
    private static final LogOptions OPTIONS = TestLog.options().withSegmentBytes(64 << 10);

    /** The last write, larger than a block. No sync mark covers it, so recovery may treat it as torn. */
    private static final List<LogEntry> LAST = entries(21, 50, 1, 100);

    private static final List<LogEntry> NEXT = entries(51, 51, 1, 100);

    @Test
    void s25_bit_flipped_in_any_recovery_read_leaves_the_log_intact() throws IOException {
        int refused = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            for (int read = 1; read <= readsOfStart(); read++) {
                MemoryDisk disk = killed(seed);
                disk.flipRead(read);
                long reported = start(disk);
                refused += reported == 0 ? 1 : 0;
                disk.kill();
                try (LogStore store = open(disk)) {
                    assertThat(LogModel.readAll(store)).startsWith(DURABLE.toArray(LogEntry[]::new));
                    assertThat(store.lastIndex()).isGreaterThanOrEqualTo(reported);
                }
            }
        }
        assertThat(refused).as("starts that detected the flipped bit").isPositive();
    }

    /** Returns the disk of a killed member, whose last write has no sync mark. */
    private static MemoryDisk killed(int seed) throws IOException {
        MemoryDisk disk = new MemoryDisk(new SplittableRandom(seed));
        LogStore store = SegmentedLog.open(disk, TestLog.DIRECTORY, LogModel.GROUP, OPTIONS, false);
        store.write(List.of(term(1, null), append(DURABLE)));
        store.write(List.of(append(LAST)));
        disk.kill();
        return disk;
    }

    private static LogStore open(MemoryDisk disk) throws IOException {
        return SegmentedLog.open(disk, TestLog.DIRECTORY, LogModel.GROUP, OPTIONS, true);
    }

    private static int readsOfStart() throws IOException {
        MemoryDisk disk = killed(0);
        long before = disk.reads();
        open(disk);
        return (int) (disk.reads() - before);
    }

    /** Opens the log and, if it is complete, appends one entry. Returns the last index, or 0 if the log is rejected. */
    private static long start(MemoryDisk disk) throws IOException {
        try {
            LogStore store = open(disk);
            if (store.lastIndex() == NEXT.get(0).index() - 1) {
                store.write(List.of(append(NEXT)));
            }
            return store.lastIndex();
        } catch (StorageException e) {
            return 0;
        }
    }
}
