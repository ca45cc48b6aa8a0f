package dev.pando.storage.wal.repair;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.LogOptions;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.write.BatchWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Discards corrupt entries that this member's snapshot covers, so that the log starts after the snapshot. Used when all
 * corruption is covered, or the corrupt entries after the snapshot have been fetched from other members.
 */
record CorruptPrefixDropper(Disk disk, Path directory, long group, LogOptions options, CorruptionMap log) {
    /** @return false if the segment that holds the next entry has no space to be rewritten; nothing was then changed */
    boolean drop() throws IOException {
        SnapshotPoint point = log.snapshot();
        int at = log.partOf(point.index() + 1);
        if (log.endIndex() <= point.index() || log.termAt(point.index()) != point.term()) {
            resetToSnapshot(point);
        } else if (log.part(at).result().ranges().isEmpty()) {
            dropBefore(at);
        } else if (!beginWithin(at, point, List.of())) {
            return false;
        }
        logDropped(point);
        return true;
    }

    /**
     * Like {@link #drop}, for a corrupt range that extends past the snapshot.
     *
     * @param at the segment that holds the range; it has no other corruption after the snapshot
     * @param given the fetched entries that follow the snapshot's last entry
     */
    boolean dropBut(int at, List<LogEntry> given) throws IOException {
        SnapshotPoint point = log.snapshot();
        boolean isDone = beginWithin(at, point, given);
        if (isDone) {
            logDropped(point);
        }
        return isDone;
    }

    private void logDropped(SnapshotPoint point) {
        options.notices()
                .info(
                        "{}: discarded the corrupt entries and all earlier ones. The log now starts"
                                + " after the snapshot of entry {}.",
                        directory,
                        point.index());
    }

    /** Resets a log that does not continue the snapshot. Any entries after a conflicting entry were never committed. */
    private void resetToSnapshot(SnapshotPoint point) throws IOException {
        if (log.commitIndex() >= point.index() && log.termAt(point.index()) != point.term()) {
            throw new CorruptLogException(
                    log.newest().path(),
                    0,
                    point.index(),
                    "the log is committed up to entry " + log.commitIndex() + ", but its entry " + point.index()
                            + " conflicts with the snapshot, where that entry has term " + point.term() + ".");
        }
        long sequence = log.newest().header().sequence() + 1;
        BatchWriter.createAfter(disk, directory, group, options, sequence, point);
    }

    private void dropBefore(int at) throws IOException {
        for (int i = at - 1; i >= 0; i--) {
            disk.delete(SegmentNames.indexFileOf(log.part(i).path()));
            disk.delete(log.part(i).path());
        }
        disk.syncDirectory(directory);
    }

    /** Replaces a segment with one that holds only its entries after the snapshot, and ends at the same offset. */
    private boolean beginWithin(int at, SnapshotPoint point, List<LogEntry> given) throws IOException {
        CorruptionMap.Part part = log.part(at);
        List<LogEntry> entries = new ArrayList<>(given);
        long last = part.limitIndex() - 1;
        for (long next = point.index() + 1 + given.size(); next <= last; next = point.index() + 1 + entries.size()) {
            List<LogEntry> some = log.readSome(next, last);
            if (some.isEmpty()) {
                return false;
            }
            entries.addAll(some);
        }
        SegmentHeader header = new SegmentHeader(
                new SegmentKey(group, options.random().nextLong()),
                part.header().sequence(),
                part.header().segmentBytes(),
                new LogEnd(point.index(), point.term(), point.timeMs()),
                SegmentHeader.Predecessor.NONE,
                point.index(),
                SegmentHeader.configurationOf(point, group));
        SealedSegment sealed = part.sealed();
        return new RepairSegmentWriter(header, entries)
                .write(
                        disk,
                        directory,
                        options,
                        part.result().index().endOffset(),
                        sealed == null ? null : sealed.lastCrc());
    }
}
