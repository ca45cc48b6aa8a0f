package dev.pando.service;

import dev.pando.service.tables.KeyCodec;
import dev.pando.service.tables.Row;
import dev.pando.service.tables.RowIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** A {@link Scan} as a range of encoded keys. */
final class TableScan<K, V> implements Scan<K, V> {
    // What a collection needs for each row, including the second array while it grows.
    private static final int LIST_ELEMENT_BYTES = 10;
    private static final int MAP_ENTRY_BYTES = 56;

    private final TableReader transaction;
    private final TableCodec<K, V> codec;

    private final Range ascending;

    /** Differs from {@link #ascending} only through {@link #continueAfter}. */
    private final Range descending;

    private final boolean isDescending;
    private final long maxRows;

    /** Null if the scan keeps every row of its range. */
    private final @Nullable Predicate<Row> filter;

    /** @param end exclusive */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Range(byte[] lowest, byte[] end) {
        Range from(byte[] bound) {
            return Arrays.compareUnsigned(bound, lowest) > 0 ? new Range(bound, end) : this;
        }

        Range before(byte[] bound) {
            return Arrays.compareUnsigned(bound, end) < 0 ? new Range(lowest, bound) : this;
        }

        boolean isEmpty() {
            return Arrays.compareUnsigned(lowest, end) >= 0;
        }
    }

    private TableScan(
            TableReader transaction,
            TableCodec<K, V> codec,
            Range ascending,
            Range descending,
            boolean isDescending,
            long maxRows,
            @Nullable Predicate<Row> filter) {
        this.transaction = transaction;
        this.codec = codec;
        this.ascending = ascending;
        this.descending = descending;
        this.isDescending = isDescending;
        this.maxRows = maxRows;
        this.filter = filter;
    }

    static <K, V> Scan<K, V> ofAll(TableReader transaction, TableCodec<K, V> codec) {
        byte[] start = codec.keys().start();
        Range all = new Range(start, KeyCodec.endOf(start));
        return new TableScan<>(transaction, codec, all, all, /* isDescending= */ false, Long.MAX_VALUE, null);
    }

    private TableScan<K, V> within(Range ifAscending, Range ifDescending) {
        return new TableScan<>(transaction, codec, ifAscending, ifDescending, isDescending, maxRows, filter);
    }

    private TableScan<K, V> startingAt(byte[] bound) {
        return within(ascending.from(bound), descending.from(bound));
    }

    private TableScan<K, V> endingAt(byte[] bound) {
        return within(ascending.before(bound), descending.before(bound));
    }

    private KeyCodec<K> keyCodec() {
        return codec.keys();
    }

    private byte[] encode(Object first, Object... further) {
        List<Object> components = new ArrayList<>(Arrays.asList(further));
        components.add(0, first);
        return keyCodec().encodeComponents(components);
    }

    @Override
    public Scan<K, V> from(K key) {
        return startingAt(keyCodec().encode(key));
    }

    @Override
    public Scan<K, V> from(Object first, Object... further) {
        return startingAt(encode(first, further));
    }

    @Override
    public Scan<K, V> after(K key) {
        return startingAt(KeyCodec.endOf(keyCodec().encode(key)));
    }

    @Override
    public Scan<K, V> after(Object first, Object... further) {
        return startingAt(KeyCodec.endOf(encode(first, further)));
    }

    @Override
    public Scan<K, V> through(K key) {
        return endingAt(KeyCodec.endOf(keyCodec().encode(key)));
    }

    @Override
    public Scan<K, V> through(Object first, Object... further) {
        return endingAt(KeyCodec.endOf(encode(first, further)));
    }

    @Override
    public Scan<K, V> before(K key) {
        return endingAt(keyCodec().encode(key));
    }

    @Override
    public Scan<K, V> before(Object first, Object... further) {
        return endingAt(encode(first, further));
    }

    @Override
    public Scan<K, V> prefix(Object... components) {
        byte[] prefix = keyCodec().encodePrefix(Arrays.asList(components));
        return startingAt(prefix).endingAt(KeyCodec.endOf(prefix));
    }

    @Override
    public Scan<K, V> continueAfter(Optional<K> last) {
        if (last.isEmpty()) {
            return this;
        }
        byte[] key = keyCodec().encode(last.get());
        return within(ascending.from(KeyCodec.endOf(key)), descending.before(key));
    }

    @Override
    public Scan<K, V> descending() {
        return new TableScan<>(transaction, codec, ascending, descending, /* isDescending= */ true, maxRows, filter);
    }

