package dev.pando.storage.wal.recovery;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.TermRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.TermIndex;
import dev.pando.storage.wal.segment.LogDirectory;
import dev.pando.storage.wal.segment.SealedSegmentCache;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Determines a log's contents at start-up. Follows the segment headers from the newest to the oldest, then reads each
 * sealed segment's index file and scans the whole newest segment. Changes nothing on disk. Runs on the thread that
 * opens the log.
 *
 * <p>The snapshot is the newest one with a valid header and end marker. If the log lacks its last entry, the log
 * restarts after it, unless the log had committed a different entry there.
 */
public final class LogRecovery {
    private static final int CONFIGURATION_WINDOW_BYTES = 4096;

    private final LogDirectory directory;
    private final FileSnapshotStore snapshots;

    private final TermIndex terms = new TermIndex();
    private final NavigableMap<Long, LogEntry> configurations = new TreeMap<>();

    /** @param snapshots may cover entries that are missing from the start of the log */
    public LogRecovery(LogDirectory directory, FileSnapshotStore snapshots) {
        this.directory = directory;
        this.snapshots = snapshots;
    }

    /**
     * The recovered log.
     *
     * @param sealed the sealed segments, oldest first
     * @param activePath the newest segment's file
     * @param active the newest segment's header
     * @param tail the newest segment's contents, including any torn write
     * @param base the end of the log before the first stored entry
     * @param terms the terms of the whole log
     * @param configurations the log's configuration entries by index, preceded by the latest one up to the base, if any
     */
    public record Found(
            List<SealedSegment> sealed,
            Path activePath,
            SegmentHeader.Found active,
            TailScan tail,
            LogEnd base,
            TermIndex terms,
            NavigableMap<Long, LogEntry> configurations) {

        /**
         * Returns whether the log lacks a snapshot's last entry: it ends earlier, or has another term at that index.
         */
        public boolean lacks(SnapshotPoint point) {
            return point.index() > end().index() || terms.termAt(point.index()) != point.term();
        }

        public LogEnd end() {
            return tail.index().end();
        }
    }

    /** Returns the exception for a log that is committed up to a snapshot's last entry, but does not contain it. */
    public static CorruptLogException conflictsWithSnapshot(Path newest, long commitIndex, SnapshotPoint point) {
        return new CorruptLogException(
                newest,
                0,
                point.index(),
                "the log is committed up to entry " + commitIndex + ", but its entry " + point.index()
                        + " conflicts with the snapshot, where that entry has term " + point.term() + ".");
    }

    /**
     * Reads the log. Call at most once.
     *
     * @param sequences the segments' sequence numbers, ascending; at least one
     * @param durable how far the log is known to have been durable
     * @param onRebuilt called with each segment index that had to be rebuilt
     * @throws CorruptLogException if durable data is corrupt or missing
     */
    public Found read(List<Long> sequences, LogPosition durable, BiConsumer<SealedSegment, SegmentIndex> onRebuilt)
            throws IOException {
        if (sequences.get(sequences.size() - 1) < durable.sequence()) {
            throw CorruptLogException.missing(
                    directory.segment(durable.sequence()),
                    "the file is missing, although the vote file records that the log reached this segment.");
        }
        List<SegmentHeader.Found> headers = List.copyOf(followBack(sequences));
        List<SealedSegment> sealed = seal(headers);
        SegmentHeader oldest = headers.get(0).header();
        LogEnd base = oldest.before();
        terms.restartAfter(base.index(), base.term());
        if (oldest.configuration() != null) {
            configurations.put(oldest.configuration().index(), oldest.configuration());
        }
        // A header written while the log was corrupt may hold an outdated configuration.
        LogEntry covered = SegmentHeader.configurationOf(snapshots.point(), directory.group());
        if (covered != null && covered.index() <= base.index()) {
            configurations.putIfAbsent(covered.index(), covered);
        }
        for (SealedSegment segment : sealed) {
            loadSealed(segment, onRebuilt);
        }
        SegmentHeader.Found newest = headers.get(headers.size() - 1);
        Path path = directory.segment(newest.header().sequence());
        try (SegmentFile file = SegmentFile.open(directory.disk(), path)) {
            checkContinues(newest.header(), path);
            TailScan tail = TailScan.read(
                    file, path, newest, durable.within(newest.header().sequence()));
            loadTerms(tail.index(), Long.MAX_VALUE);
            loadConfigurations(file, path, newest.header().key(), tail.index(), Long.MAX_VALUE);
            return new Found(sealed, path, newest, tail, base, terms, configurations);
        }
    }

    /** Returns the headers of the segments that have live entries, oldest first. */
    private Deque<SegmentHeader.Found> followBack(List<Long> sequences) throws IOException {
        Deque<SegmentHeader.Found> headers = new ArrayDeque<>();
        long sequence = sequences.get(sequences.size() - 1);
        while (sequence != 0) {
            SegmentHeader.Found found = readHeader(sequence, headers.peekFirst());
            if (found == null) {
                break;
            }
            headers.addFirst(found);
            long before = found.header().predecessor().sequence();
            if (before >= sequence) {
                throw inconsistentSegments(
                        sequence, found.header(), "this segment names a predecessor that is not older than itself.");
            }
            sequence = before;
        }
        return headers;
    }

