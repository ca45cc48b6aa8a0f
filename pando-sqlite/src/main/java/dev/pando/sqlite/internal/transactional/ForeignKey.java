package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/**
 * A foreign key, and how the schema's triggers and constraints may change its parent table. State machine thread only.
 *
 * @param from the child's columns
 * @param to the parent's columns
 * @param mayBeReplaced whether a constraint or a trigger may replace a row of the parent
 * @param mayBeReassigned whether a trigger may change the key of a row of the parent
 */
record ForeignKey(
        String child,
        String parent,
        List<String> from,
        List<String> to,
        boolean actsOnDelete,
        boolean actsOnUpdate,
        boolean mayBeReplaced,
        boolean mayBeReassigned) {
    private static final String COLUMNS = """
            SELECT t.name, k.id, k."table", k."from", coalesce(k."to",
                (SELECT name FROM pragma_table_info(k."table", 'main') WHERE pk = k.seq + 1), 'rowid'), k.on_delete, k.on_update
            FROM main.sqlite_schema t, pragma_foreign_key_list(t.name, 'main') k
            WHERE t.type = 'table' AND t.rootpage > 0 ORDER BY t.name, k.id, k.seq""";
    private static final String WRITERS =
            "SELECT sql FROM main.sqlite_schema WHERE (type = 'table' AND name = ?1 COLLATE NOCASE)"
                    + " OR (type = 'trigger' AND instr(lower(sql), lower(?1)))";
    private static final Set<String> WITHOUT_ACTION = Set.of("NO ACTION", "RESTRICT");
    private static final Set<String> ROW_ID_NAMES = Set.of("ROWID", "_ROWID_", "OID");

    private record Column(
            String child, int id, String parent, String from, String to, String onDelete, String onUpdate) {}

    static List<ForeignKey> allIn(Link link) {
        Map<List<Object>, List<Column>> byKey = new LinkedHashMap<>();
        for (Column column : link.query(COLUMNS, ForeignKey::columnIn)) {
            byKey.computeIfAbsent(List.of(column.child, column.id), key -> new ArrayList<>())
                    .add(column);
        }
        return byKey.values().stream().map(columns -> of(columns, link)).toList();
    }

    private static Column columnIn(ResultSet row) throws SQLException {
        return new Column(
                row.getString(1),
                row.getInt(2),
                row.getString(3),
                row.getString(4),
                row.getString(5),
                row.getString(6),
                row.getString(7));
    }

    private static ForeignKey of(List<Column> columns, Link link) {
        Column first = columns.get(0);
        List<String> to = columns.stream().map(Column::to).toList();
        List<List<String>> writers = link.query(WRITERS, row -> tokensOf(row.getString(1)), first.parent);
        return new ForeignKey(
                first.child,
                first.parent,
                columns.stream().map(Column::from).toList(),
                to,
                !WITHOUT_ACTION.contains(first.onDelete),
                !WITHOUT_ACTION.contains(first.onUpdate),
                writers.stream().anyMatch(ForeignKey::replaces),
                writers.stream().anyMatch(tokens -> assigns(tokens, to)));
    }

    static List<String> tokensOf(String sql) {
        return SqlText.statements(sql).stream().flatMap(List::stream).toList();
    }

    /** Returns whether a statement may replace a row of the parent. */
    boolean isReplacedBy(List<String> tokens) {
        return mayBeReplaced || replaces(tokens);
    }

    /** Returns whether a statement may change the key of a row of the parent. */
    boolean isReassignedBy(List<String> tokens) {
        return mayBeReassigned || assigns(tokens, to);
    }

    /** Returns whether the tokens contain the keyword {@code REPLACE}, as opposed to a call of {@code replace()}. */
    private static boolean replaces(List<String> tokens) {
        for (int i = 0; i < tokens.size(); i++) {
            boolean isCall = i + 1 < tokens.size() && tokens.get(i + 1).equals("(");
            if (tokens.get(i).equals("REPLACE") && !isCall) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether one of the columns, or the row id, may be the target of a {@code SET}, alone or in a list. */
    private static boolean assigns(List<String> tokens, List<String> columns) {
        int set = tokens.indexOf("SET");
        for (int i = set + 1; set >= 0 && i + 1 < tokens.size(); i++) {
            String name = SqlText.nameOf(tokens.get(i).replace('\'', '"'));
            boolean isKey = ROW_ID_NAMES.contains(name) || columns.stream().anyMatch(name::equalsIgnoreCase);
            boolean isTarget = List.of("SET", ",", "(").contains(tokens.get(i - 1))
                    && List.of("=", ",", ")").contains(tokens.get(i + 1));
            if (isKey && isTarget) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a child refers to a parent in the range of row ids, or to any parent if the range is empty. */
    boolean hasChildOf(LongSummaryStatistics rowIds, Link link) {
        StringJoiner condition = new StringJoiner(" AND ");
        for (int i = 0; i < from.size(); i++) {
            condition.add("p." + SqlText.quote(to.get(i)) + " = c." + SqlText.quote(from.get(i)));
        }
        if (rowIds.getCount() > 0) {
            condition.add("p._rowid_ BETWEEN " + rowIds.getMin() + " AND " + rowIds.getMax());
        }
        String tables = "main." + SqlText.quote(parent) + " p, main." + SqlText.quote(child) + " c";
        try (Statement statement = link.connection.createStatement()) {
            return statement
                    .executeQuery("SELECT 1 FROM " + tables + " WHERE " + condition + " LIMIT 1")
                    .next();
        } catch (SQLException e) {
            if (Fault.of(e) != Fault.DATA) {
                throw link.links.failure(e);
            }
            return true; // the key is invalid, so SQLite would have rejected the statement
        }
    }
}