    @Override
    public Scan<K, V> limit(int rows) {
        if (rows < 0) {
            throw new IllegalArgumentException("A scan's limit must be 0 or more, but was " + rows + ".");
        }
        return new TableScan<>(
                transaction, codec, ascending, descending, isDescending, Math.min(maxRows, rows), filter);
    }

    @Override
    public Scan<K, V> readable() {
        return keeping(codec::decodes);
    }

    @Override
    public Scan<K, V> unreadable() {
        return keeping(row -> !codec.decodes(row));
    }

    private Scan<K, V> keeping(Predicate<Row> condition) {
        return new TableScan<>(
                transaction,
                codec,
                ascending,
                descending,
                isDescending,
                maxRows,
                filter == null ? condition : filter.and(condition));
    }

    boolean isOf(TableReader owner) {
        return transaction.equals(owner);
    }

    Iterator<Row> encodedRows() {
        return read(row -> row);
    }

    private Iterator<Row> rowsIn(Range range) {
        Iterator<Row> all = transaction.scanRows(range.lowest, range.end, isDescending);
        Predicate<Row> condition = filter;
        if (condition == null) {
            return all;
        }
        return new RowIterator() {
            @Override
            protected @Nullable Row advance() {
                while (all.hasNext()) {
                    transaction.requireUsable();
                    Row row = all.next();
                    if (condition.test(row)) {
                        return row;
                    }
                }
                return null;
            }
        };
    }

    private <T> Iterator<T> read(Function<Row, T> decoder) {
        transaction.requireUsable();
        Range range = isDescending ? descending : ascending;
        Iterator<Row> rows = range.isEmpty() ? Collections.emptyIterator() : rowsIn(range);
        return new Iterator<>() {
            private long rowsLeft = maxRows;

            @Override
            public boolean hasNext() {
                transaction.requireUsable();
                return rowsLeft > 0 && rows.hasNext();
            }

            @Override
            public T next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                rowsLeft--;
                return decoder.apply(rows.next());
            }
        };
    }

    private K keyOf(Row row) {
        return keyCodec().decode(row.key());
    }

    private V valueOf(Row row) {
        return transaction.decode(codec, row.key(), row.value());
    }

    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
        return read(row -> {
            transaction.memory().allocated(entryBytesOf(row)); // the handler may collect the entries itself
            return Map.entry(keyOf(row), valueOf(row));
        });
    }

    @Override
    public Stream<Map.Entry<K, V>> stream() {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED), false);
    }

    @Override
    public Optional<Map.Entry<K, V>> first() {
        Iterator<Map.Entry<K, V>> entries = iterator();
        return entries.hasNext() ? Optional.of(entries.next()) : Optional.empty();
    }

    @Override
    public long count() {
        long count = 0;
        for (Iterator<Row> rows = read(row -> row); rows.hasNext(); rows.next()) {
            count++;
        }
        return count;
    }

    @Override
    public List<K> keys() {
        List<K> keys = new ArrayList<>();
        collect(row -> LIST_ELEMENT_BYTES + keyBytesOf(row), row -> keys.add(keyOf(row)));
        return keys;
    }

    @Override
    public List<V> values() {
        List<V> values = new ArrayList<>();
        collect(row -> LIST_ELEMENT_BYTES + valueBytesOf(row), row -> values.add(valueOf(row)));
        return values;
    }

    @Override
    public Map<K, V> toMap() {
        Map<K, V> map = new LinkedHashMap<>();
        collect(this::entryBytesOf, row -> map.put(keyOf(row), valueOf(row)));
        return map;
    }

    /** Reserves the memory of each row before a collector decodes it. */
    private void collect(ToLongFunction<Row> size, Consumer<Row> collector) {
        long collectedBytes = 0;
        for (Iterator<Row> rows = read(row -> row); rows.hasNext(); ) {
            Row row = rows.next();
            long bytes = size.applyAsLong(row);
            collectedBytes += bytes;
            transaction.memory().hold(collectedBytes);
            transaction.memory().allocated(bytes);
            collector.accept(row);
        }
    }

    private long keyBytesOf(Row row) {
        return keyCodec().decodedBytesOf(row.key());
    }

    private long valueBytesOf(Row row) {
        return codec.values().decodedSize().bytesOf(row.value());
    }

    private long entryBytesOf(Row row) {
        return MAP_ENTRY_BYTES + keyBytesOf(row) + valueBytesOf(row);
    }
}
