package dev.pando.storage.wal.write;

import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.entry;
import static dev.pando.storage.testing.LogStoreContract.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.Disk;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.LogModel;
import dev.pando.storage.wal.SegmentedLog;
import dev.pando.storage.wal.TestLog;
import dev.pando.storage.wal.format.SegmentNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Preallocation of the next segment, including with little disk space and with large entries. */
@Tag("real-clock")
@Tag("extended")
class SegmentPreallocatorTest {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final Path DIRECTORY = Path.of("/group");
    private static final Path SECOND = DIRECTORY.resolve("log/0000000000000002.log");

    private final MemoryDisk disk = new MemoryDisk();
    private final List<LogEntry> written = new ArrayList<>();

    /** The number of background preallocations requested. */
    private int preparations;

    private LogStore open(int segmentBytes) throws IOException {
        LogOptions options = LogOptions.defaults()
                .withSegmentBytes(segmentBytes)
                .withRandom(new SplittableRandom(1))
                .withBackground(preparation -> {
                    preparations++;
                    preparation.run();
                });
        LogStore store = SegmentedLog.open(disk, DIRECTORY, LogModel.GROUP, options, false);
        store.write(List.of(term(1, null)));
        return store;
    }

    /** Writes one entry after the other. */
    private void write(LogStore store, int count, int bytes) throws IOException {
        for (LogEntry entry : entries(written.size() + 1, written.size() + count, 1, bytes)) {
            store.write(List.of(append(List.of(entry))));
            written.add(entry);
        }
    }

    @Test
    void failed_preallocation_is_retried_only_after_the_next_roll() throws IOException {
        LogStore store = open(SEGMENT_BYTES);
        disk.setCapacity(disk.used() + SEGMENT_BYTES / 2);
        write(store, 30, 1000);
        assertThat(preparations).isEqualTo(1);

        disk.setCapacity(disk.used() + SEGMENT_BYTES + SEGMENT_BYTES / 2); // space for one segment, but not for two
        write(store, 1, SEGMENT_BYTES / 2);
        assertThat(disk.exists(SECOND)).isTrue();
        assertThat(preparations).isEqualTo(2);
        write(store, 20, 1000);
        assertThat(preparations).isEqualTo(2);
        assertThat(LogModel.readAll(store)).isEqualTo(written);
    }

    /** Each attempt briefly takes all remaining space, which can fail other writers. */
    @Test
    void preallocation_on_a_full_disk_backs_off_until_there_is_more_space() throws IOException {
        LogStore store = open(SEGMENT_BYTES);
        long capacity = disk.used() + SEGMENT_BYTES / 2;
        disk.setCapacity(capacity);
        List<Integer> tried = new ArrayList<>();
        LogEntry large = entry(1, 1, SEGMENT_BYTES);
        for (int i = 0; i < 100; i++) {
            StorageFullException rejection = catchThrowableOfType(
                    StorageFullException.class, () -> store.write(List.of(append(List.of(large)))));
            if (!String.valueOf(rejection.getCause()).contains("bytes of disk space are left")) {
                tried.add(i);
            }
        }
        assertThat(tried).containsExactly(0, 1, 2, 4, 8, 16, 32, 64, 96);
        disk.setCapacity(capacity + 2 * SEGMENT_BYTES);
        store.write(List.of(append(List.of(large))));
        assertThat(LogModel.readAll(store)).containsExactly(large);
    }

    @Test
    void large_entry_reclaims_the_space_of_the_spare_segment() throws IOException {
        LogStore store = open(SEGMENT_BYTES);
        disk.setCapacity(disk.used() + SEGMENT_BYTES + SEGMENT_BYTES / 2);
        write(store, 1, SEGMENT_BYTES / 2);
        assertThat(disk.used()).as("with one prepared").isGreaterThan(2 * SEGMENT_BYTES);
        write(store, 1, SEGMENT_BYTES + SEGMENT_BYTES / 4);
        assertThat(LogModel.readAll(store)).isEqualTo(written);
    }

