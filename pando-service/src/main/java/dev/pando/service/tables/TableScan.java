package dev.pando.service.tables;

import dev.pando.CommandRejectedException;
import dev.pando.service.Page;
import dev.pando.service.Scan;
import dev.pando.service.indexes.OpenIndex;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.StoredKey;
import dev.pando.service.rows.TableCodec;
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
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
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

    /** Null for a scan in the order of the table's own keys. Otherwise the ranges are those of the entries. */
    private final @Nullable OpenIndex<K, V> index;

    private final Range ascending;

    /** Differs from {@link #ascending} only through {@link #continueAfter}. */
    private final Range descending;

    private final boolean isDescending;
    private final long maxRows;

    private final Filter filter;

    /** Which rows of its range a scan keeps. */
    private enum Filter {
        ALL,
        READABLE,
        UNREADABLE,
        NONE
    }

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

    /** @param position the key of the row, or of its entry in an index */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Found(byte[] position, Row row) {}

    private TableScan(
            TableReader transaction,
            TableCodec<K, V> codec,
            @Nullable OpenIndex<K, V> index,
            Range ascending,
            Range descending,
            boolean isDescending,
            long maxRows,
            Filter filter) {
        this.transaction = transaction;
        this.codec = codec;
        this.index = index;
        this.ascending = ascending;
        this.descending = descending;
        this.isDescending = isDescending;
        this.maxRows = maxRows;
        this.filter = filter;
    }

    static <K, V> Scan<K, V> ofAll(TableReader transaction, TableCodec<K, V> codec) {
        return of(transaction, codec, null, codec.keys().start());
    }

    static <K, V> Scan<K, V> ofIndex(TableReader transaction, TableCodec<K, V> codec, OpenIndex<K, V> index) {
        return of(transaction, codec, index, index.keys().start());
    }

    private static <K, V> Scan<K, V> of(
            TableReader transaction, TableCodec<K, V> codec, @Nullable OpenIndex<K, V> index, byte[] start) {
        Range all = new Range(start, KeyCodec.endOf(start));
        return new TableScan<>(
                transaction, codec, index, all, all, /* isDescending= */ false, Long.MAX_VALUE, Filter.ALL);
    }

    private TableScan<K, V> within(Range ifAscending, Range ifDescending) {
        return new TableScan<>(transaction, codec, index, ifAscending, ifDescending, isDescending, maxRows, filter);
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
        return index == null
                ? keyCodec().encodeComponents(components)
                : index.keys().encodeKeyOrComponents(components);
    }

    /** On an index, the compiler chooses the method for a key whenever the index key has the same type. */
    private byte[] boundOf(K key) {
        return index == null ? keyCodec().encode(key) : index.keys().encodeKeyOrComponents(Arrays.<Object>asList(key));
    }

    @Override
    public Scan<K, V> from(K key) {
        return startingAt(boundOf(key));
    }

    @Override
    public Scan<K, V> from(Object first, Object... further) {
        return startingAt(encode(first, further));
    }

    @Override
    public Scan<K, V> after(K key) {
        return startingAt(KeyCodec.endOf(boundOf(key)));
    }

    @Override
    public Scan<K, V> after(Object first, Object... further) {
        return startingAt(KeyCodec.endOf(encode(first, further)));
    }

    @Override
    public Scan<K, V> through(K key) {
        return endingAt(KeyCodec.endOf(boundOf(key)));
    }

    @Override
    public Scan<K, V> through(Object first, Object... further) {
        return endingAt(KeyCodec.endOf(encode(first, further)));
    }

    @Override
    public Scan<K, V> before(K key) {
        return endingAt(boundOf(key));
    }

    @Override
    public Scan<K, V> before(Object first, Object... further) {
        return endingAt(encode(first, further));
    }

    @Override
    public Scan<K, V> prefix(Object... components) {
        List<Object> leading = Arrays.asList(components);
        byte[] prefix =
                index == null ? keyCodec().encodePrefix(leading) : index.keys().encodeKeyOrComponents(leading);
        return startingAt(prefix).endingAt(KeyCodec.endOf(prefix));
    }

    @Override
    public Scan<K, V> continueAfter(Optional<K> last) {
        if (index != null) {
            throw new IllegalStateException(
                    "A row's key does not tell its place in the " + index.index() + ". Use page().");
        }
        return last.isEmpty() ? this : following(keyCodec().encode(last.get()));
    }

    private TableScan<K, V> following(byte[] position) {
        return within(ascending.from(KeyCodec.endOf(position)), descending.before(position));
    }

    @Override
    public <T> Page<T> page(Optional<String> token, int size, BiFunction<? super K, ? super V, T> item) {
        if (size < 1) {
            throw new CommandRejectedException("The size of a page must be positive, but was " + size + ".");
        }
        if (maxRows != Long.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "A scan with a limit has no pages, because each page would start that limit again.");
        }
        byte[] start = index == null ? keyCodec().start() : index.keys().start();
        TableScan<K, V> rest = token.filter(text -> !text.isEmpty())
                .map(text -> following(PageTokens.decode(text, start)))
                .orElse(this);
        List<T> items = new ArrayList<>();
        byte[] position = start;
        long heldBytes = 0;
        Iterator<Found> rows = rest.find();
        while (items.size() < size && rows.hasNext()) {
            Found found = rows.next();
            heldBytes = reserve(heldBytes, entryBytesOf(found.row));
            items.add(item.apply(keyOf(found.row), valueOf(found.row)));
            position = found.position;
        }
        return new Page<>(items, rows.hasNext() ? Optional.of(PageTokens.encode(position, start)) : Optional.empty());
    }

    @Override
    public Scan<K, V> descending() {
        return new TableScan<>(
                transaction, codec, index, ascending, descending, /* isDescending= */ true, maxRows, filter);
    }

    @Override
    public Scan<K, V> limit(int rows) {
        if (rows < 0) {
            throw new IllegalArgumentException("A scan's limit must be 0 or more, but was " + rows + ".");
        }
        return new TableScan<>(
                transaction, codec, index, ascending, descending, isDescending, Math.min(maxRows, rows), filter);
    }

    @Override
    public Scan<K, V> readable() {
        return keeping(Filter.READABLE);
    }

    @Override
    public Scan<K, V> unreadable() {
        return keeping(Filter.UNREADABLE);
    }

    private Scan<K, V> keeping(Filter added) {
        Filter both = filter == Filter.ALL || filter == added ? added : Filter.NONE;
        return new TableScan<>(transaction, codec, index, ascending, descending, isDescending, maxRows, both);
    }

    boolean isOf(TableReader owner) {
        return transaction.equals(owner);
    }

    TableCodec<K, V> codec() {
        return codec;
    }

    Iterator<Row> encodedRows() {
        return read(row -> row);
    }

    private Iterator<Found> find() {
        return read(Found::new);
    }

    private <T> Iterator<T> read(Function<Row, T> decoder) {
        return read((position, row) -> decoder.apply(row));
    }

    private Iterator<Row> positions() {
        Range range = isDescending ? descending : ascending;
        if (range.isEmpty() || filter == Filter.NONE) {
            return Collections.emptyIterator();
        }
        boolean skipsUndecodable = filter == Filter.READABLE;
        return index == null
                ? transaction.scanRows(range.lowest, range.end, isDescending)
                : transaction.scanEntries(index, range.lowest, range.end, isDescending, skipsUndecodable);
    }

    /** @param decoder receives a row's place in the scan's order, and the row */
    private <T> Iterator<T> read(BiFunction<byte[], Row, T> decoder) {
        transaction.requireUsable();
        Rows atStart = transaction.rows();
        Iterator<Row> positions = positions();
        return new Iterator<>() {
            private long rowsLeft = maxRows;
            private @Nullable Row row;
            private byte[] position = {};

            @Override
            public boolean hasNext() {
                transaction.requireUsable();
                while (row == null && rowsLeft > 0 && positions.hasNext()) {
                    Row found = positions.next();
                    position = found.key();
                    row = keptRow(index == null ? found : rowOf(index, found, atStart));
                }
                return row != null;
            }

            @Override
            public T next() {
                Row found = hasNext() ? row : null;
                if (found == null) {
                    throw new NoSuchElementException();
                }
                row = null;
                rowsLeft--;
                return decoder.apply(position, found);
            }
        };
    }

    private @Nullable Row keptRow(Row row) {
        if (filter == Filter.ALL) {
            return row;
        }
        transaction.requireUsable();
        Filter fitting = codec.decodes(row) ? Filter.READABLE : Filter.UNREADABLE;
        return filter == fitting ? row : null;
    }

    private static Row rowOf(OpenIndex<?, ?> index, Row entry, Rows rows) {
        byte[] key = index.entries().rowKeyOf(entry.key());
        byte[] value = rows.get(key);
        if (value == null) {
            throw new IllegalStateException("The " + index.index() + " has an entry for the removed row "
                    + StoredKey.decode(key).value()
                    + ". Its function depends on more than the value. Deploy a release whose function does not.");
        }
        return new Row(key, value);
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
            collectedBytes = reserve(collectedBytes, size.applyAsLong(row));
            collector.accept(row);
        }
    }

    /** Returns the bytes that a collection holds with one more row. */
    private long reserve(long heldBytes, long rowBytes) {
        transaction.memory().hold(heldBytes + rowBytes);
        transaction.memory().allocated(rowBytes);
        return heldBytes + rowBytes;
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
