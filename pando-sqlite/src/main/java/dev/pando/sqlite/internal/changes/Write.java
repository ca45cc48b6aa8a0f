package dev.pando.sqlite.internal.changes;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One statement that has taken effect on the leader, with everything that decided its effect, apart from the data and
 * the date of its commit.
 *
 * @param values the parameters: null, {@code Long}, {@code Double}, {@code String} or {@code byte[]}
 * @param settings the bits of each {@link Setting} that was on
 * @param lastRowId {@code last_insert_rowid()} before the statement; null if the statement cannot read it
 * @param changedRows {@code changes()} after an insert, update or delete; otherwise 0
 * @param checksum null below protocol level 6, or if the leader could not compute one that all members share
 * @param hasFailed whether a constraint has stopped the statement, which keeps its earlier rows under {@code FAIL}. Only
 *     {@link Changes#dated} changes can hold such a write
 */
public record Write(
        String sql,
        List<@Nullable Object> values,
        int settings,
        @Nullable Long lastRowId,
        Inputs inputs,
        long changedRows,
        @Nullable RowChecksum checksum,
        boolean hasFailed) {
    /** A write that has succeeded. */
    public Write(
            String sql,
            List<@Nullable Object> values,
            int settings,
            @Nullable Long lastRowId,
            Inputs inputs,
            long changedRows,
            @Nullable RowChecksum checksum) {
        this(sql, values, settings, lastRowId, inputs, changedRows, checksum, /* hasFailed= */ false);
    }
}
