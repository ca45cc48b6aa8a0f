package dev.pando.storage.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import dev.pando.storage.internal.LockFiles;
import dev.pando.storage.offline.OfflineDirectory;
import dev.pando.storage.store.LogOptions;
import dev.pando.testsupport.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The lock on a real data directory, against other processes and class loaders. */
@EnabledOnOs(OS.LINUX)
@Tag("real-clock")
@Tag("extended")
final class DirectoryLockTest {
    @TempDir
    private Path root;

    private Path data;
    private Process other;

    @BeforeEach
    void createDirectoryAndOtherProcess() throws IOException {
        data = root.resolve("data");
        try (DataDirectory directory = open(data)) {
            directory.save(new Identity(
                    new MemberId(1, 2), new ClusterId(3, 4), Identity.State.FOUNDING, "a:1", Admission.NONE));
        }
        other = ChildJvm.builder(List.of("-XX:TieredStopAtLevel=1"), OtherProcess.class, data.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    @AfterEach
    void endOtherProcess() throws InterruptedException {
        other.destroyForcibly().waitFor();
    }

    private static DataDirectory open(Path path) throws IOException {
        return DataDirectory.open(new FileDisk(), path, LogOptions.defaults());
    }

    private String inOtherProcess(String command) throws IOException {
        new PrintStream(other.getOutputStream(), true, ISO_8859_1).println(command);
        return other.inputReader().readLine();
    }

    /** Reading the files also drops every lock that this process has on them. */
    private Map<Path, String> listing() throws IOException {
        Map<Path, String> listing = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(data)) {
            for (Path path : paths.toList()) {
                String content = Files.isDirectory(path) ? "" : Files.readString(path, ISO_8859_1);
                listing.put(path, Files.getLastModifiedTime(path) + " " + content);
            }
        }
        return listing;
    }

    @Test
    void aSecondProcessChangesNothingAfterTheLockFileWasDeletedAndTheLocksWereDropped() throws IOException {
        try (DataDirectory running = open(data)) {
            Files.delete(running.path().resolve("lock"));
            Map<Path, String> before = listing();

            for (String command : List.of("member", "verify", "repair")) {
                assertThat(inOtherProcess(command)).as(command).isEqualTo("in use");
            }

            assertThat(listing()).isEqualTo(before);
        }
        assertThat(inOtherProcess("member")).isEqualTo("opened");
    }

    @Test
    void theOwnerFilesLockExcludesAProcessThatCannotSeeTheOwner() throws IOException {
        try (DataDirectory running = open(data)) {
            Files.writeString(data.resolve(LockFiles.OWNER), other.pid() + "\n"); // the same id, as in two containers
            running.checkInPlace();
            Files.delete(data.resolve("lock"));

            assertThat(inOtherProcess("member")).isEqualTo("in use");
        }
    }

    /** Threads and processes share one range of ids, and a restarted container hands out the same few again. */
    @Test
    void aKilledOwnersIdMayNowBelongToAThreadOfTheNewProcess() throws IOException {
        Path threadId = Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName();
        Files.writeString(data.resolve(LockFiles.OWNER), threadId + "\n");

        try (DataDirectory restarted = open(data)) {
            assertThat(restarted.identity()).isPresent();
        }
    }

    @Test
    void aDeletedOrDroppedLockIsRestoredForOlderVersions() throws IOException {
        try (DataDirectory running = open(data)) {
            assertThat(inOtherProcess("older")).isEqualTo("in use");
            Map<Path, String> before = listing();
            running.checkInPlace();
            assertThat(inOtherProcess("older")).isEqualTo("in use");

            Files.delete(data.resolve("lock"));
            Files.delete(data.resolve(LockFiles.OWNER));
            running.checkInPlace();
            assertThat(inOtherProcess("older")).isEqualTo("in use");
            assertThat(listing().keySet()).isEqualTo(before.keySet());
        }
    }

    @Test
    void anOlderVersionExcludesThisOne() throws IOException {
        assertThat(inOtherProcess("older")).isEqualTo("opened");
        Map<Path, String> before = listing();

        assertThatThrownBy(() -> open(data)).isInstanceOf(DataDirectoryInUseException.class);
        assertThatThrownBy(() -> OfflineDirectory.open(data)).isInstanceOf(DataDirectoryInUseException.class);

        assertThat(listing()).isEqualTo(before);
    }

    @Test
    void anOlderVersionInThisJvmKeepsItsLock() throws IOException {
        try (FileChannel older = FileChannel.open(data.resolve("lock"), WRITE)) {
            assertThat(older.tryLock()).isNotNull();
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> open(data)).isInstanceOf(DataDirectoryInUseException.class);
            }
            assertThat(inOtherProcess("older")).isEqualTo("in use");
        }
        open(data).close();
    }

    @Test
    void anOwnerNoticesThatAnotherProcessHasTakenItsLock() throws IOException {
        try (DataDirectory running = open(data)) {
            Files.delete(data.resolve("lock"));
            assertThat(inOtherProcess("older")).isEqualTo("opened");

            assertThatThrownBy(running::checkInPlace)
                    .isInstanceOf(StorageException.class)
                    .hasMessageStartingWith("Another process has locked the data directory " + data);
        }
    }

    @Test
    void aSecondClassLoaderIsRejectedAndDropsNoLock() throws Exception {
        List<URL> classPath = new ArrayList<>();
        for (String entry : ChildJvm.CLASS_PATH.split(":", -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        try (DataDirectory running = open(data);
                URLClassLoader loader =
                        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            var attempt = loader.loadClass(OtherProcess.class.getName())
                    .getDeclaredMethod("attempt", String.class, Path.class);
            attempt.setAccessible(true);

            for (String command : List.of("member", "verify", "repair")) {
                assertThat(attempt.invoke(null, command, running.path())).isEqualTo("in use");
            }

            assertThat(inOtherProcess("older")).isEqualTo("in use");
            assertThat(inOtherProcess("owner lock")).isEqualTo("in use");
        }
    }

    @Test
    void neitherACopyNorAKilledOwnerNorAReusedIdCountsAsInUse() throws IOException, InterruptedException {
        assertThat(inOtherProcess("member")).isEqualTo("opened");
        Path copy = Files.createDirectory(root.resolve("copy"));
        for (String name : List.of("identity", "lock", LockFiles.OWNER)) {
            Files.copy(data.resolve(name), copy.resolve(name));
        }
        open(copy).close();
        assertThatThrownBy(() -> open(data)).isInstanceOf(DataDirectoryInUseException.class);

        other.destroyForcibly().waitFor();
        open(data).close();

        for (String content : List.of("1\n", ProcessHandle.current().pid() + "\n", "", "\0\0\0")) {
            Files.writeString(data.resolve(LockFiles.OWNER), content);
            open(data).close();
        }
        assertThat(new FileDisk().list(data)).containsExactly("identity", "lock");
    }

    /** Tries to open the directory once for each line of its input, and keeps what it has opened. */
    static final class OtherProcess {
        private static final List<Object> HELD = new ArrayList<>();

        public static void main(String[] arguments) throws IOException {
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, ISO_8859_1));
            for (String command = commands.readLine(); command != null; command = commands.readLine()) {
                System.out.println(attempt(command, Path.of(arguments[0])));
            }
        }

        static String attempt(String command, Path data) throws IOException {
            try {
                HELD.add(
                        switch (command) {
                            case "member" -> DataDirectory.open(new FileDisk(), data, LogOptions.defaults());
                            case "verify" -> OfflineDirectory.open(data);
                            case "repair" -> OfflineDirectory.repair(data, false);
                            case "older" -> lockAsOlderVersionsDo(data.resolve("lock"));
                            default -> lockAsOlderVersionsDo(data.resolve(LockFiles.OWNER));
                        });
                return "opened";
            } catch (DataDirectoryInUseException e) {
                return "in use";
            }
        }

        private static FileLock lockAsOlderVersionsDo(Path file) throws IOException {
            FileChannel channel = FileChannel.open(file, CREATE, WRITE);
            FileLock lock = channel.tryLock();
            if (lock == null) {
                channel.close();
                throw new DataDirectoryInUseException(file);
            }
            return lock;
        }
    }
}
