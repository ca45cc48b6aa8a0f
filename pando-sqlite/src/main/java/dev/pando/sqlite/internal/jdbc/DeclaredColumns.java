package dev.pando.sqlite.internal.jdbc;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.sqlite.core.CoreStatement;

/**
 * Describes the columns of a statement that only imitates another one, and whose own columns are expressions. The
 * tables and the declared types are those of the imitated statement. One thread uses it at a time.
 */
@SuppressWarnings("unchecked") // the driver implements getObject(int, Map) with a raw type
class DeclaredColumns extends DescribedColumns {
    private final List<Rows.Column> declarations;

    DeclaredColumns(CoreStatement imitation, List<Rows.Column> declarations) {
        super(imitation, declarations.size());
        this.declarations = declarations;
    }

    private Rows.Column columnAt(int column) throws SQLException {
        return declarations.get(checkCol(column));
    }

    @Override
    public String getTableName(int column) throws SQLException {
        return columnAt(column).table();
    }

    /** Older drivers, such as 3.49, return the name of the column's table, and null for the echo. */
    @Override
    public @Nullable String getCatalogName(int column) throws SQLException {
        String ofEcho = super.getCatalogName(column);
        boolean namesTable = ofEcho == null && !getTableName(column).isEmpty();
        return namesTable ? getTableName(column) : ofEcho;
    }

    @Override
    public int isNullable(int column) throws SQLException {
        return columnAt(column).nullability();
    }

    @Override
    public boolean isAutoIncrement(int column) throws SQLException {
        return columnAt(column).isAutoIncrement();
    }

    /** The driver derives a column's type and sign from this name and from the current value. */
    @Override
    public String getColumnTypeName(int column) throws SQLException {
        String declared = columnAt(column).declaredType();
        if (declared == null) {
            return super.getColumnTypeName(column);
        }
        int end = declared.indexOf('(');
        return (end < 0 ? declared : declared.substring(0, end)).toUpperCase(Locale.ENGLISH);
    }

    @Override
    public int getPrecision(int column) throws SQLException {
        String[] sizes = declaredSizes(column);
        return sizes == null ? super.getPrecision(column) : Integer.parseInt(sizes[0].trim());
    }

    @Override
    public int getScale(int column) throws SQLException {
        String[] sizes = declaredSizes(column);
        if (sizes == null) {
            return super.getScale(column);
        }
        return sizes.length == 2 ? Integer.parseInt(sizes[1].trim()) : 0;
    }

    /** Returns the arguments of a declared type such as {@code DECIMAL(10, 2)}, or null if there are none. */
    private String @Nullable [] declaredSizes(int column) throws SQLException {
        String declared = columnAt(column).declaredType();
        if (declared == null) {
            return null;
        }
        int start = declared.indexOf('(');
        int end = declared.indexOf(')', start);
        return start < 0 || end < 0 ? null : declared.substring(start + 1, end).split(",", -1);
    }
}
