package dev.pando.recipes;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The callers that wait for each lock, in the order of their tokens. Part of {@link LockMachine}; not thread-safe. */
final class LockLines {
    /** The waiters by lock and token. No line is empty. */
    private final Map<String, NavigableMap<Long, Waiter>> lines = new TreeMap<>();

    /**
     * @param token the log index at which the waiter joined, and its future fencing token
     * @param grantMs the lease with which the waiter receives the lock
     * @param givesUpAtMs when the waiter's timeout ends. This is not a state machine deadline, because a pending
     *     deadline makes the leader write to the log
     */
    record Waiter(String lock, String owner, long token, long grantMs, long givesUpAtMs) {}

    void add(Waiter waiter) {
        lines.computeIfAbsent(waiter.lock, lock -> new TreeMap<>()).put(waiter.token, waiter);
    }

    boolean contains(String lock, long token) {
        NavigableMap<Long, Waiter> line = lines.get(lock);
        return line != null && line.containsKey(token);
    }

    void remove(String lock, long token) {
        NavigableMap<Long, Waiter> line = lines.get(lock);
        if (line != null && line.remove(token) != null && line.isEmpty()) {
            lines.remove(lock);
        }
    }

    /** Removes and returns the first waiter that has not given up, and removes those before it. */
    @Nullable Waiter next(String lock, long nowMs) {
        for (NavigableMap<Long, Waiter> line = lines.get(lock); line != null; line = lines.get(lock)) {
            Waiter first = line.firstEntry().getValue();
            remove(lock, first.token);
            if (first.givesUpAtMs > nowMs) {
                return first;
            }
        }
        return null;
    }

    /** Returns a copy of all waiters, ordered by lock and token. */
    List<Waiter> all() {
        return lines.values().stream().flatMap(line -> line.values().stream()).toList();
    }

    void clear() {
        lines.clear();
    }

    static void write(List<Waiter> waiters, DataOutput out) throws IOException {
        Wire.writeNumber(out, waiters.size());
        for (Waiter waiter : waiters) {
            Wire.writeText(out, waiter.lock);
            Wire.writeText(out, waiter.owner);
            Wire.writeNumber(out, waiter.token);
            Wire.writeNumber(out, waiter.grantMs);
            Wire.writeNumber(out, waiter.givesUpAtMs);
        }
    }

    /** Adds the waiters that {@link #write} wrote. */
    void read(DataInput in) throws IOException {
        for (long left = Wire.readNumber(in); left > 0; left--) {
            add(new Waiter(
                    Wire.readText(in),
                    Wire.readText(in),
                    Wire.readNumber(in),
                    Wire.readNumber(in),
                    Wire.readNumber(in)));
        }
    }
}
