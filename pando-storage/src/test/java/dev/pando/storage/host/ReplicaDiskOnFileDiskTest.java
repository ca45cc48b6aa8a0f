package dev.pando.storage.host;

import static dev.pando.storage.host.ReplicaDiskTest.read;
import static dev.pando.storage.host.ReplicaDiskTest.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.wal.SegmentedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Also runs a log on a disk so small that its own files evict each other. */
@Tag("real-clock")
@Tag("extended")
class ReplicaDiskOnFileDiskTest extends LogStoreContract {
    private final Disk disk = new ReplicaDisk(new FileDisk(), 1);
    private final Path directory;
    private int others;

    ReplicaDiskOnFileDiskTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Override
    protected LogStore openStore() throws IOException {
        return SegmentedLog.open(disk, directory.resolve("group"), GROUP, Replicas.options(), false);
    }

    private void evictAll() throws IOException {
        try (Disk.File other = disk.create(directory.resolve("other-" + others++))) {
            write(other, "x");
        }
    }

    private static long descriptorsUnder(Path path) throws IOException {
        Path real = path.toRealPath();
        Path table = Path.of("/proc/self/fd");
        long count = 0;
        for (String name : new FileDisk().list(table)) {
            try {
                count += Files.readSymbolicLink(table.resolve(name)).startsWith(real) ? 1 : 0;
            } catch (NoSuchFileException e) {
                // The descriptor was closed in the meantime.
            }
        }
        return count;
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void the_limit_counts_real_descriptors(@TempDir Path path) throws IOException {
        Disk limited = new ReplicaDisk(new FileDisk(), 10);
        List<Disk.File> files = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            files.add(limited.create(path.resolve("f" + i)));
            write(files.get(i), "text " + i);
            files.get(i).sync();
        }
        assertThat(descriptorsUnder(path)).isEqualTo(10);
        for (int i = 0; i < 30; i++) {
            assertThat(read(files.get(i))).isEqualTo("text " + i);
        }
        assertThat(descriptorsUnder(path)).isEqualTo(10);
        for (Disk.File file : files) {
            file.close();
        }
        assertThat(descriptorsUnder(path)).isZero();
    }

    @Test
    void a_file_that_was_never_read_is_readable_after_its_deletion() throws IOException {
        try (Disk.File file = disk.create(directory.resolve("a"))) {
            write(file, "text");
            disk.rename(directory.resolve("a"), directory.resolve("b"));
            evictAll();
            disk.delete(directory.resolve("b"));
            evictAll();
            assertThat(read(file)).isEqualTo("text");
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS) // it has no file keys
    void a_file_that_another_program_replaced_is_not_reopened() throws IOException {
        Path path = directory.resolve("a");
        try (Disk.File file = disk.create(path)) {
            evictAll();
            Files.move(Files.writeString(directory.resolve("b"), "copy"), path, StandardCopyOption.REPLACE_EXISTING);
            assertThatThrownBy(() -> write(file, "text")).hasMessageContaining(path + " was replaced");
        }
        assertThat(path).hasContent("copy");
    }

    @Test
    void interrupts_of_a_reader_fail_no_writer() throws Exception {
        AtomicBoolean isDone = new AtomicBoolean();
        List<FutureTask<Void>> writers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Path path = directory.resolve("written-" + i);
            writers.add(new FutureTask<>(() -> writeAndRename(path)));
        }
        try (Disk.File shared = disk.open(Files.writeString(directory.resolve("read"), "text"))) {
            FutureTask<Void> reading = new FutureTask<>(() -> {
                while (!isDone.get()) {
                    assertThat(read(shared)).isEqualTo("text");
                }
                return null;
            });
            Thread reader = new Thread(reading);
            reader.start();
            writers.forEach(writer -> new Thread(writer).start());
            while (!writers.stream().allMatch(FutureTask::isDone)) {
                reader.interrupt();
                Files.readString(directory.resolve("read")); // leaves the reader time to get somewhere
            }
            isDone.set(true);
            reading.get();
        }
        for (FutureTask<Void> writer : writers) {
            writer.get();
        }
    }

    private Void writeAndRename(Path first) throws IOException {
        Path second = first.resolveSibling(first.getFileName() + "-renamed");
        try (Disk.File file = disk.create(first)) {
            for (int i = 10; i < 60; i++) {
                write(file, "text " + i);
                disk.rename(i % 2 == 0 ? first : second, i % 2 == 0 ? second : first);
                assertThat(read(file)).isEqualTo("text " + i);
            }
            file.sync();
        }
        return null;
    }
}
