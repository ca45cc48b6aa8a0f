package dev.pando.sqlite.internal.jdbc;

import dev.pando.OverloadedException;
import dev.pando.internal.limit.CallMemory;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** A result on the heap. Each value has one of SQLite's five types. */
public record Rows(List<Column> columns, List<List<@Nullable Object>> values) {
    private static final String REMEDY =
            "The whole result is held at once. Return fewer rows or columns, or iterate over a SELECT instead. With Pando's"
                    + " driver, run that SELECT before the transaction's first write.";

    // Estimates of the objects around the content.
    private static final int ROW_BYTES = 48;
    private static final int NUMBER_BYTES = 24;
    private static final int TEXT_BYTES = 48;

    /** The metadata that does not follow from a column's values. */
    public record Column(String name, String table, int type, String typeName, int precision, int scale) {
        public static Column ofInteger(String name) {
            return new Column(name, "", java.sql.Types.INTEGER, "INTEGER", 0, 0);
        }
    }

    static Rows ofGeneratedKey(@Nullable Long key) {
        Column column = Column.ofInteger("last_insert_rowid()");
        return new Rows(
                List.of(column), key == null ? List.of() : List.of(Collections.<@Nullable Object>singletonList(key)));
    }

    /** @throws SQLException with the code {@code SQLITE_TOOBIG} if the rows do not fit the budget */
    static Rows read(ResultSet result, CallMemory memory) throws SQLException {
        try (CallMemory.Share share = memory.open(REMEDY)) {
            return read(result, share);
        } catch (IllegalStateException | OverloadedException e) { // only an SQLException undoes the statement
            throw new SQLiteException(e.getMessage(), SQLiteErrorCode.SQLITE_TOOBIG);
        }
    }

    private static Rows read(ResultSet result, CallMemory.Share share) throws SQLException {
        ResultSetMetaData metadata = result.getMetaData();
        List<Column> columns = new ArrayList<>();
        for (int i = 1; i <= metadata.getColumnCount(); i++) {
            columns.add(new Column(
                    metadata.getColumnName(i),
                    metadata.getTableName(i),
                    metadata.getColumnType(i),
                    metadata.getColumnTypeName(i),
                    sizeOf(metadata::getPrecision, i),
                    sizeOf(metadata::getScale, i)));
        }
        List<List<@Nullable Object>> values = new ArrayList<>();
        long heldBytes = 0;
        while (result.next()) {
            List<@Nullable Object> row = new ArrayList<>(columns.size());
            for (int i = 1; i <= columns.size(); i++) {
                row.add(result.getObject(i));
            }
            values.add(row);
            long bytes = bytesOf(row);
            heldBytes += bytes;
            share.hold(heldBytes);
            share.allocated(bytes);
        }
        return new Rows(columns, values);
    }

    private interface Size {
        int of(int column) throws SQLException;
    }

    /** The driver parses the declared type, and fails on one such as {@code VARCHAR(MAX)}. */
    private static int sizeOf(Size size, int column) throws SQLException {
        try {
            return size.of(column);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            return 0;
        }
    }

    private static long bytesOf(List<@Nullable Object> row) {
        long bytes = ROW_BYTES;
        for (Object value : row) {
            if (value instanceof String text) {
                bytes += TEXT_BYTES + text.length();
            } else {
                bytes += value instanceof byte[] blob ? NUMBER_BYTES + blob.length : NUMBER_BYTES;
            }
        }
        return bytes;
    }

    /** @param maxRows 0 for no limit */
    public Rows limitedTo(long maxRows) {
        return maxRows == 0 || maxRows >= values.size() ? this : new Rows(columns, values.subList(0, (int) maxRows));
    }
}
