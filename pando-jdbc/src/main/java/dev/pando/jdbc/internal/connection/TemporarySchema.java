package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.jdbc.StatementPool;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.core.DB;

/** Lists, copies and drops the application's temporary objects on one SQLite connection. */
record TemporarySchema(StatementPool pool, Backend backend) {
    private static final String OBJECTS = "SELECT type, name, tbl_name, sql FROM sqlite_temp_schema WHERE sql NOT NULL"
            + " AND name NOT GLOB 'sqlite_*' AND name NOT GLOB 'pando_key_*' ORDER BY rowid";
    private static final String KIND = "SELECT type, wr FROM pragma_table_list WHERE schema = 'temp' AND name = ?";
    private static final String COLUMNS = "SELECT name, hidden FROM pragma_table_xinfo(?, 'temp')";
    private static final String NAMED =
            "SELECT 1 FROM (SELECT name, type FROM main.sqlite_schema UNION ALL SELECT name, type"
                    + " FROM sqlite_temp_schema) WHERE type IN ('table', 'view') AND name = ? COLLATE NOCASE";
    private static final String PARENTS = "SELECT s.name FROM pragma_foreign_key_list(?, 'temp') k"
            + " JOIN sqlite_temp_schema s ON s.name = k.\"table\" COLLATE NOCASE";
    private static final String ORPHAN = "SELECT 1 FROM pragma_foreign_key_check(?, 'temp') LIMIT 1";
    private static final List<String> ROW_ID_NAMES = List.of("_rowid_", "rowid", "oid");

    /**
     * A temporary table, index, view or trigger.
     *
     * @param table the table of an index or a trigger; otherwise the name
     * @param sql the definition as SQLite stores it, which lacks the word {@code TEMP}
     */
    record Definition(String type, String name, String table, String sql) {
        boolean hasAutoincrement() {
            return isTableWith("AUTOINCREMENT");
        }

        private boolean isTableWith(String keyword) {
            return isTable() && SqlText.statements(sql).getFirst().contains(keyword);
        }

        boolean isTrigger() {
            return type.equals("trigger");
        }

        private boolean isTable() {
            return type.equals("table");
        }

        /** Returns whether a copy of this trigger would belong to a later object instead of the database's table. */
        private boolean wouldMoveTo(Definition later) {
            boolean hidesTable = (later.isTable() || later.type.equals("view")) && later.name.equalsIgnoreCase(table);
            if (!hidesTable) {
                return false;
            }
            List<String> tokens = SqlText.statements(sql).getFirst();
            return !tokens.get(tokens.indexOf("ON") + 2).equals(".");
        }

        private String creation() {
            if (type.equals("index")) {
                return sql; // an index is in the database of its table
            }
            String virtual = "CREATE VIRTUAL TABLE ";
            return sql.startsWith(virtual)
                    ? virtual + "temp." + sql.substring(virtual.length())
                    : "CREATE TEMP" + sql.substring("CREATE".length());
        }
    }

    /** Returns the objects in the order of their creation. */
    List<Definition> definitions() throws SQLException {
        return query(OBJECTS).stream()
                .map(row -> new Definition(textOf(row, 0), textOf(row, 1), textOf(row, 2), textOf(row, 3)))
                .toList();
    }

    /** Throws if {@link #copyTo} would lose a part of an object, or {@link #dropAll} would leave one. */
    void requireMovable() throws SQLException {
        List<Definition> objects = definitions();
        for (int i = 0; i < objects.size(); i++) {
            Definition object = objects.get(i);
            if (object.isTrigger()
                    && objects.subList(i, objects.size()).stream().anyMatch(object::wouldMoveTo)) {
                throw Errors.ambiguousTrigger(object.name, object.table);
            }
            boolean isShadow = object.isTable() && textOf(kindOf(object), 0).equals("shadow");
            if (isShadow || object.hasAutoincrement()) {
                throw Errors.immovable(object.name);
            }
        }
    }

    private List<@Nullable Object> kindOf(Definition table) throws SQLException {
        return query(KIND, table.name).getFirst();
    }

    /** Returns whether the database or the temporary schema has a table or a view of some name. */
    boolean hasTable(String name) throws SQLException {
        return !query(NAMED, name).isEmpty();
    }

    /** Throws if a table whose foreign keys may be deferred has a row without a parent. */
    void checkDeferred(boolean defersAll) throws SQLException {
        for (Definition object : definitions()) {
            boolean mayDefer = object.isTableWith(defersAll ? "REFERENCES" : "DEFERRED");
            if (mayDefer && !query(ORPHAN, object.name).isEmpty()) {
                throw DB.newSQLException(
                        SQLiteErrorCode.SQLITE_CONSTRAINT_FOREIGNKEY.code, "FOREIGN KEY constraint failed");
            }
        }
    }

