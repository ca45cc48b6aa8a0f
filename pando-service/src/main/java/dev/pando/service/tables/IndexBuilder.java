package dev.pando.service.tables;

import dev.pando.CommandContext;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Transaction;
import dev.pando.service.handlers.Deadlines;
import dev.pando.service.indexes.IndexEntries;
import dev.pando.service.indexes.IndexState;
import dev.pando.service.indexes.IndexState.Pass;
import dev.pando.service.indexes.IndexState.Step;
import dev.pando.service.indexes.Indexes;
import dev.pando.service.indexes.OpenIndex;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.StoredKey;
import dev.pando.service.rows.TableCodec;
import dev.pando.service.rows.Tree;
import dev.pando.service.store.Attempt;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds, repairs and removes indexes on the leader, one chunk in each run. It stores an {@link OpenIndex}'s
 * corrections, and then verifies the rows. No lookup waits for either. The builder runs as an overdue deadline, so it
 * shares time with commands, and the status shows its failures. Used on the state machine thread.
 */
final class IndexBuilder implements Deadlines<Transaction, ReadTransaction> {
    private static final int MAX_CHUNK_ROWS = 500;

    /** How often a leader looks at the protocol level, while that is too low. */
    private static final long LEVEL_POLL_MS = 1_000;

    private final Supplier<Indexes> indexes;
    private final Supplier<Attempt> attempt;
    private final Supplier<Tree> batchChanges;

    /** Counts the failed chunks. It selects the index to build, so that a failing one cannot block the others. */
    private int failures;

