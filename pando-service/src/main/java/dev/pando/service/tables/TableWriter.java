package dev.pando.service.tables;

import dev.pando.service.Command;
import dev.pando.service.Outbox;
import dev.pando.service.Scan;
import dev.pando.service.Table;
import dev.pando.service.Transaction;
import dev.pando.service.indexes.IndexEntries;
import dev.pando.service.indexes.IndexState;
import dev.pando.service.indexes.Indexes;
import dev.pando.service.indexes.OpenIndex;
import dev.pando.service.rows.EmptyRanges;
import dev.pando.service.rows.KeyCodec;
import dev.pando.service.rows.Overlay;
import dev.pando.service.rows.Row;
import dev.pando.service.rows.Rows;
import dev.pando.service.rows.TableCodec;
import dev.pando.service.rows.Tree;
import dev.pando.service.store.Attempt;
import dev.pando.service.values.RowJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The transaction of a command or a deadline. It collects the handler's changes, and does not touch the store. */
public final class TableWriter extends TableReader implements Transaction {
    private final Rows base;
    private final Attempt attempt;
    private final EmptyRanges emptyRanges = new EmptyRanges();

    /** The last change of each key. */
    private Tree changes = Tree.EMPTY;

    /** Null unless this transaction has changed the state of an index. */
    private @Nullable Indexes changedIndexes;

    /** How much larger the changes make the tables; negative if they shrink. */
    private long growthBytes;

    private long unbudgetedBytes;

    /** The codec that has read the last row without unknown fields, and that row's value; null before the first. */
    private @Nullable TableCodec<?, ?> lastCodec;

    private byte @Nullable [] lastValue;

    public TableWriter(Catalog catalog, Rows base, Attempt attempt) {
        super(catalog, base, () -> attempt.checkLimits(0));
        this.base = base;
        this.attempt = attempt;
    }

    @Override
    public Rows rows() {
        return new Overlay(base, changes);
    }

    @Override
    public Iterator<Row> scanRows(byte[] lowest, byte[] end, boolean isDescending) {
        return emptyRanges.scan(new Overlay(base, changes), lowest, end, isDescending);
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
        byte[] encodedKey = codec.keys().encode(key);
        write(codec, encodedKey, rows().get(encodedKey), value);
    }

    private <K, V> void write(TableCodec<K, V> codec, byte[] key, byte @Nullable [] stored, V value) {
        Objects.requireNonNull(value, "A table cannot hold null. To delete a row, call remove().");
        int storedBytes = stored == null ? 0 : stored.length;
        // A value that equals the stored one is no change, whatever its size.
        byte[] written = codec.values().encode(value, bytes -> attempt.checkLimits(bytes > storedBytes ? bytes : 0));
        byte[] encoded =
                stored == null || isFullyKnown(codec, stored) ? written : codec.overwrite(key, stored, written);
        if (!Arrays.equals(encoded, stored)) {
            change(codec, key, stored, encoded, value);
        }
    }

    /** Changes a row together with its entries. If an index function throws or a key is taken, nothing changes. */
    private <K, V> void change(
            TableCodec<K, V> codec, byte[] key, byte @Nullable [] stored, byte[] encoded, @Nullable V value) {
        List<OpenIndex<K, V>> ofTable = indexes().of(codec.table());
        if (ofTable.isEmpty()) {
            change(key, stored, encoded);
            return;
        }

        EntryChanges<K, V> ofRow = new EntryChanges<>(this, codec, key, stored);
        List<Row> entries = ofRow.to(value == null ? null : codec.values().asStored(value, encoded), ofTable);
        change(key, stored, encoded);
        entries.forEach(this::writeEntry);
    }

    /**
     * Returns the key of another row than this one whose entry has a prefix; null if there is none.
     *
     * @throws IllegalStateException if a row that does not decode might have that prefix
     */
    byte @Nullable [] findDuplicate(OpenIndex<?, ?> index, byte[] prefix, byte[] rowKey) {
        Iterator<Row> found = scanEntries(
                index, prefix, KeyCodec.endOf(prefix), /* isDescending= */ false, /* skipsUndecodable= */ false);
        while (found.hasNext()) {
            byte[] other = index.entries().rowKeyOf(found.next().key());
            if (!Arrays.equals(other, rowKey)) {
                return other;
            }
        }
        return null;
    }

