package dev.pando.storage.wal.repair;

import dev.pando.core.TermRun;
import dev.pando.storage.LogRepair;
import dev.pando.storage.wal.format.LogEnd;
import java.util.List;

/** A stretch of a segment's file whose entries can't be read, and all that is still known of them. */
sealed interface CorruptRange {

    /** Where it begins in the file. */
    long offset();

    /** Where it ends there. */
    long endOffset();

    /** The first entry that is missing; one more than {@link #lastIndex} if all that is missing is that others were cut. */
    long firstIndex();

    /** {@link LogRepair#UNKNOWN} if the log ended here, so that nobody knows where. */
    long lastIndex();

    /** Whether it has the last entry that a snapshot stands for, and goes on after that one. */
    default boolean isAcross(long snapshotIndex) {
        return firstIndex() <= snapshotIndex && snapshotIndex < lastIndex() && lastIndex() != LogRepair.UNKNOWN;
    }

    /** The damaged frames that it is in, as a whole. */
    LostFrames frames();

    /**
     * A record that is damaged in a frame that is not: it is known which one belongs there.
     *
     * @param frames the frame
     * @param length in bytes
     * @param crc its checksum
     */
    record LostRecord(LostFrames frames, long offset, int length, int crc, long index) implements CorruptRange {
        @Override
        public long endOffset() {
            return offset + length;
        }

        @Override
        public long firstIndex() {
            return index;
        }

        @Override
        public long lastIndex() {
            return index;
        }
    }

    /**
     * Whole frames. What they held follows from what is before and behind them.
     *
     * @param endOffset where the next good frame begins, or what the segment was used for ends
     * @param previousCrc what the first of them repeated of the frame before
     * @param nextCrc what the next good frame repeats
     * @param before where the log ended before them
     * @param termsBefore of the entries of this segment up to there
     * @param after where the log ended with them
     */
    record LostFrames(
            long offset,
            long endOffset,
            int previousCrc,
            int nextCrc,
            LogEnd before,
            List<TermRun> termsBefore,
            LogEnd after)
            implements CorruptRange {

        @Override
        public long firstIndex() {
            return Math.min(before.index(), after.index()) + 1;
        }

        @Override
        public long lastIndex() {
            return after.index();
        }

        @Override
        public LostFrames frames() {
            return this;
        }

        /** These and what follows, up to where all that they had was cut or is known. */
        LostFrames upTo(long newEndOffset, int newNextCrc, LogEnd newAfter) {
            return new LostFrames(offset, newEndOffset, previousCrc, newNextCrc, before, termsBefore, newAfter);
        }

        int length() {
            return Math.toIntExact(endOffset - offset);
        }
    }
}