    /** Copies all objects apart from the triggers, which the caller {@linkplain #createTrigger creates} afterwards. */
    void copyTo(TemporarySchema target) throws SQLException {
        for (Definition object : definitions()) {
            if (!object.isTrigger()) {
                target.write(object.creation(), List.of());
            }
        }
        for (Definition table : tablesWithParentsFirst()) {
            if (textOf(kindOf(table), 0).equals("table")) {
                copyRows(table, target);
            }
        }
    }

    /** Omits a trigger whose table another connection has dropped or renamed. SQLite ignores such a trigger too. */
    void createTrigger(Definition trigger) throws SQLException {
        if (hasTable(trigger.table)) {
            write(trigger.creation(), List.of());
        }
    }

    /** Returns the tables in an order that their foreign keys allow, unless those form a cycle. */
    private List<Definition> tablesWithParentsFirst() throws SQLException {
        Map<String, Definition> unvisited = new LinkedHashMap<>();
        definitions().stream().filter(Definition::isTable).forEach(table -> unvisited.put(table.name, table));
        List<Definition> ordered = new ArrayList<>();
        for (String name : List.copyOf(unvisited.keySet())) {
            addAfterParents(name, unvisited, ordered);
        }
        return ordered;
    }

    private void addAfterParents(String name, Map<String, Definition> unvisited, List<Definition> ordered)
            throws SQLException {
        Definition table = unvisited.remove(name);
        if (table == null) {
            return;
        }
        for (List<@Nullable Object> parent : query(PARENTS, name)) {
            addAfterParents(textOf(parent, 0), unvisited, ordered);
        }
        ordered.add(table);
    }

    private void copyRows(Definition table, TemporarySchema target) throws SQLException {
        List<String> columns = storedColumnsOf(table);
        String name = "temp." + SqlText.quote(table.name);
        String insert = "INSERT INTO " + name + " (" + String.join(", ", columns) + ") VALUES ("
                + String.join(", ", Collections.nCopies(columns.size(), "?")) + ")";
        Compiled select = backend.compile(pool, "SELECT " + String.join(", ", columns) + " FROM " + name);
        try {
            ResultSet rows = backend.read(() -> select.open(List.of(), 0));
            while (backend.read(rows::next)) {
                List<@Nullable Object> row = backend.read(() -> Rows.currentRowOf(rows));
                if (row.stream().anyMatch(Rows.StoredText.class::isInstance)) {
                    throw Errors.immovable(table.name);
                }
                target.write(insert, row);
            }
        } catch (SQLiteException e) {
            throw e.getResultCode() == SQLiteErrorCode.SQLITE_CONSTRAINT_FOREIGNKEY ? Errors.immovable(table.name) : e;
        } finally {
            pool.release(select);
        }
    }

    /** Returns the quoted names of a table's row id, if it has one, and of its columns that are not generated. */
    private List<String> storedColumnsOf(Definition table) throws SQLException {
        Set<String> taken = new HashSet<>();
        List<String> stored = new ArrayList<>();
        for (List<@Nullable Object> column : query(COLUMNS, table.name)) {
            String name = textOf(column, 0);
            taken.add(name.toLowerCase(Locale.ROOT));
            if (Objects.equals(column.get(1), 0L)) {
                stored.add(SqlText.quote(name));
            }
        }
        boolean hasRowId = Objects.equals(kindOf(table).get(1), 0L);
        if (hasRowId) {
            ROW_ID_NAMES.stream()
                    .filter(name -> !taken.contains(name))
                    .findFirst()
                    .ifPresent(stored::addFirst);
        }
        return stored;
    }

    /** Drops the triggers first, because a cascade could fire them. An index goes with its table. */
    void dropAll() throws SQLException {
        List<Definition> objects = definitions();
        List<Definition> ordered = new ArrayList<>();
        objects.stream().filter(Definition::isTrigger).forEach(ordered::add);
        objects.stream().filter(object -> object.type.equals("view")).forEach(ordered::add);
        ordered.addAll(tablesWithParentsFirst().reversed());
        for (Definition object : ordered) {
            write("DROP " + object.type + " IF EXISTS temp." + SqlText.quote(object.name), List.of());
        }
    }

    private void write(String sql, List<@Nullable Object> values) throws SQLException {
        Step.Written written =
                Step.writing(sql, values, ResultFile.DIGEST_ONLY, _ -> {}).run(pool, backend);
        written.requireSuccess();
    }

    private List<List<@Nullable Object>> query(String sql, Object... values) throws SQLException {
        Compiled statement = backend.compile(pool, sql);
        try {
            List<@Nullable Object> parameters = new ArrayList<>(List.of(values));
            return backend.read(() -> Objects.requireNonNull(statement.readAll(parameters)))
                    .values();
        } finally {
            pool.release(statement);
        }
    }

    private static String textOf(List<@Nullable Object> row, int column) {
        return String.valueOf(row.get(column));
    }
}
