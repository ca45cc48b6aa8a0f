package dev.pando.service.tables;

import dev.pando.CommandContext;
import dev.pando.service.Table;
import dev.pando.service.agenda.StoredAgenda;
import dev.pando.service.handlers.Deadlines;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.Row;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Deadlines that are the rows of a table. The state is always a transaction of the service's tables. */
public record DueRows<W, V, K, T>(Table<K, T> table, KeyCodec<K> keys, Deadlines.Handler<W, Map.Entry<K, T>> handler)
        implements Deadlines<W, V> {
    @Override
    public boolean areDates() {
        return true;
    }

    /** Decodes only the instant, so that a row of a later release fails alone. */
    @Override
    public Due next(V state, byte @Nullable [] afterRow) {
        TableReader transaction = (TableReader) state;
        transaction.open(table);
        byte[] start = keys.start();
        byte[] from = afterRow == null ? start : KeyCodec.endOf(afterRow);
        Iterator<Row> rows = transaction.scanRows(from, KeyCodec.endOf(start), /* isDescending= */ false);
        if (!rows.hasNext()) {
            return Due.NEVER;
        }
        byte[] key = rows.next().key();
        return new Due(StoredAgenda.epochMsOf(keys.firstInstantOf(key)), key);
    }

    @Override
    public void handle(W state, Due due, long nowMs, CommandContext context) throws Exception {
        TableWriter transaction = (TableWriter) state;
        K key = transaction.open(table).keys().decode(Objects.requireNonNull(due.row()));
        T value = transaction.get(table, key).orElseThrow();
        transaction.remove(table, key);
        try {
            handler.handle(state, Map.entry(key, value), context);
        } catch (Exception e) {
            throw new IllegalStateException("The handler of row " + key + " of " + table + " threw " + e, e);
        }
    }
}
