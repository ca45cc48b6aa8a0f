package dev.pando.sqlite.internal.jdbc;

import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A result on the heap. Each value has one of SQLite's five types. */
public record Rows(List<Column> columns, List<List<@Nullable Object>> values) {
    /** The metadata that does not follow from a column's values. */
    public record Column(String name, String table, int type, String typeName) {}

    static Rows ofGeneratedKey(@Nullable Long key) {
        Column column = new Column("last_insert_rowid()", "", java.sql.Types.INTEGER, "INTEGER");
        return new Rows(
                List.of(column), key == null ? List.of() : List.of(Collections.<@Nullable Object>singletonList(key)));
    }

    static Rows read(ResultSet result) throws SQLException {
        ResultSetMetaData metadata = result.getMetaData();
        List<Column> columns = new ArrayList<>();
        for (int i = 1; i <= metadata.getColumnCount(); i++) {
            columns.add(new Column(
                    metadata.getColumnName(i),
                    metadata.getTableName(i),
                    metadata.getColumnType(i),
                    metadata.getColumnTypeName(i)));
        }
        List<List<@Nullable Object>> values = new ArrayList<>();
        while (result.next()) {
            List<@Nullable Object> row = new ArrayList<>(columns.size());
            for (int i = 1; i <= columns.size(); i++) {
                row.add(result.getObject(i));
            }
            values.add(row);
        }
        return new Rows(columns, values);
    }

    /** @param maxRows 0 for no limit */
    Rows limitedTo(long maxRows) {
        return maxRows == 0 || maxRows >= values.size() ? this : new Rows(columns, values.subList(0, (int) maxRows));
    }
}
