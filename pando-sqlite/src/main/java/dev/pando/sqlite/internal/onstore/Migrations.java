package dev.pando.sqlite.internal.onstore;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.migration.DeclaredMigration;
import dev.pando.sqlite.internal.migration.MigrationCode;
import dev.pando.sqlite.internal.migration.Script;
import dev.pando.sqlite.internal.sql.SqlRules;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Runs the migrations of an {@code onStore} service, and records them in the table {@code pando_migrations}. That table
 * also has a row for a version that became active without a migration, so that none can be added to it later. Runs on
 * the state machine thread.
 *
 * <p>Below protocol level 5, only a checkpoint rejects an edited migration. On reaching that level, the cluster records
 * the migrations that are then installed, so run {@code pando compact} on each member before that upgrade.
 */
public final class Migrations {
    private static final int NO_SCHEMA = -1;

    private static final String VIOLATIONS = "SELECT count(*) FROM pragma_foreign_key_check";

    /** Whether another application has written the database, and this instance is the first to open it. */
    final boolean isImported;

    private final Writer writer;
    private final NavigableMap<Integer, Step> steps;

    /** The highest recorded version. */
    private int version = NO_SCHEMA;

    /** Covers each recorded version, with the declared checksum of its migration. */
    private int checksum;

    /** Covers only the versions that have a migration, with their checksums in the table. */
    private long stepsChecksum;

    private final RandomGenerator previewRandom = new SplittableRandom(0);

    public record Step(MigrationCode code, long checksum) {
        public static Step of(int version, DeclaredMigration migration) {
            if (!(migration.code() instanceof Script script)) {
                return new Step(migration.code(), DeclaredMigration.CODE);
            }
            for (List<String> statement : SqlText.statements(script.sql)) {
                String objection = Script.isRedundant(statement) ? null : SqlRules.MIGRATION.objectionTo(statement);
                if (objection != null) {
                    throw new IllegalArgumentException(
                            DeclaredMigration.nameOf(version) + " must follow the rules for a handler. " + objection);
                }
            }
            String sql = SqlText.without(script.sql, Script::isRedundant);
            return new Step(connection -> runScript(connection, sql), script.checksum);
        }

        private static void runScript(Connection connection, String sql) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.executeUpdate(sql); // the driver's only method that runs several statements
            }
        }
    }

    Migrations(Writer writer, NavigableMap<Integer, Step> steps) {
        this.writer = writer;
        this.steps = steps;
        Link link = writer.link;
        if (link.count("SELECT count(*) FROM sqlite_schema WHERE name = 'pando_migrations'") > 0) {
            isImported = false;
            load();
            return;
        }
        isImported = link.count("SELECT count(*) FROM sqlite_schema") > 0;
        link.run("CREATE TABLE pando_migrations (version INTEGER PRIMARY KEY, checksum INTEGER NOT NULL)");
        if (isImported) {
            record(0, checksumOf(0));
        }
    }

    private void load() {
        NavigableMap<Integer, Long> recorded = new TreeMap<>();
        writer.link
                .query(
                        "SELECT version, checksum FROM pando_migrations",
                        row -> Map.entry(row.getInt(1), row.getLong(2)))
                .forEach(row -> recorded.put(row.getKey(), row.getValue()));
        recorded.forEach(this::advanceTo);
        steps.headMap(version, true)
                .keySet()
                .forEach(passed -> recorded.putIfAbsent(passed, DeclaredMigration.NO_STEP));
        recorded.forEach((passed, expected) -> {
            if (checksumOf(passed)
                    != Math.max(DeclaredMigration.CODE, expected)) { // code that has run never runs on this file again
                throw new IllegalStateException(DeclaredMigration.nameOf(passed)
                        + " was changed, added or removed, but the database is already at version " + version
                        + ". Undo that edit, and add migration " + (version + 1) + " instead.");
            }
        });
    }

    private long checksumOf(int ofVersion) {
        Step step = steps.get(ofVersion);
        return step == null ? DeclaredMigration.NO_STEP : step.checksum();
    }

    /** Migrates the preview. The log decides a migration's edition, so the migration need succeed in only one. */
    void tryUpTo(int last) {
        for (int due : steps.headMap(last, true).keySet()) {
            try {
                runUpTo(due, Edition.CURRENT, () -> previewRandom);
            } catch (IllegalStateException failure) {
                tryOriginalEdition(due, failure);
            }
        }
    }

    private void tryOriginalEdition(int due, IllegalStateException failure) {
        try {
            runUpTo(due, Edition.ORIGINAL, () -> previewRandom);
        } catch (IllegalStateException e) {
            failure.addSuppressed(e);
            throw failure;
        }
    }

    void runUpTo(int active, Edition edition, Supplier<RandomGenerator> random) {
        if (active <= version) {
            return;
        }
        steps.subMap(version, false, active, true).forEach((due, step) -> {
            boolean isCode = step.checksum() == DeclaredMigration.CODE;
            // Only code could catch the error of a forbidden pragma, so only its outcome depends on the rules.
            SqlRules rules = isCode && edition == Edition.ORIGINAL ? SqlRules.COMMAND : SqlRules.MIGRATION;
            Session session = writer.newSession(rules, edition);
            run(due, step, session, random);
            record(due, isCode ? DeclaredMigration.CODE - session.migrationSql.value() : step.checksum());
        });
        if (version < active) {
            record(active, DeclaredMigration.NO_STEP);
        }
    }

    /** Foreign keys are off, or dropping a table in order to rebuild it would delete the rows that refer to it. */
    private void run(int due, Step step, Session session, Supplier<RandomGenerator> random) {
        Link link = writer.link;
        link.set("foreign_keys = OFF");
        try {
            writer.update(session, random, connection -> {
                long before = link.count(VIOLATIONS); // an imported database may have some
                step.code().run(connection);
                if (link.count(VIOLATIONS) > before) {
                    throw new IllegalStateException(
                            "It violates a foreign key. Deletions do not cascade in a migration.");
                }
                return true;
            });
        } catch (Exception e) {
            throw new IllegalStateException(
                    DeclaredMigration.nameOf(due) + " failed, and changed nothing: " + e.getMessage()
                            + ". If you have edited a deployed migration, undo that. Otherwise deploy a corrected one.",
                    e);
        }
        link.set("foreign_keys = ON");
        link.set("legacy_alter_table = OFF");
    }

    private void record(int reached, long recorded) {
        writer.link.run("INSERT INTO pando_migrations (version, checksum) VALUES (?, ?)", reached, recorded);
        advanceTo(reached, recorded);
    }

    private void advanceTo(int reached, long recorded) {
        version = reached;
        checksum = 31 * (31 * checksum + reached) + (int) checksumOf(reached);
        if (recorded != DeclaredMigration.NO_STEP) {
            stepsChecksum = 31 * (31 * stepsChecksum + reached) + recorded;
        }
    }

    boolean hasSchema() {
        return version != NO_SCHEMA;
    }

    OptionalInt next() {
        Integer next = steps.higherKey(version);
        return next == null ? OptionalInt.empty() : OptionalInt.of(next);
    }

    int last() {
        return steps.lastKey();
    }

    long stepsChecksum() {
        return stepsChecksum;
    }

    int checksum() {
        return checksum;
    }
}
