package dev.pando.service.tables;

import dev.pando.ConcurrentQueryable;
import dev.pando.StoreMetrics;
import dev.pando.Usage;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Transaction;
import dev.pando.service.agenda.AgendaRows;
import dev.pando.service.indexes.AppliedIndexes;
import dev.pando.service.indexes.Indexes;
import dev.pando.service.rows.Changes;
import dev.pando.service.rows.EmptyRanges;
import dev.pando.service.rows.Overlay;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.RowStore;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.Tree;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.Browsable;
import dev.pando.service.store.Browse;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.Records;
import dev.pando.service.store.RowPage;
import dev.pando.service.support.Unchecked;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * The store of a service with tables. The leader keeps a batch's changes beside the applied rows, so an
 * evaluation never writes to the {@link RowStore}. Used on the state machine thread.
 */
public final class TableStore implements EffectStore<Transaction, ReadTransaction>, Browsable {
    private final TableShapes shapes;
    private final AppliedIndexes appliedIndexes;
    private final OwnChanges ownChanges = new OwnChanges();
    private final RowStore applied;

    /** The indexes in the applied state. */
    private Indexes indexes = Indexes.NONE;

    /** The indexes after the changes of this batch. */
    private Indexes evaluatedIndexes = Indexes.NONE;

    /** The running handler or lookup; null before the first. */
    private @Nullable Attempt current;

    /** The changes of the handlers that have succeeded in this batch. */
    private Tree evaluated = Tree.EMPTY;

    /** How much larger those changes make the tables. */
    private long growthBytes;

    /** The rows of deadlines that those changes have removed. */
    private EmptyRanges handledDeadlines = new EmptyRanges();

    public TableStore(TableShapes shapes, AppliedIndexes appliedIndexes, RowStore applied) {
        this.appliedIndexes = appliedIndexes;
        this.shapes = shapes;
        this.applied = applied;
        updateCatalog();
    }

    private void updateCatalog() {
        if (shapes.needsUpdate()) {
            Unchecked.call(() -> applied.inspect(rows -> {
                shapes.update(rows);
                return true;
            }));
        }
        indexes = appliedIndexes.update(applied, shapes.codecs());
        evaluatedIndexes = indexes;
    }

    public IndexBuilder indexBuilder() {
        return new IndexBuilder(() -> evaluatedIndexes, () -> Objects.requireNonNull(current), () -> evaluated);
    }

    private TableReader.Catalog catalog(Indexes some) {
        return new TableReader.Catalog(shapes.codecs(), some);
    }

    @Override
    public @Nullable String objection() {
        return shapes.objection();
    }

    @Override
    public List<byte[]> upkeep(int maxChangeBytes, int protocolLevel) {
        List<byte[]> effects = new ArrayList<>();
        for (Row row : indexes.upkeep(maxChangeBytes)) {
            List<Row> change = List.of(row);
            effects.add(Changes.encode(change));
            addEvaluated(change);
        }
        if (!effects.isEmpty()) {
            evaluatedIndexes = Unchecked.call(() -> applied.inspect(rows -> indexes.in(new Overlay(rows, evaluated))));
        }
        for (Row row : shapes.toRecord()) {
            byte[] encoded = Changes.encode(List.of(row));
            if (encoded.length <= maxChangeBytes) { // a table whose shape fits no entry has no protection
                effects.add(encoded);
            }
        }
        effects.forEach(ownChanges::onEvaluated);
        return effects;
    }

    private void addEvaluated(List<Row> changes) {
        Tree more = evaluated;
        for (Row change : changes) {
            more = more.put(change.key(), change.value());
            handledDeadlines.onWrite(change);
        }
        evaluated = more;
    }

    @Override
    public byte[] evaluate(Attempt attempt, Update<Transaction> handler) throws Exception {
        current = attempt;
        TableWriter finished = applied.inspect(rows -> {
            TableWriter transaction = new TableWriter(catalog(evaluatedIndexes), asEvaluated(rows), attempt);
            return run(transaction, same -> {
                handler.run(transaction);
                return transaction;
            });
        });
        List<Row> changes = finished.changes();
        byte[] encoded = Changes.encode(changes);
        attempt.checkLimits(encoded.length);
        if (finished.needsRoom()) {
            applied.checkGrowth(growthBytes + finished.growthBytes());
        }
        addEvaluated(changes);
        evaluatedIndexes = finished.indexes();
        growthBytes += finished.growthBytes();
        ownChanges.onEvaluated(encoded);
        return encoded;
    }

    @Override
    public <T> T inspect(Attempt attempt, Lookup<ReadTransaction, T> lookup) throws Exception {
        current = attempt;
        Runnable limits = () -> attempt.checkLimits(0);
        return applied.inspect(rows ->
                run(new DueReader(catalog(evaluatedIndexes), asEvaluated(rows), limits, handledDeadlines), lookup));
    }

    /** Returns the applied rows as the next handler of this batch sees them. */
    private Overlay asEvaluated(Rows rows) {
        return new Overlay(indexes.corrected(rows), evaluated);
    }

    private static <T> T run(TableReader transaction, Lookup<ReadTransaction, T> code) throws Exception {
        return AbandonableRun.current().withCleanup(() -> code.run(transaction), transaction::end);
    }

    @Override
    public void rollBack() {
        evaluated = Tree.EMPTY;
        evaluatedIndexes = indexes;
        growthBytes = 0;
        handledDeadlines = new EmptyRanges();
        ownChanges.onBatchEnded();
        applied.requireIntact();
    }

    @Override
    public void apply(byte[] changes, long dateMs) {
        List<Row> rows = Changes.decode(changes);
        boolean isOwn = ownChanges.take(changes);
        appliedIndexes.beforeWrite(applied, rows, isOwn);
        applied.write(rows);
        shapes.onApplied(rows);
    }

    @Override
    public void checkNewKey() {
        applied.checkNewKey();
    }

    @Override
    public Records records() {
        return applied.records();
    }

    @Override
    public void endBatch() {
        applied.endBatch();
        updateCatalog();
    }

    @Override
    public <T> ConcurrentQueryable.Read<T> beginRead(Lookup<ReadTransaction, T> query) {
        TableReader.Catalog pinned = catalog(indexes);
        return applied.beginRead(
                rows -> run(new TableReader(pinned, pinned.indexes().corrected(rows), limitsOfQuery()), query));
    }

    @Override
    public boolean hasAgenda() {
        return true;
    }

    @Override
    public AgendaRows agendaOf(Object state) {
        return new TableAgenda((TableReader) state);
    }

    @Override
    public boolean hasSql() {
        return false;
    }

    @Override
    public ConcurrentQueryable.Read<RowPage> beginBrowse(Browse request) {
        TableBrowser browser = new TableBrowser(shapes.codecs());
        return applied.beginRead(rows -> browser.browse(request, rows));
    }

    private static Runnable limitsOfQuery() {
        AbandonableRun thread = AbandonableRun.current();
        return () -> {
            thread.requireNotRevoked();
            checkInterrupt();
        };
    }

    private static void checkInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw new CancellationException("The query was interrupted.");
        }
    }

    @Override
    public Optional<Boolean> mayInterruptQueries() {
        return Optional.of(true);
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        return applied.checkpoint(empty);
    }

    @Override
    public Optional<Usage> usage() {
        return applied.usage();
    }

    @Override
    public Optional<String> writeStall() {
        return applied.writeStall();
    }

    @Override
    public Optional<StoreMetrics> storeMetrics() {
        return applied.storeMetrics();
    }

    @Override
    public void close() {
        appliedIndexes.close();
        applied.close();
    }
}
