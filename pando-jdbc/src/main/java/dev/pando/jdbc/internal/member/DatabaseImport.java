package dev.pando.jdbc.internal.member;

import dev.pando.RaftOptions;
import dev.pando.jdbc.internal.store.PlainFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;

/**
 * Turns an application's SQLite file into a backup, from which a new cluster starts. The temporary files are in a
 * directory beside that file. One thread uses it.
 */
final class DatabaseImport implements AutoCloseable {
    private final Path source;
    private final Path scratch;

    /** @throws IllegalArgumentException if the file does not exist */
    DatabaseImport(Path source) {
        if (!Files.isRegularFile(source)) {
            throw new IllegalArgumentException("The option import names " + source + ", which is not a file.");
        }
        this.source = source;
        try {
            this.scratch = Files.createTempDirectory(source.toAbsolutePath().getParent(), "pando-import-");
        } catch (IOException e) {
            throw new UncheckedIOException("The import needs to write temporary files beside " + source + ".", e);
        }
    }

    /** Returns the backup, which lasts until {@link #close}. */
    Path convert(RaftOptions options) {
        Path backup = scratch.resolve("backup");
        try {
            Path copy = Files.createDirectory(scratch.resolve("copy"));
            PlainFiles.copyForImport(source, copy);
            options.importDatabases(Map.of(options.machines().get(0).type(), copy), backup);
        } catch (IOException | SQLException e) {
            throw new IllegalArgumentException("Could not import " + source + ". " + e.getMessage(), e);
        }
        return backup;
    }

    @Override
    public void close() {
        PlainFiles.deleteQuietly(scratch);
    }
}
