package dev.pando.service.rows;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.ConcurrentQueryable;
import dev.pando.QuotaExceededException;
import dev.pando.Usage;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.Records;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Keeps tables on the heap. Budgets limit only what a leader evaluates: committed changes are always applied. */
public final class HeapRows implements RowStore {
    private static final byte[] SHAPES = KeyShape.TABLE.start();

    private final HeapBudget rowBudget;
    private final HeapBudget keyBudget;
    private final Records recordView = new TreeRecords();

    private Tree rows = Tree.EMPTY;
    private Tree records = Tree.EMPTY;
    private long shapeBytes;

    private HeapRows(HeapBudget rowBudget, HeapBudget keyBudget) {
        this.rowBudget = rowBudget;
        this.keyBudget = keyBudget;
    }

    /** Opens a directory that is empty or has a checkpoint. */
    public static RowStore open(Path directory, HeapBudget rowBudget, HeapBudget keyBudget) {
        HeapRows store = new HeapRows(rowBudget, keyBudget);
        try {
            if (TablesFile.isIn(directory)) {
                TablesFile.load(directory, store);
            } else {
                requireEmpty(directory);
            }
        } catch (RuntimeException | Error e) {
            store.close();
            throw e;
        }
        return store;
    }

    private static void requireEmpty(Path directory) {
        if (!TablesFile.namesIn(directory).isEmpty()) {
            throw new IllegalStateException("The service's checkpoint does not come from tables on the heap. If it has"
                    + " moved to RocksDB, run the release with Tables.inRocksDb(), because it cannot move back.");
        }
    }

    @Override
    public <T> T inspect(EffectStore.Lookup<Rows, T> lookup) throws Exception {
        return lookup.run(rows);
    }

    @Override
    public void write(List<Row> changes) {
        Tree changed = rows;
        for (Row change : changes) {
            changed = change.isDeletion() ? changed.remove(change.key()) : changed.put(change.key(), change.value());
        }
        replaceRows(changed, changes.stream().anyMatch(change -> KeyShape.TABLE.includes(change.key())));
    }

    /** Returns the size of the rows, without the shapes, which the application has not stored. */
    private long budgetedBytes() {
        return rows.dataBytes() - shapeBytes;
    }

    private void replaceRows(Tree changed, boolean hasShapes) {
        long before = budgetedBytes();
        rows = changed;
        shapeBytes = hasShapes ? bytesOfShapes() : shapeBytes;
        rowBudget.add(budgetedBytes() - before);
    }

    private long bytesOfShapes() {
        long bytes = 0;
        for (Iterator<Row> shapes = rows.scan(SHAPES, KeyCodec.endOf(SHAPES), /* isDescending= */ false);
                shapes.hasNext(); ) {
            bytes += shapes.next().bytes();
        }
        return bytes;
    }

    private void replaceRecords(Tree changed) {
        keyBudget.add(changed.dataBytes() - records.dataBytes());
        records = changed;
    }

    @Override
    public void checkGrowth(long bytes) {
        if (bytes > rowBudget.freeBytes()) {
            String budget = rowBudget.isDefault
                    ? "a quarter of the leader's heap, for all its services. Remove rows, raise the heap,"
                    : "which Tables.maxBytes() has set. Remove rows, raise that budget,";
            throw new QuotaExceededException(
                    "The tables hold " + budgetedBytes() + " bytes, and cannot grow any further. Their budget is "
                            + rowBudget.maxBytes + " bytes, " + budget + " or use Tables.inRocksDb().");
        }
    }

    @Override
    public void checkNewKey() {
        if (keyBudget.freeBytes() <= 0) {
            throw new QuotaExceededException("Request keys and their results fill a quarter of the leader's heap. Retry"
                    + " once some have expired. To hold more, raise the heap, or use Tables.inRocksDb().");
        }
    }

    @Override
    public Optional<Usage> usage() {
        long bytes = budgetedBytes();
        return Optional.of(new Usage(bytes, Math.max(1, bytes + rowBudget.freeBytes()), rowBudget.isDefault));
    }

    @Override
    public Records records() {
        return recordView;
    }

    @Override
    public <T> ConcurrentQueryable.Read<T> beginRead(EffectStore.Lookup<Rows, T> query) {
        Tree pinned = rows;
        return () -> query.run(pinned);
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) {
        Tree pinnedRows = rows;
        Tree pinnedRecords = records;
        return () -> Set.of(TablesFile.write(empty, pinnedRows, pinnedRecords));
    }

    @Override
    public void close() {
        replaceRows(Tree.EMPTY, /* hasShapes= */ true);
        replaceRecords(Tree.EMPTY);
    }

    private final class TreeRecords implements Records {
        @Override
        public byte @Nullable [] read(String name) {
            return records.get(name.getBytes(US_ASCII));
        }

        @Override
        public List<String> list(String from, int limit) {
            List<String> names = new ArrayList<>();
            Iterator<Row> found = records.scan(from.getBytes(US_ASCII), Tree.END, /* isDescending= */ false);
            while (names.size() < limit && found.hasNext()) {
                names.add(new String(found.next().key(), US_ASCII));
            }
            return names;
        }

        @Override
        public void write(Map<String, byte[]> written, List<String> deleted) {
            Tree changed = records;
            for (Map.Entry<String, byte[]> entry : written.entrySet()) {
                changed = changed.put(entry.getKey().getBytes(US_ASCII), entry.getValue());
            }
            for (String name : deleted) {
                changed = changed.remove(name.getBytes(US_ASCII));
            }
            replaceRecords(changed);
        }
    }
}