    @Test
    void a_large_entry_is_written_with_a_handful_of_writes() throws IOException {
        LogStore store = open(17 << 20);
        write(store, 1, 16 << 20);
        write(store, 1, 1 << 20); // goes to the next segment, which is preallocated
        int before = disk.writes(SECOND);
        write(store, 1, 15 << 20);
        assertThat(disk.writes(SECOND) - before).isLessThanOrEqualTo(6);
    }

    private LogStore openWithLowSparseThreshold(boolean isNew) throws IOException {
        return openWithLowSparseThreshold(SEGMENT_BYTES, isNew);
    }

    private LogStore openWithLowSparseThreshold(int segmentBytes, boolean isNew) throws IOException {
        LogOptions options = LogOptions.defaults()
                .withSegmentBytes(segmentBytes)
                .withRandom(new SplittableRandom(1))
                .withUnfilledFrom(1_000);
        LogStore store = SegmentedLog.open(disk, DIRECTORY, LogModel.GROUP, options, !isNew);
        if (isNew) {
            store.write(List.of(term(1, null)));
        }
        return store;
    }

    /** Preallocation would write each byte twice. */
    @Test
    void log_with_large_syncs_skips_preallocation() throws IOException {
        LogStore store = openWithLowSparseThreshold(true);
        write(store, 170, 2_000);
        long size =
                disk.files().values().stream().mapToLong(bytes -> bytes.length).sum();
        assertThat(disk.used()).isLessThan(size - SEGMENT_BYTES);
        assertThat(LogModel.readAll(store)).isEqualTo(written);
        store.close();
        write(openWithLowSparseThreshold(false), 10, 2_000);
    }

    /** The free space is far below the safety margin, but suffices for the segment. */
    @Test
    void sparse_segment_is_preallocated_when_space_gets_scarce() throws IOException {
        LogStore store = openWithLowSparseThreshold(true);
        write(store, 140, 2_000);
        disk.setCapacity(disk.used() + 2 * SEGMENT_BYTES);
        write(store, 1, 100);
        disk.setCapacity(disk.used());
        int before = written.size();
        write(store, 5, 2_000); // the rest of the segment is now allocated
        assertThat(written).hasSize(before + 5);
        assertThat(LogModel.readAll(store)).isEqualTo(written);
    }

    /** Another process has suddenly taken all free space. */
    @Test
    void write_to_a_sparse_segment_on_a_full_disk_is_rejected_and_can_be_retried() throws IOException {
        for (boolean isStartedAgain : new boolean[] {false, true}) {
            LogStore store = openWithLowSparseThreshold(written.isEmpty());
            write(store, 140, 2_000);
            disk.setCapacity(disk.used());
            if (isStartedAgain) {
                store.close();
                store = openWithLowSparseThreshold(false);
            }
            LogStore open = store;
            assertThat(catchThrowableOfType(StorageFullException.class, () -> write(open, 1, 100)))
                    .isNotNull();
            disk.setCapacity(Long.MAX_VALUE);
            write(open, 10, 2_000);
            assertThat(LogModel.readAll(open)).isEqualTo(written);
            open.close();
        }
    }

    /** Small syncs are slower in a sparse segment. Its unused remainder takes no space. */
    @Test
    void log_rolls_out_of_a_sparse_segment_when_syncs_become_small() throws IOException {
        LogStore store = openWithLowSparseThreshold(true);
        write(store, 140, 2_000);
        int segments =
                SegmentNames.sequences(disk.list(DIRECTORY.resolve("log"))).size();
        long used = disk.used();
        write(store, 128, 10);
        assertThat(SegmentNames.sequences(disk.list(DIRECTORY.resolve("log")))).hasSize(segments + 1);
        assertThat(disk.used()).isGreaterThan(used + SEGMENT_BYTES / 2);
        assertThat(LogModel.readAll(store)).isEqualTo(written);
    }

