package dev.pando.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LiveRepair;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Scrub;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import dev.pando.storage.wal.format.SegmentNames;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Compaction deletes a segment that one thread has open, just as another thread opens it. Windows then denies access
 * to the file instead of reporting it as missing.
 */
class DeletePendingSegmentTest {
    private static final Path GROUP = Path.of("/group");
    private static final Path FIRST = SegmentNames.log(GROUP.resolve("log"), 1);

    private final MemoryDisk disk = new MemoryDisk(new SplittableRandom(0), Platform.WINDOWS);
    private LogStore store;
    private boolean compactsAtNextOpen;
    private boolean deniesAccess;

    @BeforeEach
    void writeSeveralSegments() throws IOException {
        Disk racing = new ForwardingDisk(disk) {
            @Override
            public File open(Path path) throws IOException {
                if (path.equals(FIRST) && deniesAccess) {
                    throw new AccessDeniedException(path.toString());
                }
                if (path.equals(FIRST) && compactsAtNextOpen) {
                    compactsAtNextOpen = false;
                    disk.open(FIRST); // stays open, as by a slow reader
                    assertThat(store.compact(200)).isPositive();
                }
                return disk.open(path);
            }
        };
        LogOptions options = LogOptions.defaults().withSegmentBytes(8 << 10).withRandom(new SplittableRandom(1));
        store = SegmentedLog.open(racing, GROUP, LogStoreContract.GROUP, options, false);
        store.write(List.of(LogStoreContract.term(1, null)));
        for (int from = 1; from < 300; from += 10) {
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(from, from + 9, 1, 60))));
        }
        TestSnapshot.take(store.snapshots(), TestSnapshot.point(200, 1), TestSnapshot.content(1, 100));
        compactsAtNextOpen = true;
    }

    @Test
    void a_read_finds_the_entries_compacted() throws IOException {
        assertThat(store.read(1, 10, 10_000)).isEmpty();
    }

    @Test
    void a_scrub_continues_with_the_next_segment() throws IOException {
        try (Scrub scrub = store.scrub()) {
            assertThat(scrub.next()).isPositive();
        }
        assertThat(compactsAtNextOpen).isFalse();
    }

    @Test
    void a_repair_has_nothing_left_to_do() throws IOException {
        assertThat(repair().next()).isNull();
        assertThat(compactsAtNextOpen).isFalse();
    }

    @Test
    void denied_access_to_a_live_segment_is_reported_as_such() throws IOException {
        deniesAccess = true;
        assertThatThrownBy(() -> store.read(1, 10, 10_000)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(store.scrub()::next).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(repair()::next).isInstanceOf(AccessDeniedException.class);
    }

    private LiveRepair repair() throws IOException {
        return store.repair(new CorruptLogException(FIRST, 0, 1, "the checksum is wrong."));
    }
}
