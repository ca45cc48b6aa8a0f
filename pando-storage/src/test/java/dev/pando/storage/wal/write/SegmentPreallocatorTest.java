package dev.pando.storage.wal.write;

import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.entry;
import static dev.pando.storage.testing.LogStoreContract.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.Disk;
import dev.pando.storage.LogOptions;
import dev.pando.storage.LogStore;
import dev.pando.storage.StorageFullException;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.Damage;
import dev.pando.storage.wal.LogModel;
import dev.pando.storage.wal.SegmentedLog;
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
import org.junit.jupiter.api.Test;

/** When the next segment is made, where there is little room or an entry is large. */
class SegmentPreallocatorTest {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final Path DIRECTORY = Path.of("/group");
    private static final Path SECOND = DIRECTORY.resolve("log/0000000000000002.log");

    private final MemoryDisk disk = new MemoryDisk();
    private final List<LogEntry> written = new ArrayList<>();

    /** How often the next segment was to be prepared. */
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
    void where_there_is_no_room_the_next_segment_is_tried_once_and_again_when_one_was_taken() throws IOException {
        LogStore store = open(SEGMENT_BYTES);
        disk.setCapacity(disk.used() + SEGMENT_BYTES / 2);
        write(store, 30, 1000);
        assertThat(preparations).isEqualTo(1);

        disk.setCapacity(disk.used() + SEGMENT_BYTES + SEGMENT_BYTES / 2); // for one, and not for two
        write(store, 1, SEGMENT_BYTES / 2);
        assertThat(disk.exists(SECOND)).isTrue();
        assertThat(preparations).isEqualTo(2);
        write(store, 20, 1000);
        assertThat(preparations).isEqualTo(2);
        assertThat(LogModel.readAll(store)).isEqualTo(written);
    }

    /** Each attempt would take for a moment what is left, and be in the way of others. */
    @Test
    void a_full_disk_is_filled_again_only_where_it_has_more_room() throws IOException {
        LogStore store = open(SEGMENT_BYTES);
        long room = disk.used() + SEGMENT_BYTES / 2;
        disk.setCapacity(room);
        List<Integer> tried = new ArrayList<>();
        LogEntry large = entry(1, 1, SEGMENT_BYTES);
        for (int i = 0; i < 100; i++) {
            StorageFullException refusal = catchThrowableOfType(
                    StorageFullException.class, () -> store.write(List.of(append(List.of(large)))));
            if (!String.valueOf(refusal.getCause()).contains("bytes of disk space are left")) {
                tried.add(i);
            }
        }
        assertThat(tried).containsExactly(0, 1, 2, 4, 8, 16, 32, 64, 96);
        disk.setCapacity(room + 2 * SEGMENT_BYTES);
        store.write(List.of(append(List.of(large))));
        assertThat(LogModel.readAll(store)).containsExactly(large);
    }

    @Test
    void a_large_entry_gets_the_room_that_a_prepared_segment_takes() throws IOException {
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
        write(store, 1, 1 << 20); // in the next segment, which is known to be filled
        int before = disk.writes(SECOND);
        write(store, 1, 15 << 20);
        assertThat(disk.writes(SECOND) - before).isLessThanOrEqualTo(6);
    }

    private LogStore openInHurry(boolean isNew) throws IOException {
        return openInHurry(SEGMENT_BYTES, isNew);
    }

