package dev.pando;

import static dev.pando.storage.testing.LogStoreContract.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.FileDisk;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A process that is killed between creating a directory and fsyncing its parent leaves a directory that a power failure
 * can still remove. The next process has to fsync the parent before it relies on anything in that directory.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot fsync a directory")
@Tag("extended")
final class InterruptedDirectoryCreationTest {
    private static final Identity IDENTITY =
            new Identity(new MemberId(1, 2), ClusterId.UNKNOWN, Identity.State.JOINING, "host:1", Admission.NONE);
    private static final String GROUP_DIR = "var/data/groups/0000000000000007";

    @TempDir
    private Path root;

    private DataDirectory open() throws IOException {
        return DataDirectory.open(
                new FileDisk(), root.resolve("var/data"), LogOptions.defaults().withSegmentBytes(8 << 10));
    }

    @ParameterizedTest
    @CsvSource({"var, .", "var/data, var"})
    void parentOfALeftoverDataDirectoryOrAncestorIsSynced(String created, String parent) throws IOException {
        Files.createDirectories(root.resolve(created));

        List<String> fsyncs = Fsyncs.during(root, () -> open().close());

        assertThat(fsyncs).contains(parent);
    }

    @ParameterizedTest
    @CsvSource({"var/data/groups, var/data", GROUP_DIR + ", var/data/groups", GROUP_DIR + "/log, " + GROUP_DIR})
    void parentOfALeftoverGroupDirectoryIsSynced(String created, String parent) throws IOException {
        try (DataDirectory killed = open()) {
            killed.save(IDENTITY);
        }
        Files.createDirectories(root.resolve(created));

        List<String> fsyncs = Fsyncs.during(root, () -> {
            try (DataDirectory directory = open()) {
                directory.openGroup(GROUP);
            }
        });

        assertThat(fsyncs).contains(parent);
    }

    @Test
    void parentOfALeftoverSnapshotDirectoryIsSynced() throws IOException {
        try (DataDirectory killed = open()) {
            killed.save(IDENTITY);
            killed.openGroup(GROUP);
        }
        Files.createDirectory(root.resolve(GROUP_DIR).resolve("snapshots"));

        List<String> fsyncs = Fsyncs.during(root, () -> {
            try (DataDirectory directory = open()) {
                LogStore store = directory.openGroup(GROUP);
                TestSnapshot.take(store.snapshots(), TestSnapshot.point(1, 1), TestSnapshot.content(1, 100));
            }
        });

        assertThat(fsyncs).containsSubsequence(GROUP_DIR, GROUP_DIR + "/snapshots");
    }
}
