package dev.pando.storage.wal.repair;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.recovery.LogRecovery;
import dev.pando.storage.wal.segment.LogDirectory;
import dev.pando.storage.wal.write.SegmentCreator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Discards corrupt log entries that this member's snapshot covers, so that the log starts after the snapshot. Used when
 * all corruption is covered, or the corrupt entries after the snapshot have been fetched from other members. Runs on
 * the caller's thread.
 */
record CorruptPrefixDropper(LogDirectory directory, CorruptionMap log) {
    /** @return false if the segment that holds the next entry has no space to be rewritten; nothing was then changed */
    boolean drop() throws IOException {
        directory.prepareForNewSegment();
        SnapshotPoint point = log.snapshot();
        int at = log.positionOf(point.index() + 1);
        if (log.endIndex() <= point.index() || log.termAt(point.index()) != point.term()) {
            resetToSnapshot(point);
        } else if (log.segment(at).result().ranges().isEmpty()) {
            dropBefore(at);
        } else if (!rewriteAfterSnapshot(at, point, List.of())) {
            return false;
        }
        logDropped(point);
        return true;
    }

    /**
     * Like {@link #drop}, for a corrupt range that extends past the snapshot.
     *
     * @param at the segment that holds the range; it has no other corruption after the snapshot
     * @param fetched the fetched entries that follow the snapshot's last entry
     */
    boolean dropAndRestore(int at, List<LogEntry> fetched) throws IOException {
        directory.prepareForNewSegment();
        SnapshotPoint point = log.snapshot();
        boolean isDone = rewriteAfterSnapshot(at, point, fetched);
        if (isDone) {
            logDropped(point);
        }
        return isDone;
    }

    private void logDropped(SnapshotPoint point) {
        directory
                .notices()
                .info(
                        "{}: discarded the corrupt entries and all earlier ones. The log now starts"
                                + " after the snapshot of entry {}.",
                        directory.path(),
                        point.index());
    }

    /** Resets a log that does not continue the snapshot. Any entries after a conflicting entry were never committed. */
    private void resetToSnapshot(SnapshotPoint point) throws IOException {
        if (log.commitIndex() >= point.index() && log.termAt(point.index()) != point.term()) {
            throw LogRecovery.conflictsWithSnapshot(log.newest().path(), log.commitIndex(), point);
        }
        long sequence = log.newest().header().sequence() + 1;
        SegmentCreator.createAfter(directory, sequence, point);
    }

    private void dropBefore(int at) throws IOException {
        for (int i = at - 1; i >= 0; i--) {
            directory.disk().delete(SegmentNames.indexFileOf(log.segment(i).path()));
            directory.disk().delete(log.segment(i).path());
        }
        directory.disk().syncDirectory(directory.path());
    }

    /** Replaces a segment with one that holds only its entries after the snapshot, and ends at the same offset. */
    private boolean rewriteAfterSnapshot(int at, SnapshotPoint point, List<LogEntry> fetched) throws IOException {
        CorruptionMap.Segment segment = log.segment(at);
        List<LogEntry> entries = new ArrayList<>(fetched);
        long last = segment.limitIndex() - 1;
        for (long next = point.index() + 1 + fetched.size(); next <= last; next = point.index() + 1 + entries.size()) {
            List<LogEntry> some = log.readSome(next, last);
            if (some.isEmpty()) {
                return false;
            }
            entries.addAll(some);
        }
        SegmentHeader header = SegmentHeader.after(
                point,
                directory.newKey(log.format()),
                segment.header().sequence(),
                segment.header().segmentBytes());
        SealedSegment sealed = segment.sealed();
        return new RepairSegmentWriter(header, entries)
                .write(directory, segment.result().index().endOffset(), sealed == null ? null : sealed.lastCrc());
    }
}
