package dev.pando.recipes;

import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The sorted table in which the map and lock state machines keep their named values, which can expire. It is a
 * two-level B+ tree: a list of small sorted buckets, each of which holds one range of names. It provides cheap
 * copy-on-write views for snapshots: a view costs one reference per bucket, and a bucket shared with a view is copied
 * before its next modification. The table is not thread-safe; views are.
 *
 * @param <V> an immutable value type
 */
final class ExpiringTable<V extends ExpiringTable.Expiring> {
    /** The capacity of a bucket, and thus the most names that are copied on a bucket's first change after a view. */
    private static final int BUCKET_CAPACITY = 128;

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
    private final ToLongBiFunction<String, V> weigher;

    /** Never empty. Small neighbours are merged, which bounds the unused space. */
    private final List<Bucket<V>> buckets = new ArrayList<>();

    /** The lower bound of each bucket's range, inclusive. The first is the empty string. */
    private final List<String> lowerBounds = new ArrayList<>();

    /** The deadlines of all expiring values, derived from the buckets. */
    private final DeadlineIndex<String> deadlines = new DeadlineIndex<>();

    /** The number of views taken. A bucket of an earlier generation may be shared with a view. */
    private long generation;

    private int size;
    private long bytes;

    /** @param weigher returns the heap charged for a name and its value */
    ExpiringTable(ValueFormat<V> format, ToLongBiFunction<String, V> weigher) {
        this.weigher = weigher;
        this.format = format;
        clear();
    }

    private void clear() {
        buckets.clear();
        lowerBounds.clear();
        deadlines.clear();
        size = 0;
        bytes = 0;
        buckets.add(new Bucket<>(generation));
        lowerBounds.add("");
    }

