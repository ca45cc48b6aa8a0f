package dev.pando.storage.offline;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.LogVisitor;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Applies disk faults to a data directory: flipped bits, lost, stale or misdirected sectors, and truncated or missing
 * files. Opening it must fail with an error that names the path, or yield the original log, or the log before a write
 * that left no trace. At most three bits flip, which CRC32C always detects. With more, the fuzzer could forge a
 * checksum.
 */
final class DirectoryFuzzTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final long GROUP = 7;
    private static final int SECTOR_BYTES = 512;
    private static final int MAX_FLIPS = 3;
    private static final int LAST_WRITE = 3;
    private static final Path VOTE = DIRECTORY.resolve("groups/0000000000000007/vote");

    private static final List<LogEntry> ENTRIES = entries(1, 57, 0);

    /** Uncommitted entries that were truncated and replaced. */
    private static final List<LogEntry> TRUNCATED = entries(42, 44, 1);

    /** Closed and crashed at protocol level 1, which writes format 1, and then the same at level 2. */
    private static final List<NavigableMap<Path, byte[]>> WRITTEN =
            List.of(written(true, 1), written(false, 1), written(true, 2), written(false, 2));

    private static LogOptions options() {
        return LogOptions.defaults().withSegmentBytes(8 << 10).withRandom(new SplittableRandom(3));
    }

    private static List<LogEntry> entries(long from, long to, int laterMs) {
        List<LogEntry> entries = new ArrayList<>();
        for (long index = from; index <= to; index++) {
            byte[] payload = new byte[(int) (index * 37 % 200)];
            new SplittableRandom(index).nextBytes(payload);
            entries.add(LogEntry.encode(GROUP, index, 1, index * 10 + laterMs, Proposal.data(payload)));
        }
        return entries;
    }

    private static Ready.Persist append(long truncateFrom, List<LogEntry> entries) {
        return new Ready.Persist(null, truncateFrom, entries, 0);
    }

    /** Returns the files of a log with a truncation, a snapshot, and a last write of three entries. */
    private static NavigableMap<Path, byte[]> written(boolean isClosed, int level) {
        MemoryDisk disk = new MemoryDisk();
        try {
            DataDirectory directory =
                    DataDirectory.open(disk, DIRECTORY, options().withHighestLevel(level));
            Identity identity = new Identity(
                    new MemberId(1, 2), new ClusterId(3, 4), Identity.State.FOUNDING, "a:1", Admission.NONE);
            directory.save(identity);
            LogStore store = directory.openGroup(GROUP);
            directory.save(identity.withState(Identity.State.ESTABLISHED));
            store.write(List.of(new Ready.Persist(new HardState(1, null), 0, List.of(), 0)));
            int written = ENTRIES.size() - LAST_WRITE;
            for (int i = 0; i < written; i++) {
                store.write(List.of(append(0, ENTRIES.subList(i, i + 1))));
                if (i == 40) { // these truncated entries must not reappear
                    store.write(List.of(append(0, TRUNCATED)));
                    store.write(List.of(append(42, List.of())));
                }
            }
            SnapshotPoint point = new SnapshotPoint(5, 1, 50, ConfigurationAt.NONE, List.of());
            try (SnapshotStore.Writer writer = store.snapshots().create(point)) {
                writer.write(ByteBuffer.allocate(1_000));
                writer.finish();
            }
            store.write(List.of(append(0, ENTRIES.subList(written, ENTRIES.size()))));
            if (isClosed) {
                directory.close();
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        disk.crash(1);
        return disk.files();
    }

    /** Each eight bytes of input describe one fault: its kind, file, offset, source offset and length. */
    @FuzzTest
    void openCorruptDirectory(byte[] faults) throws IOException {
        boolean isClosed = faults.length == 0 || (faults[0] & 1) == 0;
        NavigableMap<Path, byte[]> files =
                WRITTEN.get((isClosed ? 0 : 1) + (faults.length > 1 && faults[1] < 0 ? 2 : 0));
        MemoryDisk disk = MemoryDisk.holding(files);
        List<Path> paths = List.copyOf(files.keySet());
        ByteBuffer in = ByteBuffer.wrap(faults);
        int flips = 0;
        while (in.remaining() >= Long.BYTES) {
            int kind = Byte.toUnsignedInt(in.get()) % 8;
            Path path = paths.get(Byte.toUnsignedInt(in.get()) % paths.size());
            int at = Short.toUnsignedInt(in.getShort());
            int from = Short.toUnsignedInt(in.getShort());
            int length = 1 + Short.toUnsignedInt(in.getShort()) % 16;
            if (!disk.exists(path)) {
                continue;
            }
            long size = disk.bytes(path).length;
            switch (kind) {
                case 0 -> disk.delete(path);
                case 1 -> disk.cutFile(path, Math.min(size, at));
                case 2 ->
                    disk.misdirect(path, (long) from % 64 * SECTOR_BYTES, sector(at, size), length * SECTOR_BYTES);
                case 3 -> clear(disk, path, sector(at, size), Math.min(size, (long) length * SECTOR_BYTES));
                default -> {
                    if (size > 0 && flips++ < MAX_FLIPS) {
                        disk.flip(path, at % size, 1 << (length % 8));
                    }
                }
            }
        }
        inspect(disk);
        boolean isMarked =
                isClosed && Arrays.equals(files.get(VOTE), disk.exists(VOTE) ? disk.bytes(VOTE) : new byte[0]);
        open(disk, isMarked);
    }

    private static boolean wasWritten(LogEntry entry) {
        return (entry.index() <= ENTRIES.size() && entry.equals(ENTRIES.get((int) entry.index() - 1)))
                || TRUNCATED.contains(entry);
    }

    private static long sector(int at, long size) {
        return size == 0 ? 0 : at % size / SECTOR_BYTES * SECTOR_BYTES;
    }

    private static void clear(MemoryDisk disk, Path path, long at, long length) throws IOException {
        try (var file = disk.open(path)) {
            file.write(ByteBuffer.allocate((int) length), at);
        }
    }

    /** Checks that offline inspection completes and returns only entries that were written. */
    private static void inspect(MemoryDisk disk) throws IOException {
        try (OfflineDirectory directory = OfflineDirectory.open(disk, DIRECTORY)) {
            directory.verify();
            directory.read(1, Long.MAX_VALUE, new LogVisitor() {
                @Override
                public void entry(LogEntry entry) {
                    assertThat(wasWritten(entry)).isTrue();
                }

                @Override
                public void lost(long from, long to, Optional<Finding> why) {
                    assertThat(to == 0 || from <= to).isTrue();
                }
            });
        } catch (StorageException expected) {
            // too little is left to inspect
        }
    }

    /**
     * Opens the log and checks its entries.
     *
     * @param isMarked whether the record of the log's durable end is intact, so that no entry may be missing.
     *     Otherwise, as after a crash, the loss of whole writes at the end is undetectable
     */
    private static void open(MemoryDisk disk, boolean isMarked) throws IOException {
        try (DataDirectory directory = DataDirectory.openExisting(disk, DIRECTORY, options())) {
            LogStore store = directory.openGroup(GROUP);
            long last = store.lastIndex();
            long next = store.baseIndex() + 1;
            assertThat(next).isLessThanOrEqualTo(6);
            assertThat(last).isLessThanOrEqualTo(ENTRIES.size());
            if (isMarked) {
                assertThat(last).isEqualTo(ENTRIES.size());
            }
            while (next <= last) {
                for (LogEntry entry : store.read(next, last, 1 << 20)) {
                    assertThat(entry.index()).isEqualTo(next++);
                    assertThat(isMarked ? entry.equals(ENTRIES.get((int) entry.index() - 1)) : wasWritten(entry))
                            .isTrue();
                }
            }
        } catch (StorageException expected) {
            assertThat(expected.getMessage()).contains(DIRECTORY.toString());
        }
    }
}
