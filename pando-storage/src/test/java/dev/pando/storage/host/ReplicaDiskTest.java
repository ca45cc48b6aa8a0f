package dev.pando.storage.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("real-clock")
class ReplicaDiskTest {
    private static final Path DIRECTORY = Path.of("/replica");
    private static final Path A = DIRECTORY.resolve("a");
    private static final Path B = DIRECTORY.resolve("b");
    private static final int MAX_FILES = 3;

    /** The files that hold descriptors. */
    private final List<Path> held = new CopyOnWriteArrayList<>();

    private MemoryDisk memory;
    private Disk disk;
    private volatile Hook beforeSync = () -> {};
    private int others;

    private interface Hook {
        void run() throws IOException;
    }

    ReplicaDiskTest() throws IOException {
        use(Platform.POSIX);
    }

    private void use(Platform platform) throws IOException {
        memory = new MemoryDisk(new SplittableRandom(0), platform);
        memory.createDirectories(DIRECTORY);
        disk = new ReplicaDisk(
                new ForwardingDisk(memory) {
                    @Override
                    public File open(Path path) throws IOException {
                        return watched(super.open(path), path);
                    }

                    @Override
                    public File create(Path path) throws IOException {
                        return watched(super.create(path), path);
                    }
                },
                MAX_FILES * ReplicaDisk.DESCRIPTORS_AFTER_READ);
    }

    private Disk.File watched(Disk.File file, Path path) {
        held.add(path);
        return new ForwardingDisk.ForwardingFile(file) {
            @Override
            public void sync() throws IOException {
                beforeSync.run();
                super.sync();
            }

            @Override
            public void close() throws IOException {
                held.remove(path);
                super.close();
            }
        };
    }

    static void write(Disk.File file, String text) throws IOException {
        file.write(ByteBuffer.wrap(text.getBytes(UTF_8)), 0);
    }

    static String read(Disk.File file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(100);
        return new String(bytes.array(), 0, file.read(bytes, 0), UTF_8);
    }

    private Disk.File written(Path path, String text) throws IOException {
        Disk.File file = disk.create(path);
        write(file, text);
        return file;
    }

    /** Leaves enough other files with unsynced writes to evict every file that can be evicted. */
    private void evictAll() throws IOException {
        for (int i = 0; i < 2 * MAX_FILES; i++) {
            written(DIRECTORY.resolve("other-" + others++), "x");
        }
    }

