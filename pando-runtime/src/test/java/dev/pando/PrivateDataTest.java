package dev.pando;

import static dev.pando.SumFile.TYPE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Members, hosts, backups and imports create only private files, even in a directory that every user may read. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX modes")
@Tag("real-clock")
@Tag("extended")
final class PrivateDataTest {
    private static final String LISTEN = "127.0.0.1:0";

    private final Path volume;

    PrivateDataTest(@TempDir Path volume) throws IOException {
        this.volume = Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static String modeOf(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    /** Omits the files that the state machine has created, which their directories protect. */
    private List<String> accessibleToOthers() throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(volume)) {
            for (Path path : tree.skip(1).toList()) {
                boolean isOfMachine = path.endsWith("sum") || path.toString().endsWith(".file");
                if (!isOfMachine && !modeOf(path).endsWith("------")) {
                    found.add(modeOf(path) + " " + volume.relativize(path));
                }
            }
        }
        return found;
    }

    @Test
    void memberCreatesOnlyPrivateFilesAndLeavesTheModeOfItsDirectory() throws IOException {
        try (Member member = SumFile.options(volume, SumFile::new).start(LISTEN)) {
            member.machine(TYPE).submit(1L);

            assertThat(volume.resolve("state-machines")).isNotEmptyDirectory();
            assertThat(accessibleToOthers()).isEmpty();
        }
        assertThat(modeOf(volume)).isEqualTo("rwxr-xr-x");
    }

    @Test
    void newParentsAndTheCopyOfARecoveryArePrivate() throws IOException {
        RaftOptions options = SumFile.options(volume.resolve("data/member"), SumFile::new);
        options.start(LISTEN).close();
        try (Recovery recovery = options.recovery()) {
            recovery.makeClone();
            recovery.run();
        }

        assertThat(volume.resolve("data/member.before-recovery")).isNotEmptyDirectory();
        assertThat(accessibleToOthers()).isEmpty();
    }

    @Test
    void hostCreatesOnlyPrivateFiles() throws IOException {
        RaftOptions ofGroup = Raft.options().machineInDirectory(TYPE, SumFile::new);
        try (Host host = TestOptions.realClock().dataDir(volume).host(LISTEN, group -> ofGroup)) {
            host.start("orders").machine(TYPE).submit(1L);
        }

        assertThat(volume.resolve("replicas")).isNotEmptyDirectory();
        assertThat(accessibleToOthers()).isEmpty();
    }

    @Test
    void backupToAPathIsPrivateAndReplacesNoFile() throws IOException {
        Path file = volume.resolve("log.backup");
        Path leftover = Files.writeString(volume.resolve("log.backup.part"), "of a killed process");
        Files.setPosixFilePermissions(leftover, PosixFilePermissions.fromString("rw-r--r--"));
        try (Member member = TestOptions.realClock().ephemeral().start(LISTEN);
                PandoClient client = PandoClient.connect(member.self().address())) {
            Backup written = client.backup(file);
            member.log().append(new byte[1]);

            assertThatThrownBy(() -> client.backup(file)).isInstanceOf(FileAlreadyExistsException.class);
            assertThat(Backup.verify(file)).isEqualTo(written);
        }
        assertThat(modeOf(file)).isEqualTo("rw-------");
        assertThat(leftover).doesNotExist();
    }

    @Test
    void importedBackupAndItsNewDirectoryArePrivate(@TempDir Path database) throws IOException {
        Files.writeString(database.resolve("sum"), "1000");
        Path file = volume.resolve("backups/import.backup");

        Raft.options().machineInDirectory(TYPE, SumFile::new).importDatabases(Map.of(TYPE, database), file);

        assertThat(file).isNotEmptyFile();
        assertThat(accessibleToOthers()).isEmpty();
    }
}
