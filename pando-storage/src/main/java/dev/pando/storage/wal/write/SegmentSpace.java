package dev.pando.storage.wal.write;

import dev.pando.storage.Disk;
import java.io.IOException;

/**
 * For how much of the segment that is written to the disk has given room. One that was filled before has all of it. In one that was not, room is found as it is written to, as
 * long as the disk has plenty; else it is filled a piece ahead of what comes. For the log writer.
 */
final class SegmentSpace {
    /** So much is filled at once, at least. */
    private static final int STEP_BYTES = 1 << 20;

    private final SegmentPreallocator spares;

    /** After a start nobody knows of more than what was written to. */
    private long filledUpTo;

    /** Whether it is known not to have been filled, and the disk had plenty of room then. */
    private boolean isUnfilled;

    SegmentSpace(SegmentPreallocator spares) {
        this.spares = spares;
    }

    /** The log goes on in this one. */
    void moveTo(SegmentPreallocator.Spare spare) {
        isUnfilled = !spare.isFilled();
        filledUpTo = isUnfilled ? 0 : spare.bytes();
    }

    void isFilled(long bytes) {
        filledUpTo = bytes;
    }

    boolean isUnfilled() {
        return isUnfilled;
    }

    /**
     * Sees to room for what is to be written.
     *
     * @param bytes of the segment
     * @param nextBlock the first that has nothing of the log
     * @param wanted up to where it is to be written to
     * @return up to where it may be: before {@code wanted} if there is no more room
     */
    long upTo(Disk.File file, long bytes, long nextBlock, long wanted) throws IOException {
        if (filledUpTo >= bytes || (isUnfilled && !spares.isRoomScarce())) {
            return bytes;
        }
        return ensure(file, bytes, nextBlock, wanted);
    }

    /** The same, however much room the disk has. */
    long ensure(Disk.File file, long bytes, long nextBlock, long wanted) throws IOException {
        long from = Math.max(nextBlock, filledUpTo);
        if (from < Math.min(bytes, wanted)) {
            long to = Math.min(bytes, FrameWriter.wholeBlocks(Math.max(wanted, from + STEP_BYTES)));
            filledUpTo = spares.fill(file, from, to);
        }
        return Math.max(nextBlock, filledUpTo);
    }
}
