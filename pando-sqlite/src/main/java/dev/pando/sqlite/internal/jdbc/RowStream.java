package dev.pando.sqlite.internal.jdbc;

import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Returns each row of a result once, in order. Its values are those of {@link Rows}. One thread uses it at a time. */
public interface RowStream {
    List<Rows.Column> columns();

    /** Returns null after the last row. */
    @Nullable List<@Nullable Object> next() throws SQLException;

    /** Returns whether the statement's limit has ended the result. Valid after the last row. */
    boolean hasReachedMaxRows();

    /** Releases the remaining rows. Idempotent. */
    void close();
}