    /** Adds an entry, or deletes one. Unlike {@link #writeOwn}, this also stores a correction, which the rows show. */
    void writeEntry(Row entry) {
        change(entry.key(), entry.isDeletion() ? IndexEntries.VALUE : null, entry.value());
    }

    /** Writes or deletes a row that belongs to no table of the application's. */
    void writeOwn(byte[] key, byte[] value) {
        requireUsable();
        byte[] stored = rows().get(key);
        if (stored == null ? value.length > 0 : !Arrays.equals(stored, value)) {
            change(key, stored, value);
        }
        if (IndexState.TABLE.includes(key)) {
            changedIndexes = indexes().in(rows());
        }
    }

    /** Like {@link #writeOwn}, for a row of which there are few, and which must fit even in full tables. */
    void writeBeyondBudget(byte[] key, byte[] value) {
        long before = growthBytes;
        writeOwn(key, value);
        unbudgetedBytes += growthBytes - before;
    }

    /** Returns whether the changes need room in the tables' budget. */
    boolean needsRoom() {
        return growthBytes > unbudgetedBytes;
    }

    @Override
    public Indexes indexes() {
        return changedIndexes == null ? super.indexes() : changedIndexes;
    }

    long changeBytes() {
        return changes.dataBytes();
    }

    @Override
    public void schedule(String id, Instant time, Command<?> command) {
        agenda().schedule(id, time, command);
    }

    @Override
    public boolean cancel(String id) {
        return agenda().cancel(id);
    }

    @Override
    public <M> void send(Outbox<M> outbox, M message) {
        agenda().send(outbox, message);
    }

    private boolean isFullyKnown(TableCodec<?, ?> codec, byte[] stored) {
        return codec.equals(lastCodec) && Arrays.equals(stored, lastValue);
    }

    @Override
    public <K, V> V update(Table<K, V> table, K key, UnaryOperator<V> change) {
        return updateOr(table, key, change, () -> {
            throw new NoSuchElementException("The " + table + " has no row " + key + ".");
        });
    }

    @Override
    public <K, V> V update(Table<K, V> table, K key, V initial, UnaryOperator<V> change) {
        return updateOr(table, key, change, () -> initial);
    }

    private <K, V> V updateOr(Table<K, V> table, K key, UnaryOperator<V> change, Supplier<V> ifAbsent) {
        TableCodec<K, V> codec = open(table);
        byte[] encodedKey = codec.keys().encode(key);
        Tree changesBefore = changes;
        byte[] stored = rows().get(encodedKey);
        V value = change.apply(stored == null ? ifAbsent.get() : decode(codec, encodedKey, stored));
        boolean hasFunctionWritten = !changes.equals(changesBefore);
        write(codec, encodedKey, hasFunctionWritten ? rows().get(encodedKey) : stored, value);
        return value;
    }

    @Override
    public <K> boolean remove(Table<K, ?> table, K key) {
        TableCodec<K, ?> codec = open(table);
        byte[] encodedKey = codec.keys().encode(key);
        byte[] stored = rows().get(encodedKey);
        if (stored == null) {
            return false;
        }
        change(codec, encodedKey, stored, Row.DELETED, null);
        return true;
    }

    @Override
    public long removeAll(Scan<?, ?> scan) {
        if (!(scan instanceof TableScan<?, ?> own && own.isOf(this))) {
            throw new IllegalArgumentException("The scan does not come from this transaction.");
        }
        long count = 0;
        for (Iterator<Row> rows = own.encodedRows(); rows.hasNext(); count++) {
            Row row = rows.next();
            change(own.codec(), row.key(), row.value(), Row.DELETED, null);
        }
        return count;
    }

    private void change(byte[] key, byte @Nullable [] stored, byte[] value) {
        Tree more = changes.put(key, value);
        attempt.checkLimits(more.dataBytes());
        long bytesBefore = stored == null ? 0 : key.length + stored.length;
        long bytesAfter = value.length == 0 ? 0 : key.length + value.length;
        changes = more;
        emptyRanges.onWrite(new Row(key, value));
        growthBytes += bytesAfter - bytesBefore;
    }
}
