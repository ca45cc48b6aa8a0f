package dev.pando.recipes;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A map's version and its recent changes, from which members serve watches and the later pages of a listing. Runs on
 * the state machine thread.
 *
 * <p>Members' histories differ in length, depending on the snapshot that each started from, so only queries may read
 * them. After {@link #persist}, snapshots include the version and the latest changes, which are the same on all
 * members. That takes a command because older members cannot read such snapshots, and a command proves that the cluster
 * has none.
 */
final class MapHistory {
    /** The size of the changes kept, besides those of the latest version. */
    static final long MAX_BYTES = 16 << 20;

    /** The size of the changes that a snapshot includes. */
    static final long SNAPSHOT_BYTES = 2 << 20;

    /** The memory charged for a change, apart from its key and values. */
    private static final int OVERHEAD_BYTES = 128;

    private static final int FIRST_CAPACITY = 16;
    private static final long NONE = -1;

    /** A ring buffer in log order, whose length is a power of two. */
    private Change[] ring = new Change[FIRST_CAPACITY];

    private int head;
    private int size;
    private long bytes;

    /** The index of the latest command or expiry; {@link #NONE} between a snapshot of format 1 and the next one. */
    private long version;

    /** The history holds exactly the changes after this version. */
    private long oldestVersion;

    /** The version after which changes may be written to snapshots, or {@link #NONE}. */
    private long persistentAfter = NONE;

    /** The last index that a restore skipped, or 0. A reader at an older version may have seen lost changes. */
    private long restoredAt;

    /** A change of a key. A null value means that the key is absent. */
    record Change(
            long version,
            String key,
            @Nullable MapValue before,
            @Nullable MapValue after,
            boolean isExpiry) {
        long bytes() {
            return (long) OVERHEAD_BYTES
                    + key.length()
                    + (before == null ? 0 : before.length())
                    + (after == null ? 0 : after.length());
        }

        private void write(DataOutput out) throws IOException {
            Wire.writeNumber(out, version);
            Wire.writeText(out, key);
            MapValue.writeNullable(before, out);
            MapValue.writeNullable(after, out);
            out.writeBoolean(isExpiry);
        }

        private static Change read(DataInput in) throws IOException {
            return new Change(
                    Wire.readNumber(in),
                    Wire.readText(in),
                    MapValue.readNullable(in),
                    MapValue.readNullable(in),
                    in.readBoolean());
        }
    }

    /** Sets the version of the changes that follow. */
    void advanceTo(long index) {
        if (version == NONE) {
            oldestVersion = index - 1; // the map has not changed since the snapshot, whose index is lower
        }
        version = index;
    }

    void add(String key, @Nullable MapValue before, @Nullable MapValue after, boolean isExpiry) {
        if (bytes > MAX_BYTES && get(size - 1).version() != version) {
            evict();
        }
        append(new Change(version, key, before, after, isExpiry));
    }

    /** Drops the oldest versions, each as a whole. */
    @SuppressWarnings("NullAway") // unused slots are null
    private void evict() {
        while (bytes > MAX_BYTES || (size > 0 && get(0).version() == oldestVersion)) {
            Change oldest = get(0);
            oldestVersion = oldest.version();
            bytes -= oldest.bytes();
            ring[head] = null;
            head = (head + 1) & (ring.length - 1);
            size--;
        }
    }

    private void append(Change change) {
        if (size == ring.length) {
            Change[] larger = new Change[2 * size];
            System.arraycopy(ring, head, larger, 0, size - head);
            System.arraycopy(ring, 0, larger, size - head, head);
            ring = larger;
            head = 0;
        }
        ring[(head + size++) & (ring.length - 1)] = change;
        bytes += change.bytes();
    }

    int size() {
        return size;
    }

    /** Returns a change by position; 0 is the oldest. */
    Change get(int position) {
        return ring[(head + position) & (ring.length - 1)];
    }

    /** Returns the position of the first change after a version, or the size if there is none. */
    int firstAfter(long after) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle).version() <= after) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    boolean isVersionKnown() {
        return version != NONE;
    }

    long version() {
        return version;
    }

    long oldestVersion() {
        return oldestVersion;
    }

    long restoredAt() {
        return restoredAt;
    }

    /** Starts an empty, persistent history after the indexes that a restore has skipped. */
    void restartAt(long index) {
        forget();
        version = index;
        oldestVersion = index;
        persistentAfter = index;
        restoredAt = index;
    }

    /** Includes the changes after the current version in all later snapshots. */
    void persist() {
        if (!isPersistent()) {
            persistentAfter = version;
        }
    }

    boolean isPersistent() {
        return persistentAfter != NONE;
    }

    /** Returns whether a reader at this version needs changes from before {@link #persist}, which no snapshot has. */
    boolean predatesPersistence(long readerVersion) {
        return readerVersion < persistentAfter;
    }

    /** Returns the part of a persistent history that belongs in a snapshot. */
    View view() {
        long after = Math.max(oldestVersion, persistentAfter);
        long total = 0;
        for (int i = size - 1; i >= 0 && get(i).version() > after; i--) {
            total += get(i).bytes();
            if (total > SNAPSHOT_BYTES) {
                after = get(i).version();
            }
        }
        List<Change> changes = new ArrayList<>();
        for (int i = firstAfter(after); i < size; i++) {
            changes.add(get(i));
        }
        return new View(version, after, changes);
    }

    /** A point-in-time view that any thread may use. */
    record View(long version, long oldestVersion, List<Change> changes) {
        void write(DataOutput out) throws IOException {
            Wire.writeNumber(out, version);
            Wire.writeNumber(out, oldestVersion);
            Wire.writeList(out, changes, Change::write);
        }
    }

    /** Replaces the history with what a view wrote. */
    void restore(DataInput in, long restoredAt) throws IOException {
        forget();
        this.restoredAt = restoredAt;
        version = Wire.readNumber(in);
        oldestVersion = Wire.readNumber(in);
        persistentAfter = oldestVersion;
        Wire.readList(in, Change::read).forEach(this::append);
    }

    /** Clears the history and the version, when a snapshot that has neither replaces the map. */
    void forget() {
        ring = new Change[FIRST_CAPACITY];
        head = 0;
        size = 0;
        bytes = 0;
        version = NONE;
        persistentAfter = NONE;
        restoredAt = 0;
    }
}