    @Test
    void any_number_of_files_stay_usable_with_bounded_descriptors() throws IOException {
        List<Disk.File> files = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            files.add(written(DIRECTORY.resolve("f" + i), "old"));
        }
        for (int i = 0; i < 20; i++) {
            assertThat(read(files.get(i))).isEqualTo("old");
            write(files.get(i), "new " + i);
            assertThat(held).hasSizeLessThanOrEqualTo(MAX_FILES);
        }
        for (int i = 0; i < 20; i++) {
            assertThat(read(files.get(i))).isEqualTo("new " + i);
            assertThat(held).hasSizeLessThanOrEqualTo(MAX_FILES + 1); // a reader evicts no unsynced file
            files.get(i).close();
        }
        assertThat(held).isEmpty();
        assertThatThrownBy(() -> read(files.get(0))).isInstanceOf(IOException.class);
    }

    @Test
    void clean_files_are_evicted_first_and_least_recently_used_first() throws IOException {
        written(A, "unsynced");
        Disk.File used = disk.create(B);
        for (int i = 0; i < 5; i++) {
            Disk.File other = written(DIRECTORY.resolve("f" + i), "x");
            other.sync();
            read(used);
        }
        assertThat(held).containsExactly(A, B, DIRECTORY.resolve("f4"));
        assertThat(memory.syncs(A)).isZero();
    }

    @Test
    void unsynced_writes_are_fsynced_before_an_eviction_but_never_by_a_reader() throws IOException {
        for (int i = 0; i < 20; i++) {
            Replicas.put(memory, DIRECTORY.resolve("f" + i), new byte[1]);
        }
        written(A, "text");
        for (int i = 0; i < 20; i++) {
            read(disk.open(DIRECTORY.resolve("f" + i)));
        }
        assertThat(memory.syncs(A)).isZero();
        evictAll();
        assertThat(held).doesNotContain(A);
        assertThat(memory.syncs(A)).isEqualTo(1);
    }

    @Test
    void writing_a_snapshot_fsyncs_no_other_file() throws IOException {
        Path snapshots = SnapshotNames.folder(DIRECTORY);
        memory.createDirectories(snapshots);
        written(A, "text");
        for (int i = 0; i < 2 * MAX_FILES; i++) {
            written(snapshots.resolve("s" + i), "x");
        }
        assertThat(memory.syncs(A)).isZero();
    }

    @Test
    void an_fsync_that_fails_during_an_eviction_fails_the_owner_and_no_other_file() throws IOException {
        Disk.File file = written(A, "text");
        memory.failSync(1);
        evictAll();
        assertThat(memory.failed()).isEqualTo(A);
        assertThatThrownBy(file::sync).hasMessageContaining("An earlier fsync of " + A + " failed");
        assertThatThrownBy(file::sync).hasMessageContaining("An earlier fsync");
        assertThatThrownBy(() -> write(file, "more")).hasMessageContaining("An earlier fsync");
        file.close();
    }

    @Test
    void failed_eviction_fsync_is_reported_by_close_at_the_latest_and_is_not_retryable() throws IOException {
        Disk.File file = written(A, "text");
        beforeSync = () -> {
            throw new DiskFullException("no space left");
        };
        evictAll();
        assertThatThrownBy(file::close).isExactlyInstanceOf(IOException.class).hasMessageContaining("no space left");
    }

    @Test
    void a_write_during_an_fsync_still_counts_as_unsynced() throws IOException {
        Disk.File file = written(A, "first");
        beforeSync = () -> {
            beforeSync = () -> {};
            write(file, "second");
        };
        file.sync();
        evictAll();
        assertThat(memory.syncs(A)).isEqualTo(2);
    }

    @Test
    void a_stalled_eviction_blocks_no_other_file() throws Exception {
        written(A, "text");
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        beforeSync = () -> {
            if (stalled.complete(null)) {
                resumed.join();
            }
        };
        FutureTask<Void> evicting = new FutureTask<>(() -> {
            evictAll();
            return null;
        });
        new Thread(evicting).start();
        stalled.join();
        try (Disk.File other = written(B, "other")) {
            other.sync();
            disk.delete(B);
            assertThat(read(other)).isEqualTo("other");
        } finally {
            resumed.complete(null);
        }
        evicting.get();
    }

    @ParameterizedTest
    @EnumSource(Platform.class)
    void a_file_stays_usable_after_it_is_renamed_and_deleted(Platform platform) throws IOException {
        use(platform);
        Disk.File file = written(A, "text");
        evictAll();
        disk.rename(A, B);
        evictAll();
        assertThat(held).doesNotContain(A, B);
        assertThat(read(file)).isEqualTo("text");
        evictAll();
        disk.delete(B);
        evictAll();
        write(file, "more");
        assertThat(read(file)).isEqualTo("more");
        file.close();
        assertThat(held).doesNotContain(B);
        assertThat(disk.list(DIRECTORY)).doesNotContain("a", "b");
    }

    @Test
    void a_file_stays_usable_after_a_rename_replaces_it() throws IOException {
        Disk.File replaced = written(B, "old");
        written(A, "new").close();
        evictAll();
        disk.rename(A, B);
        evictAll();
        assertThat(read(replaced)).isEqualTo("old");
        assertThat(read(disk.open(B))).isEqualTo("new");
    }

    @Test
    void a_rename_that_windows_denies_pins_nothing() throws IOException {
        use(Platform.WINDOWS);
        Disk.File target = written(B, "old");
        written(A, "new").close();
        evictAll();
        assertThatThrownBy(() -> disk.rename(A, B)).isInstanceOf(AccessDeniedException.class);
        evictAll();
        assertThat(held).doesNotContain(B);
        assertThat(read(target)).isEqualTo("old");
    }

    @Test
    void a_file_that_another_program_deleted_is_not_confused_with_a_new_one() throws IOException {
        Disk.File missing = written(A, "old");
        Disk.File recreated = written(B, "old");
        evictAll();
        memory.delete(A);
        memory.delete(B);
        written(B, "new");
        assertThatThrownBy(() -> write(missing, "x")).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> read(recreated)).hasMessageContaining(B + " was replaced");
        disk.delete(A);
    }

    @Test
    void a_lock_is_exclusive_and_needs_no_file() throws IOException {
        Disk.Lock first = disk.lock(A);
        assertThatThrownBy(() -> disk.lock(A)).isInstanceOf(DataDirectoryInUseException.class);
        first.close();
        Disk.Lock second = disk.lock(A);
        first.close();
        assertThatThrownBy(() -> disk.lock(A)).isInstanceOf(DataDirectoryInUseException.class);
        second.close();
        assertThat(memory.files()).isEmpty();
    }
}