    private void checkBeginning(SegmentHeader oldest) throws IOException {
        LogEnd before = oldest.before();
        SnapshotPoint point = snapshots.point();
        if (!snapshots.covers(before.index())) {
            throw inconsistentSegments(
                    oldest.sequence(),
                    oldest,
                    "the log starts with this segment instead of entry 1, and no snapshot covers the"
                            + " earlier entries.");
        }
        if (before.index() > 0 && before.index() == point.index() && before.term() != point.term()) {
            throw inconsistentSegments(
                    oldest.sequence(),
                    oldest,
                    "the log starts after an entry of term " + before.term() + ", but that entry has term "
                            + point.term() + " in the snapshot.");
        }
    }

    /**
     * Reads a header. Returns null if the segment is missing or corrupt but covered by a snapshot; the log then starts
     * with the next segment.
     */
    private SegmentHeader.@Nullable Found readHeader(long sequence, SegmentHeader.@Nullable Found next)
            throws IOException {
        Path path = directory.segment(sequence);
        try (Disk.File file = SegmentFile.open(directory.disk(), path)) {
            return SegmentHeader.read(file, path, directory.group(), sequence);
        } catch (CorruptLogException e) {
            if (isCoveredBefore(next)) {
                return null;
            }
            throw e;
        } catch (NoSuchFileException e) {
            if (isCoveredBefore(next)) {
                return null;
            }
            throw CorruptLogException.missing(
                    path,
                    "the file is missing, although segment "
                            + (next == null
                                    ? "?"
                                    : "%016x".formatted(next.header().sequence()))
                            + " names it as its predecessor and no snapshot covers it.");
        }
    }

    private boolean isCoveredBefore(SegmentHeader.@Nullable Found next) throws CorruptLogException {
        return next != null && snapshots.covers(next.header().before().index());
    }

    /** Checks that headers, oldest first, form a log, and returns all its segments but the newest. */
    public List<SealedSegment> seal(List<SegmentHeader.Found> headers) throws IOException {
        checkBeginning(headers.get(0).header());
        List<SealedSegment> sealed = new ArrayList<>();
        for (int i = 0; i + 1 < headers.size(); i++) {
            SegmentHeader.Found found = headers.get(i);
            SegmentHeader next = headers.get(i + 1).header();
            Path path = directory.segment(found.header().sequence());
            long end = next.predecessor().end();
            if (end < found.length()
                    || end > found.header().segmentBytes()
                    || next.firstIndex() <= found.header().firstIndex()) {
                throw inconsistentSegments(
                        found.header().sequence(), found.header(), "the next segment does not continue this one.");
            }
            sealed.add(new SealedSegment(
                    path,
                    found.header().withoutConfiguration(),
                    found.length(),
                    end,
                    next.predecessor().crc(),
                    next.firstIndex()));
        }
        return sealed;
    }

    private void loadSealed(SealedSegment segment, BiConsumer<SealedSegment, SegmentIndex> onRebuilt)
            throws IOException {
        checkContinues(segment.header(), segment.path());
        SegmentIndex index = IndexFile.read(directory.disk(), segment);
        try (Disk.File file = SegmentFile.open(directory.disk(), segment.path())) {
            if (index == null) {
                index = SealedSegmentCache.rebuild(file, segment);
                onRebuilt.accept(segment, index);
            }
            if (index.end().index() < segment.limitIndex() - 1) {
                throw new CorruptLogException(
                        segment.path(),
                        segment.end(),
                        index.end().index() + 1,
                        "entries are missing between the end of this segment and the start of the next.");
            }
            loadTerms(index, segment.limitIndex());
            loadConfigurations(file, segment.path(), segment.key(), index, segment.limitIndex());
        }
    }

    private void checkContinues(SegmentHeader header, Path path) throws CorruptLogException {
        LogEnd before = header.before();
        long term = terms.termAt(before.index());
        if (term != before.term()) {
            throw new CorruptLogException(
                    path,
                    0,
                    before.index(),
                    "the segment header gives the preceding entry term " + before.term()
                            + ", but the previous segment gives it term " + term + ".");
        }
    }

    private void loadTerms(SegmentIndex index, long limitIndex) {
        for (TermRun run : index.runs().toList()) {
            if (run.firstIndex() < limitIndex) {
                terms.append(run.firstIndex(), run.term());
            }
        }
    }

    private void loadConfigurations(Disk.File file, Path path, SegmentKey key, SegmentIndex index, long limitIndex)
            throws IOException {
        for (SegmentIndex.Place place : index.configurations()) {
            if (place.index() < limitIndex) {
                configurations.put(place.index(), readConfiguration(file, path, key, place, index.endOffset()));
            }
        }
    }

    private static LogEntry readConfiguration(
            Disk.File file, Path path, SegmentKey key, SegmentIndex.Place place, long end) throws IOException {
        try {
            FrameCursor cursor = new FrameCursor(file, key, place.offset(), end, CONFIGURATION_WINDOW_BYTES);
            List<LogEntry> entries = cursor.next().entries(place.index(), place.index());
            if (entries.isEmpty()) {
                throw new BadFrameException(
                        place.offset(), place.index(), "the entry was not found at its indexed offset.");
            }
            return entries.get(0);
        } catch (BadFrameException e) {
            throw new CorruptLogException(path, e.offset(), place.index(), e.what());
        }
    }

    private CorruptLogException inconsistentSegments(long sequence, SegmentHeader header, String what) {
        return new CorruptLogException(
                directory.segment(sequence), 0, header.firstIndex(), "the segments are inconsistent: " + what);
    }
}
