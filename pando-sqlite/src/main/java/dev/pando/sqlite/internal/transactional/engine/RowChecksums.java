package dev.pando.sqlite.internal.transactional.engine;

import dev.pando.sqlite.internal.changes.RowChecksum;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/**
 * Computes the checksum of a statement's {@link ChangedRows}, by reading those rows after the statement. The Raft log
 * stores checksums, so the algorithm must never change. Runs on the state machine thread.
 *
 * <p>A checksum omits the rows that {@code REPLACE} removes, statistics, and the terms of a full-text index.
 */
final class RowChecksums {
    /** Only the length of a longer value is hashed, so that changing one column never loads a large blob. */
    private static final int MAX_VALUE_BYTES = 1 << 20;

    private static final String COLUMNS = "SELECT name FROM pragma_table_xinfo(?, 'main') ORDER BY cid";
    private static final String NEWEST_TABLE =
            "SELECT name FROM main.sqlite_schema WHERE type = 'table' ORDER BY rowid DESC LIMIT 1";
    private static final List<String> ROW_ID_NAMES = List.of("_rowid_", "rowid", "oid");
    private static final String RTREE_SUFFIX = "_ROWID";
    private static final byte[] NO_BYTES = {};

    private final Link link;
    private final StatementPool pool;
    private final ChangedRows changed;

    /** The query for one row, by table. It is empty if the table's columns hide its row id. */
    private final Map<String, Optional<String>> lookups = new HashMap<>();

    /** The schema that the {@link #lookups} belong to. */
    private @Nullable SchemaFacts schema;

    RowChecksums(Link link, StatementPool pool, ChangedRows changed) {
        this.link = link;
        this.pool = pool;
        this.changed = changed;
    }

    /** Returns the name of the table that was created last, or an empty string if there is none. */
    String newestTable() {
        return link.query(NEWEST_TABLE, row -> row.getString(1)).stream()
                .findFirst()
                .orElse("");
    }

    /**
     * Returns the checksum of a statement that is no insert, update or delete.
     *
     * @param filledTable the table that the statement has created and filled, for which SQLite calls no hook; or null
     */
    RowChecksum ofDefinition(@Nullable String filledTable, SchemaFacts facts) throws SQLException {
        if (filledTable == null) {
            return RowChecksum.OF_NO_ROWS;
        }
        long rows;
        try (Statement statement = link.connection.createStatement()) {
            rows = statement
                    .executeQuery("SELECT count(*) FROM main." + SqlText.quote(filledTable))
                    .getLong(1);
        }
        changed.replaceWith(filledTable, rows, facts);
        return ofChangedRows(facts, Set.of());
    }

    /** @param names the names in the statement */
    @SuppressWarnings("ReferenceEquality") // two schemas can have equal facts
    RowChecksum ofChangedRows(SchemaFacts facts, Set<String> names) throws SQLException {
        if (schema != facts) {
            lookups.clear();
            schema = facts;
        }
        // While a dump fills the shadow tables of an R*Tree, that tree cannot be read.
        boolean isDump = facts.hasVirtualTables()
                && names.stream().anyMatch(name -> RTREE_SUFFIX.equals(facts.shadowSuffixOf(name)));
        long sum = changed.isSampled() ? changed.sumOfHashes() : 0;
        for (Map.Entry<Long, ChangedRows.Key> entry : changed.sample().entrySet()) {
            ChangedRows.Key key = entry.getValue();
            long keyHash = entry.getKey();
            Optional<String> lookup = lookups.computeIfAbsent(key.table(), table -> lookupIn(table, facts));
            boolean isReadable = lookup.isPresent() && !isDump;
            sum += isReadable ? addRow(keyHash, lookup.orElseThrow(), key.values()) : keyHash;
        }
        return new RowChecksum(Long.hashCode(sum), changed.isSampled());
    }

    private Optional<String> lookupIn(String changedTable, SchemaFacts facts) {
        boolean isOfRtree = RTREE_SUFFIX.equals(facts.shadowSuffixOf(changedTable.toUpperCase(Locale.ROOT)));
        String table = changedTable.substring(0, changedTable.length() - (isOfRtree ? RTREE_SUFFIX.length() : 0));
        List<String> columns = link.query(COLUMNS, row -> row.getString(1), table);
        List<String> key = KeyTriggers.keyOf(link, table).stream()
                .map(column -> column.name() + " COLLATE " + column.collation()) // the index needs its own collation
                .toList();
        if (key.isEmpty()) {
            key = ROW_ID_NAMES.stream()
                    .filter(name -> columns.stream().noneMatch(name::equalsIgnoreCase))
                    .limit(1)
                    .toList();
        }
        if (key.isEmpty()) {
            return Optional.empty();
        }
        String values = columns.stream().map(RowChecksums::boundedValueOf).collect(Collectors.joining(", "));
        String condition = String.join(" = ? AND ", key) + " = ?";
        return Optional.of("SELECT " + values + " FROM main." + SqlText.quote(table) + " WHERE " + condition);
    }

    /** SQLite finds the type and the length of a stored value without reading it. */
    private static String boundedValueOf(String column) {
        String bounded =
                "iif(typeof(%1$s) IN ('text', 'blob') AND octet_length(%1$s) > %2$s, octet_length(%1$s), %1$s)";
        return bounded.formatted(SqlText.quote(column), Integer.toString(MAX_VALUE_BYTES));
    }

    /** Adds a row's values to the hash of its key. A deleted row adds nothing. */
    private long addRow(long keyHash, String lookup, List<@Nullable Object> key) throws SQLException {
        Compiled statement = pool.take(lookup);
        try {
            boolean exists = statement.getDatabase().execute(statement, key.toArray());
            return exists ? statement.pointer.safeRunLong((db, row) -> addColumns(keyHash, db, row)) : keyHash;
        } finally {
            pool.release(statement);
        }
    }

    /** Uses sqlite-jdbc's native interface, because the JDBC getters take several times as long. */
    private static long addColumns(long keyHash, DB db, long row) throws SQLException {
        long hash = keyHash;
        int columns = db.column_count(row);
        for (int i = 0; i < columns; i++) {
            int type = db.column_type(row, i);
            hash = switch (type) {
                case Codes.SQLITE_NULL -> Hashes.add(hash, null);
                case Codes.SQLITE_INTEGER -> Hashes.addInteger(hash, db.column_long(row, i));
                case Codes.SQLITE_FLOAT -> Hashes.addReal(hash, db.column_double(row, i));
                default -> Hashes.addBytes(hash, type, Objects.requireNonNullElse(db.column_blob(row, i), NO_BYTES));
            };
        }
        return hash;
    }
}
