package dev.pando.sqlite.internal.jdbc;

import java.sql.SQLException;
import org.sqlite.core.CoreStatement;
import org.sqlite.jdbc4.JDBC4ResultSet;

/**
 * Describes a statement's columns as sqlite-jdbc (the driver) does, but without an open result. It keeps its own column
 * count, because the driver's field for that differs between versions. One thread uses it at a time.
 */
@SuppressWarnings("unchecked") // the driver implements getObject(int, Map) with a raw type
class DescribedColumns extends JDBC4ResultSet {
    private final int count;

    DescribedColumns(CoreStatement statement, int count) {
        super(statement);
        this.count = count;
    }

    /** Returns the column's position from 0. */
    @Override
    public final int checkCol(int column) throws SQLException {
        if (column < 1 || column > count) {
            throw new SQLException("column " + column + " out of bounds [1," + count + "]");
        }
        return column - 1;
    }

    @Override
    public final int getColumnCount() throws SQLException {
        checkCol(1); // as in the driver, a statement without columns has no count
        return count;
    }
}
