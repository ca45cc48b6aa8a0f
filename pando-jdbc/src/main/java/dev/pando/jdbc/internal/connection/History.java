package dev.pando.jdbc.internal.connection;

import java.util.ArrayList;
import java.util.List;

/**
 * What a transaction keeps in order to check its results on a later state. Past a limit it keeps nothing, and the
 * transaction fails if the state changes. One thread uses it at a time.
 */
final class History<T> {
    private static final long MAX_BYTES = 32 << 20;

    private final List<T> entries = new ArrayList<>();
    private long bytes;

    /** @param step the step that the entry holds */
    void add(T entry, Step<?> step) {
        bytes += step.heapBytes();
        if (isComplete()) {
            entries.add(entry);
        } else {
            entries.clear();
        }
    }

    /** @param step the step that the last entry holds */
    void removeLast(Step<?> step) {
        if (isComplete()) {
            bytes -= step.heapBytes();
            entries.remove(entries.size() - 1);
        }
    }

    void clear() {
        entries.clear();
        bytes = 0;
    }

    boolean isEmpty() {
        return bytes == 0;
    }

    boolean isComplete() {
        return bytes <= MAX_BYTES;
    }

    List<T> entries() {
        return entries;
    }
}
