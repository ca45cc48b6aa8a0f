package dev.pando.jdbc;

import java.sql.BatchUpdateException;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import org.sqlite.SQLiteException;

/** Describes what an application can see of a call, as text that two drivers can be compared by. */
final class Outcomes {
    private Outcomes() {}

    /** Returns a call's result or its error. */
    static String of(Callable<String> call) {
        try {
            return call.call();
        } catch (SQLException e) {
            return ofError(e);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Leaves out the SQLState, which sqlite-jdbc does not have. */
    private static String ofError(SQLException error) {
        String kind = switch (error) {
            case SQLiteException sqlite ->
                "SQLiteException " + sqlite.getResultCode().name();
            case BatchUpdateException batch -> "BatchUpdateException " + Arrays.toString(batch.getUpdateCounts());
            default -> error.getClass().getName();
        };
        return kind + " " + error.getErrorCode() + " " + messageOf(error);
    }

    /** Pando's driver adds an explanation to SQLite's message about a lock. */
    private static String messageOf(SQLException error) {
        return error.getMessage().toLowerCase(Locale.ROOT).replaceFirst("(\\(database is locked\\)).*", "$1");
    }

    /** sqlite-jdbc takes a column's type from the current row, so this is called before the rows are read. */
    static String ofColumns(ResultSetMetaData columns) throws SQLException {
        StringJoiner text = new StringJoiner(", ", "(", ")");
        for (int i = 1; i <= columns.getColumnCount(); i++) {
            List<Object> facts = Arrays.asList(
                    columns.getColumnLabel(i),
                    columns.getColumnName(i),
                    columns.getTableName(i),
                    columns.getColumnTypeName(i),
                    columns.getColumnType(i),
                    columns.getPrecision(i),
                    columns.getScale(i),
                    columns.isNullable(i),
                    columns.isAutoIncrement(i));
            text.add(facts.toString());
        }
        return text.toString();
    }

    static String ofResult(ResultSet result) throws SQLException {
        try (result) {
            return ofColumns(result.getMetaData()) + " " + Sql.text(result);
        }
    }
}
