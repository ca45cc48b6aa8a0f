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
 * All that is damaged in a log is of entries that this member's snapshot stands for, or others have given what is after it. Nobody needs the rest:
 * the log begins after the snapshot.
 */
record CorruptPrefixDropper(Disk disk, Path directory, long group, LogOptions options, CorruptionMap log) {
    /** @return false if there is no room for that in the segment that has the next entry; then nothing was changed */
    boolean drop() throws IOException {
        SnapshotPoint point = log.snapshot();
        int at = log.partOf(point.index() + 1);
        if (log.endIndex() <= point.index() || log.termAt(point.index()) != point.term()) {
            beginAnew(point);
        } else if (log.part(at).result().holes().isEmpty()) {
            dropBefore(at);
        } else if (!beginWithin(at, point, List.of())) {
            return false;
        }
        sayDropped(point);
        return true;
    }

    /**
     * The same where the damage goes on after the snapshot.
     *
     * @param at the segment that it is in, which has no other after the snapshot
     * @param given what was damaged after the snapshot's last entry
     */
    boolean dropBut(int at, List<LogEntry> given) throws IOException {
        SnapshotPoint point = log.snapshot();
        boolean isDone = beginWithin(at, point, given);
        if (isDone) {
            sayDropped(point);
        }
        return isDone;
    }

    private void sayDropped(SnapshotPoint point) {
        options.notices()
                .info(
                        "{}: what was damaged is dropped, and all before it: the log begins after the snapshot of entry {}.",
                        directory,
                        point.index());
    }

    /** The log has nothing that goes on from the snapshot: what may be behind another entry than that has was never committed. */
    private void beginAnew(SnapshotPoint point) throws IOException {
        if (log.commitIndex() >= point.index() && log.termAt(point.index()) != point.term()) {
            throw new CorruptLogException(
                    log.newest().path(),
                    0,
                    point.index(),
                    "the log is committed up to entry " + log.commitIndex() + ", and entry " + point.index()
                            + " is another one than in the snapshot of term " + point.term() + ".");
        }
        long sequence = log.newest().header().sequence() + 1;
        BatchWriter.createAfter(disk, directory, group, options, sequence, point);
    }

    private void dropBefore(int at) throws IOException {
        for (int i = at - 1; i >= 0; i--) {
            disk.delete(SegmentNames.sidecarOf(log.part(i).path()));
            disk.delete(log.part(i).path());
        }
        disk.syncDirectory(directory);
    }

    /** A segment that has only what comes after the snapshot takes the place of one that has more, and ends where that did. */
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
