package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.SqlFunction;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.sql.SqlRules;
import dev.pando.sqlite.internal.sql.SqlText;
import dev.pando.sqlite.internal.transactional.engine.ChangedRows;
import dev.pando.sqlite.internal.transactional.engine.RecordedFunctions;
import dev.pando.sqlite.internal.transactional.engine.SchemaCache;
import dev.pando.sqlite.internal.transactional.engine.SchemaFacts;
import dev.pando.sqlite.internal.transactional.engine.WriteEngine;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.Codes;
import org.sqlite.core.DB;

/**
 * Rejects a write on the leader if its rows would make later writes differ or fail. Runs on the state machine thread.
 *
 * <p>SQLite forbids the clock and the time zone in an index or a generated column, but a replaced function cannot see
 * where it is called. The word {@code now} may even come from a row. So if a write has read either, this class
 * evaluates the schema's calls on the written rows, and sees whether they read it too.
 */
final class RowChecks {
    private static final String DEFINITIONS = "SELECT o.db, t.name, o.sql, o.type = 'index',"
            + " t.sql LIKE '%without%rowid%' OR instr(lower(t.sql), '_rowid_') FROM " + SchemaFacts.OBJECTS + " o JOIN "
            + SchemaFacts.OBJECTS + " t ON t.db = o.db AND t.name = o.tbl_name COLLATE NOCASE AND t.type = 'table'"
            + " WHERE o.rootpage > 0 AND o.sql NOT NULL";
    private static final String NEWEST_COLUMNS =
            "SELECT name FROM pragma_table_info((SELECT name FROM main.sqlite_schema"
                    + " WHERE type = 'table' ORDER BY rowid DESC LIMIT 1), 'main')";
    private static final Pattern HIGH_NUMBERED_COLUMN = Pattern.compile("(?s)(.*):\\d{2,}");

    private final Link link;
    private final RecordedFunctions functions;

    private final ChangedRows changed;

    private List<StoredCall> storedCalls = List.of();

    /** The schema that {@link #storedCalls} belongs to. */
    private @Nullable SchemaFacts schema;

    /** A call of a time function in an index or a generated column. */
    private record StoredCall(String database, String table, boolean hasRowIds, SqlText.Group call) {}

    RowChecks(WriteEngine engine) {
        this.link = engine.link;
        this.functions = engine.functions;
        this.changed = engine.changed;
    }

    /** Throws if the statement that has just run must be undone. */
    void verify(ParsedSql sql, SchemaCache cache) throws SQLException {
        for (ChangedRows.Table table : changed.tables()) {
            if (table.rowIds.getMax() == Long.MAX_VALUE) {
                throw new SQLException(SqlRules.highestRowId(table.name));
            }
        }
        if (!sql.isDml() && sql.names().containsAll(List.of("TABLE", "SELECT"))) {
            verifyColumnNames();
        }
        if (functions.unstableCalls.isEmpty()) {
            return;
        }
        Set<String> suspects = Set.copyOf(functions.unstableCalls);
        for (StoredCall stored : storedCallsOf(cache.facts())) {
            if (!suspects.contains(nameOf(stored.call))) {
                continue;
            }
            LongSummaryStatistics rowIds = rowIdsWrittenTo(stored.table);
            if (!sql.isDml() || !stored.hasRowIds) {
                reevaluate(stored, "");
            } else if (rowIds != null) {
                reevaluate(stored, " WHERE _rowid_ BETWEEN " + rowIds.getMin() + " AND " + rowIds.getMax());
            }
        }
    }

    /** Throws if the statement has set an unsafe option of a full-text index. */
    void verifyOptions(ParsedSql sql, SchemaFacts facts) throws SQLException {
        if (!facts.hasVirtualTables()
                || sql.names().stream()
                        .noneMatch(name -> name.endsWith("_CONFIG") && facts.shadowSuffixOf(name) != null)) {
            return;
        }
        Optional<String> objection = SecureDelete.objectionTo(link);
        if (objection.isPresent()) {
            throw new SQLException(objection.get());
        }
    }

    private @Nullable LongSummaryStatistics rowIdsWrittenTo(String name) {
        return changed.tables().stream()
                .filter(table -> table.name.equals(name) && table.rowIds.getCount() > 0)
                .map(table -> table.rowIds)
                .findAny()
                .orElse(null);
    }

    /** {@code CREATE TABLE AS} renames duplicates of a column from {@code id:1} to {@code id:4}, and then at random. */
    private void verifyColumnNames() throws SQLException {
        List<String> columns = link.query(NEWEST_COLUMNS, row -> row.getString(1));
        for (String column : columns) {
            Matcher numbered = HIGH_NUMBERED_COLUMN.matcher(column);
            if (numbered.matches() && columns.contains(numbered.group(1) + ":4")) {
                throw new SQLException("The new table has more than five columns named " + numbered.group(1)
                        + ", so SQLite would rename them at random. Give each its own name with AS.");
            }
        }
    }

    /** Evaluates a stored call on the rows that match a filter, and throws if it reads the clock or the time zone. */
    private void reevaluate(StoredCall stored, String filter) throws SQLException {
        functions.unstableCalls.clear();
        // Without NOT INDEXED, SQLite would take the result from the index.
        String table = stored.database + "." + SqlText.quote(stored.table) + " NOT INDEXED";
        try (Statement statement = link.connection.createStatement()) {
            statement.execute("SELECT count(" + stored.call.text() + ") FROM " + table + filter);
        }
        if (!functions.unstableCalls.isEmpty()) {
            throw DB.newSQLException(
                    Codes.SQLITE_ERROR,
                    "non-deterministic use of " + nameOf(stored.call) + "() in an index or a generated column of "
                            + stored.table);
        }
    }

    @SuppressWarnings("ReferenceEquality") // two schemas can have equal facts
    private List<StoredCall> storedCallsOf(SchemaFacts current) {
        if (schema != current) {
            storedCalls = link.query(DEFINITIONS, RowChecks::callsIn).stream()
                    .flatMap(List::stream)
                    .toList();
            schema = current;
        }
        return storedCalls;
    }

    private static List<StoredCall> callsIn(ResultSet definition) throws SQLException {
        String database = definition.getString(1);
        String table = definition.getString(2);
        List<SqlText.Group> groups = SqlText.groups(definition.getString(3));
        boolean isIndex = definition.getBoolean(4);
        boolean hasRowIds = !definition.getBoolean(5);
        List<SqlText.Group> candidates = isIndex
                ? groups.subList(1, groups.size()) // the first is the table with the indexed columns
                : groups.stream()
                        .filter(group -> group.name().equals("AS"))
                        .flatMap(group -> SqlText.groups(group.text()).stream())
                        .toList();
        List<StoredCall> calls = new ArrayList<>();
        for (SqlText.Group call : candidates) {
            if (SqlFunction.OF_TIME.contains(nameOf(call))) {
                calls.add(new StoredCall(database, table, hasRowIds, call));
            }
        }
        return calls;
    }

    private static String nameOf(SqlText.Group call) {
        return call.name().toLowerCase(Locale.ROOT);
    }
}