    /** Other processes may fill the disk while the log is idle. A membership change must still fit. */
    @Test
    void idle_log_reserves_space_for_a_configuration() throws IOException {
        Server[] many = IntStream.range(0, 60)
                .mapToObj(i -> new Server(new MemberId(1, i), "a".repeat(60) + i + ":1"))
                .toArray(Server[]::new); // more than what is left of a block
        for (boolean isSettled : new boolean[] {true, false}) {
            LogStore store = openWithLowSparseThreshold(4 * SEGMENT_BYTES, written.isEmpty());
            write(store, 400, 2_000);
            if (isSettled) {
                store.settle();
            }
            disk.setCapacity(disk.used());
            LogEntry configuration = entry(written.size() + 1, 1, Configuration.of(many));
            StorageFullException rejection = catchThrowableOfType(
                    StorageFullException.class, () -> store.write(List.of(append(List.of(configuration)))));
            if (rejection == null) {
                written.add(configuration);
            }
            assertThat(rejection == null).isEqualTo(isSettled);
            disk.setCapacity(Long.MAX_VALUE);
            assertThat(LogModel.readAll(store)).isEqualTo(written);
            store.close();
        }
    }

    private LogStore open(Disk on, Executor background) throws IOException {
        LogOptions options = TestLog.options().withSegmentBytes(SEGMENT_BYTES).withBackground(background);
        LogStore store = SegmentedLog.open(on, DIRECTORY, LogModel.GROUP, options, false);
        store.write(List.of(term(1, null)));
        return store;
    }

    /** After closing, the directory may be copied, deleted or used by another member. */
    @Test
    void pending_preallocation_creates_no_file_after_close() throws IOException {
        List<Runnable> waiting = new ArrayList<>();
        List<Path> created = new ArrayList<>();
        try (LogStore store = open(reportingNewFiles(created::add), waiting::add)) {
            write(store, 1, SEGMENT_BYTES / 2);
        }
        created.clear();

        waiting.get(0).run();

        assertThat(created).isEmpty();
    }

    @Test
    void close_waits_until_the_spare_being_preallocated_is_deleted() throws IOException {
        Thread closer = Thread.currentThread();
        CompletableFuture<Path> begun = new CompletableFuture<>();
        AtomicBoolean isClosing = new AtomicBoolean();
        Disk slow = reportingNewFiles(file -> {
            if (Thread.currentThread() != closer) {
                begun.complete(file);
                while (!isClosing.get() || closer.getState() != Thread.State.WAITING) {
                    Thread.onSpinWait();
                }
            }
        });
        List<CompletableFuture<Void>> preparing = new ArrayList<>();
        LogStore store =
                open(slow, task -> preparing.add(CompletableFuture.runAsync(task, it -> new Thread(it).start())));
        write(store, 1, SEGMENT_BYTES / 2);
        Path spare = begun.join();

        isClosing.set(true);
        store.close();

        boolean isLeft = disk.exists(spare);
        preparing.forEach(CompletableFuture::join);
        assertThat(isLeft).isFalse();
    }

    @Test
    void error_during_preallocation_fails_the_next_write() throws IOException {
        Error error = new OutOfMemoryError("Direct buffer memory");
        Disk failing = reportingNewFiles(file -> {
            if (preparations > 0) {
                throw error;
            }
        });
        try (LogStore store = open(failing, preparation -> {
            preparations++;
            preparation.run();
        })) {
            write(store, 1, SEGMENT_BYTES / 2);

            assertThatIOException()
                    .isThrownBy(() -> write(store, 1, 10))
                    .havingRootCause()
                    .isSameAs(error);
        }
    }

    private Disk reportingNewFiles(Consumer<Path> created) {
        return new ForwardingDisk(disk) {
            @Override
            public File create(Path path) throws IOException {
                File file = super.create(path);
                created.accept(path);
                return file;
            }
        };
    }
}
