package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.migration.DeclaredMigration;
import dev.pando.sqlite.internal.migration.Script;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The migrations that a transactional service has applied, in the table {@code pando_migrations}. Runs on the state
 * machine thread.
 *
 * <p>A file's version is its position in the folder, so adding or removing one file shifts the others. The history
 * notices that. It recognizes a migration by its file or by its checksum, so either one may change.
 */
final class MigrationHistory {
    private final Link link;
    private final NavigableMap<Integer, Row> rows = new TreeMap<>();

    /** Whether a new database still lacks some of its first migrations. Persisted in the last row. */
    private boolean isInitializing;

    record Row(int version, long checksum, String file) {
        static Row of(int version, DeclaredMigration migration) {
            return new Row(version, migration.checksum(), migration.file());
        }
    }

    /** Loads the table, after creating it or converting the one that {@link Migrations} has written. */
    MigrationHistory(Link link) {
        this.link = link;
        if (!existsIn(link)) {
            link.run("CREATE TABLE IF NOT EXISTS pando_migrations"
                    + " (version INTEGER PRIMARY KEY, checksum INTEGER NOT NULL)");
            link.run("DELETE FROM pando_migrations WHERE checksum = ?", DeclaredMigration.NO_STEP);
            link.run("ALTER TABLE pando_migrations ADD COLUMN file TEXT NOT NULL DEFAULT ''");
            link.run("ALTER TABLE pando_migrations ADD COLUMN initializing INTEGER NOT NULL DEFAULT 0");
        }
        String select = "SELECT version, checksum, file FROM pando_migrations";
        for (Row stored : link.query(select, row -> new Row(row.getInt(1), row.getLong(2), row.getString(3)))) {
            rows.put(stored.version, stored);
        }
        if (rows.isEmpty()) {
            isInitializing = !hasApplicationTables(link); // a command may have created some after a failed migration
        } else {
            isInitializing = link.count("SELECT initializing FROM pando_migrations ORDER BY version DESC LIMIT 1") != 0;
        }
    }

    static boolean existsIn(Link link) {
        return link.count("SELECT count(*) FROM pragma_table_info('pando_migrations') WHERE name = 'file'") > 0;
    }

    static boolean hasApplicationTables(Link link) {
        return link.count("SELECT count(*) FROM sqlite_schema WHERE tbl_name NOT GLOB 'pando_*'") > 0;
    }

    /** Returns the version of the last migration, or -1 if there is none. */
    int last() {
        return rows.isEmpty() ? -1 : rows.lastKey();
    }

    boolean isInitializing() {
        return isInitializing;
    }

    void endInitializing() {
        if (isInitializing) {
            link.run("UPDATE pando_migrations SET initializing = 0");
            isInitializing = false;
        }
    }

    void add(Row row, boolean hasSuccessor) {
        isInitializing &= hasSuccessor;
        link.run(
                "INSERT INTO pando_migrations VALUES (?, ?, ?, ?)",
                row.version,
                row.checksum,
                row.file,
                isInitializing);
        rows.put(row.version, row);
    }

    void replaceWith(Map<Integer, DeclaredMigration> applied) {
        link.run("DELETE FROM pando_migrations");
        rows.clear();
        applied.forEach((version, migration) -> add(Row.of(version, migration), /* hasSuccessor= */ false));
    }

    /** Returns the first declared migration that was not applied. If it is not above {@link #last}, it must not run. */
    OptionalInt firstMissing(NavigableMap<Integer, DeclaredMigration> declared) {
        return declared.entrySet().stream()
                .filter(entry -> !isApplied(Row.of(entry.getKey(), entry.getValue()), declared))
                .mapToInt(Map.Entry::getKey)
                .findFirst();
    }

    /**
     * Returns whether the row with a migration's version records that migration. It does if the checksums are equal. It
     * also does if the file was only edited: the name is the same, and neither checksum belongs to another version.
     */
    private boolean isApplied(Row wanted, NavigableMap<Integer, DeclaredMigration> declared) {
        Row applied = rows.get(wanted.version);
        if (applied == null) {
            return false;
        }
        if (applied.checksum == wanted.checksum) {
            return true;
        }
        // Names such as 2.sql stay the same when scripts are renumbered.
        boolean hasMoved = Script.identifies(applied.checksum)
                && declared.entrySet().stream()
                        .anyMatch(other -> other.getValue().checksum() == applied.checksum
                                && !hasRow(other.getKey(), applied.checksum));
        boolean isAnother = Script.identifies(wanted.checksum)
                && rows.values().stream().anyMatch(other -> other.checksum == wanted.checksum);
        return applied.file.equals(wanted.file) && !hasMoved && !isAnother;
    }

    private boolean hasRow(int version, long checksum) {
        Row row = rows.get(version);
        return row != null && row.checksum == checksum;
    }

    /** Describes what was applied as a version. */
    String describe(int version) {
        Row row = rows.get(version);
        if (row == null) {
            return "no migration";
        }
        return row.file.isEmpty() ? "another migration" : "the original " + row.file;
    }
}
