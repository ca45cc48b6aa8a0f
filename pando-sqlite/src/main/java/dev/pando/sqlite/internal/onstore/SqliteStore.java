package dev.pando.sqlite.internal.onstore;

import dev.pando.CommandContext;
import dev.pando.ConcurrentQueryable;
import dev.pando.MachineContext;
import dev.pando.service.Store;
import dev.pando.service.store.Browsable;
import dev.pando.service.store.Browse;
import dev.pando.service.store.RowPage;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.sqlite.internal.sql.SqlRules;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The store of one {@code onStore} service on one member. Runs on the state machine thread.
 *
 * <p>While a migration is pending, the store also builds a <i>preview</i>: an empty database with all migrations. That
 * finds a mistake in their SQL before the version becomes active. The preview also serves the queries that reach a new
 * cluster before its schema's log entry.
 */
public final class SqliteStore implements Store<Connection, Connection>, Browsable {
    private final DatabaseParts database;
    private @Nullable DatabaseParts preview;

    private SqliteStore(DatabaseParts database) {
        this.database = database;
    }

    public static SqliteStore open(MachineContext context, NavigableMap<Integer, Migrations.Step> steps) {
        DatabaseFiles.requireOwnFiles(context);
        SqliteStore store = new SqliteStore(new DatabaseParts(context, DatabaseFiles.DATA, steps));
        boolean isImported = store.database.migrations.isImported;
        if (isImported || store.nextMigration().isPresent()) {
            DatabaseParts preview = new DatabaseParts(context, DatabaseFiles.PREVIEW, steps);
            store.preview = preview;
            preview.migrations.tryUpTo(0);
            if (isImported) {
                requireColumnsOf(preview, store.database);
            }
            preview.migrations.tryUpTo(steps.lastKey());
        }
        return store;
    }

    private static void requireColumnsOf(DatabaseParts declared, DatabaseParts imported) {
        List<String> missing = DatabaseFiles.missingColumns(declared.writer.link, imported.writer.link);
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException("The database lacks the columns " + missing + ". Let Sqlite.schema()"
                    + " describe it as it is, and add the rest in a migration.");
        }
    }

    private DatabaseParts readable() {
        return database.migrations.hasSchema() ? database : Objects.requireNonNull(preview);
    }

    @Override
    public OptionalInt nextMigration() {
        return database.migrations.next();
    }

    @Override
    public int lastMigration() {
        return database.migrations.last();
    }

    @Override
    public void migrate(CommandContext context) {
        database.migrations.runUpTo(context.version(), Edition.of(context), context::random);
    }

    @Override
    public int schemaChecksum() {
        return database.migrations.checksum();
    }

    @Override
    public OptionalLong migrationChecksum() {
        return OptionalLong.of(database.migrations.stepsChecksum());
    }

    @Override
    public <T> T update(CommandContext context, Work<Connection, T> work) throws Exception {
        Session session = database.writer.newSession(SqlRules.COMMAND, Edition.of(context));
        try {
            return database.writer.update(session, context::random, work);
        } catch (SQLException e) {
            if (nextMigration().isEmpty()) {
                throw e;
            }
            throw new SQLException(
                    e.getMessage() + ". Migration " + nextMigration().getAsInt() + " has not run at this"
                            + " entry. Use its tables and columns only if Sqlite.version(connection) is high enough",
                    e);
        }
    }

    @Override
    public <T> T inspect(Work<Connection, T> work) throws Exception {
        Writer writer = readable().writer;
        T result = writer.inspect(work);
        writer.link.gate.leave(); // no end of a batch may follow
        return result;
    }

    @Override
    public <T> ConcurrentQueryable.Read<T> beginRead(Work<Connection, T> work) {
        return readable().readers.begin(reader -> Session.runQuery(reader, work));
    }

    @Override
    public boolean hasSql() {
        return true;
    }

    @Override
    public ConcurrentQueryable.Read<RowPage> beginBrowse(Browse request) {
        return readable().readers.beginBrowse(request);
    }

    @Override
    public byte @Nullable [] readRecord(String name) {
        return database.records.read(name);
    }

    @Override
    public List<String> listRecords(String from, int limit) {
        return database.records.list(from, limit);
    }

    @Override
    public void writeRecords(Map<String, byte[]> written, List<String> deleted) {
        database.records.write(written, deleted);
        database.writer.link.run("COMMIT");
    }

    @Override
    public void endBatch() {
        database.writer.link.links.requireOwnContent();
        database.readers.endVersion();
        database.checkpoints.limitWriteAheadLog();
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) {
        return database.checkpoints.begin(empty.resolve(DatabaseFiles.DATA));
    }

    @Override
    public void close() {
        try (database) {
            if (preview != null) {
                preview.close();
            }
        }
    }
}
