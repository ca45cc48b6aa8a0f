package dev.pando.sqlite.internal.transactional;

import dev.pando.CommandRejectedException;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.service.store.Attempt;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.migration.DeclaredMigration;
import dev.pando.sqlite.internal.migration.MigrationCode;
import dev.pando.sqlite.internal.migration.Script;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Evaluates one migration, and leaves the database unchanged. Runs on the state machine thread.
 *
 * <p>SQLite cannot switch foreign keys within a transaction, but a script may do so, and dropping a table in order to
 * rebuild it must never delete the rows that refer to it. So the migration is tried with one setting, and then with the
 * other. The {@link ForeignKeyCheck} accepts only a run in which each statement has had its intended outcome.
 */
final class MigrationRun implements Attempt {
    /** Every member holds a few copies of the changes in its heap. */
    private static final int MAX_MEBIBYTES = 64;

    private final RecordedDatabase database;
    private final int protocolLevel;
    private final long dateMs;
    private final RandomGenerator random;
    private final BooleanSupplier isCancelled;

    private boolean isTooLarge;

    /** The tables in which the migration has left rows without a parent. */
    private final Set<String> violating = new TreeSet<>();

    private MigrationRun(
            RecordedDatabase database,
            int protocolLevel,
            long dateMs,
            RandomGenerator random,
            BooleanSupplier isCancelled) {
        this.database = database;
        this.protocolLevel = protocolLevel;
        this.dateMs = dateMs;
        this.random = random;
        this.isCancelled = isCancelled;
    }

    static MigrationRun of(RecordedDatabase database, Attempt leader) {
        return new MigrationRun(
                database, leader.protocolLevel(), leader.dateMs(), leader.random(), leader::isCancelled);
    }

    /** Returns a run whose effect no other member applies. */
    static MigrationRun outsideLog(RecordedDatabase database, RandomGenerator random) {
        return new MigrationRun(
                database, FeatureLevel.CHECKED_EFFECTS, System.currentTimeMillis(), random, () -> false);
    }

    MigrationEffect evaluate(int version, DeclaredMigration migration, int targetVersion) throws Exception {
        byte[] statements = record(migration.code());
        return new MigrationEffect(MigrationHistory.Row.of(version, migration), targetVersion, dateMs, statements);
    }

    /** Tries the likelier setting first. If both fail, the run without foreign keys has the clearer error. */
    private byte[] record(MigrationCode code) throws Exception {
        boolean isDeclaredOn = database.options.enforcesForeignKeys();
        boolean startsWithKeys = code instanceof Script script
                ? script.allowsForeignKeys && (isDeclaredOn || script.turnsForeignKeysOn)
                : isDeclaredOn;
        if (startsWithKeys) {
            Optional<byte[]> statements = tryWithKeys(code);
            return statements.isPresent() ? statements.get() : recordWithoutKeys(code);
        }
        try {
            return recordWithoutKeys(code);
        } catch (CommandRejectedException e) {
            return tryWithKeys(code).orElseThrow(() -> e);
        }
    }

    private Optional<byte[]> tryWithKeys(MigrationCode code) {
        checkLimits(0);
        try {
            return Optional.of(recordWithKeys(code));
        } catch (Exception e) {
            checkLimits(0);
            return Optional.empty();
        }
    }

    private byte[] recordWithKeys(MigrationCode code) throws Exception {
        return database.evaluateAlone(this, /* hasForeignKeys= */ true, connection -> run(code, connection));
    }

    private byte[] recordWithoutKeys(MigrationCode code) throws Exception {
        boolean isFirst = !MigrationHistory.hasApplicationTables(database.link);
        if (!database.options.enforcesForeignKeys() || isFirst) { // like an import, a dump may bring violations with it
            return database.evaluateAlone(this, /* hasForeignKeys= */ false, connection -> run(code, connection));
        }
        byte[] statements =
                database.evaluateAlone(this, /* hasForeignKeys= */ false, connection -> runAndCheck(code, connection));
        if (!violating.isEmpty()) {
            throw new SQLException("It violates a foreign key of " + violating + ". Nothing cascades while foreign keys"
                    + " are off, or when a table is dropped. A key also follows a renamed parent, so to rebuild a table,"
                    + " create the new one under another name, drop the old one, and rename the new one");
        }
        return statements;
    }

    /**
     * Runs a migration, and notes the tables in which it has added violations of foreign keys. Only a higher total
     * counts, because an imported table may already have violations, and the migration may rename that table.
     */
    private void runAndCheck(MigrationCode code, Connection connection) throws Exception {
        Map<String, Long> before = countViolations();
        run(code, connection);
        Map<String, Long> after = countViolations();
        if (sum(after) > sum(before)) {
            after.keySet().stream()
                    .filter(table -> after.getOrDefault(table, 0L) > before.getOrDefault(table, 0L))
                    .forEach(violating::add);
        }
    }

    private static long sum(Map<String, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    private Map<String, Long> countViolations() {
        Link link = database.link;
        Map<String, Long> counts = new HashMap<>();
        for (String table :
                link.query("SELECT name FROM sqlite_schema WHERE type = 'table'", row -> row.getString(1))) {
            counts.put(table, ForeignKeyCheck.countOrphans(link, table));
        }
        return counts;
    }

    /** Drops temporary objects afterwards, as a schema tool does by closing its connection. */
    private void run(MigrationCode code, Connection connection) throws Exception {
        code.run(connection);
        String drops = "SELECT format('DROP %s IF EXISTS temp.\"%w\"', type, name) FROM sqlite_temp_schema"
                + " WHERE name NOT GLOB 'sqlite_*' AND name NOT GLOB 'pando_*'";
        for (String drop : database.link.query(drops, row -> row.getString(1))) {
            try (Statement statement = connection.createStatement()) {
                statement.executeUpdate(drop);
            }
        }
    }

    @Override
    public int protocolLevel() {
        return protocolLevel;
    }

    @Override
    public long dateMs() {
        return dateMs;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public boolean isCancelled() {
        return isCancelled.getAsBoolean();
    }

    @Override
    public void checkLimits(long changeBytes) {
        isTooLarge |= changeBytes > MAX_MEBIBYTES << 20;
        if (isTooLarge) {
            throw new CommandRejectedException("Its statements and their values exceed " + MAX_MEBIBYTES
                    + " MiB. Split it into several migrations, or load the data with importDatabases()");
        }
        if (isCancelled()) {
            throw new CommandRejectedException("It was cancelled");
        }
    }
}
