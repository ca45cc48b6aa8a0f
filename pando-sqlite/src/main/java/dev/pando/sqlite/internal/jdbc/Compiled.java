package dev.pando.sqlite.internal.jdbc;

import dev.pando.internal.limit.CallMemory;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.core.DB;
import org.sqlite.jdbc4.JDBC4PreparedStatement;

/** A prepared statement of the driver that exposes its parameters, as the driver's setters have converted them. */
public final class Compiled extends JDBC4PreparedStatement {
    public final ParsedSql parsed;

    /** The caller's SQL, by which the {@link StatementPool} finds this statement. */
    public final String key;

    /** Whether the schema may have changed since the compilation. */
    boolean isOutdated;

    /** The shape of the statement for which this one stands in; null if it runs itself. */
    @Nullable Shape imitated;

    /** Whether the {@link #imitated} shape is that of an earlier use, so that its columns may be outdated. */
    boolean isRemembered;

    /** Takes the later rows of a large result; null if all stay on the heap. */
    private Overflow.@Nullable Spill spill;

    /** Null until it is needed. After a change of the schema, the pool replaces the whole statement. */
    private @Nullable Shape shape;

    /** Null until they are needed. */
    private @Nullable List<Rows.Column> columns;

    public Compiled(SQLiteConnection connection, String key, ParsedSql parsed) throws SQLException {
        this(connection, key, parsed, parsed.text());
    }

    private Compiled(SQLiteConnection connection, String key, ParsedSql parsed, String text) throws SQLException {
        super(connection, text);
        this.key = key;
        this.parsed = parsed;
    }

    boolean hasOpenResult() {
        return rs.isOpen();
    }

    /** The parameters and columns of a statement. */
    public record Shape(int parameters, List<Rows.Column> columns) {}

    public Shape shape() throws SQLException {
        if (shape == null) {
            shape = new Shape(paramCount, hasColumns() ? Rows.columnsOf(describeOwnColumns()) : List.of());
        }
        return shape;
    }

    /** See {@link StatementPool#takeStandIn}. */
    static Compiled standIn(SQLiteConnection connection, String key, ParsedSql parsed, Shape shape)
            throws SQLException {
        StringJoiner columns = new StringJoiner(", ", "SELECT ", "").setEmptyValue("DELETE FROM stand_in");
        shape.columns.forEach(column -> columns.add("NULL AS " + SqlText.quote(column.name())));
        String text = columns + (shape.parameters == 0 ? "" : " WHERE ?" + shape.parameters);
        Compiled statement = new Compiled(connection, key, parsed, text);
        statement.imitated = shape;
        return statement;
    }

    public boolean hasColumns() {
        return columnCount > 0;
    }

    /** Returns a copy of the parameters that the handler cannot change, in SQLite's five types. */
    List<@Nullable Object> values() {
        List<@Nullable Object> values = new ArrayList<>(paramCount);
        for (int i = 0; i < paramCount; i++) {
            values.add(batch == null ? null : copyOf(batch[i]));
        }
        return values;
    }

    private static @Nullable Object copyOf(@Nullable Object value) {
        if (value instanceof Float || value instanceof Double) {
            return ((Number) value).doubleValue();
        }
        if (value instanceof Number integer) {
            return integer.longValue();
        }
        return value instanceof byte[] bytes ? bytes.clone() : value;
    }

    /** Starts a statement that has columns. */
    public ResultSet open(List<@Nullable Object> values, long maxRows) throws SQLException {
        batch = values.toArray();
        setLargeMaxRows(maxRows);
        return executeQuery();
    }

    /**
     * Describes an {@linkplain #open open} result that has returned its last row, so that it can be closed. The rows are
     * as many as the result had, and each has the values that the getters return now.
     */
    public Rows describeEnd() throws SQLException {
        ResultSet result = (ResultSet) rs;
        if (columns == null) {
            columns = Rows.columnsOf(result);
        }
        int count = result.getRow();
        boolean staysOnRow = count > 0 && !result.isAfterLast();
        List<@Nullable Object> row =
                staysOnRow ? Rows.currentRowOf(result) : Collections.<@Nullable Object>nCopies(columns.size(), null);
        return new Rows(columns, Collections.nCopies(count, row), staysOnRow, /* overflow= */ null);
    }

    /** Runs the statement up to its first row, without a result set. */
    void restart(List<@Nullable Object> values) throws SQLException {
        pointer.safeRunInt(DB::reset);
        getDatabase().execute(this, values.toArray());
    }

    /** Lets {@link #readAll} move rows off the heap. The caller sets null again before it releases the statement. */
    public void spillTo(Overflow.@Nullable Spill target) {
        spill = target;
    }

    /** Compiles the statement again, for a run that the caller closes. */
    public Compiled recompile() throws SQLException {
        Compiled fresh = new Compiled(conn, parsed.text(), parsed);
        fresh.spill = spill;
        return fresh;
    }

    /** Runs the statement to its end, and returns its rows; null if it has no columns. */
    public @Nullable Rows readAll(List<@Nullable Object> values) throws SQLException {
        return readAll(values, 0);
    }

    /** @param maxRows 0 for no limit */
    public @Nullable Rows readAll(List<@Nullable Object> values, long maxRows) throws SQLException {
        if (!hasColumns()) {
            runToEnd(values);
            return null;
        }
        try (ResultSet result = open(values, maxRows)) {
            return Rows.read(result, CallMemory.PROCESS, spill);
        }
    }

    /** Runs the statement to its end, and ignores any rows. */
    public void runToEnd(List<@Nullable Object> values) throws SQLException {
        try {
            boolean hasRow = getDatabase().execute(this, values.toArray());
            int code = hasRow ? SQLITE_ROW : SQLITE_DONE;
            while (code == SQLITE_ROW) {
                code = pointer.safeRunInt(DB::step);
            }
            if (code != SQLITE_DONE) {
                getDatabase().throwex(code);
            }
        } catch (SQLException e) {
            reset();
            throw e;
        }
    }

    /** The driver forgets the columns when a result is closed. */
    @Override
    public ResultSetMetaData getMetaData() throws SQLException {
        return imitated == null ? describeOwnColumns() : new DeclaredColumns(this, imitated.columns);
    }

    private DescribedColumns describeOwnColumns() throws SQLException {
        return new DescribedColumns(this, pointer.safeRunInt(DB::column_count));
    }

    /** Ends any execution. The driver has already finalized a statement after most failures. */
    void reset() throws SQLException {
        if (!pointer.isClosed()) {
            rs.close();
            pointer.safeRunInt(DB::reset);
        }
    }
}
