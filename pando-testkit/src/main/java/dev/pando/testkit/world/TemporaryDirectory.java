package dev.pando.testkit.world;

import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A real directory for the files of state machines. It is created at its first use, since most runs need none. */
public final class TemporaryDirectory {
    private @Nullable Path root;

    public Path resolve(String name) throws IOException {
        if (root == null) {
            root = Files.createTempDirectory("pando-simulation-").toAbsolutePath();
        }
        return root.resolve(name);
    }

    /** Returns the name from which a path inside this directory was resolved. */
    String nameOf(Path path) {
        return Objects.requireNonNull(root).relativize(path).getName(0).toString();
    }

    public void delete() {
        if (root != null) {
            delete(root);
            root = null;
        }
    }

    public static void delete(Path directory) {
        try {
            LocalFiles.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot delete the simulation's directory " + directory + ".", e);
        }
    }
}
