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
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists, copies and drops the application's temporary objects on one SQLite connection. */
record TemporarySchema(StatementPool pool, Backend backend) {
    private static final String OBJECTS = "SELECT type, name, sql FROM sqlite_temp_schema WHERE sql NOT NULL"
            + " AND name NOT GLOB 'sqlite_*' AND name NOT GLOB 'pando_key_*' ORDER BY rowid";
    private static final String KIND = "SELECT type, wr FROM pragma_table_list WHERE schema = 'temp' AND name = ?";
    private static final String COLUMNS = "SELECT name, hidden FROM pragma_table_xinfo(?, 'temp')";
    private static final List<String> ROW_ID_NAMES = List.of("_rowid_", "rowid", "oid");

    /**
     * A temporary table, index, view or trigger.
     *
     * @param sql the definition as SQLite stores it, which lacks the word {@code TEMP}
     */
    record Definition(String type, String name, String sql) {
        boolean isTrigger() {
            return type.equals("trigger");
        }

        private boolean isTable() {
            return type.equals("table");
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
                .map(row -> new Definition(textOf(row, 0), textOf(row, 1), textOf(row, 2)))
                .toList();
    }

    /** Throws if {@link #copyTo} would lose a part of an object, or {@link #dropAll} would leave one. */
    void requireMovable() throws SQLException {
        for (Definition object : definitions()) {
            boolean counts = SqlText.statements(object.sql).getFirst().contains("AUTOINCREMENT");
            if (object.isTable() && (counts || textOf(kindOf(object), 0).equals("shadow"))) {
                throw Errors.immovable(object.name);
            }
        }
    }

    private List<@Nullable Object> kindOf(Definition table) throws SQLException {
        return query(KIND, table.name).getFirst();
    }

    /** Copies all objects apart from the triggers, which the caller {@linkplain #create creates} afterwards. */
    void copyTo(TemporarySchema target) throws SQLException {
        for (Definition object : definitions()) {
            if (!object.isTrigger()) {
                target.create(object);
            }
            if (object.isTable() && textOf(kindOf(object), 0).equals("table")) {
                copyRows(object, target);
            }
        }
    }

    void create(Definition object) throws SQLException {
        write(object.creation(), List.of());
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

    /** Drops the triggers first, because a cascade could fire them. */
    void dropAll() throws SQLException {
        List<Definition> objects = definitions().reversed();
        List<Definition> ordered = Stream.concat(
                        objects.stream().filter(Definition::isTrigger),
                        objects.stream().filter(object -> !object.isTrigger()))
                .toList();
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
