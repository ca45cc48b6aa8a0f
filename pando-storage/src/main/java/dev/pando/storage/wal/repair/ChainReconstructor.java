package dev.pando.storage.wal.repair;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.segment.LogDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Determines which segments make up a log when some have a corrupt header, or are truncated or missing. The data that
 * they lack is then treated like any other corruption. Changes nothing on disk. Not thread-safe.
 *
 * <ul>
 *   <li>A corrupt header is reconstructed from the segment's frames and the previous segment.
 *   <li>The missing part of a truncated file reads as zeros.
 *   <li>An unusable segment is modelled as an empty one that ends where its successor's header says.
 * </ul>
 */
final class ChainReconstructor {
    /**
     * The assumed end of a lost segment whose end is not recorded anywhere. Any offset after the header works, because
     * the real end is set when its entries are restored.
     */
    private static final long ANY_END = 2 * SegmentHeader.BLOCK_BYTES;

    private final LogDirectory directory;
    private final Disk disk;
    private final long group;
    private final @Nullable LogPosition recordedDurable;
    private final FileSnapshotStore snapshots;

    /** What is known about each segment, by sequence number. */
    private final NavigableMap<Long, SalvagedSegment> segments = new TreeMap<>();

    /** @param recordedDurable how far the log was durable according to the vote file; null if that file is lost */
    ChainReconstructor(LogDirectory directory, @Nullable LogPosition recordedDurable, FileSnapshotStore snapshots) {
        this.directory = directory;
        this.disk = directory.disk();
        this.group = directory.group();
        this.recordedDurable = recordedDurable;
        this.snapshots = snapshots;
    }

    /**
     * The segments of a log.
     *
     * @param segments at least one, oldest first
     * @param durable how far the log is known to have been durable
     */
    record Found(List<SalvagedSegment> segments, LogPosition durable) {}

    /**
     * Finds the log's segments. Call at most once.
     *
     * @throws dev.pando.storage.StorageException if a file belongs to another group or segment, or has a newer format
     */
    Found find() throws IOException {
        List<Long> present = directory.sequences();
        long latest = present.isEmpty() ? 1 : Collections.max(present);
        long newest = Math.max(latest, recordedDurable == null ? sealedUpTo(latest) + 1 : recordedDurable.sequence());
        for (long sequence : present) {
            SalvagedSegment salvaged = read(sequence);
            if (salvaged != null && hasPlaceForPrefix(salvaged.header())) {
                segments.put(sequence, salvaged);
            }
        }
        LogPosition durable = endOf(newest);
        return new Found(followBack(newest), durable);
    }

    /**
     * Returns whether the entries before a segment are covered by a snapshot, or can be restored to an earlier segment.
     * A repair may have left segment 1 starting after a snapshot. If that snapshot is corrupt, the segment counts as
     * lost, so that it is rebuilt together with the earlier entries.
     */
    private boolean hasPlaceForPrefix(SegmentHeader header) {
        return header.sequence() > 1 || isCovered(header.before());
    }

    /** Returns {@code latest} if that segment was sealed, otherwise 0. Only a sealed segment has an index file. */
    private long sealedUpTo(long latest) throws IOException {
        Path indexFile = SegmentNames.indexFileOf(directory.segment(latest));
        return disk.exists(indexFile) ? latest : 0;
    }

    private List<SalvagedSegment> followBack(long newest) throws IOException {
        List<SalvagedSegment> chain = new ArrayList<>();
        SalvagedSegment next = withLostPrefix(salvaged(newest));
        chain.add(next);
        long sequence = next.header().predecessor().sequence();
        while (sequence != 0 && sequence < next.header().sequence()) {
            if (!segments.containsKey(sequence)) {
                if (isCovered(next.header().before())) { // the log starts with the next segment
                    break;
                }
                segments.put(sequence, lostBefore(next.header()));
            }
            next = withLostPrefix(
                    salvaged(sequence).reaching(next.header().predecessor().end()));
            chain.add(next);
            sequence = next.header().predecessor().sequence();
        }
        Collections.reverse(chain);
        return chain;
    }

