package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.segment.LogDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * Rebuilds a sealed segment that is completely lost, so that it ends where its successor's header says. The entries may
 * not fit if several segments were lost or the end is unknown; the successor's header is then first rewritten with a
 * new end. Runs on the caller's thread.
 */
record LostSegmentRebuilder(LogDirectory directory, CorruptionMap log) {
    /**
     * Writes the segment, which also replaces any lost segments just before it.
     *
     * @param at its position in the list of segments; not the newest
     * @param before the entry that the segment continues from
     * @param entries all lost entries after that one
     */
    void put(int at, LogEnd before, List<LogEntry> entries) throws IOException {
        directory.prepareForNewSegment();
        SealedSegment lost = Objects.requireNonNull(log.segment(at).sealed());
        SegmentHeader header = new SegmentHeader(
                directory.newKey(log.format()),
                lost.sequence(),
                0,
                before,
                predecessor(before),
                Math.min(before.index(), log.snapshot().index()),
                log.configurationAt(before.index()));
        RepairSegmentWriter segment = new RepairSegmentWriter(header, entries);
        if (!segment.write(directory, lost.end(), lost.lastCrc())) {
            long end = segment.length();
            log.segment(at + 1)
                    .salvaged()
                    .withPredecessor(new SegmentHeader.Predecessor(lost.sequence(), end, lost.lastCrc()))
                    .writeHeader(directory.disk());
            if (!segment.write(directory, end, lost.lastCrc())) {
                throw new IllegalStateException(
                        lost.path() + ": the entries do not fit into the segment that was sized for them.");
            }
        }
        directory
                .notices()
                .info(
                        "{}: rebuilt the lost segment with entries {} to {}.",
                        lost.path(),
                        before.index() + 1,
                        before.index() + entries.size());
    }

    /** Returns the newest segment with an entry up to the given one; none if the log starts after it. */
    private SegmentHeader.Predecessor predecessor(LogEnd before) {
        SealedSegment former = log.segment(log.positionOf(before.index())).sealed();
        return before.index() < log.segment(0).firstIndex() || former == null
                ? SegmentHeader.Predecessor.NONE
                : former.asPredecessor();
    }
}
