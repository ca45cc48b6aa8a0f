package dev.pando.recipes;

import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The table in which the map and lock state machines keep their named values, which can expire. It provides cheap
 * copy-on-write views for snapshots. Names are spread over small sorted buckets by linear hashing (Litwin 1980).
 * Buckets are split or merged one at a time, so their number depends only on the number of names. A view costs one
 * reference per bucket, and a bucket shared with a view is copied before its next modification. The table is not
 * thread-safe; views are.
 *
 * @param <V> an immutable value type
 */
final class ExpiringTable<V extends ExpiringTable.Expiring> {
    private static final int LEAST_BUCKETS = 16;

    /** The average bucket size, and thus how many names are copied on a bucket's first change after a view. */
    private static final int NAMES_IN_BUCKET = 64;

    /** The snapshot format version. */
    private static final int FORMAT = 1;

    /** A value that can expire. */
    interface Expiring {
        /** Returns the expiry in replicated time, or {@link Deadlines#NEVER} if the value does not expire. */
        long expiresAtMs();
    }

    /** The encoding of a value. */
    interface ValueFormat<V> {
        void write(V value, DataOutput out) throws IOException;

        V read(DataInput in) throws IOException;
    }

    private final ValueFormat<V> format;
    private final List<SortedMap<String, V>> buckets = new ArrayList<>();

    /** The buckets that may be shared with a view. */
    private final BitSet shared = new BitSet();

    /** The deadlines of all expiring values, derived from the buckets. */
    private final DeadlineIndex<String> deadlines = new DeadlineIndex<>();

    private int size;

    ExpiringTable(ValueFormat<V> format) {
        this.format = format;
        clear();
    }

    private void clear() {
        buckets.clear();
        shared.clear();
        deadlines.clear();
        size = 0;
        while (buckets.size() < LEAST_BUCKETS) {
            buckets.add(new TreeMap<>());
        }
    }

    /** Returns a hash that is the same on every JVM: the specified string hash, mixed by MurmurHash3's finalizer. */
    private static int hash(String name) {
        int hash = name.hashCode();
        hash = (hash ^ (hash >>> 16)) * 0x85eb_ca6b;
        hash = (hash ^ (hash >>> 13)) * 0xc2b2_ae35;
        return hash ^ (hash >>> 16);
    }

    private int bucket(String name) {
        int whole = Integer.highestOneBit(buckets.size());
        int bucket = hash(name) & (2 * whole - 1);
        return bucket < buckets.size() ? bucket : bucket - whole;
    }

    /** Returns the bucket from which the last bucket was split. */
    private static int parentOf(int last) {
        return last - Integer.highestOneBit(last);
    }

    /** Splits or merges buckets until their number matches the number of names. */
    private void adjust() {
        int wanted = Math.max(LEAST_BUCKETS, (size + NAMES_IN_BUCKET - 1) / NAMES_IN_BUCKET);
        while (buckets.size() < wanted) {
            split();
        }
        while (buckets.size() > wanted) {
            join();
        }
    }

    private void split() {
        int added = buckets.size();
        int parent = parentOf(added);
        SortedMap<String, V> both = buckets.get(parent);
        buckets.set(parent, new TreeMap<>());
        buckets.add(new TreeMap<>());
        shared.clear(parent);
        both.forEach((name, value) -> buckets.get(bucket(name)).put(name, value));
    }

    private void join() {
        int last = buckets.size() - 1;
        int parent = parentOf(last);
        SortedMap<String, V> both = new TreeMap<>(buckets.get(parent));
        both.putAll(buckets.remove(last));
        buckets.set(parent, both);
        shared.clear(last);
        shared.clear(parent);
    }

    @Nullable V find(String name) {
        return buckets.get(bucket(name)).get(name);
    }

    int size() {
        return size;
    }

    void put(String name, V value) {
        V before = changeable(name).put(name, value);
        if (before == null) {
            size++;
            adjust();
        } else {
            deadlines.remove(before.expiresAtMs(), name);
        }
        deadlines.add(value.expiresAtMs(), name);
    }

    void remove(String name) {
        V before = changeable(name).remove(name);
        if (before != null) {
            size--;
            adjust();
            deadlines.remove(before.expiresAtMs(), name);
        }
    }

    long nextDeadlineMs() {
        return deadlines.nextMs();
    }

    private SortedMap<String, V> changeable(String name) {
        int bucket = bucket(name);
        if (shared.get(bucket)) {
            shared.clear(bucket);
            buckets.set(bucket, new TreeMap<>(buckets.get(bucket)));
        }
        return buckets.get(bucket);
    }

    /**
     * Removes all expired values, ordered by deadline and then by name.
     *
     * @param expired called for each value after its removal
     */
    void expire(long nowMs, BiConsumer<String, V> expired) {
        for (String name = deadlines.firstDue(nowMs); name != null; name = deadlines.firstDue(nowMs)) {
            V value = find(name);
            if (value == null) {
                throw new IllegalStateException("The key '" + name + "' is due to expire but is not in the table.");
            }
            remove(name);
            expired.accept(name, value);
        }
    }

    /** Returns a point-in-time view that any thread may use. */
    View<V> view() {
        shared.set(0, buckets.size());
        return new View<>(format, List.copyOf(buckets), size);
    }

    /** A point-in-time view of the table. */
    record View<V>(ValueFormat<V> format, List<SortedMap<String, V>> buckets, int size) {

        /** Writes the values. Equal content produces identical bytes, regardless of insertion order. */
        void writeTo(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            data.writeByte(FORMAT);
            Wire.writeNumber(data, size);
            for (SortedMap<String, V> bucket : buckets) {
                for (Map.Entry<String, V> entry : bucket.entrySet()) {
                    Wire.writeText(data, entry.getKey());
                    format.write(entry.getValue(), data);
                }
            }
        }
    }

    /** Replaces the content with what a view wrote. */
    void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        int written = data.readUnsignedByte();
        if (written != FORMAT) {
            throw new IOException("The snapshot of a map, lock or election has format " + written
                    + ", but this version of Pando reads only format " + FORMAT + ".");
        }
        clear();
        for (long left = Wire.readNumber(data); left > 0; left--) {
            String name = Wire.readText(data);
            put(name, format.read(data));
        }
    }
}