    /** Returns the position of the bucket whose range contains a name. */
    private int bucketOf(String name) {
        int low = 0;
        int high = lowerBounds.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (lowerBounds.get(middle).compareTo(name) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private Bucket<V> changeable(int position) {
        Bucket<V> bucket = buckets.get(position);
        if (bucket.generation == generation) {
            return bucket;
        }
        Bucket<V> copy = new Bucket<>(generation);
        copy.append(bucket, 0);
        buckets.set(position, copy);
        return copy;
    }

    @Nullable V find(String name) {
        Bucket<V> bucket = buckets.get(bucketOf(name));
        int slot = bucket.search(name);
        return slot < 0 ? null : bucket.value(slot);
    }

    int size() {
        return size;
    }

    long bytes() {
        return bytes;
    }

    /** Sets a name's value, and returns the previous one. */
    @Nullable V put(String name, V value) {
        int position = bucketOf(name);
        Bucket<V> bucket = changeable(position);
        int slot = bucket.search(name);
        V before = null;
        if (slot >= 0) {
            before = bucket.value(slot);
            bucket.values[slot] = value;
            bytes -= weigher.applyAsLong(name, before);
            deadlines.remove(before.expiresAtMs(), name);
        } else {
            bucket.insert(bucket.ceiling(name), name, value);
            size++;
            if (bucket.size == BUCKET_CAPACITY) {
                split(position);
            }
        }
        bytes += weigher.applyAsLong(name, value);
        deadlines.add(value.expiresAtMs(), name);
        return before;
    }

    private void split(int position) {
        Bucket<V> lower = changeable(position);
        Bucket<V> upper = new Bucket<>(generation);
        upper.append(lower, BUCKET_CAPACITY / 2);
        lower.truncate(BUCKET_CAPACITY / 2);
        buckets.add(position + 1, upper);
        // A copy, which the garbage collector places near the other bounds rather than in the bucket.
        lowerBounds.add(position + 1, String.valueOf(upper.names[0].toCharArray()));
    }

    void remove(String name) {
        int position = bucketOf(name);
        int slot = buckets.get(position).search(name);
        if (slot >= 0) {
            Bucket<V> bucket = changeable(position);
            deadlines.remove(bucket.value(slot).expiresAtMs(), name);
            bytes -= weigher.applyAsLong(name, bucket.value(slot));
            bucket.delete(slot);
            size--;
            mergeWithNextIfSmall(position);
            mergeWithNextIfSmall(position - 1);
        }
    }

    private void mergeWithNextIfSmall(int position) {
        if (position >= 0
                && position + 1 < buckets.size()
                && buckets.get(position).size + buckets.get(position + 1).size <= BUCKET_CAPACITY / 2) {
            changeable(position).append(buckets.remove(position + 1), 0);
            lowerBounds.remove(position + 1);
        }
    }

    /** Visits the names from {@code first} on, inclusive and in ascending order, until the visitor returns false. */
    void scan(String first, BiPredicate<String, V> visitor) {
        int position = bucketOf(first);
        for (int slot = buckets.get(position).ceiling(first); position < buckets.size(); position++, slot = 0) {
            for (Bucket<V> bucket = buckets.get(position); slot < bucket.size; slot++) {
                if (!visitor.test(bucket.names[slot], bucket.value(slot))) {
                    return;
                }
            }
        }
    }

    long nextDeadlineMs() {
        return deadlines.nextMs();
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
        generation++;
        return new View<>(format, List.copyOf(buckets), size);
    }

    /** A point-in-time view of the table. */
    record View<V>(ValueFormat<V> format, List<Bucket<V>> buckets, int size) {

        /** Writes the values. Equal content produces identical bytes, regardless of insertion order. */
        void writeTo(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            data.writeByte(FORMAT);
            Wire.writeNumber(data, size);
            for (Bucket<V> bucket : buckets) {
                for (int slot = 0; slot < bucket.size; slot++) {
                    Wire.writeText(data, bucket.names[slot]);
                    format.write(bucket.value(slot), data);
                }
            }
        }
    }

    /** Replaces the content with what a view wrote. The names may be in any order. */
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

    /** Names in ascending order, with their values. */
    static final class Bucket<V> {
        private final long generation;
        private final String[] names = new String[BUCKET_CAPACITY];
        private final Object[] values = new Object[BUCKET_CAPACITY];

        /** The names' hash codes. Scanning them causes fewer cache misses than a binary search of the names. */
        private final int[] hashes = new int[BUCKET_CAPACITY];

        private int size;

        private Bucket(long generation) {
            this.generation = generation;
        }

        /** Returns a name's slot, or -1 if the name is absent. */
        private int search(String name) {
            int hash = name.hashCode();
            for (int slot = 0; slot < size; slot++) {
                if (hashes[slot] == hash && names[slot].equals(name)) {
                    return slot;
                }
            }
            return -1;
        }

        /** Returns the slot of the lowest name that is not below this one, or the size if there is none. */
        private int ceiling(String name) {
            int found = Arrays.binarySearch(names, 0, size, name);
            return found < 0 ? -found - 1 : found;
        }

        @SuppressWarnings("unchecked") // only values of type V are stored
        private V value(int slot) {
            return (V) values[slot];
        }

        private void insert(int slot, String name, V value) {
            System.arraycopy(names, slot, names, slot + 1, size - slot);
            System.arraycopy(values, slot, values, slot + 1, size - slot);
            System.arraycopy(hashes, slot, hashes, slot + 1, size - slot);
            hashes[slot] = name.hashCode();
            names[slot] = name;
            values[slot] = value;
            size++;
        }

        private void delete(int slot) {
            System.arraycopy(names, slot + 1, names, slot, size - slot - 1);
            System.arraycopy(values, slot + 1, values, slot, size - slot - 1);
            System.arraycopy(hashes, slot + 1, hashes, slot, size - slot - 1);
            truncate(size - 1);
        }

        /** Appends another bucket's content from a slot on. */
        private void append(Bucket<V> other, int firstSlot) {
            int count = other.size - firstSlot;
            System.arraycopy(other.names, firstSlot, names, size, count);
            System.arraycopy(other.values, firstSlot, values, size, count);
            System.arraycopy(other.hashes, firstSlot, hashes, size, count);
            size += count;
        }

        private void truncate(int newSize) {
            Arrays.fill(names, newSize, size, null);
            Arrays.fill(values, newSize, size, null);
            size = newSize;
        }
    }
}
