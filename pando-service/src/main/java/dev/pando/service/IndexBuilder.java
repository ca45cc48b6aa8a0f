package dev.pando.service;

import dev.pando.CommandContext;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.service.store.Attempt;
import dev.pando.service.tables.KeyCodec;
import dev.pando.service.tables.Row;
import dev.pando.service.tables.StoredKey;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Clears and fills indexes, one chunk in each run. As a deadline that is always due, it shares the leader's time with the
 * commands, and shows its failures in the status. Used on the state machine thread.
 */
final class IndexBuilder implements Deadlines<Transaction, ReadTransaction> {
    private static final int MAX_CHUNK_ROWS = 500;

    /** How often a leader looks at the protocol level, while that is too low. */
    private static final long LEVEL_POLL_MS = 1_000;

    private final Supplier<Indexes> indexes;
    private final Supplier<Attempt> attempt;

    /** Counts the chunks that have failed, after each of which another index has its turn. */
    private int failures;

    /** @param attempt returns the running lookup or handler */
    IndexBuilder(Supplier<Indexes> indexes, Supplier<Attempt> attempt) {
        this.indexes = indexes;
        this.attempt = attempt;
    }

    @Override
    public boolean isIdle() {
        return !indexes.get().hasWork();
    }

    @Override
    public boolean isBackground() {
        return true;
    }

    @Override
    public String noun() {
        return "The build of an index";
    }

    @Override
    public boolean areDates() {
        return true;
    }

    /** Release 0.6 would write rows without marking their indexes, so none is built while it may still lead. */
    @Override
    public Due next(ReadTransaction state, byte @Nullable [] afterRow) {
        if (attempt.get().protocolLevel() < FeatureLevel.CHECKED_EFFECTS) {
            return new Due(attempt.get().dateMs() + LEVEL_POLL_MS, null);
        }
        return isIdle() ? Due.NEVER : new Due(0, null);
    }

    @Override
    public void handle(Transaction state, Due due, long nowMs, CommandContext context) {
        TableWriter transaction = (TableWriter) state;
        if (context.protocolLevel() < FeatureLevel.CHECKED_EFFECTS) {
            return;
        }
        Optional<String> outdated = indexes.get().toClear();
        if (outdated.isPresent()) {
            clear(outdated.get(), transaction);
            return;
        }
        List<OpenIndex<?, ?>> incomplete = indexes.get().all().stream()
                .filter(index -> !index.isComplete())
                .toList();
        if (!incomplete.isEmpty()) {
            fill(incomplete.get(failures % incomplete.size()), transaction);
        }
    }

    /** Leaves most of a log entry for the index's state and for the last row of the chunk. */
    private boolean isChunkFull(int rows, TableWriter transaction) {
        return rows >= MAX_CHUNK_ROWS
                || transaction.changeBytes() > attempt.get().maxChangeBytes() / 4;
    }

    private void clear(String name, TableWriter transaction) {
        byte[] start = new KeyCodec<>(name, String.class).start();
        Iterator<Row> entries = transaction.scanRows(start, KeyCodec.endOf(start), /* isDescending= */ false);
        for (int count = 0; entries.hasNext() && !isChunkFull(count, transaction); count++) {
            transaction.writeOwn(entries.next().key(), Row.DELETED);
        }
        if (!entries.hasNext()) {
            transaction.writeOwn(IndexState.TABLE.encode(name), Row.DELETED);
        }
    }

    private <K, V> void fill(OpenIndex<K, V> index, TableWriter transaction) {
        failures++;
        TableCodec<K, V> codec = transaction.open(index.index().table);
        byte[] start = codec.keys().start();
        IndexState state = index.state();
        byte[] last = state == null || state.filledThrough().isEmpty()
                ? null
                : Base64.getDecoder().decode(state.filledThrough());
        Iterator<Row> rows = transaction.scanRows(
                last == null ? start : KeyCodec.endOf(last), KeyCodec.endOf(start), /* isDescending= */ false);
        for (int count = 0; rows.hasNext() && !isChunkFull(count, transaction); count++) {
            Row row = rows.next();
            addEntry(index, codec, row, transaction);
            last = row.key();
        }
        IndexState next = rows.hasNext()
                ? index.in(IndexState.Phase.FILLING, Base64.getEncoder().encodeToString(Objects.requireNonNull(last)))
                : index.in(IndexState.Phase.COMPLETE, "");
        transaction.writeOwn(index.stateKey(), next.encode());
        failures--;
    }

    private static <K, V> void addEntry(
            OpenIndex<K, V> index, TableCodec<K, V> codec, Row row, TableWriter transaction) {
        V value = codec.decode(row.key(), row.value()).value();
        byte[] prefix;
        try {
            prefix = index.prefixOf(value);
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "The " + index.index() + " fails on the row "
                            + StoredKey.decode(row.key()).value() + ": " + e,
                    e);
        }
        if (prefix == null) {
            return;
        }
        if (index.index().isUnique) {
            index.requireUnique(transaction.rows(), prefix, row.key());
        }
        transaction.writeOwn(index.entryOf(prefix, row.key()), OpenIndex.ENTRY_VALUE);
    }
}
