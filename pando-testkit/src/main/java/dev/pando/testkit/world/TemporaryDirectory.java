package dev.pando.testkit.world;

import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A temporary directory on the real file system. A state machine that keeps its state in files opens them itself, so it
 * cannot use a simulated disk. The directory is created at its first use, since most runs need none. Not thread-safe.
 */
public final class TemporaryDirectory {
    private @Nullable Path root;

    public Path resolve(String name) throws IOException {
        if (root == null) {
            root = Files.createTempDirectory("pando-simulation-").toAbsolutePath();
        }
        return root.resolve(name);
    }

    /** Returns the first name of a path below this directory: {@code a} for {@code ROOT/a/b}. */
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
