package dev.pando.service.tables;

import dev.pando.internal.limit.CallMemory;
import dev.pando.service.Agenda;
import dev.pando.service.Index;
import dev.pando.service.ReadTransaction;
import dev.pando.service.Scan;
import dev.pando.service.Table;
import dev.pando.service.agenda.StoredAgenda;
import dev.pando.service.indexes.IndexFindings;
import dev.pando.service.indexes.Indexes;
import dev.pando.service.indexes.OpenIndex;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.TableCodec;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The transaction of a query or of a deadline's lookup. It has no method that writes, so no cast can make it write. */
public class TableReader implements ReadTransaction {
    private static final String REMEDY =
            "Narrow the scan with limit(), or iterate over it instead of collecting its rows.";

    private final Catalog catalog;
    private final CallMemory.Share memory;
    private final Rows base;
    private final Runnable limits;
    private final Thread thread = Thread.currentThread();

    private volatile boolean isEnded;

    /** The tables of one open store, by their names. */
    public record Catalog(Map<String, TableCodec<?, ?>> codecs, Indexes indexes, CallMemory memory) {
        public Catalog(Map<String, TableCodec<?, ?>> codecs, Indexes indexes) {
            this(codecs, indexes, CallMemory.PROCESS);
        }
    }

    /** @param limits throws if the handler must not continue */
    public TableReader(Catalog catalog, Rows base, Runnable limits) {
        this.catalog = catalog;
        this.memory = catalog.memory.open(REMEDY);
        this.base = base;
        this.limits = limits;
    }

    /** Returns the rows as the handler sees them now. Later writes do not change the result. */
    public Rows rows() {
        return base;
    }

    /** Scans a range of the {@link #rows}. */
    public Iterator<Row> scanRows(byte[] lowest, byte[] end, boolean isDescending) {
        return rows().scan(lowest, end, isDescending);
    }

    /** Returns what the scans have taken of the process's memory. */
    final CallMemory.Share memory() {
        return memory;
    }

    /** Ends the handler's access, and releases its memory. Any thread may call this method, also more than once. */
    public final void end() {
        isEnded = true;
        memory.close();
    }

    final void requireUsable() {
        if (!thread.equals(Thread.currentThread()) || isEnded) {
            throw new IllegalStateException(
                    "A transaction and its scans work only on the handler's thread, and until the"
                            + " handler returns. Copy what you need before that, for example with values().");
        }
        limits.run();
    }

    /** Begins an operation on a table. */
    @SuppressWarnings("unchecked") // the codec is that of the same table
    final <K, V> TableCodec<K, V> open(Table<K, V> table) {
        requireUsable();
        TableCodec<?, ?> codec =
                catalog.codecs.get(Objects.requireNonNull(table, "table").name());
        if (codec == null || !codec.table().equals(table)) {
            throw TableCodec.notDeclared(table);
        }
        if (codec.objection() != null) {
            throw new IllegalStateException(codec.objection());
        }
        return (TableCodec<K, V>) codec;
    }

    @Override
    public final <K, V> Optional<V> get(Table<K, V> table, K key) {
        TableCodec<K, V> codec = open(table);
        byte[] encodedKey = codec.keys().encode(key);
        byte[] stored = rows().get(encodedKey);
        return stored == null ? Optional.empty() : Optional.of(decode(codec, encodedKey, stored));
    }

    <V> V decode(TableCodec<?, V> codec, byte[] key, byte[] stored) {
        return codec.decode(key, stored).value();
    }

    @Override
    public final <K, V> Scan<K, V> scan(Table<K, V> table) {
        return TableScan.ofAll(this, open(table));
    }

    @Override
    public final <K, V> Scan<K, V> scan(Index<K, V> index) {
        Objects.requireNonNull(index, "index");
        requireUsable();
        OpenIndex<K, V> found = indexes().find(index);
        return TableScan.ofIndex(this, open(found.index().table()), found);
    }

    public Indexes indexes() {
        return catalog.indexes;
    }

    /** Scans a range of the entries that this release's function gives the {@link #rows}. */
    final Iterator<Row> scanEntries(
            OpenIndex<?, ?> index, byte[] lowest, byte[] end, boolean isDescending, boolean skipsUndecodable) {
        if (index.findings().extent() != IndexFindings.Extent.LISTED) {
            return new EntrySearch<>(this, index.entries(), lowest, end, isDescending, skipsUndecodable);
        }
        if (!index.isComplete() && !skipsUndecodable) {
            requireDecodable(index);
        }
        return scanRows(lowest, end, isDescending);
    }

    /** An incomplete index may lack the entry of a row that does not decode, so any scan could miss that row. */
    private void requireDecodable(OpenIndex<?, ?> index) {
        for (Row undecodable : index.findings().undecodable().rows()) {
            byte[] stored = rows().get(undecodable.key()); // the batch may have removed or replaced it
            if (stored != null) {
                var _ = decode(open(index.index().table()), undecodable.key(), stored);
            }
        }
    }

    @Override
    public final List<Agenda.Scheduled> scheduled(String idPrefix, int limit) {
        return agenda().scheduled(idPrefix, limit);
    }

    final Agenda agenda() {
        return new StoredAgenda(new TableAgenda(this));
    }
}
