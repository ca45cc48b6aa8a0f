package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code pando backup} makes the backup durable before it reports success. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot fsync a directory")
final class BackupFsyncTest {
    @Test
    void syncsTheFileBeforeRenamingItAndThenItsDirectory(@TempDir Path dir) throws IOException {
        Cli cli = new Cli(new FakeCluster());
        String backup = dir.resolve("backup").toString();
        Path dump = dir.resolve("recording.jfr");

        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
            recording.start();
            assertThat(cli.run("backup", "--via", "a:1", backup)).isZero();
            recording.stop();
            recording.dump(dump);
        }

        assertThat(RecordingFile.readAllEvents(dump).stream()
                        .sorted(Comparator.comparing(RecordedEvent::getEndTime))
                        .map(fsync -> fsync.getString("path")))
                .containsSubsequence(backup + ".part", dir.toString());
    }
}
