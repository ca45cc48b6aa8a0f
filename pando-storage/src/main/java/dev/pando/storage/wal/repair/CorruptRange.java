package dev.pando.storage.wal.repair;

import dev.pando.core.TermRun;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.LogEnd;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A byte range of a segment whose entries cannot be read, with everything that is still known about them. */
sealed interface CorruptRange {

    long offset();

    long endOffset();

    /** Returns the first missing index; {@link #lastIndex} + 1 if only a truncation is missing. */
    long firstIndex();

    /** Returns the last missing index; {@link LogRepair#UNKNOWN} if the end of the log was in this range. */
    long lastIndex();

    /** Returns whether the range includes a snapshot's last entry and continues after it. */
    default boolean isAcross(long snapshotIndex) {
        return firstIndex() <= snapshotIndex && snapshotIndex < lastIndex() && lastIndex() != LogRepair.UNKNOWN;
    }

    /** Returns the whole frames that contain the range. */
    LostFrames frames();

    /**
     * A corrupt record in a frame whose header is intact, so that the original record can be identified.
     *
     * @param frames the enclosing frame
     * @param listed what the frame's directory says about the record
     */
    record LostRecord(LostFrames frames, Frame.Listed listed, long index) implements CorruptRange {
        @Override
        public long offset() {
            return listed.offset();
        }

        @Override
        public long endOffset() {
            return listed.endOffset();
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
     * One or more whole corrupt frames. Their contents are inferred from the surrounding frames.
     *
     * @param endOffset the offset of the next valid frame, or the end of the segment's used space
     * @param previousCrc the checksum that the first lost frame chained to
     * @param nextCrc the checksum that the next valid frame chains to
     * @param before the end of the log before the lost frames
     * @param termsBefore the terms of this segment's entries up to that point
     * @param after the end of the log after the lost frames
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

        /** Extends the range to a point at which all of its entries have been truncated or are known. */
        LostFrames upTo(long newEndOffset, int newNextCrc, LogEnd newAfter) {
            return new LostFrames(offset, newEndOffset, previousCrc, newNextCrc, before, termsBefore, newAfter);
        }

        /**
         * Extends the range over the last lost frames among a sealed segment's corrupt ranges. Returns null if no lost
         * frames follow it.
         */
        @Nullable LostFrames widenedOver(List<CorruptRange> ranges) {
            for (int i = ranges.size() - 1; i >= 0; i--) {
                if (ranges.get(i) instanceof LostFrames last && last.offset() >= endOffset) {
                    return upTo(last.endOffset(), last.nextCrc(), last.after());
                }
            }
            return null;
        }

        /** Returns the term that an entry of this segment had before the lost frames were written; 0 if it had none. */
        long termBefore(long index) {
            long term = 0;
            for (TermRun run : termsBefore) {
                term = run.firstIndex() <= index ? run.term() : term;
            }
            return term;
        }

        int length() {
            return Math.toIntExact(endOffset - offset);
        }
    }
}
