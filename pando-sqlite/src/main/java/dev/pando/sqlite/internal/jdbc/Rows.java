package dev.pando.sqlite.internal.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.OverloadedException;
import dev.pando.internal.limit.CallMemory;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;
import org.sqlite.core.Codes;
import org.sqlite.core.CoreStatement;
import org.sqlite.core.DB;
import org.sqlite.core.SafeStmtPtr;

/**
 * A result that was read to its end. Its rows are on the heap, except for any {@link Overflow}.
 *
 * @param values each is null, a {@code Long}, a {@code Double}, a {@code String}, a {@link StoredText} or a {@code byte[]}
 * @param hasReachedMaxRows whether the statement's limit has ended the result
 * @param overflow the rows after the {@code values}; null if there are none
 */
public record Rows(
        List<Column> columns,
        List<List<@Nullable Object>> values,
        boolean hasReachedMaxRows,
        @Nullable Overflow overflow) {
    private static final String REMEDY =
            "The whole result is held at once. Return fewer rows or columns, or iterate over a SELECT instead.";

    /** How much of a result stays on the heap, if the rest can be spilled. */
    private static final int SPILL_AFTER_BYTES = 1 << 20;

    // Estimates of the objects around the content.
    private static final int ROW_BYTES = 48;
    private static final int NUMBER_BYTES = 24;
    private static final int TEXT_BYTES = 48;

    /**
     * The metadata that does not follow from a column's values.
     *
     * @param declaredType null for an expression, and for a column without a type
     * @param nullability as {@link ResultSetMetaData#isNullable} returns it
     */
    public record Column(
            String name, String table, @Nullable String declaredType, int nullability, boolean isAutoIncrement) {
        /** Returns the column of an expression whose values are integers. */
        public static Column ofInteger(String name) {
            return new Column(name, "", null, ResultSetMetaData.columnNullable, false);
        }
    }

    /** A text whose bytes do not follow from its characters, because they are invalid or the database uses UTF-16. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record StoredText(String text, byte[] bytes) {
        @Override
        public String toString() {
            return text;
        }
    }

    /** A text as a database in UTF-8 stores it. The bytes may be invalid. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Utf8(byte[] bytes) {
        private static final char REPLACEMENT = 0xfffd;

        /** Returns a {@code String} or a {@link StoredText}. */
        public Object decode() {
            String text = new String(bytes, UTF_8);
            return text.indexOf(REPLACEMENT) < 0 ? text : textOf(text, bytes);
        }
    }

    public Rows(List<Column> columns, List<List<@Nullable Object>> values) {
        this(columns, values, /* hasReachedMaxRows= */ false, /* overflow= */ null);
    }

    /** Returns a result with one row and one column. */
    public static Rows ofInteger(String column, long value) {
        return new Rows(List.of(Column.ofInteger(column)), List.of(Collections.<@Nullable Object>singletonList(value)));
    }

    static Rows ofGeneratedKey(@Nullable Long key) {
        String column = "last_insert_rowid()";
        return key == null ? new Rows(List.of(Column.ofInteger(column)), List.of()) : ofInteger(column, key);
    }

    static Rows read(ResultSet result, CallMemory memory) throws SQLException {
        return read(result, memory, /* spill= */ null);
    }

    /**
     * @param spill null to keep all rows on the heap
     * @throws SQLException with the code {@code SQLITE_TOOBIG} if the rows on the heap do not fit the budget
     */
    static Rows read(ResultSet result, CallMemory memory, Overflow.@Nullable Spill spill) throws SQLException {
        try (CallMemory.Share share = memory.open(REMEDY)) {
            return read(result, share, spill);
        } catch (IllegalStateException | OverloadedException e) { // only an SQLException undoes the statement
            throw new SQLiteException(e.getMessage(), SQLiteErrorCode.SQLITE_TOOBIG);
        }
    }

    private static Rows read(ResultSet result, CallMemory.Share share, Overflow.@Nullable Spill spill)
            throws SQLException {
        List<Column> columns = columnsOf(result);
        List<List<@Nullable Object>> values = new ArrayList<>();
        long heldBytes = 0;
        Overflow overflow = null;
        while (result.next()) {
            if (spill != null && heldBytes > SPILL_AFTER_BYTES) {
                overflow = spill.takeRest(result);
                break;
            }
            List<@Nullable Object> row = currentRowOf(result);
            values.add(row);
            long bytes = bytesOf(row);
            heldBytes += bytes;
            share.hold(heldBytes);
            share.allocated(bytes);
        }
        return new Rows(columns, values, !values.isEmpty() && !result.isAfterLast(), overflow);
    }

    /** Describes the columns of a result of the driver. */
    public static List<Column> columnsOf(ResultSet result) throws SQLException {
        ResultSetMetaData metadata = result.getMetaData();
        SafeStmtPtr statement = ((CoreStatement) result.getStatement()).pointer;
        List<Column> columns = new ArrayList<>();
        for (int i = 1; i <= metadata.getColumnCount(); i++) {
            int index = i - 1;
            String table = metadata.getTableName(i);
            boolean isStored = !table.isEmpty();
            columns.add(new Column(
                    metadata.getColumnName(i),
                    table,
                    statement.safeRun((db, pointer) -> db.column_decltype(pointer, index)),
                    isStored ? metadata.isNullable(i) : ResultSetMetaData.columnNullable,
                    isStored && metadata.isAutoIncrement(i)));
        }
        return columns;
    }

    /** Copies the current row of a result of the driver. */
    public static List<@Nullable Object> currentRowOf(ResultSet result) throws SQLException {
        List<@Nullable Object> row = undecodedRowOf(result, _ -> {});
        row.replaceAll(value -> value instanceof Utf8 text ? text.decode() : value);
        return row;
    }

    /**
     * Like {@link #currentRowOf}, but a text may be a {@link Utf8}.
     *
     * @param onCopy receives the size of each text and blob, before the next one is copied
     */
    public static List<@Nullable Object> undecodedRowOf(ResultSet result, IntConsumer onCopy) throws SQLException {
        CoreStatement source = (CoreStatement) result.getStatement();
        boolean isUtf8 = source.conn instanceof TrackingConnection own && own.storesUtf8();
        return source.pointer.safeRun((db, statement) -> {
            int size = db.column_count(statement);
            List<@Nullable Object> row = new ArrayList<>(size);
            for (int i = 0; i < size; i++) {
                row.add(valueOf(db, statement, i, isUtf8, onCopy));
            }
            return row;
        });
    }

    private static @Nullable Object valueOf(DB db, long statement, int index, boolean isUtf8, IntConsumer onCopy)
            throws SQLException {
        int type = db.column_type(statement, index);
        return switch (type) {
            case Codes.SQLITE_INTEGER -> Long.valueOf(db.column_long(statement, index));
            case Codes.SQLITE_FLOAT -> Double.valueOf(db.column_double(statement, index));
            case Codes.SQLITE_TEXT, Codes.SQLITE_BLOB -> {
                byte[] bytes = db.column_blob(statement, index); // first, because reading a text converts it to UTF-8
                onCopy.accept(bytes.length);
                if (type == Codes.SQLITE_BLOB) {
                    yield bytes;
                }
                yield isUtf8 ? new Utf8(bytes) : textOf(db.column_text(statement, index), bytes);
            }
            default -> null;
        };
    }

    private static Object textOf(String text, byte[] bytes) {
        return Arrays.equals(bytes, text.getBytes(UTF_8)) ? text : new StoredText(text, bytes);
    }

    private static long bytesOf(List<@Nullable Object> row) {
        long bytes = ROW_BYTES;
        for (Object value : row) {
            if (value instanceof String text) {
                bytes += TEXT_BYTES + text.length();
            } else if (value instanceof StoredText stored) {
                bytes += 2L * TEXT_BYTES + 2L * stored.text.length() + stored.bytes.length;
            } else {
                bytes += value instanceof byte[] blob ? NUMBER_BYTES + blob.length : NUMBER_BYTES;
            }
        }
        return bytes;
    }

    public long count() {
        return values.size() + (overflow == null ? 0 : overflow.count());
    }

    /** @param maxRows 0 for no limit */
    public Rows limitedTo(long maxRows) {
        if (maxRows == 0 || maxRows > count()) {
            return this;
        }
        int onHeap = (int) Math.min(maxRows, values.size());
        Overflow rest = overflow == null ? null : overflow.limitedTo(maxRows - onHeap);
        return new Rows(columns, values.subList(0, onHeap), /* hasReachedMaxRows= */ true, rest);
    }

    /** Returns the rows on the heap, and then those of the overflow. */
    public RowStream stream() {
        return new RowStream() {
            private long position;

            @Override
            public List<Column> columns() {
                return columns;
            }

            @Override
            public @Nullable List<@Nullable Object> next() throws SQLException {
                if (position == count()) {
                    return null;
                }
                List<@Nullable Object> row = position < values.size()
                        ? values.get((int) position)
                        : Objects.requireNonNull(overflow).source().take();
                position++;
                return row;
            }

            @Override
            public boolean hasReachedMaxRows() {
                return hasReachedMaxRows;
            }

            @Override
            public void close() {
                if (overflow != null) {
                    overflow.source().close();
                }
            }
        };
    }
}
