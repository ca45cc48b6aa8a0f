package dev.pando.recipes.table;

import dev.pando.recipes.time.DeadlineIndex;
import dev.pando.recipes.wire.ArrayOutput;
import dev.pando.recipes.wire.BufferInput;
import dev.pando.recipes.wire.ReadAhead;
import dev.pando.recipes.wire.Wire;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The sorted table in which the map and lock state machines keep their named values, which can expire. It keeps
 * each name and value in a {@link PackedTree}, in the encoding of a snapshot. Not thread-safe; views are.
 *
 * @param <V> an immutable value type
 */
public final class ExpiringTable<V> {
    /** A value that weighs more, without its name, stays an object, because packing it would save little memory. */
    private static final int MAX_PACKED_WEIGHT = 416;

    /** The snapshot format version. */
    private static final int FORMAT = 1;

    /** The expiry and encoding of a value. */
    public interface ValueFormat<V> {
        /** Returns the expiry in replicated time, or {@code Deadlines.NEVER} if the value does not expire. */
        long expiresAtMs(V value);

        void write(V value, DataOutput out) throws IOException;

        V read(DataInput in) throws IOException;

        /**
         * Skips an encoded value that never expires, which lets a restore copy it without creating any object.
         *
         * @return the weight of the value with a name of this length; -1 if the value may expire or be incomplete
         */
        default long skipPermanent(int nameLength, ByteBuffer in) {
            return -1;
        }
    }

    private final ValueFormat<V> format;
    private final ToLongBiFunction<String, V> weigher;

    /** The deadlines of all expiring values, derived from the rows. */
    private final DeadlineIndex<String> deadlines = new DeadlineIndex<>();

    private PackedTree rows = new PackedTree();
    private int size;
    private long bytes;

    /** @param weigher returns the heap charged for a name and its value */
    public ExpiringTable(ValueFormat<V> format, ToLongBiFunction<String, V> weigher) {
        this.weigher = weigher;
        this.format = format;
    }

    public @Nullable V find(String name) {
        Row row = rows.find(encode(name, null));
        return row == null ? null : decode(row);
    }

    public int size() {
        return size;
    }

    public long bytes() {
        return bytes;
    }

    /** Sets a name's value, and returns the previous one. */
    public @Nullable V put(String name, V value) {
        V before = store(encode(name, value), weigher.applyAsLong(name, value));
        deadlines.add(format.expiresAtMs(value), name);
        return before;
    }

    private @Nullable V store(Row row, long weight) {
        Row replaced = rows.put(row);
        size++;
        bytes += weight;
        return replaced == null ? null : removed(replaced);
    }

    /** Removes a name, and returns its value. */
    public @Nullable V remove(String name) {
        Row row = rows.remove(encode(name, null));
        return row == null ? null : removed(row);
    }

    /** Accounts for a row that has left the tree, and returns its value. */
    private V removed(Row row) {
        String name = row.key();
        V value = decode(row);
        size--;
        bytes -= weigher.applyAsLong(name, value);
        deadlines.remove(format.expiresAtMs(value), name);
        return value;
    }

    /** @param value null for a row that serves only as a key */
    private Row encode(String name, @Nullable V value) {
        ArrayOutput out = new ArrayOutput();
        V attachment = value;
        try {
            Wire.writeText(out, name);
            if (value != null && weigher.applyAsLong("", value) <= MAX_PACKED_WEIGHT) {
                format.write(value, out);
                attachment = null;
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot encode the key '" + name + "' or its value: " + e, e);
        }
        return new Row(out.array(), 0, out.size(), attachment);
    }

    @SuppressWarnings("unchecked") // only values of type V are attached
    private V decode(Row row) {
        Object attachment = row.attachment();
        try {
            return attachment != null ? (V) attachment : format.read(new BufferInput(row.value()));
        } catch (IOException e) {
            throw new IllegalStateException("Cannot decode the stored value of the key '" + row.key() + "': " + e, e);
        }
    }

    /** Visits the names from {@code first} on, inclusive and in ascending order, until the visitor returns false. */
    public void scan(String first, BiPredicate<String, V> visitor) {
        rows.scan(encode(first, null), row -> visitor.test(row.key(), decode(row)));
    }

    public long nextDeadlineMs() {
        return deadlines.nextMs();
    }

    /**
     * Removes all expired values, ordered by deadline and then by name.
     *
     * @param expired called for each value after its removal
     */
    public void expire(long nowMs, BiConsumer<String, V> expired) {
        for (String name = deadlines.firstDue(nowMs); name != null; name = deadlines.firstDue(nowMs)) {
            V value = remove(name);
            if (value == null) {
                throw new IllegalStateException("The key '" + name + "' is due to expire but is not in the table.");
            }
            expired.accept(name, value);
        }
    }

    /** Returns a point-in-time view that any thread may write, once. */
    public View<V> view() {
        return new View<>(format, rows.view(), size);
    }

    /** A point-in-time view of the table. */
    public record View<V>(ValueFormat<V> format, TreeView rows, int size) {

        /** Writes the values. Equal content produces identical bytes, regardless of insertion order. */
        @SuppressWarnings("unchecked") // only values of type V are attached
        public void writeTo(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            data.writeByte(FORMAT);
            Wire.writeNumber(data, size);
            rows.writeTo(out, attachment -> format.write((V) attachment, data));
        }
    }

    /** Replaces the content with what a view wrote. The names may be in any order. */
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        int written = data.readUnsignedByte();
        if (written != FORMAT) {
            throw new IOException("The snapshot of a map, lock or election has format " + written
                    + ", but this version of Pando reads only format " + FORMAT + ".");
        }
        rows = new PackedTree();
        deadlines.clear();
        size = 0;
        bytes = 0;
        long count = Wire.readNumber(data);
        ReadAhead ahead = new ReadAhead(in, count);
        DataInput buffered = new DataInputStream(ahead);
        for (long left = count; left > 0; left--) {
            ahead.expect(left - 1); // each further name takes at least one byte
            boolean isCopied = copyRow(ahead.buffered());
            if (!isCopied) {
                String name = Wire.readText(buffered);
                put(name, format.read(buffered));
            }
        }
    }

    /** Stores the next name and value as they are encoded, if they need no decoding. Otherwise consumes nothing. */
    private boolean copyRow(ByteBuffer in) {
        int start = in.position();
        int nameLength = Wire.skipAscii(in);
        long weight = nameLength < 0 ? -1 : format.skipPermanent(nameLength, in);
        if (weight < 0 || weight > MAX_PACKED_WEIGHT) {
            in.position(start);
            return false;
        }
        int offset = in.arrayOffset();
        store(new Row(in.array(), offset + start, offset + in.position(), null), weight);
        return true;
    }
}
