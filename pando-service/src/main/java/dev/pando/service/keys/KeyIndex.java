package dev.pando.service.keys;

import dev.pando.service.values.Fingerprint;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Finds a key's {@link KeyBucket} and position by its id. It is a hash table with linear probing. */
final class KeyIndex {
    private static final int MIN_SLOTS = 8;
    private static final long EMPTY = 0;

    /** Keeps callers from choosing ids that collide. No result depends on it. */
    private final long seed = ThreadLocalRandom.current().nextLong();

    /** Each slot has two elements: an <i>entry</i> with the id's hash above the position, and the bucket's expiry. */
    private long[] slots = new long[2 * MIN_SLOTS];

    private int size;

    /** Reads the key at a place in the buckets. */
    interface Loader {
        UsedKey load(long expiryMs, int position);
    }

    int size() {
        return size;
    }

    @Nullable UsedKey find(UUID id, Loader keys) {
        long wanted = entryOf(id, 0);
        for (int at = homeOf(wanted); slots[at] != EMPTY; at = after(at)) {
            if (hashIn(slots[at]) == hashIn(wanted)) {
                UsedKey candidate = keys.load(slots[at + 1], (int) slots[at]);
                if (candidate.id.equals(id)) {
                    return candidate;
                }
            }
        }
        return null;
    }

    void add(UUID id, long expiryMs, int position) {
        if (size >= slotCount() - slotCount() / 4) {
            resize(2 * slotCount());
        }
        insert(entryOf(id, position), expiryMs);
        size++;
    }

    private void insert(long entry, long expiryMs) {
        int at = homeOf(entry);
        while (slots[at] != EMPTY) {
            at = after(at);
        }
        slots[at] = entry;
        slots[at + 1] = expiryMs;
    }

    /** Removes what was added with the same arguments. */
    void remove(UUID id, long expiryMs, int position) {
        long entry = entryOf(id, position);
        int at = homeOf(entry);
        while (slots[at] != entry || slots[at + 1] != expiryMs) {
            if (slots[at] == EMPTY) {
                throw new IllegalStateException("The index of the request keys lacks " + id + ".");
            }
            at = after(at);
        }
        closeGap(at);
        size--;
        if (size < slotCount() / 8 && slotCount() > MIN_SLOTS) {
            resize(slotCount() / 2);
        }
    }

    /** A search ends at an empty slot, so each later entry whose search passes the gap moves into it. */
    private void closeGap(int freed) {
        int gap = freed;
        for (int at = after(gap); slots[at] != EMPTY; at = after(at)) {
            if (wrap(at - homeOf(slots[at])) >= wrap(at - gap)) {
                System.arraycopy(slots, at, slots, gap, 2);
                gap = at;
            }
        }
        slots[gap] = EMPTY;
    }

    private void resize(int slotCount) {
        long[] old = slots;
        slots = new long[2 * slotCount];
        for (int at = 0; at < old.length; at += 2) {
            if (old[at] != EMPTY) {
                insert(old[at], old[at + 1]);
            }
        }
    }

    private long entryOf(UUID id, int position) {
        long ofHigh = Fingerprint.combine(seed, id.getMostSignificantBits());
        long hash = Fingerprint.combine(ofHigh, id.getLeastSignificantBits());
        return Long.MIN_VALUE | (hash << Integer.SIZE) | position; // the sign keeps it from being EMPTY
    }

    private static int hashIn(long entry) {
        return (int) (entry >>> Integer.SIZE);
    }

    /** Returns the offset at which the search for an entry starts. */
    private int homeOf(long entry) {
        return wrap(2 * hashIn(entry));
    }

    private int after(int offset) {
        return wrap(offset + 2);
    }

    private int wrap(int offset) {
        return offset & (slots.length - 1);
    }

    private int slotCount() {
        return slots.length / 2;
    }
}