    /**
     * @param attempt returns the running lookup or handler
     * @param batchChanges returns the changes of the earlier handlers in the batch
     */
    IndexBuilder(Supplier<Indexes> indexes, Supplier<Attempt> attempt, Supplier<Tree> batchChanges) {
        this.indexes = indexes;
        this.attempt = attempt;
        this.batchChanges = batchChanges;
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

    @Override
    public Due next(ReadTransaction state, byte @Nullable [] afterRow) {
        if (isIdle()) {
            return Due.NEVER;
        }
        boolean mayRun = toClear().isPresent() || !toBuild().isEmpty();
        return new Due(mayRun ? 0 : attempt.get().dateMs() + LEVEL_POLL_MS, null);
    }

    /** Release 0.6 would write rows without marking their indexes, so no index changes its phase while it may lead. */
    private Optional<String> toClear() {
        boolean isAllowed = attempt.get().protocolLevel() >= FeatureLevel.CHECKED_EFFECTS;
        return isAllowed ? indexes.get().toClear() : Optional.empty();
    }

    private List<OpenIndex<?, ?>> toBuild() {
        int level = attempt.get().protocolLevel();
        return indexes.get().all().stream()
                .filter(index -> index.hasWork() && level >= index.requiredLevel())
                .toList();
    }

    @Override
    public void handle(Transaction state, Due due, long nowMs, CommandContext context) {
        TableWriter transaction = (TableWriter) state;
        Optional<String> undeclared = toClear();
        if (undeclared.isPresent()) {
            clear(undeclared.get(), transaction);
            return;
        }
        List<OpenIndex<?, ?>> unfinished = toBuild();
        if (unfinished.isEmpty()) {
            return;
        }
        OpenIndex<?, ?> index = unfinished.get(failures % unfinished.size());
        failures++;
        IndexState next = index.hasCorrections() ? correct(index, transaction) : continuePass(index, transaction);
        transaction.writeOwn(index.stateKey(), next.encode());
        failures--;
    }

    /** Leaves most of a log entry for the index's state and for the last row of the chunk. */
    private boolean isChunkFull(int rows, TableWriter transaction) {
        return rows >= MAX_CHUNK_ROWS
                || transaction.changeBytes() > attempt.get().maxChangeBytes() / 4;
    }

    private void clear(String name, TableWriter transaction) {
        byte[] start = KeyCodec.startOf(name);
        Iterator<Row> entries = transaction.scanRows(start, KeyCodec.endOf(start), /* isDescending= */ false);
        for (int count = 0; entries.hasNext() && !isChunkFull(count, transaction); count++) {
            transaction.writeOwn(entries.next().key(), Row.DELETED);
        }
        if (!entries.hasNext()) {
            transaction.writeOwn(IndexState.TABLE.encode(name), Row.DELETED);
        }
    }

    /** An entry that the batch has already written is right, and its correction may be outdated. */
    private IndexState correct(OpenIndex<?, ?> index, TableWriter transaction) {
        Iterator<Row> corrections = index.findings().corrections().rows().iterator();
        int count = 0;
        while (corrections.hasNext() && !isChunkFull(count, transaction)) {
            Row correction = corrections.next();
            if (batchChanges.get().get(correction.key()) == null) {
                transaction.writeEntry(correction);
                count++;
            }
        }
        return index.state().with(Pass.startOf(index.verification()));
    }

    private <K, V> IndexState continuePass(OpenIndex<K, V> index, TableWriter transaction) {
        Pass pass = Objects.requireNonNull(index.nextPass());
        TableCodec<K, V> codec = transaction.open(index.index().table());
        byte[] start =
                pass.step() == Step.PRUNE ? index.keys().start() : codec.keys().start();
        Iterator<Row> rows =
                transaction.scanRows(pass.resumeIn(start), KeyCodec.endOf(start), /* isDescending= */ false);
        for (int count = 1; rows.hasNext(); count++) {
            Row row = rows.next();
            switch (pass.step()) {
                case PRUNE -> prune(index.entries(), codec, row.key(), transaction);
                case FILL -> fill(index.entries(), codec, row, transaction);
                case VERIFY, VERIFY_UNIQUE -> verify(index, codec, row, transaction);
            }
            transaction.requireUsable();
            if (isChunkFull(count, transaction)) {
                return index.state().with(pass.after(row.key()));
            }
        }
        // The first two steps alternate until the member has applied their changes, and finds no difference.
        return switch (pass.step()) {
            case PRUNE -> index.state().with(Pass.startOf(Step.FILL));
            case FILL -> index.state().with(Pass.startOf(Step.PRUNE));
            case VERIFY, VERIFY_UNIQUE -> index.completed();
        };
    }

    private static <K, V> void prune(
            IndexEntries<K, V> entries, TableCodec<K, V> codec, byte[] entry, TableWriter transaction) {
        if (entries.isSurplus(entry, transaction.rows(), codec)) {
            transaction.writeOwn(entry, Row.DELETED);
        }
    }

    private static <K, V> void fill(
            IndexEntries<K, V> entries, TableCodec<K, V> codec, Row row, TableWriter transaction) {
        V value = codec.decode(row.key(), row.value()).value();
        byte[] entry = entries.entryOfStored(row.key(), value);
        if (entry != null) {
            transaction.writeOwn(entry, IndexEntries.VALUE);
        }
    }

    /** In a complete index, a row that does not decode has its entry from the release that wrote it. */
    private static <K, V> void verify(OpenIndex<K, V> index, TableCodec<K, V> codec, Row row, TableWriter transaction) {
        V value = index.isComplete()
                ? IndexEntries.decodeOrNull(codec, row.key(), row.value())
                : codec.decode(row.key(), row.value()).value();
        byte[] prefix = value == null ? null : prefixOf(index.entries(), row.key(), value);
        if (prefix == null || !index.index().isUnique()) {
            return;
        }
        byte[] other = transaction.findDuplicate(index, prefix, row.key());
        if (other != null) {
            throw index.entries().duplicate(row.key(), other, prefix);
        }
    }

    private static <V> byte @Nullable [] prefixOf(IndexEntries<?, V> entries, byte[] rowKey, V value) {
        try {
            return entries.prefixOf(value);
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "The " + entries.index() + " fails on the row "
                            + StoredKey.decode(rowKey).value() + ": " + e,
                    e);
        }
    }
}
