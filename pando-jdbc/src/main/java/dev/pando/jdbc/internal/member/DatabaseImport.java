package dev.pando.jdbc.internal.member;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.backup.InitialData;
import dev.pando.core.membership.ClusterId;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.PlainFiles;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns an application's SQLite file into a backup, from which a new cluster starts. The backup's cluster id is the
 * file's {@link PageHash}, which the new cluster therefore records. The temporary files are in a directory beside that
 * file. One thread uses it.
 */
final class DatabaseImport implements InitialData, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DatabaseImport.class);

    /** The backup of an import has one made-up entry. */
    private static final long ONLY_INDEX = 1;

    private final Path source;
    private final RaftOptions options;
    private final Path scratch;

    /** Null if the file could not be read. */
    private @Nullable ClusterId hash;

    DatabaseImport(Path source, RaftOptions options) {
        this.source = source;
        this.options = options;
        // Each member has its own name, so that it finds what a killed import has left.
        String directory = String.valueOf(options.dataDir());
        this.scratch = source.resolveSibling("pando-import-" + UUID.nameUUIDFromBytes(directory.getBytes(UTF_8)));
    }

    /** @throws IllegalArgumentException if the file is not a database with tables */
    void read() {
        if (!Files.isRegularFile(source)) {
            throw new IllegalArgumentException("The option import names " + source + ", which is not a file.");
        }
        try {
            hash = hashOfCommitted();
        } catch (IOException | SQLException e) {
            throw failure(e);
        }
    }

    /** Reads the file for a member that has data, and so needs the file only for a comparison. */
    void readIfPossible() {
        try {
            read();
        } catch (IllegalArgumentException e) {
            log.debug("Could not compare {} with the member's data.", source, e);
        }
    }

    private ClusterId hashOfCommitted() throws IOException, SQLException {
        Path real = source.toRealPath();
        boolean hasLog = Stream.of("-wal", "-journal")
                .anyMatch(suffix -> Path.of(real + suffix).toFile().length() > 0);
        if (!hasLog) {
            return PageHash.of(source);
        }
        try {
            return PageHash.of(copy().resolve(DatabaseFiles.DATA));
        } finally {
            close();
        }
    }

    /** Returns a new directory with a copy of the file's committed state. */
    private Path copy() throws IOException, SQLException {
        close();
        try {
            PrivateFiles.createDirectory(scratch);
        } catch (IOException e) {
            throw new IOException("The import needs to write temporary files beside it: " + e, e);
        }
        Path copy = Files.createDirectory(scratch.resolve("copy"));
        PlainFiles.copyForImport(source, copy);
        return copy;
    }

    @Override
    public Path file() {
        return source;
    }

    @Override
    public @Nullable Content content() {
        return hash == null ? null : new Content(hash, ONLY_INDEX, hash.toString());
    }

    /** Returns the backup, which lasts until {@link #close}. */
    @Override
    public Path backup() {
        Path backup = scratch.resolve("backup");
        try {
            ClusterId latest = hashOfCommitted(); // the wait for the peers may have been long
            if (!latest.equals(hash)) {
                throw new IOException("The file has changed during the start. Stop the application that uses it.");
            }
            Map<MachineType<?, ?>, Path> databases = Map.of(typeOfDriver(), copy());
            new dev.pando.runtime.statemachine.offline.DatabaseImport(toNodeOptions(options), databases, hash)
                    .writeTo(backup, 0);
        } catch (IOException | SQLException e) {
            throw failure(e);
        }
        return backup;
    }

    @Override
    public long advanceBy() {
        return 0;
    }

    private IllegalArgumentException failure(Exception cause) {
        return new IllegalArgumentException("Could not import " + source + ". " + cause.getMessage(), cause);
    }

    private MachineType<?, ?> typeOfDriver() {
        return options.machines().stream()
                .filter(machine -> machine.type().name().equals(DriverService.SERVICE.name()))
                .findAny()
                .orElseThrow()
                .type();
    }

    /** Deletes the temporary files. */
    @Override
    public void close() {
        if (Files.exists(scratch)) {
            PlainFiles.deleteQuietly(scratch);
        }
    }
}
