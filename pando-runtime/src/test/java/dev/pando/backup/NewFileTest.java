package dev.pando.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link NewFile} writes a file under the suffix {@code .part}, and publishes it once it is complete. */
final class NewFileTest {
    @TempDir
    Path dir;

    @Test
    void partialFileOfAnOverlappingWriterIsNeitherPublishedNorDeleted() {
        Path file = dir.resolve("nightly.backup");
        Path part = dir.resolve("nightly.backup.part");
        NewFile.Content<String> overtaken = out -> {
            out.write('a');
            beginSecondWrite(part);
            return "complete";
        };

        assertThatThrownBy(() -> NewFile.write(file, overtaken)).hasMessageContaining("Another process");

        assertThat(file).doesNotExist();
        assertThat(part).hasContent("unfinished");
    }

    /** Does what a second call of {@link NewFile#write} begins with. */
    private static void beginSecondWrite(Path part) throws IOException {
        Files.delete(part);
        Files.writeString(part, "unfinished");
    }
}
