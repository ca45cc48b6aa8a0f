package dev.pando.sqlite.internal.changes;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One statement that has succeeded on the leader, with everything that decided its effect, apart from the data and
 * the date of its commit.
 *
 * @param values the parameters: null, {@code Long}, {@code Double}, {@code String} or {@code byte[]}
 * @param settings the bits of each {@link Setting} that was on
 * @param lastRowId {@code last_insert_rowid()} before the statement; null if the statement cannot read it
 * @param changedRows {@code changes()} after an insert, update or delete; otherwise 0
 * @param checksum null below protocol level 6, or if the leader could not compute one that all members share
 */
public record Write(
        String sql,
        List<@Nullable Object> values,
        int settings,
        @Nullable Long lastRowId,
        Inputs inputs,
        long changedRows,
        @Nullable RowChecksum checksum) {}