    private LogStore openInHurry(int segmentBytes, boolean isNew) throws IOException {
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

    /** Each byte would be written twice. */
    @Test
    void a_log_that_gets_much_with_each_sync_does_not_fill_its_segments_before() throws IOException {
        LogStore store = openInHurry(true);
        write(store, 170, 2_000);
        long size =
                disk.files().values().stream().mapToLong(bytes -> bytes.length).sum();
        assertThat(disk.used()).isLessThan(size - SEGMENT_BYTES);
        assertThat(LogModel.readAll(store)).isEqualTo(written);
        store.close();
        write(openInHurry(false), 10, 2_000);
    }

    /** There is room for much less than it would take to be sure of it; but it is there. */
    @Test
    void what_is_not_filled_is_as_soon_as_room_is_scarce() throws IOException {
        LogStore store = openInHurry(true);
        write(store, 140, 2_000);
        disk.setCapacity(disk.used() + 2 * SEGMENT_BYTES);
        write(store, 1, 100);
        disk.setCapacity(disk.used());
        int before = written.size();
        write(store, 5, 2_000); // the rest of the segment is this log's
        assertThat(written).hasSize(before + 5);
        assertThat(LogModel.readAll(store)).isEqualTo(written);
    }

    /** Somebody else has taken all of it at once. */
    @Test
    void where_all_room_is_gone_nothing_is_begun() throws IOException {
        for (boolean isStartedAgain : new boolean[] {false, true}) {
            LogStore store = openInHurry(written.isEmpty());
            write(store, 140, 2_000);
            disk.setCapacity(disk.used());
            if (isStartedAgain) {
                store.close();
                store = openInHurry(false);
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

    /** Small syncs take longer there. What is left of it takes no room. */
    @Test
    void a_log_that_is_in_a_hurry_no_more_leaves_a_segment_that_was_not_filled() throws IOException {
        LogStore store = openInHurry(true);
        write(store, 140, 2_000);
        int segments =
                SegmentNames.sequences(disk.list(DIRECTORY.resolve("log"))).size();
        long used = disk.used();
        write(store, 128, 10);
        assertThat(SegmentNames.sequences(disk.list(DIRECTORY.resolve("log")))).hasSize(segments + 1);
        assertThat(disk.used()).isGreaterThan(used + SEGMENT_BYTES / 2);
        assertThat(LogModel.readAll(store)).isEqualTo(written);
    }

    /** Others may fill the disk while nothing is written. What a cluster needs to get out of trouble goes in all the same. */
    @Test
    void a_log_that_is_left_alone_keeps_a_reserve() throws IOException {
        Server[] many = IntStream.range(0, 60)
                .mapToObj(i -> new Server(new MemberId(1, i), "a".repeat(60) + i + ":1"))
                .toArray(Server[]::new); // more than what is left of a block
        for (boolean isSettled : new boolean[] {true, false}) {
            LogStore store = openInHurry(4 * SEGMENT_BYTES, written.isEmpty());
            write(store, 400, 2_000);
            if (isSettled) {
                store.settle();
            }
            disk.setCapacity(disk.used());
            LogEntry configuration = entry(written.size() + 1, 1, Configuration.of(many));
            StorageFullException refusal = catchThrowableOfType(
                    StorageFullException.class, () -> store.write(List.of(append(List.of(configuration)))));
            if (refusal == null) {
                written.add(configuration);
            }
            assertThat(refusal == null).isEqualTo(isSettled);
            disk.setCapacity(Long.MAX_VALUE);
            assertThat(LogModel.readAll(store)).isEqualTo(written);
            store.close();
        }
    }

    private LogStore open(Disk on, Executor background) throws IOException {
        LogOptions options = Damage.options().withSegmentBytes(SEGMENT_BYTES).withBackground(background);
        LogStore store = SegmentedLog.open(on, DIRECTORY, LogModel.GROUP, options, false);
        store.write(List.of(term(1, null)));
        return store;
    }

    /** Its folder may be copied, deleted or somebody else's by then. */
    @Test
    void nothing_is_begun_for_a_log_that_is_closed() throws IOException {
        List<Runnable> waiting = new ArrayList<>();
        List<Path> created = new ArrayList<>();
        try (LogStore store = open(tellingOfNewFiles(created::add), waiting::add)) {
            write(store, 1, SEGMENT_BYTES / 2);
        }
        created.clear();

        waiting.get(0).run();

        assertThat(created).isEmpty();
    }

    @Test
    void closing_waits_until_what_was_begun_is_cleared_away() throws IOException {
        Thread closer = Thread.currentThread();
        CompletableFuture<Path> begun = new CompletableFuture<>();
        AtomicBoolean isClosing = new AtomicBoolean();
        Disk slow = tellingOfNewFiles(file -> {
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
    void an_error_while_a_segment_is_prepared_is_told_and_keeps_nobody_waiting() throws IOException {
        Error error = new OutOfMemoryError("Direct buffer memory");
        Disk failing = tellingOfNewFiles(file -> {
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

    private Disk tellingOfNewFiles(Consumer<Path> created) {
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
