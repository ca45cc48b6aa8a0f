package dev.pando.sqlite.internal.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Presents a {@link RowStream} as a result set of sqlite-jdbc (the driver). The current row is bound to the
 * <i>echo</i>, a {@code SELECT ?, ?, ...}, so that the driver's own code converts and describes the values. This class
 * adds what a parameter cannot carry: a text's stored bytes. Binding is slow, so a getter that needs no conversion
 * bypasses the echo. Not thread-safe.
 */
@SuppressWarnings("unchecked") // the driver implements getObject(int, Map) with a raw type
final class BufferedResult extends DeclaredColumns implements Cursor {
    private final StatementPool pool;
    private final Compiled echo;
    private final RowStream rows;

    /** The row that the getters read. As in the driver, the first row can also be read before {@link #next}. */
    private List<@Nullable Object> current;

    /** Whether the echo has the {@link #current} row. */
    private boolean isEchoCurrent;

    /** Whether {@link #next} has returned true. The driver's own count is only an int, and may overflow. */
    private boolean hasBegun;

    BufferedResult(Rows rows, StatementPool pool) throws SQLException {
        this(rows.stream(), pool);
    }

    BufferedResult(RowStream rows, StatementPool pool) throws SQLException {
        List<@Nullable Object> first = rows.next();
        Compiled echo = pool.take(echoOf(rows.columns()));
        super(echo, rows.columns());
        this.rows = rows;
        this.pool = pool;
        this.echo = echo;
        open = true;
        emptyResultSet = first == null;
        current = first == null ? nulls() : first;
    }

    private static String echoOf(List<Rows.Column> columns) {
        StringJoiner sql = new StringJoiner(", ", "SELECT ", "");
        columns.forEach(column -> sql.add("? AS \"" + column.name().replace("\"", "\"\"") + "\""));
        return sql.toString();
    }

    @Override
    public ResultSet rows() throws SQLException {
        if (!isEchoCurrent) {
            echo.restart(parameters());
            isEchoCurrent = true;
        }
        return this;
    }

    @Override
    public @Nullable Object getUnconverted(String getter, Object[] arguments) throws SQLException {
        if (isEchoCurrent) {
            return null;
        }
        if (getter.equals("wasNull")) {
            return current.get(markCol(lastCol)) == null;
        }
        if (arguments.length != 1 || !isPlain(getter)) {
            return null;
        }
        int column = arguments[0] instanceof String name ? findColumn(name) : (Integer) arguments[0];
        Object value = current.get(markCol(column));
        return switch (getter) {
            case "getString" -> value instanceof String ? value : null;
            case "getLong" -> value instanceof Long ? value : null;
            case "getDouble" -> value instanceof Double ? value : null;
            default -> value instanceof Long number && number == number.intValue() ? number.intValue() : null;
        };
    }

    private static boolean isPlain(String getter) {
        return switch (getter) {
            case "getString", "getLong", "getDouble", "getInt" -> true;
            default -> false;
        };
    }

    @Override
    public void close() {
        rows.close();
        pool.release(echo);
    }

    /** Moves past the last row of a result that {@link Compiled#describeEnd} has described, and that had this many. */
    void skipToEnd(int count) {
        row = count;
        pastLastRow = !emptyResultSet && !rows.hasReachedMaxRows();
    }

    /** Like SQLite, the getters return nulls after the last row. */
    private List<@Nullable Object> nulls() {
        return Collections.<@Nullable Object>nCopies(rows.columns().size(), null);
    }

    private List<@Nullable Object> parameters() {
        @Nullable Object[] values = current.toArray();
        for (int i = 0; i < values.length; i++) {
            if (values[i] instanceof Rows.StoredText stored) {
                values[i] = stored.text();
            }
        }
        return Arrays.asList(values);
    }

    @Override
    public boolean next() throws SQLException {
        if (emptyResultSet || pastLastRow) {
            return false;
        }
        lastCol = -1;
        if (hasBegun) {
            List<@Nullable Object> following = rows.next();
            if (following == null) {
                end();
                return false;
            }
            show(following);
        }
        hasBegun = true;
        row++;
        return true;
    }

    private void end() {
        rows.close(); // the application may never close the result
        if (!rows.hasReachedMaxRows()) { // otherwise the driver stays on the last row
            show(nulls());
            pastLastRow = true;
        }
    }

    private void show(List<@Nullable Object> values) {
        current = values;
        isEchoCurrent = false;
    }

    @Override
    public byte @Nullable [] getBytes(int column) throws SQLException {
        Object value = current.get(markCol(column));
        return value instanceof Rows.StoredText stored ? stored.bytes().clone() : super.getBytes(column);
    }

    @Override
    public int findColumn(String name) throws SQLException {
        List<Rows.Column> columns = rows.columns();
        for (int i = 0; i < columns.size(); i++) {
            if (name.equalsIgnoreCase(columns.get(i).name())) {
                return i + 1;
            }
        }
        throw new SQLException("no such column: '" + name + "'");
    }
}
