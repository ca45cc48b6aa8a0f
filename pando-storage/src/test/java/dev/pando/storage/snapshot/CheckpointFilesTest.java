package dev.pando.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog;
import dev.pando.storage.FileDisk;
import dev.pando.storage.snapshot.format.Manifest;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.Scrub;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.testing.MemoryDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Stores and transfers the files of {@link Checkpoint}s on a disk that fails. A file's content is its name, repeated
 * {@code FILE_BYTES} times, so files of the same name are equal in all snapshots.
 */
@Tag("extended")
final class CheckpointFilesTest {

    private static final Path GROUP = Path.of("/group");
    private static final int FILE_BYTES = 20_000;
    private static final int SYNC_BYTES = 8 << 10;
    private static final int CHUNK_BYTES = 7_000;
    private static final int MACHINE = 1;
    private static final long MAX_RANGE_FILES = 64;
    private static final long NO_LIMIT = Long.MAX_VALUE;

    /** One whole file, and enough of the second for one fsync but not for two. */
    private static final int WITHIN_SECOND_FILE = 35_000;

    @TempDir
    Path scratch;

    private final SplittableRandom random = new SplittableRandom(1);

    private FileSnapshotStore open(MemoryDisk disk) throws IOException {
        FileSnapshotStore store = FileSnapshotStore.find(
                disk,
                GROUP,
                0,
                LogOptions.defaults().withSegmentBytes(SYNC_BYTES).withRandom(random));
        store.start();
        return store;
    }

    private static String contentOf(String name) {
        return name.equals("empty") ? "" : name.repeat(FILE_BYTES);
    }

    /** Takes a snapshot at a log index, with immutable files of these names. Returns the store. */
    private FileSnapshotStore takeSnapshot(FileSnapshotStore store, long index, String... names) throws IOException {
        Path directory = LocalFiles.makeEmpty(scratch.resolve("checkpoint"));
        Set<Path> immutable = new HashSet<>();
        for (String name : names) {
            immutable.add(Files.writeString(directory.resolve(name), contentOf(name)));
        }
        Checkpoint checkpoint = new Checkpoint(MACHINE, "test", directory);
        checkpoint.complete(immutable);
        try (FileSnapshotWriter writer =
                store.create(new SnapshotPoint(index, 1, 0, StoredLog.ConfigurationAt.NONE, List.of()), true)) {
            writer.add(checkpoint, () -> {});
            writer.finish();
        }
        return store;
    }

    /** Returns the names of the restored files, after checking their content. */
    private List<String> restore(FileSnapshotStore store) throws IOException {
        Path directory = LocalFiles.makeEmpty(scratch.resolve("live"));
        try (FileSnapshotReader reader = store.open()) {
            reader.checkpoints().restore(MACHINE, directory, () -> {});
        }
        List<String> names = new FileDisk().list(directory);
        for (String name : names) {
            assertThat(Files.readString(directory.resolve(name))).isEqualTo(contentOf(name));
        }
        return names;
    }

    /** Returns the bytes of checkpoint files that were sent. Stops without installing once they reach a limit. */
    private static long transfer(FileSnapshotStore from, FileSnapshotStore to, long limit) throws IOException {
        long sent = 0;
        try (FileSnapshotReader reader = from.open();
                SnapshotStore.Transfer transfer = to.receive(reader.snapshot())) {
            if (transfer.received() < reader.snapshot().fileBytes()) {
                transfer.append(reader.piece(transfer.received(), Integer.MAX_VALUE));
            }
            for (long left = transfer.nextRange(); left > 0; left = transfer.nextRange()) {
                int bytes = (int) Math.min(left, CHUNK_BYTES);
                transfer.append(reader.piece(transfer.received(), bytes));
                sent += bytes;
                if (sent >= limit) {
                    return sent;
                }
            }
            to.install(transfer.complete());
        }
        return sent;
    }

    private static void corruptStoredFile(MemoryDisk disk, int position) throws IOException {
        disk.flip(stored(disk).get(position), /* offset= */ 5, /* mask= */ 1);
    }

    /** Returns the checkpoint files on a disk. */
    private static List<Path> stored(MemoryDisk disk) {
        return disk.files().keySet().stream()
                .filter(path -> path.toString().contains(".file"))
                .toList();
    }

    @Test
    void receiverFetchesOnlyTheFilesThatItLacksOrHasCorrupt() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        FileSnapshotStore source = takeSnapshot(open(new MemoryDisk()), 1, "b", "d", "g");
        FileSnapshotStore target = open(disk);
        assertThat(transfer(source, target, NO_LIMIT)).isEqualTo(3 * FILE_BYTES);
        corruptStoredFile(disk, 1); // "d", so the next transfer needs "a", "d" and "f"

        takeSnapshot(source, 2, "a", "b", "d", "empty", "f");

