package dev.pando.sqlite.internal.transactional;

import dev.pando.CommandRejectedException;
import dev.pando.MachineContext;
import dev.pando.service.store.Attempt;
import dev.pando.sqlite.internal.migration.DeclaredMigration;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Evaluates and applies the migrations of a transactional service. Runs on the state machine thread. */
final class RecordedMigrations implements AutoCloseable {
    private final RecordedDatabase database;
    private final NavigableMap<Integer, DeclaredMigration> declared;
    private final MigrationHistory history;
    private final MigrationChunks chunks;

    /** Null once no query can need it. */
    private @Nullable Preview preview;

    /** Whether a query has used the preview, and so may still be running on it. */
    private boolean isPreviewRead;

    /** The first declared migration that was not applied. */
    private OptionalInt next;

    /** Whether the first migrations may insert rows; see {@link #holdsReads}. */
    private boolean mayStartWithRows;

    RecordedMigrations(MachineContext context, RecordedDatabase database, RecordedStore.Provider provider) {
        OptionalInt importedAt = provider.importedAt();
        this.database = database;
        this.declared = provider.declared();
        boolean isImported =
                !MigrationHistory.existsIn(database.link) && MigrationHistory.hasApplicationTables(database.link);
        history = new MigrationHistory(database.link);
        chunks = new MigrationChunks(database.link);
        if (isImported && history.last() < 0 && !provider.statesForeignKeys()) {
            requireNoKeyActions();
        }
        if (isImported || history.isInitializing() || history.last() < declared.lastKey()) {
            Preview scratch = new Preview(context, declared, database.options);
            if (isImported) {
                adoptImport(importedAt, scratch);
            }
            scratch.checkScriptsAfter(history.last(), /* beginsEmpty= */ importedAt.isEmpty());
            preview = scratch;
            mayStartWithRows = scratch.mayHaveRows();
        }
        next = history.firstMissing(declared);
        closeUnneededPreview();
        if (isImported) {
            migrateImport();
        }
    }

    /** A plain file does not show whether its application had foreign keys on, and a wrong guess deletes rows. */
    private void requireNoKeyActions() {
        String sql = "SELECT DISTINCT t.name FROM sqlite_schema t, pragma_foreign_key_list(t.name) k"
                + " WHERE t.type = 'table' AND (k.on_delete NOT IN ('NO ACTION', 'RESTRICT')"
                + " OR k.on_update NOT IN ('NO ACTION', 'RESTRICT'))";
        List<String> tables = database.link.query(sql, row -> row.getString(1));
        if (!tables.isEmpty()) {
            throw new IllegalArgumentException("The foreign keys of " + tables + " delete or change rows, but only if"
                    + " the old application has turned foreign keys on. Pass its URL to Sqlite.propertiesOf(), with"
                    + " foreign_keys=on if it has, or call withoutForeignKeys().");
        }
    }

    /**
     * Migrates an imported database while it has only this one copy. The new cluster then never serves the old schema,
     * and a failed migration stops the import.
     */
    private void migrateImport() {
        RandomGenerator random = new SecureRandom();
        while (next.isPresent()) {
            MigrationRun run = MigrationRun.outsideLog(database, random);
            MigrationEffect effect = evaluateWhole(run, declared.lastKey());
            applyWhole(effect);
        }
    }

    /** Records which migrations an imported database has. One from {@code onStore} already has such a record. */
    private void adoptImport(OptionalInt importedAt, Preview scratch) {
        boolean isFolder = !declared.containsKey(0);
        if (isFolder && importedAt.isEmpty()) {
            throw new IllegalArgumentException(
                    "Name the last migration that the database has, as in Sqlite.migrations(...).importedAt(\""
                            + declared.lastEntry().getValue().file() + "\").");
        }
        if (isFolder || history.last() < 0) {
            int version = importedAt.orElse(0);
            scratch.requireColumnsIn(database.link, version);
            history.replaceWith(declared.headMap(version, true));
        }
    }

    int migratedVersion() {
        return Math.max(0, history.last());
    }

    OptionalInt next() {
        return next;
    }

    /** Returns the next chunk of the next migration. */
    byte[] evaluate(Attempt attempt, int targetVersion) {
        if (!chunks.isPartlySent()) {
            MigrationRun run = MigrationRun.of(database, attempt);
            MigrationEffect effect = evaluateWhole(run, targetVersion);
            chunks.startSending(effect.encode());
        }
        byte[] chunk = chunks.next();
        attempt.checkLimits(chunk.length);
        return chunk;
    }

    private MigrationEffect evaluateWhole(MigrationRun run, int targetVersion) {
        int version = next.orElseThrow();
        DeclaredMigration migration = Objects.requireNonNull(declared.get(version));
        if (version <= history.last()) {
            throw new IllegalStateException(
                    migration.describe(version) + " is out of order: the database is at version "
                            + history.last() + ", and has " + history.describe(version) + " as version " + version
                            + ". Keep each applied migration in its place, and add new ones at the end.");
        }
        int lastDue = Objects.requireNonNullElse(declared.floorKey(targetVersion), version);
        try {
            return run.evaluate(version, migration, lastDue);
        } catch (Exception e) {
            boolean isExplained = e instanceof SQLException || e instanceof CommandRejectedException;
            String reason = isExplained ? e.getMessage() : e.toString();
            throw new IllegalStateException(migration.describe(version) + ": " + reason, e);
        }
    }

    void apply(byte[] chunk) {
        Optional<byte[]> whole = chunks.apply(chunk);
        whole.map(MigrationEffect::decode).ifPresent(this::applyWhole);
    }

    private void applyWhole(MigrationEffect effect) {
        database.applyAlone(effect.statements(), effect.dateMs());
        if (!history.isInitializing()) {
            database.requestCheckpoint(); // a later driver may not repeat the migration exactly
        }
        history.add(effect.row(), effect.row().version() < effect.targetVersion());
        next = history.firstMissing(declared);
        closeUnneededPreview();
    }

    /** Notes that a handler has changed the database. Queries must see that, even if a first migration has failed. */
    void dataChanged() {
        chunks.stopSending();
        history.endInitializing();
    }

    /**
     * Returns whether queries must wait for a new database's first migrations. The preview can serve them only if those
     * migrations leave all tables empty, because the leader's rows may have other dates and random values.
     */
    boolean holdsReads() {
        return history.isInitializing() && mayStartWithRows;
    }

    RecordedDatabase readable() {
        if (!history.isInitializing()) {
            return database;
        }
        isPreviewRead = true;
        return Objects.requireNonNull(preview).migrated();
    }

    private void closeUnneededPreview() {
        if (!history.isInitializing() && !isPreviewRead) {
            close();
        }
    }

    @Override
    public void close() {
        if (preview != null) {
            preview.close();
            preview = null;
        }
    }
}
