package dev.pando.storage.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.storage.FileDisk;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.SnapshotStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot's content after the first 8 MiB is compressed by another deflater. */
@Tag("real-clock")
final class LargeSnapshotTest {
    private static SnapshotStore open(Path directory) throws IOException {
        return FileSnapshotStore.find(new FileDisk(), directory, 7, LogOptions.defaults());
    }

    @Test
    void contentOfBothDeflatersIsCompressedAndReadBack(@TempDir Path directory) throws IOException {
        ByteArrayOutputStream rows = new ByteArrayOutputStream();
        for (int i = 0; rows.size() <= 12 << 20; i++) {
            rows.writeBytes(("größe/" + i + "-".repeat(i % 300)).getBytes(UTF_8));
        }
        byte[] content = rows.toByteArray();

        assertThat(TestSnapshot.take(open(directory), TestSnapshot.point(1, 1), content))
                .isTrue();

        SnapshotStore reopened = open(directory);
        assertThat(Arrays.mismatch(TestSnapshot.readCurrent(reopened), content)).isEqualTo(-1);
        assertThat(Objects.requireNonNull(reopened.current()).fileBytes()).isLessThan(2 << 20);
    }
}
