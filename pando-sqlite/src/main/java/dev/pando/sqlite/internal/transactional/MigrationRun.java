package dev.pando.sqlite.internal.transactional;

import dev.pando.CommandRejectedException;
import dev.pando.service.store.Attempt;
import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.migration.DeclaredMigration;
import dev.pando.sqlite.internal.migration.MigrationCode;
import dev.pando.sqlite.internal.migration.Script;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Evaluates one migration, and leaves the database unchanged. Runs on the state machine thread.
 *
 * <p>SQLite cannot switch foreign keys within a transaction. They are normally off, or dropping a table in order to
 * rebuild it would delete the rows that refer to it. A script that rebuilds nothing has them on if it asks for that, or
 * if it would otherwise leave rows without a parent. Its deletions then cascade.
 */
final class MigrationRun implements Attempt {
    /** Every member holds a few copies of the changes in its heap. */
    private static final int MAX_MEBIBYTES = 64;

    private final RecordedDatabase database;
    private final long dateMs;
    private final RandomGenerator random;
    private final BooleanSupplier isCancelled;

    private boolean isTooLarge;

    /** The tables in which the migration has left rows without a parent. */
    private final Set<String> violating = new TreeSet<>();

    MigrationRun(RecordedDatabase database, long dateMs, RandomGenerator random, BooleanSupplier isCancelled) {
        this.database = database;
        this.dateMs = dateMs;
        this.random = random;
        this.isCancelled = isCancelled;
    }

    MigrationEffect evaluate(int version, DeclaredMigration migration, int targetVersion) throws Exception {
        byte[] statements = recordStatements(migration.code());
        return new MigrationEffect(MigrationHistory.Row.of(version, migration), targetVersion, dateMs, statements);
    }

    /** Runs a migration with foreign keys off, on, or first off and then on, as the class comment describes. */
    private byte[] recordStatements(MigrationCode code) throws Exception {
        if (!database.enforcesForeignKeys) {
            return database.evaluateAlone(this, connection -> run(code, connection));
        }
        boolean isFirst = !MigrationHistory.hasApplicationTables(database.link);
        boolean mayCascade = code instanceof Script script && script.allowsForeignKeys;
        boolean mustCascade = mayCascade && ((Script) code).turnsForeignKeysOn;
        if (!mustCascade) {
            byte[] statements = database.evaluateAlone(this, connection -> runAndCheck(code, connection));
            if (violating.isEmpty() || isFirst) { // like an import, a dump may bring violations with it
                return statements;
            }
        }
        if (!mayCascade) {
            throw new SQLException("It violates a foreign key of " + violating + ". Delete those rows too, because"
                    + " deletions cascade only in a script that leaves foreign keys on, and drops or renames no table");
        }
        try {
            return database.evaluate(this, connection -> run(code, connection));
        } finally {
            database.rollBack();
        }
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
            try (PreparedStatement check =
                    link.connection.prepareStatement("SELECT count(*) FROM pragma_foreign_key_check(?)")) {
                check.setString(1, table);
                counts.put(table, check.executeQuery().getLong(1));
            } catch (SQLException e) {
                // SQLite cannot check a key whose parent columns are not unique. A later migration may correct that.
                if (Fault.of(e) != Fault.DATA) {
                    throw link.links.failure(e);
                }
            }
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
