package dev.pando.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.testing.ForwardingDisk;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CleanStopTest {
    private static final int NO_FAILURE = -1;
    private static final CleanStop STOP = new CleanStop("cluster", 3, 9, 2, 7, "code");

    private final Disk disk = new FileDisk();

    @TempDir
    Path dir;

    /** Lists the steps that change the disk, and fails the one with the number {@code failing}, counted from 0. */
    private final class Steps extends ForwardingDisk {
        final List<String> done = new ArrayList<>();
        private final int failing;

        Steps(int failing) {
            super(disk);
            this.failing = failing;
        }

        private void step(String name) throws IOException {
            if (done.size() == failing) {
                throw new IOException("Injected: " + name);
            }
            done.add(name);
        }

        @Override
        public File open(Path path) throws IOException {
            return watched(path, super.open(path));
        }

        @Override
        public File create(Path path) throws IOException {
            step("create " + path.getFileName());
            return watched(path, super.create(path));
        }

        private File watched(Path path, File file) {
            return new ForwardingFile(file) {
                @Override
                public void sync() throws IOException {
                    step("sync " + path.getFileName());
                }
            };
        }

        @Override
        public void delete(Path path) throws IOException {
            step("delete " + path.getFileName());
            super.delete(path);
        }

        @Override
        public void syncDirectory(Path directory) throws IOException {
            step("sync directory");
        }
    }

    @BeforeEach
    void writeData() throws IOException {
        Files.writeString(dir.resolve("data"), "rows");
    }

    @Test
    void recordFollowsTheDurableFilesAndIsDurablyDeletedWhenTaken() throws IOException {
        Steps steps = new Steps(NO_FAILURE);

        STOP.writeTo(steps, dir);

        assertThat(CleanStop.takeFrom(steps, dir)).isEqualTo(STOP);
        assertThat(steps.done)
                .containsExactly(
                        "sync data",
                        "sync directory",
                        "create pando-clean-stop",
                        "sync pando-clean-stop",
                        "sync directory",
                        "delete pando-clean-stop",
                        "sync directory");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void failureBeforeTheFilesAreDurableLeavesNoRecord(int failing) {
        assertThatThrownBy(() -> STOP.writeTo(new Steps(failing), dir)).hasMessageContaining("Injected");

        assertThat(CleanStop.existsIn(dir)).isFalse();
    }

    @Test
    void tornRecordIsIgnored() throws IOException {
        STOP.writeTo(disk, dir);
        byte[] whole = Files.readAllBytes(dir.resolve(CleanStop.FILE_NAME));

        for (int length = 0; length < whole.length; length++) {
            Files.write(dir.resolve(CleanStop.FILE_NAME), Arrays.copyOf(whole, length));
            assertThat(CleanStop.takeFrom(new Steps(NO_FAILURE), dir)).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "data-wal"})
    void changedOrAddedFileVoidsTheRecord(String name) throws IOException {
        STOP.writeTo(disk, dir);
        Files.writeString(dir.resolve(name), "cows");

        assertThat(CleanStop.takeFrom(disk, dir)).isNull();
    }
}
