package dev.pando.service;

import dev.pando.internal.limit.CallMemory;
import dev.pando.service.tables.KeyCodec;
import dev.pando.service.tables.Row;
import dev.pando.service.tables.Rows;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The transaction of a query or of a deadline's lookup. It has no method that writes, so no cast can make it write. */
class TableReader implements ReadTransaction {
    private static final String REMEDY =
            "Narrow the scan with limit(), or iterate over it instead of collecting its rows.";

    private final Catalog catalog;
    private final CallMemory.Share memory;
    private final Rows base;
    private final Runnable limits;
    private final Thread thread = Thread.currentThread();

    /** The names of the tables that were seen to have no stored key, and so no key type to check. */
    private final List<String> emptyTables = new ArrayList<>();

    private volatile boolean isEnded;

    /**
     * The tables of one open store.
     *
     * @param checked the names of the tables whose stored keys were seen to have the declared type; thread-safe
     */
    record Catalog(Map<String, TableCodec<?, ?>> codecs, Set<String> checked, CallMemory memory) {
        Catalog(Map<String, TableCodec<?, ?>> codecs, Set<String> checked) {
            this(codecs, checked, CallMemory.PROCESS);
        }
    }

    /** @param limits throws if the handler must not continue */
    TableReader(Catalog catalog, Rows base, Runnable limits) {
        this.catalog = catalog;
        this.memory = catalog.memory.open(REMEDY);
        this.base = base;
        this.limits = limits;
    }

    /** Returns the rows as the handler sees them now. Later writes do not change the result. */
    Rows rows() {
        return base;
    }

    /** Scans a range of one table's {@link #rows}. */
    Iterator<Row> scanRows(Table<?, ?> table, byte[] lowest, byte[] end, boolean isDescending) {
        return rows().scan(lowest, end, isDescending);
    }

    /** Returns what the scans have taken of the process's memory. */
    final CallMemory.Share memory() {
        return memory;
    }

    /** Ends the handler's access, and releases its memory. Any thread may call this method, also more than once. */
    final void end() {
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
            throw Tables.notDeclared(table);
        }
        if (!catalog.checked.contains(table.name()) && !emptyTables.contains(table.name())) {
            checkKeyType(table);
        }
        return (TableCodec<K, V>) codec;
    }

    /** After a change of the key's type, a get would miss every row, and a put would add a second one. */
    private void checkKeyType(Table<?, ?> table) {
        byte[] start = table.keys().start();
        Iterator<Row> stored = base.scan(start, KeyCodec.endOf(start), /* isDescending= */ false);
        if (stored.hasNext()) {
            table.keys().checkParts(stored.next().key());
            catalog.checked.add(table.name());
        } else {
            emptyTables.add(table.name());
        }
    }

    @Override
    public final <K, V> Optional<V> get(Table<K, V> table, K key) {
        TableCodec<K, V> codec = open(table);
        byte[] encodedKey = table.keys().encode(key);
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
}
