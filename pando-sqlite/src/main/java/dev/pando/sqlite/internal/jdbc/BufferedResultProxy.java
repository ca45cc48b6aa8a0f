package dev.pando.sqlite.internal.jdbc;

import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A result that was read to its end, because SQLite sets no savepoint while a write is open. The current row is bound
 * to a {@code SELECT} of parameters, so that the driver's own getters convert its values.
 */
final class BufferedResultProxy extends ResultProxy {
    private final Rows rows;
    private final Compiled echo;

    /** The number of the current row, from 1. As in the driver, the first row can also be read at 0. */
    private int position;

    private BufferedResultProxy(Connections connections, @Nullable StatementProxy statement, Rows rows, Compiled echo)
            throws SQLException {
        super(connections, statement, Cursor.of(echo.open(rowAt(rows, 1), 0), connections.backend));
        this.rows = rows;
        this.echo = echo;
    }

    static ResultProxy of(Connections connections, @Nullable StatementProxy statement, Rows rows) throws SQLException {
        StringJoiner sql = new StringJoiner(", ", "SELECT ", "");
        rows.columns().forEach(column -> sql.add("? AS \"" + column.name().replace("\"", "\"\"") + "\""));
        return new BufferedResultProxy(connections, statement, rows, connections.pool.take(sql.toString()));
    }

    private static List<@Nullable Object> rowAt(Rows rows, int position) {
        boolean exists = position <= rows.values().size();
        return exists
                ? rows.values().get(position - 1)
                : Collections.<@Nullable Object>nCopies(rows.columns().size(), null);
    }

    @Override
    @Nullable Object call(Method method, Object[] arguments) throws SQLException {
        int size = rows.values().size();
        return switch (method.getName()) {
            case "getRow" -> Math.min(position, size);
            case "isBeforeFirst" -> size > 0 && position == 0;
            case "isFirst" -> size > 0 && position == 1;
            case "isAfterLast" -> size > 0 && position > size;
            default -> super.call(method, arguments);
        };
    }

    @Override
    boolean next() throws SQLException {
        position = Math.min(position, rows.values().size()) + 1;
        if (position > 1) {
            echo.open(rowAt(rows, position), 0);
        }
        return position <= rows.values().size();
    }

    @Override
    @Nullable Object describe(Method method, Object[] arguments) throws SQLException {
        Object ofValue = super.describe(method, arguments); // also checks the column's number
        if (arguments.length == 0) {
            return ofValue;
        }
        int index = (Integer) arguments[0] - 1;
        return switch (method.getName()) {
            case "getTableName" -> rows.columns().get(index).table();
            case "getColumnType" -> rows.columns().get(index).type();
            case "getColumnTypeName" -> rows.columns().get(index).typeName();
            case "getPrecision" -> rows.columns().get(index).precision();
            case "getScale" -> rows.columns().get(index).scale();
            default -> ofValue;
        };
    }

    @Override
    void release() {
        connections.pool.release(echo);
    }
}