    /**
     * Handles a log that started after a snapshot that is now corrupt: the earlier entries are modelled as a lost
     * segment. An interrupted repair may already have written that segment.
     */
    private SalvagedSegment withLostPrefix(SalvagedSegment first) throws IOException {
        SegmentHeader header = first.header();
        LogEnd before = header.before();
        long sequence = header.sequence() - 1;
        if (header.predecessor().sequence() > 0 || isCovered(before)) {
            return first;
        }
        SegmentHeader.Predecessor known = endingWith(before, header.sequence());
        if (known != null) {
            return first.withPredecessor(known);
        }
        segments.put(sequence, lost(sequence, null, before.index(), ANY_END));
        return first.withPredecessor(new SegmentHeader.Predecessor(sequence, ANY_END, 0));
    }

    private SalvagedSegment salvaged(long sequence) {
        return Objects.requireNonNull(segments.get(sequence));
    }

    /**
     * Returns whether the log may start after an entry: an intact snapshot covers it, or there are no earlier entries.
     */
    private boolean isCovered(LogEnd end) {
        return end.index() <= snapshots.point().index();
    }

    // ---- the end of the log ----

    /**
     * Determines how far the log was durable. No successor records the end of the newest segment, so if its end is
     * lost, it may have held any entries.
     */
    private LogPosition endOf(long newest) throws IOException {
        SalvagedSegment salvaged = segments.get(newest);
        if (salvaged != null && !isEndLost(salvaged)) {
            return recordedDurable == null ? afterAllData(salvaged) : recordedDurable;
        }
        if (salvaged == null) {
            segments.put(newest, lostNewest(newest));
        }
        return salvaged == null || !salvaged.isHeaderIntact()
                ? LogPosition.unknownOffsetIn(newest)
                : new LogPosition(newest, salvaged.header().segmentBytes());
    }

    /**
     * Returns a position after all data in the newest segment. Without a recorded durable position, an invalid tail
     * could be torn or corrupt, and must be treated as corrupt.
     */
    private LogPosition afterAllData(SalvagedSegment newest) throws IOException {
        try (SegmentFile file = newest.open(disk)) {
            long end =
                    CorruptionScanner.ofNewest(file, newest.found(), 0).index().endOffset();
            long nonZeroEnd = file.nonZeroEnd(end, newest.header().segmentBytes());
            return nonZeroEnd > end ? new LogPosition(newest.header().sequence(), nonZeroEnd) : LogPosition.NONE;
        }
    }

    /** Returns whether a truncated file may have held more entries. An intact log ends in zeros. */
    private boolean isEndLost(SalvagedSegment newest) throws IOException {
        try (SegmentFile file = newest.open(disk)) {
            if (!file.isTruncated()) {
                return false;
            }
            long durable = recordedDurable == null
                    ? 0
                    : recordedDurable.within(newest.header().sequence());
            long end = CorruptionScanner.ofNewest(file, newest.found(), durable)
                    .index()
                    .endOffset();
            long left = file.sizeOnDisk();
            return end + FrameHeader.ALIGNMENT > left || file.nonZeroEnd(end, left) > end;
        }
    }

    // ---- corrupt headers ----

    /** Reads or reconstructs a segment's header; returns null if the segment is unusable. */
    private @Nullable SalvagedSegment read(long sequence) throws IOException {
        Path path = directory.segment(sequence);
        try (SegmentFile file = SegmentFile.toRepair(disk, path)) {
            try {
                return new SalvagedSegment(
                        path,
                        SegmentHeader.readAllowingTruncation(file, path, group, sequence),
                        SalvagedSegment.State.INTACT);
            } catch (CorruptLogException e) {
                SegmentHeader.Found corrected = SegmentHeader.readCorrected(file, path, group, sequence);
                SegmentHeader.Found found = corrected == null ? headerOf(file, path, sequence) : corrected;
                return found == null ? null : new SalvagedSegment(path, found, SalvagedSegment.State.WITHOUT_HEADER);
            }
        }
    }

