package dev.pando.service;

import dev.pando.service.tables.KeyCodec;
import dev.pando.service.tables.Row;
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
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A {@link Scan} as a range of encoded keys. */
final class TableScan<K, V> implements Scan<K, V> {
    private final TableReader transaction;
    private final TableCodec<K, V> codec;

    /** Inclusive. */
    private final byte[] lowest;

    /** Exclusive. */
    private final byte[] end;

    private final boolean isDescending;
    private final long maxRows;

    private TableScan(
            TableReader transaction,
            TableCodec<K, V> codec,
            byte[] lowest,
            byte[] end,
            boolean isDescending,
            long maxRows) {
        this.transaction = transaction;
        this.codec = codec;
        this.lowest = lowest;
        this.end = end;
        this.isDescending = isDescending;
        this.maxRows = maxRows;
    }

    static <K, V> Scan<K, V> ofAll(TableReader transaction, TableCodec<K, V> codec) {
        byte[] start = codec.table().keys().start();
        return new TableScan<>(transaction, codec, start, KeyCodec.endOf(start), false, Long.MAX_VALUE);
    }

    private Scan<K, V> within(byte[] otherLowest, byte[] otherEnd) {
        byte[] newLowest = Arrays.compareUnsigned(otherLowest, lowest) > 0 ? otherLowest : lowest;
        byte[] newEnd = Arrays.compareUnsigned(otherEnd, end) < 0 ? otherEnd : end;
        return new TableScan<>(transaction, codec, newLowest, newEnd, isDescending, maxRows);
    }

    private KeyCodec<K> keyCodec() {
        return codec.table().keys();
    }

    @Override
    public Scan<K, V> from(K key) {
        return within(keyCodec().encode(key), end);
    }

    @Override
    public Scan<K, V> after(K key) {
        return within(KeyCodec.endOf(keyCodec().encode(key)), end);
    }

    @Override
    public Scan<K, V> through(K key) {
        return within(lowest, KeyCodec.endOf(keyCodec().encode(key)));
    }

    @Override
    public Scan<K, V> before(K key) {
        return within(lowest, keyCodec().encode(key));
    }

    @Override
    public Scan<K, V> prefix(Object... components) {
        byte[] prefix = keyCodec().encodePrefix(Arrays.asList(components));
        return within(prefix, KeyCodec.endOf(prefix));
    }

    @Override
    public Scan<K, V> descending() {
        return new TableScan<>(transaction, codec, lowest, end, true, maxRows);
    }

    @Override
    public Scan<K, V> limit(int rows) {
        if (rows < 0) {
            throw new IllegalArgumentException("A scan's limit must be 0 or more, but was " + rows + ".");
        }
        return new TableScan<>(transaction, codec, lowest, end, isDescending, Math.min(maxRows, rows));
    }

    private <T> Iterator<T> read(Function<Row, T> decoder) {
        transaction.requireUsable();
        Iterator<Row> rows = Arrays.compareUnsigned(lowest, end) < 0
                ? transaction.rows().scan(lowest, end, isDescending)
                : Collections.emptyIterator();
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
        return read(row -> Map.entry(keyOf(row), valueOf(row)));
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
    public List<K> keys() {
        return listOf(read(this::keyOf));
    }

    @Override
    public List<V> values() {
        return listOf(read(this::valueOf));
    }

    private static <T> List<T> listOf(Iterator<T> elements) {
        List<T> list = new ArrayList<>();
        elements.forEachRemaining(list::add);
        return list;
    }

    @Override
    public Map<K, V> toMap() {
        Map<K, V> map = new LinkedHashMap<>();
        forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        return map;
    }
}
