package dev.pando.sqlite.internal.transactional;

import dev.pando.ConcurrentQueryable;
import dev.pando.MachineContext;
import dev.pando.service.agenda.AgendaRows;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.Browsable;
import dev.pando.service.store.Browse;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.Records;
import dev.pando.service.store.RowPage;
import dev.pando.service.store.StoreProvider;
import dev.pando.sqlite.internal.changes.Changes;
import dev.pando.sqlite.internal.changes.DateSettings;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.sqlite.internal.migration.DeclaredMigration;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The store of one transactional service on one member. Runs on the state machine thread. */
public final class RecordedStore implements EffectStore<Connection, Connection>, Browsable {
    private final RecordedDatabase database;
    private final RecordedMigrations migrations;
    private final RecordedDates dates;

    /** @param statesForeignKeys whether the application has chosen the setting of foreign keys in the options */
    public record Provider(
            NavigableMap<Integer, DeclaredMigration> declared,
            OptionalInt importedAt,
            DatabaseOptions options,
            boolean statesForeignKeys)
            implements StoreProvider<Connection, Connection> {
        @Override
        public int lastMigration() {
            return declared.lastKey();
        }

        @Override
        public RecordedStore open(MachineContext context) {
            DatabaseFiles.requireOwnFiles(context);
            RecordedDatabase database = new RecordedDatabase(context, DatabaseFiles.DATA, options);
            RecordedMigrations migrations = new RecordedMigrations(context, database, this);
            return new RecordedStore(database, migrations);
        }
    }

    private RecordedStore(RecordedDatabase database, RecordedMigrations migrations) {
        this.database = database;
        this.migrations = migrations;
        this.dates = new RecordedDates(database.options.dates(), database.records());
    }

    @Override
    public byte[] evaluate(Attempt attempt, Update<Connection> handler) throws Exception {
        dates.requireNoObjection();
        return database.evaluate(attempt, handler);
    }

    @Override
    public List<byte[]> upkeep(int maxChangeBytes, int protocolLevel) {
        return dates.changesAt(protocolLevel);
    }

    @Override
    public @Nullable String objection() {
        return dates.objection();
    }

    @Override
    public boolean hasDiskSpace() {
        return database.hasSpaceFor(0);
    }

    @Override
    public <T> T inspect(Attempt attempt, Lookup<Connection, T> lookup) throws Exception {
        return database.inspect(attempt, lookup);
    }

    @Override
    public int migratedVersion() {
        return migrations.migratedVersion();
    }

    @Override
    public OptionalInt nextMigration() {
        return migrations.next();
    }

    @Override
    public byte[] evaluateMigration(Attempt attempt, int targetVersion) {
        dates.requireNoObjection();
        return migrations.evaluate(attempt, targetVersion);
    }

    @Override
    public void rollBack() {
        database.rollBack();
    }

    @Override
    public void apply(byte[] changes, long dateMs) {
        if (changes[0] == Changes.MIGRATION) {
            migrations.apply(changes);
        } else if (changes[0] == DateSettings.FORMAT) {
            dates.apply(changes);
        } else {
            database.apply(changes, dateMs);
            migrations.dataChanged();
        }
    }

    @Override
    public boolean hasCostlyReplay() {
        return true;
    }

    /** SQLite's commit takes as long as applying a short command, and the Raft log has made that command durable. */
    @Override
    public boolean allowsEarlyResults() {
        return true;
    }

    @Override
    public String replayCode() {
        return database.replayCode();
    }

    @Override
    public boolean takeCheckpointRequest() {
        return database.takeCheckpointRequest();
    }

    @Override
    public boolean holdsReads() {
        return migrations.holdsReads();
    }

    @Override
    public void applyFailedMigration() {
        migrations.dataChanged();
    }

    @Override
    public Records records() {
        return database.records();
    }

    @Override
    public void endBatch() {
        database.endBatch();
    }

    @Override
    public <T> ConcurrentQueryable.Read<T> beginRead(Lookup<Connection, T> query) {
        return migrations.readable().beginRead(connection -> {
            dates.requireNoObjection();
            return query.run(connection);
        });
    }

    @Override
    public boolean hasAgenda() {
        return true;
    }

    @Override
    public AgendaRows agendaOf(Object state) {
        return new SqlAgenda((Connection) state);
    }

    @Override
    public boolean hasSql() {
        return true;
    }

    @Override
    public ConcurrentQueryable.Read<RowPage> beginBrowse(Browse request) {
        return migrations.readable().beginBrowse(request);
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) {
        return database.checkpoint(empty);
    }

    @Override
    public void close() {
        try (database) {
            migrations.close();
        }
    }
}
