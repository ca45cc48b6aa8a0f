package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.segment.LogDirectory;
import java.io.IOException;
import java.util.List;

/**
 * Replaces a corrupt range and everything after it with a leader's entries, by writing a new segment that truncates the
 * log. Runs on the caller's thread.
 */
record SuffixReplacer(LogDirectory directory, CorruptionMap log, VoteRepair vote) {
    /**
     * @param end the last entry to keep
     * @param entries the leader's entries after that one
     * @param isPartial whether more of the leader's entries must follow
     */
    void replace(CorruptionMap.Corruption corruption, LogEnd end, List<LogEntry> entries, boolean isPartial)
            throws IOException {
        CorruptionMap.Segment segment = log.segment(corruption.at());
        CorruptRange.LostFrames range = corruption.range().frames();
        long sequence = log.newest().header().sequence() + 1;
        if (isPartial) {
            // The segment after the new one does not exist, so the end of the log still counts as lost.
            vote.recordDurable(new LogPosition(sequence + 1, 0));
        }
        vote.raiseTerm(
                entries.isEmpty() ? end.term() : entries.get(entries.size() - 1).term());
        directory.prepareForNewSegment();
        SegmentHeader header = new SegmentHeader(
                directory.newKey(log.format()),
                sequence,
                0,
                end,
                predecessor(corruption.at(), range, end),
                Math.max(log.base().index(), Math.min(segment.header().commitIndex(), end.index())),
                log.configurationAt(end.index()));
        RepairSegmentWriter writer = new RepairSegmentWriter(header, entries);
        long endOffset = writer.length();
        writer.write(directory, endOffset, directory.options().random().nextInt());
        directory
                .notices()
                .info(
                        "{}: replaced the corrupt data at offset {} and everything after it with"
                                + " another member's log, starting at entry {}.",
                        segment.path(),
                        range.offset(),
                        end.index() + 1);
        if (!isPartial) {
            vote.recordDurable(new LogPosition(sequence, endOffset));
        }
    }

    /** Returns the newest segment with an entry up to the given one; none if the log starts after it. */
    private SegmentHeader.Predecessor predecessor(int corruptAt, CorruptRange.LostFrames range, LogEnd end) {
        if (end.index() == log.base().index()) {
            return SegmentHeader.Predecessor.NONE;
        }
        int at = Math.min(corruptAt, log.positionOf(end.index()));
        SealedSegment sealed = log.segment(at).sealed();
        return at == corruptAt || sealed == null
                ? new SegmentHeader.Predecessor(
                        log.segment(at).header().sequence(), range.offset(), range.previousCrc())
                : sealed.asPredecessor();
    }
}
