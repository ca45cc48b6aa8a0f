package dev.pando.jdbc.internal.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.PlainFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;

/**
 * Turns an application's SQLite file into a backup, from which a new cluster starts. The temporary files are in a
 * directory beside that file. One thread uses it.
 */
final class DatabaseImport implements AutoCloseable {
    private final Path source;
    private final Path scratch;

    /** @throws IllegalArgumentException if the file does not exist */
    DatabaseImport(Path source, Path dataDirectory) {
        if (!Files.isRegularFile(source)) {
            throw new IllegalArgumentException("The option import names " + source + ", which is not a file.");
        }
        this.source = source;
        // Each member has its own name, so that it finds what a killed import has left.
        this.scratch = source.resolveSibling("pando-import-"
                + UUID.nameUUIDFromBytes(dataDirectory.toString().getBytes(UTF_8)));
        try {
            if (Files.exists(scratch)) {
                PlainFiles.deleteQuietly(scratch);
            }
            Files.createDirectory(scratch);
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
            options.importDatabases(Map.of(typeOfDriver(options), copy), backup);
        } catch (IOException | SQLException e) {
            throw new IllegalArgumentException("Could not import " + source + ". " + e.getMessage(), e);
        }
        return backup;
    }

    private static MachineType<?, ?> typeOfDriver(RaftOptions options) {
        return options.machines().stream()
                .filter(machine -> machine.type().name().equals(DriverService.SERVICE.name()))
                .findAny()
                .orElseThrow()
                .type();
    }

    @Override
    public void close() {
        PlainFiles.deleteQuietly(scratch);
    }
}