    /**
     * Reconstructs a header, except for its configuration. Returns null if the first frames are corrupt too, or their
     * predecessor is unknown.
     */
    private SegmentHeader.@Nullable Found headerOf(SegmentFile file, Path path, long sequence) throws IOException {
        HeaderReconstructor frames = HeaderReconstructor.in(
                file, group, SegmentHeader.saltIn(file), IndexFile.saltIn(disk, SegmentNames.indexFileOf(path)));
        if (frames == null) {
            return null;
        }
        LogEnd before = frames.first().before();
        SegmentHeader.Predecessor predecessor = predecessorOf(before, sequence);
        if (predecessor == null) {
            return null;
        }
        SegmentHeader header = new SegmentHeader(
                frames.key(),
                sequence,
                sizeOf(file),
                before,
                predecessor,
                Math.min(before.index(), snapshots.point().index()),
                null);
        return new SegmentHeader.Found(header, frames.offset(), frames.first().previousCrc());
    }

    /**
     * Estimates the file's original size. Unless it has a usual segment size, the file may have been truncated. Where
     * segments grow, the size of an earlier one proves nothing.
     */
    private long sizeOf(SegmentFile file) throws IOException {
        long size = file.size();
        boolean isUsual = size == directory.options().segmentBytes()
                || (directory.options().firstSegmentBytes() == 0
                        && segments.values().stream()
                                .anyMatch(other ->
                                        other.isHeaderIntact() && other.header().segmentBytes() == size));
        return isUsual ? size : SegmentFile.wholeBlocks(size + 1);
    }

    /**
     * Finds a segment's predecessor. Returns null if its apparent first frames continue no known data, which means that
     * earlier frames are lost.
     */
    private SegmentHeader.@Nullable Predecessor predecessorOf(LogEnd before, long sequence) throws IOException {
        SegmentHeader.Predecessor known = endingWith(before, sequence);
        if (known != null) {
            return known;
        }
        if (isCovered(before)) {
            return SegmentHeader.Predecessor.NONE;
        }
        Candidate candidate = candidateWith(before.index(), sequence);
        long between = sequence - 1;
        if (between > (candidate == null ? 0 : candidate.header().sequence())) {
            return new SegmentHeader.Predecessor(between, ANY_END, 0);
        }
        return candidate == null ? null : candidate.asCorruptPredecessor();
    }

    // ---- lost segments ----

    /** Models a lost newest segment, for which the end of the log is unknown. */
    private SalvagedSegment lostNewest(long sequence) throws IOException {
        return lost(sequence, candidateWith(Long.MAX_VALUE, sequence), Long.MAX_VALUE, 0);
    }

    /** Models a lost segment, using the end that its successor's header records. */
    private SalvagedSegment lostBefore(SegmentHeader next) throws IOException {
        long sequence = next.predecessor().sequence();
        long last = next.before().index();
        return lost(
                sequence,
                candidateWith(last, sequence),
                last,
                next.predecessor().end());
    }

    /** @param last an index that the segment is known to have reached */
    private SalvagedSegment lost(long sequence, @Nullable Candidate candidate, long last, long endOffset) {
        SnapshotPoint point = snapshots.point();
        LogEnd before = LogEnd.of(point);
        SegmentHeader.Predecessor predecessor = SegmentHeader.Predecessor.NONE;
        if (candidate != null) {
            before = candidate.endBelow(last);
            boolean hasEntries = before.index() >= candidate.header().firstIndex();
            predecessor =
                    hasEntries ? candidate.asPredecessor() : candidate.header().predecessor();
        }
        SegmentHeader header = new SegmentHeader(
                new SegmentKey(group, 0, SegmentFormat.PLAIN),
                sequence,
                SegmentFile.wholeBlocks(Math.max(directory.options().segmentBytes(), endOffset)),
                before,
                predecessor,
                Math.min(before.index(), point.index()),
                null);
        return new SalvagedSegment(
                directory.segment(sequence),
                new SegmentHeader.Found(header, header.length(), 0),
                SalvagedSegment.State.LOST);
    }

