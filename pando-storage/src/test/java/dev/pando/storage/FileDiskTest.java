package dev.pando.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import dev.pando.testsupport.ChildJvm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("real-clock")
class FileDiskTest {
    private final FileDisk disk = new FileDisk();
    private final Path directory;

    FileDiskTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    @Tag("slow")
    void only_the_file_disk_touches_files() {
        ArchRuleDefinition.noClasses()
                .that()
                .haveNameNotMatching("dev\\.pando\\.storage\\.(FileDisk.*|permissions\\.PrivateFiles)")
                .and() // these handle the state machines' own directories, which are not on the member's disk
                .haveNameNotMatching(".*\\.snapshot\\.(Checkpoint(Import|Reader|.Stamp)?|LocalFiles|SnapshotArchive)")
                .should()
                .dependOnClassesThat(JavaClass.Predicates.resideInAPackage(Channel.class.getPackageName() + "..")
                        .and(DescribedPredicate.not(JavaClass.Predicates.assignableTo(IOException.class))))
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Files.class, java.io.File.class, java.io.RandomAccessFile.class)
                .check(new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackages("dev.pando.storage"));
    }

    @Test
    void directories_are_created_with_their_parents_and_listed_in_order() throws IOException {
        Path deep = directory.resolve("a/b/c");
        disk.createDirectories(deep);
        disk.createDirectories(deep);
        disk.create(deep.resolve("two")).close();
        disk.create(deep.resolve("one")).close();
        assertThat(disk.list(deep)).containsExactly("one", "two");
        assertThat(disk.list(directory.resolve("none"))).isEmpty();
        assertThatThrownBy(() -> disk.list(deep.resolve("one"))).isInstanceOf(NotDirectoryException.class);
        assertThatThrownBy(() -> disk.createDirectories(deep.resolve("one")))
                .isInstanceOf(FileAlreadyExistsException.class);
        disk.syncDirectory(deep);
    }

    @Test
    void files_are_created_exclusively_renamed_over_others_and_deleted() throws IOException {
        Path one = directory.resolve("one");
        Path two = directory.resolve("two");
        assertThatThrownBy(() -> disk.open(one)).isInstanceOf(NoSuchFileException.class);
        disk.create(one).close();
        assertThatThrownBy(() -> disk.create(one)).isInstanceOf(FileAlreadyExistsException.class);
        disk.create(two).close();
        disk.rename(one, two);
        assertThat(disk.list(directory)).containsExactly("two");
        disk.delete(two);
        disk.delete(two);
        assertThat(disk.exists(two)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Linux", "Mac OS X", "FreeBSD", "Windows 11", "Windows Server 2022"})
    void a_directory_sync_that_fails_is_reported(String osName) {
        assertThatThrownBy(() -> new FileDisk(osName).syncDirectory(directory.resolve("none")))
                .isInstanceOf(IOException.class);
    }

    @Test
    void on_windows_a_directory_is_synced_through_a_file_that_is_then_deleted() throws IOException {
        FileDisk windows = new FileDisk("Windows 11");
        Path inner = directory.resolve("inner");
        Files.createFile(directory.resolve(JournalBarrier.FILE_NAME)); // as a crash leaves it
        windows.createDirectories(inner);
        assertThat(windows.list(directory)).containsExactly("inner", JournalBarrier.FILE_NAME);
        windows.syncDirectory(directory);
        assertThat(windows.list(directory)).containsExactly("inner");
    }

    @Test
    void on_windows_a_file_is_neither_linked_nor_opened_for_direct_io() throws IOException {
        FileDisk windows = new FileDisk("Windows 11");
        Path path = Files.createFile(directory.resolve("f"));

        assertThat(windows.link(path, directory.resolve("link"))).isFalse();
        try (Disk.File written = windows.openBlocks(path);
                Disk.File checked = windows.openToCheck(path)) {
            written.write(ByteBuffer.allocate(3), 1); // direct I/O would reject a partial block
            assertThat(checked).isInstanceOf(FileDiskFile.class);
            assertThat(checked.size()).isEqualTo(4);
        }
    }

    @Test
    void a_read_is_short_only_at_the_end_of_the_file() throws IOException {
        byte[] bytes = new byte[3_000_000];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i * 31 + i / 1000);
        }
        try (Disk.File file = disk.create(directory.resolve("f"))) {
            file.write(ByteBuffer.wrap(bytes), 100);
            file.sync();
            assertThat(file.size()).isEqualTo(3_000_100);
            ByteBuffer whole = ByteBuffer.allocate(bytes.length);
            assertThat(file.read(whole, 100)).isEqualTo(bytes.length);
            assertThat(whole.array()).isEqualTo(bytes);
            assertThat(file.read(ByteBuffer.allocate(500), 3_000_000)).isEqualTo(100);
            assertThat(file.read(ByteBuffer.allocate(500), 4_000_000)).isZero();
            file.truncate(10);
            assertThat(file.size()).isEqualTo(10);
        }
    }

    @Test
    void held_lock_excludes_this_process_and_others() throws IOException, InterruptedException {
        Path lock = directory.resolve("lock");
        try (Disk.Lock held = disk.lock(lock)) {
            assertThat(held).isNotNull();
            assertThatThrownBy(() -> disk.lock(lock)).isInstanceOf(DataDirectoryInUseException.class);
            assertThat(tryLockInAnotherProcess(lock)).isEqualTo("in use");
        }
        assertThat(tryLockInAnotherProcess(lock)).isEqualTo("locked");
        disk.lock(lock).close();
    }

    private static String tryLockInAnotherProcess(Path lock) throws IOException, InterruptedException {
        Process process = ChildJvm.builder(List.of(), OtherProcess.class, lock.toString())
                .redirectErrorStream(true)
                .start();
        try (var out = process.inputReader()) {
            String output = out.readLine();
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
            return String.valueOf(output);
        }
    }

    /** Tries to take a lock, and prints the result. */
    static final class OtherProcess {
        public static void main(String[] arguments) throws IOException {
            try (Disk.Lock lock = new FileDisk().lock(Path.of(arguments[0]))) {
                System.out.println(lock == null ? "" : "locked");
            } catch (DataDirectoryInUseException e) {
                System.out.println("in use");
            }
        }
    }

    @Test
    void interrupts_of_readers_do_not_close_the_file() throws IOException, InterruptedException {
        try (Disk.File file = disk.create(directory.resolve("f"))) {
            file.write(ByteBuffer.allocate(1 << 20), 0);
            Thread reader = new Thread(() -> {
                while (!Thread.currentThread().isInterrupted()) {
                    readAll(file);
                }
                readAll(file); // interrupted before it begins
            });
            List<Throwable> failures = new CopyOnWriteArrayList<>();
            for (Thread each : List.of(reader, new Thread(() -> readAll(file)))) {
                each.setUncaughtExceptionHandler((thread, failure) -> failures.add(failure));
                each.start();
                each.interrupt();
                each.join();
            }
            assertThat(failures).isEmpty();
            Thread.currentThread().interrupt();
            file.write(ByteBuffer.allocate(10), 0);
            file.sync();
            assertThat(file.size()).isEqualTo(1 << 20);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(file.read(ByteBuffer.allocate(20), 0)).isEqualTo(20);
        }
    }

    private static void readAll(Disk.File file) {
        try {
            assertThat(file.read(ByteBuffer.allocate(1 << 20), 0)).isEqualTo(1 << 20);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void full_disk_is_distinguished_from_other_write_failures() {
        Path file = directory.resolve("f");
        IOException full = new IOException("No space left on device");
        IOException failed = new IOException("Input/output error");
        assertThat(FileDiskFile.detectDiskFull(full, file, 10)).isInstanceOf(DiskFullException.class);
        assertThat(FileDiskFile.detectDiskFull(failed, file, 10)).isSameAs(failed);
        assertThat(FileDiskFile.detectDiskFull(failed, file, Long.MAX_VALUE)).isInstanceOf(DiskFullException.class);
    }
}
