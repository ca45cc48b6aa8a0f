package dev.pando.internal.limit;

import java.lang.ref.SoftReference;
import org.jspecify.annotations.Nullable;

/**
 * A softly reachable block of memory, which exists while large calls run. The JVM frees such a block before it throws
 * an {@link OutOfMemoryError}. A freed block therefore proves that the heap is exhausted, and gives all threads the
 * space to continue until those calls have failed. Thread-safe.
 */
final class HeapReserve {
    private static final long MAX_BYTES = 128 << 20;

    /** Small enough to need no contiguous regions. */
    private static final int CHUNK_BYTES = 32 << 10;

    private final long bytes;

    // Guarded by this.
    private SoftReference<byte[][]> block = new SoftReference<>(null);
    private int watchCount;

    HeapReserve(long heapBytes) {
        this.bytes = Math.min(MAX_BYTES, heapBytes / 16);
    }

    long bytes() {
        return bytes;
    }

    /** One call's view of the block. It must be closed once. */
    final class Watch {
        private final SoftReference<byte[][]> watched;

        private Watch(SoftReference<byte[][]> watched) {
            this.watched = watched;
        }

        /** Also marks the block as recently used, so that the JVM frees it only when it must. */
        boolean isSpent() {
            return watched.get() == null;
        }

        void close() {
            release();
        }
    }

    /** Returns null if the block is missing, and cannot be allocated safely before the next garbage collection. */
    synchronized @Nullable Watch tryWatch() {
        if (block.get() == null) {
            Runtime jvm = Runtime.getRuntime();
            long freeBytes = jvm.maxMemory() - jvm.totalMemory() + jvm.freeMemory();
            if (freeBytes < 2 * bytes) {
                return null;
            }
            block = new SoftReference<>(new byte[(int) (bytes / CHUNK_BYTES)][CHUNK_BYTES]);
        }
        watchCount++;
        return new Watch(block);
    }

    private synchronized void release() {
        watchCount--;
        if (watchCount == 0) {
            free();
        }
    }

    /** Frees the block, as the JVM does when the heap is exhausted. */
    synchronized void free() {
        block.clear();
    }
}
