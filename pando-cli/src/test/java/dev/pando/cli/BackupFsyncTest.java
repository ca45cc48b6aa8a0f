package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code pando backup} makes the backup durable before it reports success. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot fsync a directory")
@Tag("extended")
final class BackupFsyncTest {
    @Test
    void syncsTheFileBeforeRenamingItAndThenItsDirectory(@TempDir Path dir) throws IOException {
        assertThat(pathsSyncedByBackup(new FakeCluster(), dir))
                .containsSubsequence(dir.resolve("backup.part").toString(), dir.toString());
    }

    @Test
    void syncsALargeFileAfterEachMebibyteAndAtItsEnd(@TempDir Path dir) throws IOException {
        FakeCluster cluster = new FakeCluster();
        cluster.backupPaddingKib = 4 * 1024 + 512;

        assertThat(pathsSyncedByBackup(cluster, dir))
                .filteredOn(dir.resolve("backup.part").toString()::equals)
                .hasSize(5);
    }

    private static List<String> pathsSyncedByBackup(FakeCluster cluster, Path dir) throws IOException {
        Cli cli = new Cli(cluster);
        String backup = dir.resolve("backup").toString();
        Path dump = dir.resolve("recording.jfr");

        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
            recording.start();
            assertThat(cli.run("backup", "--via", "a:1", backup)).isZero();
            recording.stop();
            recording.dump(dump);
        }

        return RecordingFile.readAllEvents(dump).stream()
                .sorted(Comparator.comparing(RecordedEvent::getEndTime))
                .map(fsync -> fsync.getString("path"))
                .toList();
    }
}
