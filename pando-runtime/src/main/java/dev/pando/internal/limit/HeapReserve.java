package dev.pando.internal.limit;

import java.lang.ref.SoftReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects an exhausted heap before an {@link OutOfMemoryError}, by holding a softly reachable block while large calls
 * run. The JVM frees such a block before it throws. If the heap is still mostly full then, the large calls fail, and
 * the freed space lets all threads continue until they have. Thread-safe.
 */
final class HeapReserve {
    private static final long MAX_BYTES = 128 << 20;

    /** Small enough to need no contiguous regions. */
    private static final int CHUNK_BYTES = 32 << 10;

    private final long heapBytes;
    private final LongSupplier freeBytes;
    private final long bytes;

    // Guarded by this.
    private SoftReference<byte[][]> block = new SoftReference<>(null);
    private int watchCount;

    HeapReserve(long heapBytes) {
        this(heapBytes, HeapReserve::freeBytesOfJvm);
    }

    HeapReserve(long heapBytes, LongSupplier freeBytes) {
        this.heapBytes = heapBytes;
        this.freeBytes = freeBytes;
        this.bytes = Math.min(MAX_BYTES, heapBytes / 16);
    }

    private static long freeBytesOfJvm() {
        Runtime jvm = Runtime.getRuntime();
        return jvm.maxMemory() - jvm.totalMemory() + jvm.freeMemory();
    }

    /** ZGC also frees the block if garbage arises faster than it collects. Much of the heap is free afterwards. */
    boolean isHeapMostlyFull() {
        return freeBytes.getAsLong() < heapBytes / 3;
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
            if (freeBytes.getAsLong() < 2 * bytes) {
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
