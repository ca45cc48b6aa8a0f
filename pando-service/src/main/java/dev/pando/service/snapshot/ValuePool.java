package dev.pando.service.snapshot;

import dev.pando.service.values.Fingerprint;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Replaces equal strings, numbers and times by one instance during a restore. A snapshot repeats such a value for each
 * reference, so a state that shares them would otherwise grow. The pool is a bare array, because a map's entries would
 * take more memory than most values. Not thread-safe.
 */
final class ValuePool {
    /** Bounds the work for values with equal hash codes. A value that finds no slot stays unshared. */
    private static final int MAX_PROBES = 32;

    private @Nullable Object[] slots = new Object[256];
    private int size;

    Object intern(Object value) {
        if (size > slots.length / 3 * 2) {
            grow();
        }
        int first = (int) Fingerprint.combine(0, value.hashCode());
        for (int probe = 0; probe < MAX_PROBES; probe++) {
            int slot = (first + probe) & (slots.length - 1);
            Object known = slots[slot];
            if (known == null) {
                slots[slot] = value;
                size++;
                return value;
            }
            if (isSame(known, value)) {
                return known;
            }
        }
        return value;
    }

    /** Equal URIs may differ in case. */
    private static boolean isSame(Object known, Object value) {
        return known.equals(value)
                && (!(value instanceof URI) || known.toString().equals(value.toString()));
    }

    private void grow() {
        @Nullable Object[] old = slots;
        slots = new Object[old.length * 2];
        size = 0;
        for (Object value : old) {
            if (value != null) {
                intern(value);
            }
        }
    }
}
