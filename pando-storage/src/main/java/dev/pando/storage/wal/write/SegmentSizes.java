package dev.pando.storage.wal.write;

import dev.pando.storage.store.LogOptions;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;

/**
 * Chooses the sizes of a log's segments, which start at {@code firstBytes} and double up to {@code maxBytes}. The two
 * are equal unless {@link LogOptions#firstSegmentBytes} is set. A size depends only on the previous segment, so growth
 * continues across restarts.
 */
record SegmentSizes(int firstBytes, int maxBytes) {
    private static final int MAX_RESERVE_BYTES = 64 << 10;
    private static final int RESERVE_DIVISOR = 16;

    /** A segment takes at most this fraction of the free disk space, or else the size below. */
    private static final int FREE_SPACE_DIVISOR = 16;

    private static final int MIN_REDUCED_BYTES = 1 << 20;

    /** A segment of this many times its expected use never gets a spare; see {@link SpareSchedule}. */
    private static final int SEALED_GROWTH_FACTOR = 16;

    static SegmentSizes of(LogOptions options) {
        int max = options.segmentBytes();
        return new SegmentSizes(
                options.firstSegmentBytes() == 0 ? max : Math.min(options.firstSegmentBytes(), max), max);
    }

    /** Returns the sizes for a disk with this much free space, which is negative if unknown. */
    SegmentSizes within(long usableBytes) {
        long limit = Math.max(MIN_REDUCED_BYTES, Long.highestOneBit(usableBytes / FREE_SPACE_DIVISOR));
        return usableBytes < 0
                ? this
                : new SegmentSizes((int) Math.min(firstBytes, limit), (int) Math.min(maxBytes, limit));
    }

    /**
     * Returns the sizes for the successor of a segment that compaction seals at this offset. A quiet log would hardly
     * use a whole segment. If it becomes busy, it preallocates one while it writes to the small one.
     */
    SegmentSizes forSealAt(long usedBytes) {
        long bytes = Math.max(MIN_REDUCED_BYTES, SEALED_GROWTH_FACTOR * Long.highestOneBit(usedBytes));
        return new SegmentSizes((int) Math.min(firstBytes, bytes), maxBytes);
    }

    /**
     * Returns the size of the segment after one that ends at this offset. A full segment is followed by one of twice
     * its size; one that is sealed early is followed by a smaller one.
     */
    int after(long usedBytes) {
        long bytes = firstBytes;
        while (bytes < 2 * usedBytes && bytes < maxBytes) {
            bytes *= 2;
        }
        return (int) Math.min(bytes, maxBytes);
    }

    /**
     * Returns a random offset in the second half of a segment, at which one of many logs seals it. Logs that grow at
     * the same rate, as shards do, would otherwise all need the fsyncs of a new segment at once.
     */
    static long staggeredEnd(SegmentHeader header) {
        long half = header.segmentBytes() / 2;
        return half + Math.floorMod(header.key().salt(), half);
    }

    /** Like {@link #after(long)}, but large enough for a header, one entry and the reserve. */
    long after(long usedBytes, int headerBytes, long entryBytes) {
        long contentBytes = headerBytes + FrameHeader.BYTES + FrameHeader.align(entryBytes);
        int bytes = after(usedBytes);
        while (bytes < maxBytes && contentBytes + reserveIn(bytes) > bytes) {
            bytes = after(bytes);
        }
        return Math.max(bytes, SegmentFile.wholeBlocks(contentBytes + reserveIn(bytes)));
    }

    /**
     * Returns the space that application entries must leave free in a segment of this size, for truncations,
     * configurations and new leaders' no-ops.
     */
    long reserveIn(long segmentBytes) {
        return Math.min(MAX_RESERVE_BYTES, Math.max(firstBytes, Math.min(segmentBytes, maxBytes)) / RESERVE_DIVISOR);
    }
}
