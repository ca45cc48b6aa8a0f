package dev.pando.storage;

import dev.pando.core.membership.ProtocolLevel;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * How a log is kept on disk.
 *
 * @param segmentBytes size of a file of the log, as a rule filled with zeros before it is used; 8 KiB to 1 GiB, rounded up to whole
 *     {@linkplain Disk#BLOCK_BYTES blocks}. An entry that is too large for it gets a file of its own size
 * @param background prepares the next file ahead of need, so that the log writer need not wait for it. May run a task
 *     at once, later or never: what isn't prepared is made when it is needed
 * @param random makes the salts and ids of new files. Used by one thread at a time
 * @param highestLevel a log that has reached a higher {@linkplain ProtocolLevel protocol level} is refused
 * @param unfilledFrom once syncs have so many bytes in the mean, until they have less than a third of it, and while the disk has much room, files of the log are not filled before: each byte
 *     would be written twice
 * @param notices hears what was cut, mended or could not be done
 */
public record LogOptions(
        int segmentBytes,
        Executor background,
        RandomGenerator random,
        int highestLevel,
        int unfilledFrom,
        Notices notices) {
    /** From here on that is faster. With less a sync takes half as long again where the file's blocks are not there yet. */
    public static final int UNFILLED_FROM = 32 << 10;

    private static final int MIN_SEGMENT_BYTES = 8 << 10;
    private static final int DEFAULT_SEGMENT_BYTES = 32 << 20;
    private static final int MAX_SEGMENT_BYTES = 1 << 30;
    private static final SecureRandom UNFORESEEABLE = new SecureRandom();

    public LogOptions {
        if (segmentBytes < MIN_SEGMENT_BYTES || segmentBytes > MAX_SEGMENT_BYTES) {
            throw new IllegalArgumentException(
                    "A segment has 8 KiB to 1 GiB, not " + segmentBytes + " bytes: set segmentBytes accordingly.");
        }
        segmentBytes = (segmentBytes + Disk.BLOCK_BYTES - 1) & -Disk.BLOCK_BYTES;
        random = random instanceof InTurn ? random : new InTurn(random);
    }

    /** The log writer and those who take snapshots draw from the same. */
    private record InTurn(RandomGenerator source) implements RandomGenerator {
        @Override
        public long nextLong() {
            synchronized (source) {
                return source.nextLong();
            }
        }
    }

    /** Segments of 32 MiB, prepared by the log writer itself, with salts that nobody can foresee. */
    public static LogOptions defaults() {
        return new LogOptions(
                DEFAULT_SEGMENT_BYTES,
                Runnable::run,
                UNFORESEEABLE,
                ProtocolLevel.HIGHEST,
                UNFILLED_FROM,
                Notices.LOGGED);
    }

    public LogOptions withSegmentBytes(int bytes) {
        return new LogOptions(bytes, background, random, highestLevel, unfilledFrom, notices);
    }

    public LogOptions withBackground(Executor executor) {
        return new LogOptions(segmentBytes, executor, random, highestLevel, unfilledFrom, notices);
    }

    public LogOptions withHighestLevel(int level) {
        return new LogOptions(segmentBytes, background, random, level, unfilledFrom, notices);
    }

    public LogOptions withRandom(RandomGenerator source) {
        return new LogOptions(segmentBytes, background, source, highestLevel, unfilledFrom, notices);
    }

    public LogOptions withUnfilledFrom(int bytes) {
        return new LogOptions(segmentBytes, background, random, highestLevel, bytes, notices);
    }
}
