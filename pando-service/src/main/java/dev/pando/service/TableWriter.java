package dev.pando.service;

import dev.pando.service.store.Attempt;
import dev.pando.service.tables.Overlay;
import dev.pando.service.tables.Row;
import dev.pando.service.tables.Rows;
import dev.pando.service.tables.Tree;
import dev.pando.service.values.RowJson;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The transaction of a command or a deadline. It collects the handler's changes, and does not touch the store. */
final class TableWriter extends TableReader implements Transaction {
    private final Rows base;
    private final Attempt attempt;

    /** The last change of each key. */
    private Tree changes = Tree.EMPTY;

    /** How much larger the changes make the tables; negative if they shrink. */
    private long growthBytes;

    /** The codec that has read the last row without unknown fields, and that row's value; null before the first. */
    private @Nullable TableCodec<?, ?> lastCodec;

    private byte @Nullable [] lastValue;

    TableWriter(Catalog catalog, Rows base, Attempt attempt) {
        super(catalog, base, () -> attempt.checkLimits(0));
        this.base = base;
        this.attempt = attempt;
    }

    @Override
    Rows rows() {
        return new Overlay(base, changes);
    }

    List<Row> changes() {
        List<Row> list = new ArrayList<>();
        changes.rows().forEach(list::add);
        return list;
    }

    long growthBytes() {
        return growthBytes;
    }

    /** Handlers usually overwrite the row that they have just read, which then need not be decoded again. */
    @Override
    <V> V decode(TableCodec<?, V> codec, byte[] key, byte[] stored) {
        RowJson.Decoded<V> decoded = codec.decode(key, stored);
        if (decoded.unknownFields().isEmpty()) {
            lastCodec = codec;
            lastValue = stored;
        }
        return decoded.value();
    }

    @Override
    public <K, V> void put(Table<K, V> table, K key, V value) {
        TableCodec<K, V> codec = open(table);
        Objects.requireNonNull(value, "A table cannot hold null. To delete a row, call remove().");
        byte[] encodedKey = table.keys().encode(key);
        byte[] stored = rows().get(encodedKey);
        byte[] encoded = stored == null || isFullyKnown(codec, stored)
                ? codec.values().encode(value)
                : codec.overwrite(encodedKey, stored, value);
        if (!Arrays.equals(encoded, stored)) {
            change(encodedKey, stored, encoded);
        }
    }

    private boolean isFullyKnown(TableCodec<?, ?> codec, byte[] stored) {
        return codec.equals(lastCodec) && Arrays.equals(stored, lastValue);
    }

    @Override
    public <K, V> V update(Table<K, V> table, K key, UnaryOperator<V> change) {
        V current = get(table, key)
                .orElseThrow(() -> new NoSuchElementException("The " + table + " has no row " + key + "."));
        return replace(table, key, change.apply(current));
    }

    @Override
    public <K, V> V update(Table<K, V> table, K key, V initial, UnaryOperator<V> change) {
        return replace(table, key, change.apply(get(table, key).orElse(initial)));
    }

    private <K, V> V replace(Table<K, V> table, K key, V value) {
        put(table, key, value);
        return value;
    }

    @Override
    public <K> boolean remove(Table<K, ?> table, K key) {
        open(table);
        byte[] encodedKey = table.keys().encode(key);
        byte[] stored = rows().get(encodedKey);
        if (stored == null) {
            return false;
        }
        change(encodedKey, stored, Row.DELETED);
        return true;
    }

    private void change(byte[] key, byte @Nullable [] stored, byte[] value) {
        Tree more = changes.put(key, value);
        attempt.checkLimits(more.dataBytes());
        long bytesBefore = stored == null ? 0 : key.length + stored.length;
        long bytesAfter = value.length == 0 ? 0 : key.length + value.length;
        changes = more;
        growthBytes += bytesAfter - bytesBefore;
    }
}
