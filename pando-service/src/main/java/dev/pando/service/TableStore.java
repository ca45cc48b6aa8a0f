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
import dev.pando.service.tables.EmptyRange;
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
import java.util.concurrent.ConcurrentHashMap;

/**
 * The store of a service with {@link Tables}. The leader keeps a batch's changes beside the applied rows, so an
 * evaluation never writes to the {@link RowStore}. Used on the state machine thread.
 */
final class TableStore implements EffectStore<Transaction, ReadTransaction>, Browsable {
    private final TableReader.Catalog catalog;
    private final RowStore applied;

    /** The changes of the handlers that have succeeded in this batch. */
    private Tree evaluated = Tree.EMPTY;

    /** How much larger those changes make the tables. */
    private long growthBytes;

    /** The rows of deadlines that those changes have removed. */
    private EmptyRange handledDeadlines = new EmptyRange();

    TableStore(Map<String, TableCodec<?, ?>> codecs, RowStore applied) {
        this.catalog = new TableReader.Catalog(codecs, ConcurrentHashMap.newKeySet());
        this.applied = applied;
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
            handledDeadlines.onWrite(change.key());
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
        handledDeadlines = new EmptyRange();
        applied.requireIntact();
    }

    @Override
    public void apply(byte[] changes, long dateMs) {
        applied.write(Changes.decode(changes));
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
    }

    @Override
    public <T> ConcurrentQueryable.Read<T> beginRead(Lookup<ReadTransaction, T> query) {
        return applied.beginRead(rows -> run(new TableReader(catalog, rows, limitsOfQuery()), query));
    }

    @Override
    public boolean hasSql() {
        return false;
    }

    @Override
    public ConcurrentQueryable.Read<RowPage> beginBrowse(Browse request) {
        return applied.beginRead(rows -> new TableBrowser(catalog.codecs()).browse(request, rows));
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
