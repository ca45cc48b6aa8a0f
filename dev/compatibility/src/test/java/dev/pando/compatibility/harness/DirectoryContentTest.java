package dev.pando.compatibility.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryContentTest {
    @Test
    void findsAddedChangedAndRemovedFiles(@TempDir Path directory) throws IOException {
        Files.createDirectory(directory.resolve("log"));
        for (String name : List.of("kept", "log/changed", "removed")) {
            Files.writeString(directory.resolve(name), "one");
        }
        DirectoryContent before = DirectoryContent.read(directory);

        Files.writeString(directory.resolve("added"), "");
        Files.writeString(directory.resolve("log/changed"), "two");
        Files.delete(directory.resolve("removed"));

        assertThat(before.differences(DirectoryContent.read(directory)))
                .containsExactly(Path.of("added"), Path.of("log/changed"), Path.of("removed"));
    }

    @Test
    void ignoresOnlyTheRemovalOfAnEmptySpareSegment(@TempDir Path directory) throws IOException {
        Path empty = Files.write(directory.resolve("spare-0.new"), new byte[8]);
        Path used = Files.writeString(directory.resolve("spare-1.new"), "entry");
        DirectoryContent before = DirectoryContent.read(directory);

        Files.delete(empty);
        Files.delete(used);
        Files.write(directory.resolve("spare-2.new"), new byte[8]);

        assertThat(before.differences(DirectoryContent.read(directory)))
                .containsExactly(Path.of("spare-1.new"), Path.of("spare-2.new"));
    }
}
