package dev.pando.service;

import dev.pando.ConcurrentQueryable;
import dev.pando.StoreMetrics;
import dev.pando.Usage;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.Browsable;
import dev.pando.service.store.Browse;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.Records;
import dev.pando.service.store.RowPage;
import dev.pando.service.tables.Changes;
import dev.pando.service.tables.EmptyRanges;
import dev.pando.service.tables.Overlay;
import dev.pando.service.tables.Row;
import dev.pando.service.tables.RowStore;
import dev.pando.service.tables.Tree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * The store of a service with {@link Tables}. The leader keeps a batch's changes beside the applied rows, so an
 * evaluation never writes to the {@link RowStore}. Used on the state machine thread.
 */
final class TableStore implements EffectStore<Transaction, ReadTransaction>, Browsable {
    private final TableShapes shapes;
    private final RowStore applied;

    private TableReader.Catalog catalog = new TableReader.Catalog(Map.of());

    /** The changes of the handlers that have succeeded in this batch. */
    private Tree evaluated = Tree.EMPTY;

    /** How much larger those changes make the tables. */
    private long growthBytes;

    /** The rows of deadlines that those changes have removed. */
    private EmptyRanges handledDeadlines = new EmptyRanges();

    TableStore(TableShapes shapes, RowStore applied) {
        this.shapes = shapes;
        this.applied = applied;
        updateShapes();
    }

    private void updateShapes() {
        if (shapes.needsUpdate()) {
            Unchecked.call(() -> applied.inspect(rows -> {
                shapes.update(rows);
                return true;
            }));
            catalog = new TableReader.Catalog(shapes.codecs());
        }
    }

    @Override
    public @Nullable String objection() {
        return shapes.objection();
    }

    @Override
    public List<byte[]> upkeep() {
        return shapes.toRecord().stream()
                .map(row -> Changes.encode(List.of(row)))
                .toList();
    }

    @Override
    public byte[] evaluate(Attempt attempt, Update<Transaction> handler) throws Exception {
        TableWriter finished = applied.inspect(rows -> {
            TableWriter transaction = new TableWriter(catalog, new Overlay(rows, evaluated), attempt);
            return run(transaction, same -> {
                handler.run(transaction);
                return transaction;
            });
        });
        List<Row> changes = finished.changes();
        byte[] encoded = Changes.encode(changes);
        attempt.checkLimits(encoded.length);
        if (finished.growthBytes() > 0) {
            applied.checkGrowth(growthBytes + finished.growthBytes());
        }
        Tree more = evaluated;
        for (Row change : changes) {
            more = more.put(change.key(), change.value());
            handledDeadlines.onWrite(change);
        }
        evaluated = more;
        growthBytes += finished.growthBytes();
        return encoded;
    }

    @Override
    public <T> T inspect(Attempt attempt, Lookup<ReadTransaction, T> lookup) throws Exception {
        Runnable limits = () -> attempt.checkLimits(0);
        return applied.inspect(
                rows -> run(new DueReader(catalog, new Overlay(rows, evaluated), limits, handledDeadlines), lookup));
    }

    private static <T> T run(TableReader transaction, Lookup<ReadTransaction, T> code) throws Exception {
        return AbandonableRun.current().withCleanup(() -> code.run(transaction), transaction::end);
    }

    @Override
    public void rollBack() {
        evaluated = Tree.EMPTY;
        growthBytes = 0;
        handledDeadlines = new EmptyRanges();
        applied.requireIntact();
    }

    @Override
    public void apply(byte[] changes, long dateMs) {
        List<Row> rows = Changes.decode(changes);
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
        updateShapes();
    }

    @Override
    public <T> ConcurrentQueryable.Read<T> beginRead(Lookup<ReadTransaction, T> query) {
        TableReader.Catalog pinned = catalog;
        return applied.beginRead(rows -> run(new TableReader(pinned, rows, limitsOfQuery()), query));
    }

    @Override
    public boolean hasSql() {
        return false;
    }

    @Override
    public ConcurrentQueryable.Read<RowPage> beginBrowse(Browse request) {
        TableBrowser browser = new TableBrowser(catalog.codecs());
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
        applied.close();
    }
}
