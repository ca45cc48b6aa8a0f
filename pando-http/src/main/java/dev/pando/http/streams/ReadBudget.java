package dev.pando.http.streams;

import dev.pando.internal.limit.HeapLimit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the total memory used by log entries that are being read from disk and sent to clients. Readers wait in FIFO
 * order for capacity. Thread-safe.
 */
public final class ReadBudget {
    /** Bytes read per chunk. A single larger entry is still read whole. */
    public static final int CHUNK_BYTES = 256 << 10;

    private static final long MAX_BYTES = HeapLimit.HTTP_READS.bytes();

    private final long maxBytes;

    // Guarded by this.
    private final ArrayDeque<Waiter> waiting = new ArrayDeque<>();
    private long held;

    private record Waiter(long bytes, CompletableFuture<Void> entered) {}

    public ReadBudget() {
        this(MAX_BYTES);
    }

    ReadBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Returns the most memory that reading one chunk can use: the member's read-ahead, plus the last entry in raw form,
     * as JSON, and copied into the chunk.
     */
    static long maxChunkBytes(int maxEntryBytes) {
        return Math.min(4L * (CHUNK_BYTES + maxEntryBytes), MAX_BYTES / 4);
    }

    /**
     * Reserves memory. The futures complete in call order as capacity becomes available. To give up waiting, complete
     * the future yourself.
     *
     * @param bytes must not exceed the total budget
     */
    CompletableFuture<Void> reserve(long bytes) {
        Waiter waiter = new Waiter(bytes, new CompletableFuture<>());
        synchronized (this) {
            waiting.add(waiter);
        }
        release(0);
        return waiter.entered();
    }

    void release(long bytes) {
        List<Waiter> entering = new ArrayList<>();
        synchronized (this) {
            held -= bytes;
            for (Waiter next = waiting.peek(); next != null && fits(next); next = waiting.peek()) {
                waiting.remove();
                held += next.bytes();
                entering.add(next);
            }
        }
        for (Waiter waiter : entering) {
            if (!waiter.entered().complete(null)) {
                release(waiter.bytes());
            }
        }
    }

    private boolean fits(Waiter next) {
        return next.entered().isDone() || held + next.bytes() <= maxBytes;
    }
}
