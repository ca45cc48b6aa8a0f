package dev.pando.storage.store;

import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.storage.Disk;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * Options for storing a Raft log on disk.
 *
 * @param segmentBytes the size of a segment file, which is normally preallocated with zeros; 8 KiB to 1 GiB, rounded up
 *     to whole {@linkplain Disk#BLOCK_BYTES blocks}. An entry that does not fit gets a larger segment
 * @param background preallocates the next segment so that the log writer need not wait for it. May run a task
 *     immediately, later or never; a segment that is not ready is created on demand
 * @param random generates the checksum salts of new segments and the IDs of snapshots. Used by one thread at a time
 * @param highestLevel a log that has reached a higher {@linkplain ProtocolLevel protocol level} fails to open
 * @param unfilledFrom the average number of bytes written per fsync at which segments stop being filled with zeros, to
 *     avoid writing each byte twice. Filling resumes when the average drops below a third of this, or disk space runs
 *     low
 * @param notices receives log messages about truncations, repairs and failures
 * @param firstSegmentBytes 0 if all segments have {@code segmentBytes}. Otherwise the log is one of many and keeps its
 *     footprint small: its segments start at this size and double up to {@code segmentBytes}, it preallocates a segment
 *     only shortly before it needs one, and it shares its write buffer. 8 KiB to 1 GiB, rounded up to whole blocks
 */
public record LogOptions(
        int segmentBytes,
        Executor background,
        RandomGenerator random,
        int highestLevel,
        int unfilledFrom,
        Notices notices,
        int firstSegmentBytes) {
    /** The default {@link #unfilledFrom}. A smaller write into unallocated blocks takes about 50% longer to fsync. */
    public static final int UNFILLED_FROM = 32 << 10;

    private static final int MIN_SEGMENT_BYTES = 8 << 10;
    private static final int DEFAULT_SEGMENT_BYTES = 32 << 20;
    private static final int MAX_SEGMENT_BYTES = 1 << 30;
    private static final SecureRandom SECURE_RANDOM = new SecureRandom();

    public LogOptions {
        if (segmentBytes < MIN_SEGMENT_BYTES || segmentBytes > MAX_SEGMENT_BYTES) {
            throw new IllegalArgumentException(
                    "The segment size must be between 8 KiB and 1 GiB, but segmentBytes is " + segmentBytes + ".");
        }
        segmentBytes = (segmentBytes + Disk.BLOCK_BYTES - 1) & -Disk.BLOCK_BYTES;
        if (firstSegmentBytes != 0
                && (firstSegmentBytes < MIN_SEGMENT_BYTES || firstSegmentBytes > MAX_SEGMENT_BYTES)) {
            throw new IllegalArgumentException("The first segment's size must be 0 or between 8 KiB and 1 GiB, but"
                    + " firstSegmentBytes is " + firstSegmentBytes + ".");
        }
        firstSegmentBytes = (firstSegmentBytes + Disk.BLOCK_BYTES - 1) & -Disk.BLOCK_BYTES;
        random = random instanceof SynchronizedRandom ? random : new SynchronizedRandom(random);
    }

    /** Synchronizes a generator, because the log writer and the snapshot threads share it. */
    private record SynchronizedRandom(RandomGenerator source) implements RandomGenerator {
        @Override
        public long nextLong() {
            synchronized (source) {
                return source.nextLong();
            }
        }
    }

    /** Returns the defaults: 32 MiB segments, preallocated on the log writer's thread, with unpredictable salts. */
    public static LogOptions defaults() {
        return new LogOptions(
                DEFAULT_SEGMENT_BYTES,
                Runnable::run,
                SECURE_RANDOM,
                ProtocolLevel.HIGHEST,
                UNFILLED_FROM,
                Notices.LOGGED,
                /* firstSegmentBytes= */ 0);
    }

    public LogOptions withSegmentBytes(int bytes) {
        return new LogOptions(bytes, background, random, highestLevel, unfilledFrom, notices, firstSegmentBytes);
    }

    public LogOptions withFirstSegmentBytes(int bytes) {
        return new LogOptions(segmentBytes, background, random, highestLevel, unfilledFrom, notices, bytes);
    }

    public LogOptions withBackground(Executor executor) {
        return new LogOptions(segmentBytes, executor, random, highestLevel, unfilledFrom, notices, firstSegmentBytes);
    }

    public LogOptions withHighestLevel(int level) {
        return new LogOptions(segmentBytes, background, random, level, unfilledFrom, notices, firstSegmentBytes);
    }

    public LogOptions withRandom(RandomGenerator source) {
        return new LogOptions(segmentBytes, background, source, highestLevel, unfilledFrom, notices, firstSegmentBytes);
    }

    public LogOptions withUnfilledFrom(int bytes) {
        return new LogOptions(segmentBytes, background, random, highestLevel, bytes, notices, firstSegmentBytes);
    }
}
