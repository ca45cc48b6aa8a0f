package dev.pando.jdbc.internal.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Copies a SQLite file together with its rollback journal or write-ahead log. SQLite recovers a database when it opens
 * one, and even a read-only connection writes the log's index. An import therefore opens only such a copy. Stateless.
 */
final class RecoverableCopy {
    /** SQLite rebuilds the log's index, {@code -shm}, from the log. */
    private static final List<String> SUFFIXES = List.of("", "-journal", "-wal");

    private RecoverableCopy() {}

    /** @throws IOException also if an application writes to the source meanwhile */
    static void write(Path source, Path target) throws IOException {
        Path real = source.toRealPath(); // SQLite keeps the log beside the target of a link
        for (String suffix : SUFFIXES) {
            copyIfExists(Path.of(real + suffix), Path.of(target + suffix));
        }
        for (String suffix : SUFFIXES) {
            requireEqual(Path.of(real + suffix), Path.of(target + suffix));
        }
    }

    /** The copy must be writable, so it does not get the original's permissions. */
    private static void copyIfExists(Path original, Path copy) throws IOException {
        if (!Files.exists(original)) {
            return;
        }
        try (InputStream content = Files.newInputStream(original)) {
            Files.copy(content, copy);
        }
    }

    private static void requireEqual(Path original, Path copy) throws IOException {
        boolean exists = Files.exists(original);
        if (exists != Files.exists(copy) || (exists && Files.mismatch(original, copy) >= 0)) {
            throw new IOException(original + " has changed during the start. Stop the application that uses it.");
        }
    }
}
