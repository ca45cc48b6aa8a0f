package dev.pando.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ArchiveStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryStoreTest {
    private static final String FOLDER = "a".repeat(32);
    private static final String NAME = FOLDER + "/object";

    @TempDir
    Path dir;

    @Test
    void uploadIsInvisibleUntilItIsCompleteAndLeavesNothingIfItIsCutOff() {
        DirectoryStore store = new DirectoryStore(dir);

        assertThatThrownBy(() -> store.put(NAME, out -> {
                    out.write(new byte[200_000]);
                    assertThat(store.list("")).isEmpty();
                    throw new IOException("cut off");
                }))
                .hasMessage("cut off");

        assertThat(dir.resolve(FOLDER)).isEmptyDirectory();
    }

    @Test
    void twoMembersMayWriteTheSameObjectAtOnce() throws IOException {
        DirectoryStore store = new DirectoryStore(dir);

        store.put(NAME, out -> {
            store.put(NAME, other -> other.write(new byte[3]));
            out.write(new byte[3]);
        });

        assertThat(store.list(FOLDER)).containsExactly(new ArchiveStore.Item(NAME, 3));
    }

    @Test
    void onlyOldLeftoversOfUploadsAreDeleted() throws IOException {
        DirectoryStore store = new DirectoryStore(dir);
        store.put(NAME, out -> out.write(1));
        Path old = Files.createFile(dir.resolve(FOLDER).resolve(".upload-1.part"));
        Path recent = Files.createFile(dir.resolve(FOLDER).resolve(".upload-2.part"));
        Files.setLastModifiedTime(old, FileTime.fromMillis(0));
        Files.setLastModifiedTime(dir.resolve(NAME), FileTime.fromMillis(0));

        store.deleteAbandonedUploads(FOLDER);

        assertThat(old).doesNotExist();
        assertThat(recent).exists();
        assertThat(store.list("")).containsExactly(new ArchiveStore.Item(NAME, 1));
    }
}
