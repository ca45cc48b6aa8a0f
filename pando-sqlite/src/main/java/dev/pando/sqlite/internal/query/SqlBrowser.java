package dev.pando.sqlite.internal.query;

import dev.pando.service.store.Browse;
import dev.pando.service.store.RowPage;
import dev.pando.sqlite.internal.connection.Fault;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.sql.SqlRules;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteLimits;

/**
 * Runs one browse request on a read-only connection, which is closed afterwards. Runs on a query thread.
 *
 * <p>SQLite cannot stop inside one function call, so {@code instr} or {@code replace} on a huge value can exceed the
 * timeout. The member cannot close until that call has ended.
 */
final class SqlBrowser {
    private static final int STEPS_PER_CHECK = 100;

    /** Bounds the memory of one value in a table's rows. */
    private static final int MAX_STORED_VALUE_BYTES = 16 << 20;

    // SQLite holds all values of a row at once, and cannot stop within a function. These limits bound both.
    private static final int MAX_SQL_VALUE_BYTES = 1 << 20;
    private static final int MAX_SQL_COLUMNS = 200;
    private static final int MAX_PATTERN_BYTES = 200;
    private static final int MAX_STATEMENT_CHARS = 10_000;

    private final Link link;
    private final long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Browse.TIMEOUT_SECONDS);

    SqlBrowser(Link link) {
        this.link = link;
    }

    RowPage browse(Browse request) {
        try {
            confine();
            return switch (request.kind()) {
                case TABLES -> query(SchemaQueries.TABLES, request);
                case ROWS -> rowsOf(request);
                case SQL -> runStatement(request);
                case FILE -> throw Browse.noFile();
            };
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private RowPage runStatement(Browse request) throws SQLException {
        String sql = onlyQueryIn(request.text());
        link.execute("SELECT count(*) FROM sqlite_schema"); // loads the schema, which may exceed the limits
        link.connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, MAX_SQL_VALUE_BYTES);
        link.connection.setLimit(SQLiteLimits.SQLITE_LIMIT_COLUMN, MAX_SQL_COLUMNS);
        link.connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LIKE_PATTERN_LENGTH, MAX_PATTERN_BYTES);
        return query(sql, request);
    }

    private void confine() throws SQLException {
        link.set("query_only = ON");
        link.connection.setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, 0);
        link.connection.setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, MAX_STORED_VALUE_BYTES);
        link.interruptWhen(STEPS_PER_CHECK, this::isOverdue);
    }

    private boolean isOverdue() {
        return System.nanoTime() - deadlineNanos > 0;
    }

    private RowPage rowsOf(Browse request) throws SQLException {
        List<String> tables = link.query(SchemaQueries.TABLES, row -> row.getString(1));
        String table = tables.stream()
                .filter(request.text()::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "The service has no such table. Its tables: " + String.join(", ", tables) + "."));
        return new TableRows(link, request, table).read();
    }

    /** The connection rejects writes by itself. This check also keeps out settings, and the driver's own commands. */
    private static String onlyQueryIn(String sql) {
        if (sql.length() > MAX_STATEMENT_CHARS) {
            throw new IllegalArgumentException("The SQL may have at most " + MAX_STATEMENT_CHARS + " characters.");
        }
        List<SqlText.Part> parts = SqlText.parts(sql);
        if (parts.size() != 1) {
            throw new IllegalArgumentException("Give exactly one SQL statement, instead of " + parts.size() + ".");
        }
        List<String> tokens = parts.get(0).tokens();
        boolean isKnown =
                List.of("SELECT", "VALUES", "WITH", "EXPLAIN", "PRAGMA").contains(tokens.get(0));
        if (!isKnown || SqlRules.QUERY.objectionTo(tokens) != null) {
            throw onlyReads();
        }
        return parts.get(0).text();
    }

    private static IllegalArgumentException onlyReads() {
        return new IllegalArgumentException(
                "The SQL must be a query, such as SELECT, or a PRAGMA that describes a table."
                        + " Only the service's commands can change its data.");
    }

    private RowPage query(String sql, Browse request) throws SQLException {
        long offset = request.offset();
        try (PreparedStatement statement = link.connection.prepareStatement(sql)) {
            boolean hasResult = statement.execute();
            if (!hasResult) {
                throw onlyReads();
            }
            return pageOf(statement.getResultSet(), offset, request.limit(), request.wholeValues());
        }
    }

    /** Skips {@code offset} rows, and reads a page of those that follow. */
    static RowPage pageOf(ResultSet rows, long offset, int limit, boolean hasWholeValues) throws SQLException {
        int columns = rows.getMetaData().getColumnCount();
        RowPage page = new RowPage(labelsOf(rows, columns), limit, hasWholeValues);
        for (long number = 0; rows.next(); number++) {
            if (page.isFull()) {
                page.next(null);
                break;
            }
            if (number >= offset) {
                addRow(rows, columns, page);
            }
        }
        return page;
    }

    static List<String> labelsOf(ResultSet rows, int columns) throws SQLException {
        List<String> labels = new ArrayList<>();
        for (int column = 1; column <= columns; column++) {
            labels.add(rows.getMetaData().getColumnLabel(column));
        }
        return labels;
    }

    static void addRow(ResultSet rows, int columns, RowPage page) throws SQLException {
        page.beginRow();
        for (int column = 1; column <= columns; column++) {
            page.addCell(rows.getObject(column));
        }
    }

    /**
     * Returns the exception for an error. Any error but corruption fails only this request, because the statement
     * itself can exhaust memory or temporary space.
     */
    private RuntimeException failure(SQLException error) {
        if (Fault.of(error) == Fault.CORRUPTION) {
            return link.links.failure(error);
        }
        if (isOverdue()) {
            return new IllegalArgumentException(
                    "The SQL ran for more than " + Browse.TIMEOUT_SECONDS
                            + " s, and was stopped. Narrow it, or run it on a restored backup.",
                    error);
        }
        boolean isWrite = error.getErrorCode() == SQLiteErrorCode.SQLITE_READONLY.code;
        return isWrite ? onlyReads() : new IllegalArgumentException(String.valueOf(error.getMessage()), error);
    }
}
