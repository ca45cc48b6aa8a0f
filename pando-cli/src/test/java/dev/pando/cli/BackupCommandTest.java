package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class BackupCommandTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Cli cli = new Cli(cluster);

    @TempDir
    Path dir;

    private String file() {
        return dir.resolve("b").toString();
    }

    @Test
    void writesTheBackupAndLeavesNoPartialFile() throws Exception {
        long last = cluster.log().size();
        assertThat(cli.run("backup", "--via", "a:1", file())).isZero();
        assertThat(cli.out())
                .isEqualTo("entries 1 to " + last + " of cluster "
                        + cluster.status().cluster() + " were written to " + file()
                        + " (8 bytes); `pando start --restore "
                        + file()
                        + "` creates a new cluster from this backup, and so does `pando run` with that flag;"
                        + " add the cluster's flags, such as --map and --access-file\n");
        assertThat(dir.resolve("b")).hasContent("a backup");
        assertThat(dir).isDirectoryNotContaining("glob:**.part");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX modes")
    void onlyTheOwnerCanReadTheBackup() throws IOException {
        assertThat(cli.run("backup", "--via", "a:1", file())).isZero();
        assertThat(Files.getPosixFilePermissions(dir.resolve("b")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void jsonHasExactlyTheseKeys() {
        long last = cluster.log().size();
        assertThat(cli.run("backup", "--via", "a:1", "--json", file())).isZero();
        assertThat(cli.out())
                .isEqualTo("{\"file\":\"" + file() + "\",\"cluster\":\""
                        + cluster.status().cluster() + "\",\"lastIndex\":" + last
                        + ",\"lastTerm\":1,\"bytes\":8}\n");
    }

    @Test
    void existingFileIsNotOverwritten() throws Exception {
        Files.writeString(dir.resolve("b"), "mine");
        assertThat(cli.run("backup", "--via", "a:1", file())).isEqualTo(1);
        assertThat(cli.err())
                .isEqualTo("pando backup: " + file() + " already exists: choose another name, or move that file.\n");
        assertThat(dir.resolve("b")).hasContent("mine");
    }

    @Test
    void failedWriteIsReportedAndLeavesNoFile() {
        cluster.backupFailure = new IOException("no room");
        assertThat(cli.run("backup", "--via", "a:1", file())).isEqualTo(1);
        assertThat(cli.err()).isEqualTo("pando backup: The file " + file() + " could not be written: no room\n");
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void aBackupStartsOverTwiceAfterLosingItsMember() {
        cluster.lostBackups = 3;
        assertThat(cli.run("backup", "--via", "a:1", file())).isEqualTo(1);
        assertThat(dir).isEmptyDirectory();

        cluster.lostBackups = 2;
        assertThat(cli.run("backup", "--via", "a:1", file())).isZero();
        assertThat(dir.resolve("b")).hasContent("a backup");
    }

    @Test
    void theIndexIsAdvancedOnlyByARestore() {
        String data = dir.toString();
        assertThat(cli.run("start", "--listen", ":0", "--data", data, "--advance-index", "5", "--exit-with-stdin"))
                .isEqualTo(2);
        assertThat(cli.err()).contains("--advance-index needs --restore FILE.");
        assertThat(cli.run(
                        "start",
                        "--listen",
                        ":0",
                        "--data",
                        data,
                        "--restore",
                        file(),
                        "--advance-index",
                        "5",
                        "--exit-with-stdin"))
                .isZero();
        assertThat(cluster.calls).contains("restore " + file() + " advanced by 5");
    }

    @Test
    void startRestoresFromABackup() {
        assertThat(cli.run(
                        "start", "--listen", ":0", "--data", dir.toString(), "--restore", file(), "--exit-with-stdin"))
                .isZero();
        assertThat(cluster.calls).contains("restore " + file());
    }
}
