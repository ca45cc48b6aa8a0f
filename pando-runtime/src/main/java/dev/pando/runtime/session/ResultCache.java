package dev.pando.runtime.session;

import dev.pando.internal.LongMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the results of each session's latest commands, to answer retries (§6.3). It is part of the state machines'
 * snapshot. It holds at most {@link Session#WINDOW} results and {@link #MAX_SESSION_BYTES} per session, and {@link
 * #MAX_BYTES} in total; the oldest are evicted first. A process that is short of memory evicts more, so
 * members may differ in what they hold. Only the {@link SessionTable} decides what is a duplicate. Not thread-safe.
 */
public final class ResultCache {
    static final long MAX_SESSION_BYTES = 1 << 20;
    static final long MAX_BYTES = 64 << 20;

    /** The approximate memory that a result takes besides its bytes. */
    private static final int OVERHEAD_BYTES = 128;

    /** When the cache is full, one eviction frees 1/16 of its capacity. */
    private static final int EVICTION_DIVISOR = 16;

    private final long maxBytes;

    // The iteration order of this map never affects a result.
    private final LongMap<Window> sessions = new LongMap<>();
    private long bytes;

    /** How many results were ever added. Gives each result its position in log order. */
    private long added;

    public ResultCache() {
        this(MAX_BYTES);
    }

    public ResultCache(long maxBytes) {
        this.maxBytes = Math.min(MAX_BYTES, maxBytes);
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Result(long session, long sequence, byte[] encoded) {}

    /** The results of consecutive sequence numbers of one session, in a ring whose length is a power of two. */
    private static final class Window {
        private static final int MIN_CAPACITY = 16;
        private static final int SHRINK_FACTOR = 4;

        /** Marks an evicted slot. A real outcome has at least one byte. */
        private static final byte[] EVICTED = {};

        private byte[][] encoded = new byte[MIN_CAPACITY][];
        private long[] orders = new long[MIN_CAPACITY];
        private final long session;
        private long first;
        private int count;
        private long bytes;

        private Window(long session) {
            this.session = session;
        }

        private void add(long sequence, byte[] result, long order) {
            if (count == encoded.length) {
                resize(2 * count);
            }
            if (count == 0) {
                first = sequence;
            }
            put(sequence, result, order);
            count++;
            bytes += weight(result);
        }

        private void resize(int length) {
            byte[][] oldEncoded = encoded;
            long[] oldOrders = orders;
            encoded = new byte[length][];
            orders = new long[length];
            for (long sequence = first; sequence < first + count; sequence++) {
                int slot = (int) sequence & (oldEncoded.length - 1);
                put(sequence, oldEncoded[slot], oldOrders[slot]);
            }
        }

        /** Skips rewriting an identical reference, which is common and would still cost a GC write barrier. */
        @SuppressWarnings("ReferenceEquality")
        private void put(long sequence, byte[] result, long order) {
            int slot = slot(sequence);
            if (encoded[slot] != result) {
                encoded[slot] = result;
            }
            orders[slot] = order;
        }

        private int slot(long sequence) {
            return (int) sequence & (encoded.length - 1);
        }

        private byte[] at(long sequence) {
            return encoded[slot(sequence)];
        }

        /** Replaces the oldest result of a full window with the next one. Returns the bytes freed. */
        private long replaceFirst(byte[] result, long order) {
            long weight = weight(at(first));
            put(first + count, result, order);
            bytes += weight(result) - weight;
            first++;
            return weight;
        }

        /** Evicts the oldest result. Returns the bytes freed. */
        private long evictFirst() {
            long weight = weight(at(first));
            encoded[slot(first)] = EVICTED;
            bytes -= weight;
            first++;
            count--;
            if (SHRINK_FACTOR * count < encoded.length && encoded.length > MIN_CAPACITY) {
                resize(encoded.length / 2);
            }
            return weight;
        }

        private boolean isFollowedBy(long sequence) {
            return sequence == first + count;
        }

        private boolean has(long sequence) {
            return sequence >= first && sequence < first + count;
        }

        private long oldest() {
            return orders[slot(first)];
        }
    }

    public void add(long session, long sequence, byte[] encoded) {
        Window window = sessions.get(session);
        if (window == null || !window.isFollowedBy(sequence)) {
            forget(session);
            window = new Window(session);
            sessions.put(session, window);
        }
        if (window.count == Session.WINDOW) {
            bytes -= window.replaceFirst(encoded, added++);
        } else {
            window.add(sequence, encoded, added++);
        }
        bytes += weight(encoded);
        enforceLimits(window);
    }

    private void enforceLimits(Window window) {
        while (window.bytes > MAX_SESSION_BYTES) {
            bytes -= window.evictFirst();
        }
        if (window.count == 0) {
            sessions.remove(window.session);
        }
        if (bytes > maxBytes) {
            trimTo(maxBytes - maxBytes / EVICTION_DIVISOR);
        }
    }

    /** Replaces a command's outcome, if one is cached. */
    public void replace(long session, long sequence, byte[] encoded) {
        Window window = sessions.get(session);
        if (window != null && window.has(sequence)) {
            long growth = weight(encoded) - weight(window.at(sequence));
            window.encoded[window.slot(sequence)] = encoded;
            window.bytes += growth;
            bytes += growth;
            enforceLimits(window);
        }
    }

    /** Evicts the oldest results until at most this many bytes remain. */
    public void trimTo(long keptBytes) {
        if (bytes <= keptBytes) {
            return;
        }
        PriorityQueue<Window> byAge = new PriorityQueue<>(Comparator.comparingLong(Window::oldest));
        byAge.addAll(sessions.values());
        while (bytes > keptBytes) {
            Window oldest = byAge.remove();
            bytes -= oldest.evictFirst();
            if (oldest.count == 0) {
                sessions.remove(oldest.session);
            } else {
                byAge.add(oldest);
            }
        }
    }

    public void forget(long session) {
        Window window = sessions.remove(session);
        if (window != null) {
            bytes -= window.bytes;
        }
    }

    private static long weight(byte[] encoded) {
        return (long) encoded.length + OVERHEAD_BYTES;
    }

    /** Returns the encoded outcome, or null if it is not cached. */
    public byte @Nullable [] find(long session, long sequence) {
        Window window = sessions.get(session);
        return window != null && window.has(sequence) ? window.at(sequence) : null;
    }

    /** Evicts the results of sessions that are no longer open. */
    public void retain(LongPredicate isOpen) {
        sessions.removeIf(window -> {
            boolean isGone = !isOpen.test(window.session);
            if (isGone) {
                bytes -= window.bytes;
            }
            return isGone;
        });
    }

    public long bytes() {
        return bytes;
    }

    /** How many results are still referenced, including any that can no longer be looked up. */
    int retainedCount() {
        return sessions.values().stream()
                .mapToInt(window -> (int) Arrays.stream(window.encoded)
                        .filter(result -> result != null && result.length > 0)
                        .count())
                .sum();
    }

    /** Returns all results in log order. */
    public List<Result> all() {
        List<Result> all = new ArrayList<>();
        PriorityQueue<Cursor> cursors = new PriorityQueue<>(Comparator.comparingLong(Cursor::order));
        sessions.values().forEach(window -> cursors.add(new Cursor(window)));
        for (Cursor next = cursors.poll(); next != null; next = cursors.poll()) {
            all.add(next.result());
            if (next.advance()) {
                cursors.add(next);
            }
        }
        return all;
    }

    private static final class Cursor {
        private final Window window;
        private long sequence;

        private Cursor(Window window) {
            this.window = window;
            this.sequence = window.first;
        }

        private long order() {
            return window.orders[window.slot(sequence)];
        }

        private Result result() {
            return new Result(window.session, sequence, window.at(sequence));
        }

        private boolean advance() {
            sequence++;
            return window.has(sequence);
        }
    }
}
