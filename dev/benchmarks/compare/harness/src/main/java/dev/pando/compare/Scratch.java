package dev.pando.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Directories for one run. They are deleted when the process exits, unless it gets SIGKILL.
 *
 * @param dir in the temporary directory, whose disk is the one measured
 * @param ram in memory if available
 */
public record Scratch(Path dir, Path ram) {
    private static final Path MEMORY = Path.of("/dev/shm");

    static Scratch create() throws IOException {
        Path dir = Files.createTempDirectory("compare");
        Path ram = Files.isDirectory(MEMORY)
                ? Files.createTempDirectory(MEMORY, "compare")
                : Files.createDirectory(dir.resolve("ram"));
        Scratch scratch = new Scratch(dir, ram);
        Runtime.getRuntime().addShutdownHook(new Thread(scratch::delete));
        return scratch;
    }

    /** Deletes the directories now. */
    void delete() {
        delete(dir);
        delete(ram);
    }

    public static void delete(Path dir) {
        if (!Files.exists(dir)) {
            return;
        }
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException e) {
            System.err.println("Deleting " + dir + " failed: " + e);
        }
    }
}
