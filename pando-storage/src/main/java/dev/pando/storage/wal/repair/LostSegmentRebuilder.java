package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.LogOptions;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Writes a segment anew of which nothing was left, but that another one follows on. It ends where that one says. Where there were more such segments
 * than one, or nobody knows any more where it ended, its entries may not fit; then the next one first says that it ended elsewhere.
 */
record LostSegmentRebuilder(Disk disk, Path directory, long group, LogOptions options, CorruptionMap log) {
    /**
     * Writes it.
     *
     * @param at its number in the log; not the newest
     * @param before where the log is to go on
     * @param entries from there on, up to the last that there were
     */
    void put(int at, LogEnd before, List<LogEntry> entries) throws IOException {
        SealedSegment lost = Objects.requireNonNull(log.part(at).sealed());
        SegmentHeader header = new SegmentHeader(
                new SegmentKey(group, options.random().nextLong()),
                lost.sequence(),
                0,
                before,
                predecessor(before),
                Math.min(before.index(), log.snapshot().index()),
                log.configurationAt(before.index()));
        RepairSegmentWriter segment = new RepairSegmentWriter(header, entries);
        if (!segment.write(disk, directory, options, lost.end(), lost.lastCrc())) {
            long end = segment.length();
            log.part(at + 1)
                    .remains()
                    .goingOnFrom(new SegmentHeader.Predecessor(lost.sequence(), end, lost.lastCrc()))
                    .writeHeader(disk);
            if (!segment.write(disk, directory, options, end, lost.lastCrc())) {
                throw new IllegalStateException(
                        lost.path() + ": there is no room for the entries that it is made for.");
            }
        }
        options.notices()
                .info(
                        "{}: the segment was lost, with entries {} to {}, and is there again.",
                        lost.path(),
                        before.index() + 1,
                        before.index() + entries.size());
    }

    /** The newest segment that has an entry up to there; none where the log begins after that. */
    private SegmentHeader.Predecessor predecessor(LogEnd before) {
        SealedSegment former = log.part(log.partOf(before.index())).sealed();
        return before.index() < log.part(0).firstIndex() || former == null
                ? SegmentHeader.Predecessor.NONE
                : former.asPredecessor();
    }
}