    /** Returns the newest earlier segment that holds or held an entry; null if there is none. */
    private @Nullable Candidate candidateWith(long index, long sequence) throws IOException {
        SalvagedSegment salvaged = before(sequence, index);
        return salvaged == null ? null : Candidate.read(disk, salvaged, false);
    }

    /** Returns that segment as a predecessor if it holds the entry with the given term, ignoring earlier corruption. */
    private SegmentHeader.@Nullable Predecessor endingWith(LogEnd end, long sequence) throws IOException {
        SalvagedSegment salvaged = before(sequence, end.index());
        Candidate candidate = salvaged == null ? null : Candidate.read(disk, salvaged, true);
        return candidate != null && candidate.has(end) ? candidate.asPredecessor() : null;
    }

    private @Nullable SalvagedSegment before(long sequence, long index) {
        return segments.headMap(sequence, false).descendingMap().values().stream()
                .filter(salvaged -> salvaged.header().firstIndex() <= index)
                .findFirst()
                .orElse(null);
    }

    /** A candidate predecessor of a segment that no longer records which segment it continued. */
    private record Candidate(SegmentHeader header, CorruptionScanner.Result result, long nonZeroEnd) {

        /** @param ignoresCorruption whether readable frames at the end count even if earlier data is corrupt */
        static Candidate read(Disk disk, SalvagedSegment salvaged, boolean ignoresCorruption) throws IOException {
            try (SegmentFile file = salvaged.open(disk)) {
                SegmentHeader header = salvaged.header();
                long nonZeroEnd = file.nonZeroEnd(salvaged.found().length(), header.segmentBytes());
                long durableUpTo = ignoresCorruption ? endOfLastFrame(file, salvaged.found(), nonZeroEnd) : 0;
                return new Candidate(
                        header, CorruptionScanner.ofNewest(file, salvaged.found(), durableUpTo), nonZeroEnd);
            }
        }

        /** Returns the end of the last readable frame, ignoring earlier corruption; of the header if there is none. */
        private static long endOfLastFrame(Disk.File file, SegmentHeader.Found found, long nonZeroEnd)
                throws IOException {
            FrameCursor cursor = new FrameCursor(file, found.header().key(), found.length(), file.size());
            long end = found.length();
            for (Frame frame = cursor.find(nonZeroEnd); frame != null; frame = cursor.find(nonZeroEnd)) {
                end = frame.end();
                cursor.moveTo(end);
            }
            return end;
        }

        LogEnd end() {
            return result.index().end();
        }

        boolean has(LogEnd last) {
            return last.index() <= end().index() && result.index().runs().termAt(last.index()) == last.term();
        }

        /** Returns this segment as a predecessor that ends with its readable frames. */
        SegmentHeader.Predecessor asPredecessor() {
            return new SegmentHeader.Predecessor(
                    header.sequence(), result.index().endOffset(), result.lastCrc());
        }

        /** Returns this segment as a predecessor that includes its invalid tail; null if it has none. */
        SegmentHeader.@Nullable Predecessor asCorruptPredecessor() {
            return nonZeroEnd > result.index().endOffset()
                    ? new SegmentHeader.Predecessor(
                            header.sequence(), FrameHeader.align(nonZeroEnd), result.lastCrc() + 1)
                    : null;
        }

        /** Returns the segment's end, ignoring entries from an index onwards. */
        LogEnd endBelow(long index) {
            if (end().index() < index) {
                return end();
            }
            return index - 1 < header.firstIndex()
                    ? header.before()
                    : new LogEnd(index - 1, result.index().runs().termAt(index - 1), 0);
        }
    }
}