        assertThat(transfer(source, target, NO_LIMIT)).isEqualTo(3 * FILE_BYTES);
        assertThat(restore(target)).containsExactly("a", "b", "d", "empty", "f");
        assertThat(stored(disk)).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transferResumesWithinAFileAfterARestart(boolean hasNewerSnapshot) throws IOException {
        MemoryDisk disk = new MemoryDisk();
        FileSnapshotStore source = takeSnapshot(open(new MemoryDisk()), 1, "a", "b");
        transfer(source, open(disk), WITHIN_SECOND_FILE);
        disk.kill();
        if (hasNewerSnapshot) {
            takeSnapshot(source, 2, "a", "b");
        }

        FileSnapshotStore target = open(disk);

        assertThat(transfer(source, target, NO_LIMIT)).isEqualTo(FILE_BYTES - SYNC_BYTES);
        assertThat(restore(target)).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void powerFailureAtAnyStepLeavesOneWholeSnapshot(boolean isReceived) throws IOException {
        FileSnapshotStore source = takeSnapshot(open(new MemoryDisk()), 2, "b", "c");
        for (int seed = 0; seed < 3; seed++) {
            boolean hasDied = true;
            for (int step = 1; hasDied; step++) {
                MemoryDisk disk = new MemoryDisk();
                FileSnapshotStore store = takeSnapshot(open(disk), 1, "a", "b");
                disk.dieAtOperation(step);
                try {
                    if (isReceived) {
                        transfer(source, store, NO_LIMIT);
                    } else {
                        takeSnapshot(store, 2, "b", "c");
                    }
                } catch (IOException e) {
                    assertThat(disk.isDead()).isTrue();
                }
                hasDied = disk.isDead();
                disk.crash(random.nextLong());

                store = open(disk);
                if (hasDied && store.point().index() == 1) {
                    assertThat(restore(store)).containsExactly("a", "b");
                    transfer(source, store, NO_LIMIT);
                }
                assertThat(restore(store)).containsExactly("b", "c");
                assertThat(stored(disk)).hasSize(2);
            }
        }
    }

    @Test
    void rangeIsLimitedToFilesThatCanBeFsyncedBeforeTheSourceTimesOut() throws IOException {
        // More files than fit into a range. All names have two digits, so all files have the same size.
        String[] names = IntStream.range(10, 80).mapToObj(Integer::toString).toArray(String[]::new);
        FileSnapshotStore source = takeSnapshot(open(new MemoryDisk()), 1, names);
        FileSnapshotStore target = open(new MemoryDisk());
        try (FileSnapshotReader reader = source.open();
                SnapshotStore.Transfer transfer = target.receive(reader.snapshot())) {
            transfer.append(reader.piece(0, Integer.MAX_VALUE));

            assertThat(transfer.nextRange())
                    .isEqualTo(MAX_RANGE_FILES * contentOf("10").length());
        }
        transfer(source, target, NO_LIMIT);
        assertThat(restore(target)).containsExactly(names);
    }

    @Test
    void transferContinuesAfterAFullDisk() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        FileSnapshotStore source = takeSnapshot(open(new MemoryDisk()), 1, "a", "b");
        FileSnapshotStore target = open(disk);
        disk.setCapacity(WITHIN_SECOND_FILE);
        assertThatThrownBy(() -> transfer(source, target, NO_LIMIT)).isInstanceOf(StorageFullException.class);

        disk.recover();

        assertThat(transfer(source, target, NO_LIMIT)).isEqualTo(FILE_BYTES);
        assertThat(restore(target)).containsExactly("a", "b");
    }

    @Test
    void corruptFileOfTheSourceIsNotInstalled() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        FileSnapshotStore source = takeSnapshot(open(disk), 1, "a");
        FileSnapshotStore target = open(new MemoryDisk());
        corruptStoredFile(disk, 0);

        assertThatThrownBy(() -> transfer(source, target, NO_LIMIT))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining("'a' has a wrong checksum");
        assertThat(target.current()).isNull();
    }

    @Test
    void readerKeepsTheFilesOfAnObsoleteSnapshotUntilItCloses() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        FileSnapshotStore store = takeSnapshot(open(disk), 1, "a");
        try (FileSnapshotReader reader = store.open()) {
            takeSnapshot(store, 2, "b");
            reader.checkpoints().verify(() -> {});
        }

        assertThat(stored(disk)).hasSize(1);
    }

    @Test
    void scrubReachesAnOldFileAlthoughSnapshotsKeepChanging() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        FileSnapshotStore store = takeSnapshot(open(disk), 1, "a");
        try (Scrub scrub = SnapshotScrub.open(store)) {
            takeSnapshot(store, 2, "a");
            corruptStoredFile(disk, 0);

            assertThatThrownBy(scrub::next).isSameAs(store.sharedCorruption());
            assertThat(store.isDamaged()).isTrue();
        }
    }

    @Test
    void archiveCannotNameAFileOutsideItsDirectory() throws IOException {
        Manifest manifest =
                new Manifest(List.of(new Manifest.Item(MACHINE, "../outside", Manifest.Kind.MUTABLE, "1", 0, 0, 0)));
        SnapshotArchive archive = new SnapshotArchive(new ByteArrayInputStream(SnapshotArchive.prefix(manifest)));

        assertThatThrownBy(() -> archive.extract(Map.of(MACHINE, scratch.resolve("live"))))
                .hasMessageContaining("outside its checkpoint");
    }
}
