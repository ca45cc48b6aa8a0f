package dev.pando.sqlite.internal.transactional;

import dev.pando.MachineContext;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.sqlite.internal.migration.DeclaredMigration;
import dev.pando.sqlite.internal.migration.Script;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A scratch database on which a member tries the migrations of a transactional service. It finds invalid SQL at the
 * start, and serves the queries that reach a new cluster before its first migrations. Runs on the state machine thread.
 */
final class Preview implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Preview.class);
    private static final Pattern SYNTAX_ERROR = Pattern.compile("syntax error|unrecognized token|incomplete input");

    private final Path directory;
    private final RecordedDatabase database;
    private final MigrationHistory history;
    private final NavigableMap<Integer, DeclaredMigration> remaining;
    private final RandomGenerator random = new SecureRandom(); // a migration may generate a secret

    /** Why the first remaining migration has failed; null if it has not. */
    private @Nullable Throwable failure;

    Preview(MachineContext context, NavigableMap<Integer, DeclaredMigration> declared, DatabaseOptions options) {
        directory = context.directory();
        deleteFiles(directory); // an imported directory may have those of another member
        database = new RecordedDatabase(context, DatabaseFiles.PREVIEW, options);
        history = new MigrationHistory(database.link);
        remaining = new TreeMap<>(declared);
    }

    /** Throws if an imported database lacks a column that the scripts up to its version create. */
    void requireColumnsIn(Link imported, int version) {
        runWhile(next -> next.getKey() <= version && next.getValue().code() instanceof Script);
        List<String> missing = DatabaseFiles.missingColumns(database.link, imported);
        if (history.last() == version && !missing.isEmpty()) {
            throw new IllegalArgumentException(
                    "The database lacks the columns " + missing + ", so it is not at version " + version
                            + ". Name the last migration that it has in Sqlite.importedAt().");
        }
    }

    /**
     * Throws if a pending script is certain to fail. Other failures prove nothing: the real database may have rows and
     * tables from commands or an import, or the log may show that the script was applied long ago.
     *
     * @param beginsEmpty whether the first migration runs on an empty database
     */
    void checkScriptsAfter(int appliedVersion, boolean beginsEmpty) {
        runWhile(next -> next.getValue().code() instanceof Script);
        remaining.tailMap(appliedVersion, false).forEach(this::checkSyntax);
        if (failure == null || remaining.firstKey() <= appliedVersion) {
            return;
        }
        String name = remaining.firstEntry().getValue().describe(remaining.firstKey());
        boolean isFirst = beginsEmpty && history.last() < 0;
        if (isFirst || isSyntaxError(failure)) {
            throw invalid(name, failure);
        }
        LOG.warn("{} fails on an empty database, and may fail on the real one: {}", name, failure.getMessage());
    }

    private void checkSyntax(int version, DeclaredMigration migration) {
        if (!(migration.code() instanceof Script script)) {
            return;
        }
        try (Link scratch = database.link.links.openInMemory()) { // a pragma may take effect when it is compiled
            for (String statement : script.statements()) {
                try {
                    scratch.connection.prepareStatement(statement).close();
                } catch (SQLException e) {
                    if (isSyntaxError(e)) {
                        throw invalid(migration.describe(version), Script.located(e, statement));
                    }
                }
            }
        }
    }

    private static boolean isSyntaxError(Throwable error) {
        return SYNTAX_ERROR.matcher(String.valueOf(error.getMessage())).find();
    }

    private static IllegalStateException invalid(String name, Throwable cause) {
        return new IllegalStateException(
                name + " is invalid: " + cause.getMessage() + ". Correct it, and start again.", cause);
    }

    /** Returns false if all migrations have run here, and have left the application's tables empty. */
    boolean mayHaveRows() {
        String tables = "SELECT format('\"%w\"', name) FROM sqlite_schema WHERE type = 'table' AND rootpage > 0"
                + " AND name NOT GLOB 'pando_*'";
        return !remaining.isEmpty()
                || database.link.query(tables, row -> row.getString(1)).stream()
                        .anyMatch(table -> database.link.count("SELECT count(*) FROM " + table) > 0);
    }

    /** Returns the database with all migrations that succeed. Only this method runs migrations in Java. */
    RecordedDatabase migrated() {
        runWhile(next -> true);
        return database;
    }

    private void runWhile(Predicate<Map.Entry<Integer, DeclaredMigration>> isWanted) {
        while (failure == null && !remaining.isEmpty() && isWanted.test(remaining.firstEntry())) {
            int version = remaining.firstKey();
            MigrationRun run = MigrationRun.outsideLog(database, random);
            MigrationEffect effect;
            try {
                effect = run.evaluate(version, remaining.firstEntry().getValue(), version);
            } catch (Exception | Error e) {
                failure = e;
                database.rollBack(); // throws if the disk has failed
                return;
            }
            database.applyAlone(effect.statements(), effect.dateMs());
            history.add(effect.row(), /* hasSuccessor= */ false);
            remaining.remove(version);
        }
    }

    @Override
    public void close() {
        database.close();
        deleteFiles(directory);
    }

    private static void deleteFiles(Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, DatabaseFiles.PREVIEW + "*")) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        } catch (NoSuchFileException e) {
            // the files were deleted together with their directory
        } catch (IOException e) {
            throw new UncheckedIOException("Could not delete the scratch database in " + directory + ".", e);
        }
    }
}
