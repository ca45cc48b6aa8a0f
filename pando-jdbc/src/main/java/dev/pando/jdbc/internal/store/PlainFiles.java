package dev.pando.jdbc.internal.store;

import dev.pando.backup.NewFile;
import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteConnection;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;
import org.sqlite.jdbc4.JDBC4Connection;

/** Copies between the driver's database and plain SQLite files. Stateless. */
public final class PlainFiles {
    private static final Logger log = LoggerFactory.getLogger(PlainFiles.class);

    private static final int BUSY_SLEEP_MS = 100;
    private static final int BUSY_TRIES = 30;
    private static final int ALL_PAGES = -1;

    private PlainFiles() {}

    /**
     * Copies a file's committed state to where a store opens it. The file may have a hot journal or a write-ahead log,
     * and all of them stay unchanged.
     */
    public static void copyForImport(Path source, Path directory) throws IOException, SQLException {
        Path scratch = Files.createDirectory(directory.resolve("recovery"));
        try {
            Path file = scratch.resolve(DatabaseFiles.DATA);
            RecoverableCopy.write(source, file);
            try (SQLiteConnection recovered = open(file, new Properties())) {
                copy(recovered, directory.resolve(DatabaseFiles.DATA));
            }
        } finally {
            deleteQuietly(scratch);
        }
    }

    /**
     * Writes a snapshot to a new file, without Pando's tables and without any trace of deleted rows. The file appears
     * only once it is complete and synced.
     */
    public static void export(Snapshot snapshot, Path target) throws SQLException, IOException {
        requireNew(target);
        Path scratch = Files.createTempDirectory(target.toAbsolutePath().getParent(), "pando-export-");
        try {
            Path file = scratch.resolve(DatabaseFiles.DATA);
            Path pages = scratch.resolve("pages.db");
            snapshot.read(() -> {
                copy(snapshot.connection(), pages);
                return true;
            });
            snapshot.requireOwnContent();
            exportInPlace(pages, snapshot.extensions(), file);
            Files.move(file, target);
        } finally {
            deleteQuietly(scratch);
        }
    }

    /** Like {@link #export}, from a closed copy of the database, which this call spoils. The new file appears at once. */
    public static void exportInPlace(Path pages, Extensions extensions, Path file) throws SQLException, IOException {
        PrivateFiles.createFile(file); // SQLite keeps its mode
        try (SQLiteConnection copy = open(pages, new Properties());
                Statement statement = copy.createStatement()) {
            statement.execute("PRAGMA journal_mode = OFF");
            statement.execute("PRAGMA synchronous = OFF");
            statement.execute("DROP TABLE IF EXISTS pando_agenda");
            statement.execute("DROP TABLE IF EXISTS pando_chunks");
            statement.execute("DROP TABLE pando_records");
            rewrite(copy, extensions, file);
        }
        try (FileChannel written = FileChannel.open(file, StandardOpenOption.WRITE)) {
            written.force(true);
        }
    }

    /** Checks that an export can have this name. */
    public static void requireNew(Path target) throws IOException {
        if (Files.exists(target)) {
            throw new FileAlreadyExistsException(target.toString(), null, "the file already exists");
        }
        if (!Files.isDirectory(target.toAbsolutePath().resolveSibling("."))) {
            throw new FileSystemException(target.toString(), null, "its directory does not exist");
        }
        NewFile.requireNoSqliteLog(target);
    }

    /** Throws SQLite's own error if an existing file is not a database. */
    public static void requireDatabase(Path file) throws SQLException {
        try (SQLiteConnection existing = open(file, new Properties());
                Statement statement = existing.createStatement()) {
            statement.execute("PRAGMA schema_version");
        }
    }

    /** Replaces the content of a database in one transaction. */
    public static void overwrite(Path source, Path target) throws SQLException {
        try (SQLiteConnection complete = open(source, new Properties())) {
            copy(complete, target);
        }
    }

    /** SQLite creates the schema again in the new file, and so needs the functions and collations that it names. */
    private static void rewrite(SQLiteConnection copy, Extensions extensions, Path file) throws SQLException {
        Map<String, Throwable> failures = new HashMap<>();
        extensions.defineOn(copy, failures::putIfAbsent);
        DeletedRows.writeWithout(copy, file);
        if (!failures.isEmpty()) {
            throw new SQLException("A collation threw during the export: " + failures);
        }
    }

    private static SQLiteConnection open(Path file, Properties properties) throws SQLException {
        String location = file.toAbsolutePath().toUri().toASCIIString();
        return new JDBC4Connection("jdbc:sqlite:" + location, location, properties);
    }

    /** Copies page by page, which keeps the row ids. */
    private static void copy(SQLiteConnection source, Path target) throws SQLException {
        String location = target.toAbsolutePath().toString();
        int code = source.getDatabase().backup("main", location, null, BUSY_SLEEP_MS, BUSY_TRIES, ALL_PAGES);
        if (code != Codes.SQLITE_OK) {
            throw DB.newSQLException(code, "the copy failed");
        }
        if (target.toFile().length() == 0) { // the driver reports no error if it could not read the source
            throw new SQLException("The database is empty, is locked, or is not a SQLite file.");
        }
    }

    /** Deletes a temporary directory with its files. */
    public static void deleteQuietly(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        } catch (IOException e) {
            log.warn("Could not delete the temporary directory {}.", directory, e);
        }
    }
}
