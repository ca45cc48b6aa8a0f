package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.sql.ShadowTables;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a schema may contain, so that a write pays only for the precautions that it needs. A false positive costs time,
 * and is the same on every member.
 *
 * @param hasOrFail whether a constraint or trigger may fail a statement and keep its earlier rows
 * @param hasStaleStatistics whether there are statistics of a table or an index that no longer exists
 * @param virtualTables the suffixes of their shadow tables, by their names in upper case
 */
public record SchemaFacts(
        boolean hasDeferredKeys,
        boolean readsLastRowId,
        boolean readsChanges,
        boolean hasOrFail,
        boolean hasStatistics,
        boolean hasTemporaryObjects,
        boolean hasTriggers,
        boolean hasStaleStatistics,
        Map<String, Set<String>> virtualTables) {
    public static final String OBJECTS =
            "(SELECT 'main' AS db, * FROM main.sqlite_schema UNION ALL SELECT 'temp', * FROM sqlite_temp_schema)";

    private static final String FLAGS = String.format(Locale.ROOT, """
            SELECT max(sql LIKE '%%deferred%%') AS has_deferred_keys,
                max(sql LIKE '%%last_insert_rowid%%') AS reads_last_row_id,
                max(sql LIKE '%%changes%%(%%') AS reads_changes,
                max(sql LIKE '%%fail%%') AS has_or_fail,
                max(name GLOB 'sqlite_stat*') AS has_statistics,
                max(db = 'temp' AND name NOT GLOB '%1$s*') AS has_temporary_objects,
                max(type = 'trigger' AND name NOT GLOB '%1$s*') AS has_triggers
            FROM %2$s""", KeyTriggers.PREFIX, OBJECTS);

    private static final String VIRTUAL_TABLES =
            "SELECT name, sql FROM " + OBJECTS + " WHERE type = 'table' AND rootpage = 0";

    private static final String STATISTICS_TABLES =
            "SELECT count(*) FROM main.sqlite_schema WHERE name = 'sqlite_stat1'";
    private static final String STALE_STATISTICS = "SELECT count(*) FROM main.sqlite_stat1"
            + " WHERE tbl NOT IN (SELECT name FROM main.sqlite_schema) OR idx NOT IN (SELECT name FROM main.sqlite_schema)";

    static SchemaFacts read(Link link) {
        Map<String, Set<String>> virtual = new HashMap<>();
        link.query(VIRTUAL_TABLES, row -> Map.entry(row.getString(1), row.getString(2)))
                .forEach(table -> virtual.put(
                        table.getKey().toUpperCase(Locale.ROOT), ShadowTables.suffixesOf(table.getValue())));
        boolean isStale = link.count(STATISTICS_TABLES) > 0 && link.count(STALE_STATISTICS) > 0;
        Link.Row<SchemaFacts> facts = row -> new SchemaFacts(
                row.getBoolean("has_deferred_keys"),
                row.getBoolean("reads_last_row_id"),
                row.getBoolean("reads_changes"),
                row.getBoolean("has_or_fail"),
                row.getBoolean("has_statistics"),
                row.getBoolean("has_temporary_objects"),
                row.getBoolean("has_triggers"),
                isStale,
                virtual);
        return link.query(FLAGS, facts).get(0);
    }

    public boolean hasVirtualTables() {
        return !virtualTables.isEmpty();
    }

    /** Returns the suffix of a shadow table's name in upper case, and null for any other name. */
    public @Nullable String shadowSuffixOf(String name) {
        for (Map.Entry<String, Set<String>> virtual : virtualTables.entrySet()) {
            String table = virtual.getKey();
            if (name.startsWith(table) && virtual.getValue().contains(name.substring(table.length()))) {
                return name.substring(table.length());
            }
        }
        return null;
    }

    /** Returns whether SQLite keeps the rows of a table in memory, and does not notice when SQL changes them. */
    boolean isCachedTable(String name) {
        return shadowSuffixOf(name) != null || name.startsWith("SQLITE_STAT");
    }
}
