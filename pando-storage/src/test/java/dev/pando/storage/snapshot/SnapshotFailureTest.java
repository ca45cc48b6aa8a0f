package dev.pando.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.format.ChunkFormat;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.SegmentedLog;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Disks that are full or fail while a snapshot is taken, received or installed. */
@Tag("extended")
class SnapshotFailureTest {
    private static final Path GROUP = Path.of("/group");
    private static final Path SNAPSHOTS = GROUP.resolve("snapshots");
    private static final Path PART = SNAPSHOTS.resolve("incoming.part");
    private static final SnapshotPoint POINT = TestSnapshot.point(20, 2);
    private static final List<LogEntry> ENTRIES = LogStoreContract.entries(1, 9, 1, 100);

    private final TestSnapshot foreign = TestSnapshot.of(POINT, TestSnapshot.content(1, 160_000), 1);

    SnapshotFailureTest() throws IOException {}

    private static LogStore open(MemoryDisk disk) throws IOException {
        LogOptions options = LogOptions.defaults().withSegmentBytes(8 << 10).withRandom(new SplittableRandom(1));
        return SegmentedLog.open(disk, GROUP, LogStoreContract.GROUP, options, false);
    }

    private static LogStore openPopulated(MemoryDisk disk) throws IOException {
        LogStore store = open(disk);
        store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(ENTRIES)));
        assertThat(TestSnapshot.take(store.snapshots(), TestSnapshot.point(3, 1), TestSnapshot.content(3, 500)))
                .isTrue();
        return store;
    }

    private static List<LogEntry> all(LogStore store) throws IOException {
        return store.read(store.baseIndex() + 1, Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    private static void assertUnchanged(LogStore store) throws IOException {
        assertThat(Objects.requireNonNull(store.snapshots().current()).point()).isEqualTo(TestSnapshot.point(3, 1));
        assertThat(TestSnapshot.readCurrent(store.snapshots())).isEqualTo(TestSnapshot.content(3, 500));
        assertThat(all(store)).isEqualTo(ENTRIES);
    }

    @Test
    void full_disk_at_any_byte_fails_only_the_local_snapshot() throws IOException {
        byte[] content = TestSnapshot.content(2, 60_000);
        int full = 0;
        for (int freeBytes = 0; freeBytes < foreign.file().length + 2000; freeBytes += Sweep.step(331)) {
            MemoryDisk disk = new MemoryDisk();
            LogStore store = openPopulated(disk);
            List<String> before = disk.list(SNAPSHOTS);
            disk.setCapacity(disk.used() + freeBytes);
            try {
                assertThat(TestSnapshot.take(store.snapshots(), TestSnapshot.point(5, 1), content))
                        .isTrue();
            } catch (StorageFullException e) {
                full++;
                assertThat(disk.list(SNAPSHOTS)).isEqualTo(before);
                assertUnchanged(store);
                disk.setCapacity(Long.MAX_VALUE);
                assertThat(TestSnapshot.take(store.snapshots(), TestSnapshot.point(5, 1), content))
                        .isTrue();
            }
            assertThat(TestSnapshot.readCurrent(store.snapshots())).isEqualTo(content);
            store.close();
        }
        assertThat(full).isGreaterThan(Sweep.count(50));
    }

    /** The first snapshot also creates the snapshot directory. */
    @Test
    void first_snapshot_fails_on_a_full_disk_and_succeeds_once_there_is_space() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogStore store = open(disk);
        store.write(List.of(LogStoreContract.term(1, null), LogStoreContract.append(ENTRIES)));
        disk.setCapacity(disk.used());
        assertThatThrownBy(() -> store.snapshots().create(TestSnapshot.point(3, 1)))
                .isInstanceOf(StorageFullException.class);
        assertThatThrownBy(() -> store.snapshots().receive(foreign.snapshot()))
                .isInstanceOf(StorageFullException.class);
        disk.setCapacity(Long.MAX_VALUE);
        assertThat(TestSnapshot.take(store.snapshots(), TestSnapshot.point(3, 1), TestSnapshot.content(3, 500)))
                .isTrue();
        store.close();
    }

    @Test
    void full_disk_at_any_byte_keeps_the_received_part_of_a_transfer() throws IOException {
        int full = 0;
        for (int freeBytes = 0; freeBytes < foreign.file().length + 2000; freeBytes += Sweep.step(331)) {
            MemoryDisk disk = new MemoryDisk();
            LogStore store = openPopulated(disk);
            disk.setCapacity(disk.used() + freeBytes);
            long received = 0;
            try (SnapshotStore.Transfer transfer = store.snapshots().receive(foreign.snapshot())) {
                try {
                    foreign.give(transfer, Long.MAX_VALUE >> 1);
                } finally {
                    received = transfer.received();
                }
            } catch (StorageFullException e) {
                full++;
                assertUnchanged(store);
                disk.setCapacity(Long.MAX_VALUE);
            }
            try (SnapshotStore.Transfer transfer = store.snapshots().receive(foreign.snapshot())) {
                assertThat(transfer.received()).isEqualTo(received);
                foreign.give(transfer, Long.MAX_VALUE >> 1);
                assertThat(transfer.complete()).isEqualTo(POINT);
            }
            store.close();
        }
        assertThat(full).isGreaterThan(Sweep.count(50));
    }

    @Test
    void full_disk_during_an_installation_leaves_log_and_snapshot_unchanged() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogStore store = openPopulated(disk);
        foreign.giveAll(store.snapshots());
        Ready.Persist restart = new Ready.Persist(null, POINT, 0, LogStoreContract.entries(21, 80, 2, 500), 0);
        List<Ready.Persist> batch = List.of(LogStoreContract.term(2, null), restart);
        int full = 0;
        for (int freeBytes = 0; ; freeBytes += 4096) {
            disk.setCapacity(disk.used() + freeBytes);
            try {
                store.write(batch);
                break;
            } catch (StorageFullException e) {
                full++;
                assertUnchanged(store);
                assertThat(store.baseIndex()).isZero();
                assertThat(disk.exists(PART)).isTrue();
            }
        }
        assertThat(full).isGreaterThan(5);
        store.close();
        disk.setCapacity(Long.MAX_VALUE);
        LogStore again = open(disk);
        assertThat(again.recoveredHardState().term()).isEqualTo(2);
        assertThat(again.baseIndex()).isEqualTo(20);
        assertThat(all(again)).isEqualTo(LogStoreContract.entries(21, 80, 2, 500));
    }

    @Test
    void s23_failed_write_or_sync_fails_a_local_snapshot_but_not_the_log() throws IOException {
        for (int n = 1; n < 12; n++) {
            for (boolean sync : List.of(true, false)) {
                MemoryDisk disk = new MemoryDisk();
                LogStore store = openPopulated(disk);
                SnapshotStore.Writer writer = store.snapshots().create(TestSnapshot.point(5, 1));
                if (sync) {
                    disk.failSync(n);
                } else {
                    disk.failWrite(n);
                }
                try {
                    writer.write(ByteBuffer.wrap(TestSnapshot.content(2, 60_000)));
                    boolean became = writer.finish();
                    assertThat(became && disk.failed() == null).isTrue();
                    writer.close();
                    continue;
                } catch (StorageException e) {
                    assertThat(disk.failed()).isNotNull();
                }
                assertThatThrownBy(writer::finish).isInstanceOf(StorageException.class);
                writer.close();
                assertUnchanged(store);
                store.write(List.of(LogStoreContract.append(LogStoreContract.entries(10, 10, 1, 10))));
                assertThat(TestSnapshot.take(store.snapshots(), TestSnapshot.point(6, 1), TestSnapshot.content(4, 10)))
                        .isTrue();
                store.close();
                assertThat(TestSnapshot.readCurrent(open(disk).snapshots())).isEqualTo(TestSnapshot.content(4, 10));
            }
        }
    }

    /** Data that a failed sync left in the page cache is not durable, even though it can be read back. */
    @Test
    void s23_chunks_of_a_failed_sync_are_fetched_again() throws IOException {
        for (int n = 1; n < 100; n++) {
            for (boolean killed : List.of(true, false)) {
                MemoryDisk disk = new MemoryDisk(new SplittableRandom(n));
                LogStore store = openPopulated(disk);
                SnapshotStore.Transfer transfer = store.snapshots().receive(foreign.snapshot());
                disk.failSync(n);
                try {
                    foreign.give(transfer, Long.MAX_VALUE >> 1);
                    SnapshotPoint unused = transfer.complete();
                } catch (StorageException e) {
                    assertThat(disk.failed()).isNotNull();
                    assertThatThrownBy(() -> transfer.append(ByteBuffer.allocate(1)))
                            .isInstanceOf(StorageException.class);
                }
                if (disk.failed() == null) {
                    return;
                }
                transfer.close();
                assertUnchanged(store);
                if (killed) {
                    disk.kill();
                    store = open(disk);
                }
                disk.recover();
                foreign.giveAll(store.snapshots());
                disk.crash(n);
                LogStore again = open(disk);
                try (SnapshotStore.Transfer resumed = again.snapshots().receive(foreign.snapshot())) {
                    assertThat(resumed.received()).isEqualTo(foreign.file().length);
                    assertThat(resumed.complete()).isEqualTo(POINT);
                }
            }
        }
        throw new AssertionError("More syncs than were tried.");
    }

    @Test
    void l9_transfer_resumes_after_a_crash_from_a_valid_prefix() throws IOException {
        long resumed = 0;
        for (long seed : Sweep.seeds(200)) {
            SplittableRandom random = new SplittableRandom(seed);
            MemoryDisk disk = new MemoryDisk(random.split());
            LogStore store = openPopulated(disk);
            for (int run = 0; run < 5; run++) {
                disk.dieAtOperation(1 + random.nextInt(40));
                try {
                    foreign.giveAll(store.snapshots());
                } catch (IOException e) {
                    assertThat(disk.isDead()).as(e.toString()).isTrue();
                }
                if (random.nextBoolean()) {
                    disk.kill();
                } else {
                    disk.crash(seed);
                }
                store = open(disk);
                assertUnchanged(store);
                try (SnapshotStore.Transfer transfer = store.snapshots().receive(foreign.snapshot())) {
                    int length = (int) transfer.received();
                    resumed += length > 0 ? 1 : 0;
                    assertThat(Arrays.equals(disk.bytes(PART), 0, length, foreign.file(), 0, length))
                            .as("seed %d", seed)
                            .isTrue();
                }
            }
            foreign.giveAll(store.snapshots());
        }
        assertThat(resumed).isGreaterThan(Sweep.count(300));
    }

    @Test
    void corrupt_part_of_a_transfer_is_fetched_again() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogStore store = openPopulated(disk);
        try (SnapshotStore.Transfer transfer = store.snapshots().receive(foreign.snapshot())) {
            foreign.give(transfer, foreign.file().length - 1);
        }
        store.close();
        disk.crash(1);
        disk.flip(PART, 50_000, 1);
        for (int i = 0; i < 2; i++) {
            store = open(disk);
            try (SnapshotStore.Transfer transfer = store.snapshots().receive(foreign.snapshot())) {
                assertThat(transfer.received()).as("the first chunk").isBetween(30_000L, 50_000L);
            }
            store.close();
        }
        disk.flip(PART, 10, 1);
        store = open(disk);
        try (SnapshotStore.Transfer transfer = store.snapshots().receive(foreign.snapshot())) {
            assertThat(transfer.received()).isZero();
        }
        foreign.giveAll(store.snapshots());
    }

    @Test
    void startup_deletes_leftovers_but_keeps_a_resumable_transfer() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogStore store = openPopulated(disk);
        SnapshotStore.Writer unused = store.snapshots().create(TestSnapshot.point(4, 1));
        try (SnapshotStore.Transfer transfer = store.snapshots().receive(foreign.snapshot())) {
            foreign.give(transfer, 30_000);
        }
        disk.kill();
        open(disk).close();
        assertThat(disk.list(SNAPSHOTS))
                .containsExactly("0000000000000003-0000000000000001.snapshot", "incoming.part", "incoming.state");
        store = open(disk);
        store.write(List.of(LogStoreContract.append(LogStoreContract.entries(10, 30, 1, 10))));
        assertThat(TestSnapshot.take(store.snapshots(), TestSnapshot.point(25, 1), TestSnapshot.content(1, 10)))
                .isTrue();
        store.close();
        open(disk).close();
        assertThat(disk.list(SNAPSHOTS)).containsExactly("0000000000000019-0000000000000001.snapshot");
    }

    @Test
    void obsolete_snapshot_is_deleted_when_its_last_reader_closes() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        LogStore store = openPopulated(disk);
        String first = "0000000000000003-0000000000000001.snapshot";
        SnapshotStore.Reader reader = Objects.requireNonNull(store.snapshots().open());
        SnapshotStore.Reader another = Objects.requireNonNull(store.snapshots().open());
        assertThat(TestSnapshot.take(store.snapshots(), TestSnapshot.point(5, 1), TestSnapshot.content(5, 10)))
                .isTrue();
        another.close();
        assertThat(disk.list(SNAPSHOTS)).contains(first).hasSize(2);
        assertThat(TestSnapshot.readAll(reader)).isEqualTo(TestSnapshot.content(3, 500));
        reader.close();
        assertThat(disk.list(SNAPSHOTS)).doesNotContain(first).hasSize(1);
    }

    /** Writes 256 MiB of content to a disk that discards it. No more than a few chunks may be buffered. */
    @Test
    void memory_does_not_grow_with_the_snapshot() throws IOException {
        CountingDisk disk = new CountingDisk();
        LogOptions options = LogOptions.defaults().withRandom(new SplittableRandom(1));
        FileSnapshotStore store = FileSnapshotStore.find(disk, GROUP, 7, options);
        byte[] megabyte = new byte[1 << 20];
        new SplittableRandom(1).nextBytes(megabyte);
        try (SnapshotStore.Writer writer = store.create(TestSnapshot.point(5, 1))) {
            for (int i = 0; i < Sweep.count(256); i++) {
                writer.write(ByteBuffer.wrap(megabyte));
            }
            assertThat(writer.finish()).isTrue();
        }
        assertThat(disk.largestWrite()).isLessThanOrEqualTo(ChunkFormat.HEADER_BYTES + ChunkFormat.MAX_CONTENT_BYTES);
        assertThat(disk.largestUnsynced()).isLessThanOrEqualTo((4L << 20) + 2 * ChunkFormat.MAX_CONTENT_BYTES);
    }
}
