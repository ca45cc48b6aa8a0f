package dev.pando.storage.wal.repair;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.LogOptions;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.recovery.TailScan;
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
 * Finds out which segments make up a log where some do not say any more where they belong: their header is damaged, or the file is cut off or missing.
 * What each of them lacks is damage like any other from then on. Changes nothing on disk.
 *
 * <ul>
 *   <li>Where only the header is damaged, it follows from the frames and the segment before.
 *   <li>What was cut off a file reads as zeros.
 *   <li>For a segment of which nothing is of use an empty one is assumed, that ends where the next one says.
 * </ul>
 */
final class ChainReconstructor {
    /** Where a segment ended that is lost, and that nobody remembers: anywhere behind its header, since it gets another end with its entries. */
    private static final long ANY_END = 2 * SegmentHeader.BLOCK_BYTES;

    private final Disk disk;
    private final Path directory;
    private final long group;
    private final LogOptions options;
    private final @Nullable LogPosition remembered;
    private final FileSnapshotStore snapshots;

    /** What is known of them, by sequence. */
    private final NavigableMap<Long, SalvagedSegment> segments = new TreeMap<>();

    private ChainReconstructor(
            Disk disk,
            Path directory,
            long group,
            LogOptions options,
            @Nullable LogPosition remembered,
            FileSnapshotStore snapshots) {
        this.disk = disk;
        this.directory = directory;
        this.group = group;
        this.options = options;
        this.remembered = remembered;
        this.snapshots = snapshots;
    }

    /**
     * The segments of a log.
     *
     * @param segments at least one; oldest first
     * @param durable the log is known to have been durable up to here
     */
    record Found(List<SalvagedSegment> segments, LogPosition durable) {}

    /**
     * Finds them.
     *
     * @param remembered up to where the log was durable, by what stands beside term and vote; null if that is lost
     * @throws dev.pando.storage.StorageException if a file is another group's or segment's, or of a newer format
     */
    static Found find(
            Disk disk,
            Path directory,
            long group,
            LogOptions options,
            @Nullable LogPosition remembered,
            FileSnapshotStore snapshots)
            throws IOException {
        return new ChainReconstructor(disk, directory, group, options, remembered, snapshots).run();
    }

    private Found run() throws IOException {
        List<Long> present = SegmentNames.sequences(disk.list(directory));
        long latest = present.isEmpty() ? 1 : Collections.max(present);
        long newest = Math.max(latest, remembered == null ? sealedUpTo(latest) + 1 : remembered.sequence());
        for (long sequence : present) {
            SalvagedSegment remains = read(sequence);
            if (remains != null) {
                segments.put(sequence, remains);
            }
        }
        LogPosition durable = endOf(newest);
        return new Found(followBack(newest), durable);
    }

    /** The segment that was written to last has no sidecar. */
    private long sealedUpTo(long latest) throws IOException {
        Path sidecar = SegmentNames.sidecarOf(SegmentNames.log(directory, latest));
        return disk.exists(sidecar) ? latest : 0;
    }

    private List<SalvagedSegment> followBack(long newest) throws IOException {
        List<SalvagedSegment> chain = new ArrayList<>();
        SalvagedSegment next = withWhatWasBefore(remains(newest));
        chain.add(next);
        long sequence = next.header().predecessor().sequence();
        while (sequence != 0 && sequence < next.header().sequence()) {
            if (!segments.containsKey(sequence)) {
                if (isCovered(next.header().before())) { // the log begins with the next one
                    break;
                }
                segments.put(sequence, lostBefore(next.header()));
            }
            next = withWhatWasBefore(
                    remains(sequence).reaching(next.header().predecessor().end()));
            chain.add(next);
            sequence = next.header().predecessor().sequence();
        }
        Collections.reverse(chain);
        return chain;
    }

    /**
     * Where a log began after a snapshot that is damaged now, a segment counts as lost that had the entries before. It may have been put there already, by
     * a repair that was interrupted.
     */
    private SalvagedSegment withWhatWasBefore(SalvagedSegment first) throws IOException {
        SegmentHeader header = first.header();
        LogEnd before = header.before();
        long sequence = header.sequence() - 1;
        if (header.predecessor().sequence() > 0 || isCovered(before) || sequence == 0) {
            return first;
        }
        SegmentHeader.Predecessor known = endingWith(before, header.sequence());
        if (known != null) {
            return first.goingOnFrom(known);
        }
        segments.put(sequence, lost(sequence, null, before.index(), ANY_END));
        return first.goingOnFrom(new SegmentHeader.Predecessor(sequence, ANY_END, 0));
    }

    private SalvagedSegment remains(long sequence) {
        return Objects.requireNonNull(segments.get(sequence));
    }

    /** Whether the log may begin after an entry: a snapshot stands for all up to there, or there is nothing. What a damaged one stood for is lost. */
    private boolean isCovered(LogEnd end) {
        return end.index() <= snapshots.point().index();
    }

    // ---- where the log ends ----

    /** Of the newest segment nobody else says how far it went. Where its end is gone, any entries may have been there. */
    private LogPosition endOf(long newest) throws IOException {
        SalvagedSegment remains = segments.get(newest);
        if (remains != null && !isEndLost(remains)) {
            return remembered == null ? behindAll(remains) : remembered;
        }
        if (remains == null) {
            segments.put(newest, lostNewest(newest));
        }
        return remains == null || !remains.isHeaderSound()
                ? LogPosition.somewhereIn(newest)
                : new LogPosition(newest, remains.header().segmentBytes());
    }

    /** What can't be read at its end may be torn or damaged. Where nobody remembers how far it was durable it counts as damaged. */
    private LogPosition behindAll(SalvagedSegment newest) throws IOException {
        try (SegmentFile file = newest.open(disk)) {
            long end =
                    CorruptionScanner.ofNewest(file, newest.found(), 0).index().endOffset();
            long garbageEnd = TailScan.garbageEnd(file, end, newest.header().segmentBytes());
            return garbageEnd > end ? new LogPosition(newest.header().sequence(), garbageEnd) : LogPosition.NONE;
        }
    }

    /** A log ends with zeros. Where a file may have been longer and has none, it may have gone on. */
    private boolean isEndLost(SalvagedSegment newest) throws IOException {
        try (SegmentFile file = newest.open(disk)) {
            if (!file.isCutOff()) {
                return false;
            }
            long durable =
                    remembered == null ? 0 : remembered.within(newest.header().sequence());
            long end = CorruptionScanner.ofNewest(file, newest.found(), durable)
                    .index()
                    .endOffset();
            long left = file.sizeOnDisk();
            return end + FrameHeader.ALIGNMENT > left || TailScan.garbageEnd(file, end, left) > end;
        }
    }

    // ---- a damaged header ----

    /** Null if nothing of it is of use. */
    private @Nullable SalvagedSegment read(long sequence) throws IOException {
        Path path = SegmentNames.log(directory, sequence);
        try (SegmentFile file = SegmentFile.toRepair(disk, path)) {
            try {
                return new SalvagedSegment(
                        path, SegmentHeader.readOfAny(file, path, group, sequence), SalvagedSegment.State.SOUND);
            } catch (CorruptLogException damaged) {
                SegmentHeader.Found corrected = SegmentHeader.readCorrected(file, path, group, sequence);
                SegmentHeader.Found found = corrected == null ? headerOf(file, path, sequence) : corrected;
                return found == null ? null : new SalvagedSegment(path, found, SalvagedSegment.State.WITHOUT_HEADER);
            }
        }
    }

    /** What stood there, but for the configuration. Null if the first frames are damaged, too, or nothing before them is known. */
    private SegmentHeader.@Nullable Found headerOf(SegmentFile file, Path path, long sequence) throws IOException {
        HeaderReconstructor frames = HeaderReconstructor.in(
                file, group, SegmentHeader.saltIn(file), IndexFile.saltIn(disk, SegmentNames.sidecarOf(path)));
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

    /** It may have been larger, unless others are just as large. */
    private long sizeOf(SegmentFile file) throws IOException {
        long size = file.size();
        boolean isUsual = size == options.segmentBytes()
                || segments.values().stream()
                        .anyMatch(
                                other -> other.isHeaderSound() && other.header().segmentBytes() == size);
        return isUsual ? size : SalvagedSegment.inBlocks(size + 1);
    }

    /** Null if the frames that are taken for the segment's first ones go on from nothing that was there: others were before them. */
    private SegmentHeader.@Nullable Predecessor predecessorOf(LogEnd before, long sequence) throws IOException {
        SegmentHeader.Predecessor known = endingWith(before, sequence);
        if (known != null) {
            return known;
        }
        if (isCovered(before)) {
            return SegmentHeader.Predecessor.NONE;
        }
        Former former = formerWith(before.index(), sequence);
        long between = sequence - 1;
        if (between > (former == null ? 0 : former.header().sequence())) {
            return new SegmentHeader.Predecessor(between, ANY_END, 0);
        }
        return former == null ? null : former.asDamagedPredecessor();
    }

    // ---- a segment that is lost ----

    /** Nobody here knows where the log ended. */
    private SalvagedSegment lostNewest(long sequence) throws IOException {
        return lost(sequence, formerWith(Long.MAX_VALUE, sequence), Long.MAX_VALUE, 0);
    }

    /** What the segment came to its successor knows. */
    private SalvagedSegment lostBefore(SegmentHeader next) throws IOException {
        long sequence = next.predecessor().sequence();
        long last = next.before().index();
        return lost(
                sequence, formerWith(last, sequence), last, next.predecessor().end());
    }

    /** @param last index that it had an entry of at least */
    private SalvagedSegment lost(long sequence, @Nullable Former former, long last, long endOffset) {
        SnapshotPoint point = snapshots.point();
        LogEnd before = new LogEnd(point.index(), point.term(), point.timeMs());
        SegmentHeader.Predecessor predecessor = SegmentHeader.Predecessor.NONE;
        if (former != null) {
            before = former.endBelow(last);
            boolean hasEntries = before.index() >= former.header().firstIndex();
            predecessor = hasEntries ? former.asPredecessor() : former.header().predecessor();
        }
        SegmentHeader header = new SegmentHeader(
                new SegmentKey(group, 0),
                sequence,
                SalvagedSegment.inBlocks(Math.max(options.segmentBytes(), endOffset)),
                before,
                predecessor,
                Math.min(before.index(), point.index()),
                null);
        return new SalvagedSegment(
                SegmentNames.log(directory, sequence),
                new SegmentHeader.Found(header, header.length(), 0),
                SalvagedSegment.State.LOST);
    }

    /** The newest earlier segment that has, or had, an entry; null if there is none. */
    private @Nullable Former formerWith(long index, long sequence) throws IOException {
        SalvagedSegment remains = before(sequence, index);
        return remains == null ? null : Former.read(disk, remains, false);
    }

    /** The same, if the log had just this end then, whatever is damaged before that. */
    private SegmentHeader.@Nullable Predecessor endingWith(LogEnd end, long sequence) throws IOException {
        SalvagedSegment remains = before(sequence, end.index());
        Former former = remains == null ? null : Former.read(disk, remains, true);
        return former != null && former.has(end) ? former.asPredecessor() : null;
    }

    private @Nullable SalvagedSegment before(long sequence, long index) {
        return segments.headMap(sequence, false).descendingMap().values().stream()
                .filter(remains -> remains.header().firstIndex() <= index)
                .findFirst()
                .orElse(null);
    }

    /** A segment that another one followed on, which does not say any more on what. */
    private record Former(SegmentHeader header, CorruptionScanner.Result result, long garbageEnd) {

        /** @param isWhole whether what can be read at its end counts though something before that is damaged */
        static Former read(Disk disk, SalvagedSegment remains, boolean isWhole) throws IOException {
            try (SegmentFile file = remains.open(disk)) {
                SegmentHeader header = remains.header();
                long garbageEnd = TailScan.garbageEnd(file, remains.found().length(), header.segmentBytes());
                long durableUpTo = isWhole ? TailScan.endOfLastFrame(file, remains.found(), garbageEnd) : 0;
                return new Former(header, CorruptionScanner.ofNewest(file, remains.found(), durableUpTo), garbageEnd);
            }
        }

        LogEnd end() {
            return result.index().end();
        }

        boolean has(LogEnd last) {
            return last.index() <= end().index() && result.index().runs().termAt(last.index()) == last.term();
        }

        /** Up to what can be read of it. */
        SegmentHeader.Predecessor asPredecessor() {
            return new SegmentHeader.Predecessor(
                    header.sequence(), result.index().endOffset(), result.lastCrc());
        }

        /** With all that stands behind what can be read; null if there is nothing. */
        SegmentHeader.@Nullable Predecessor asDamagedPredecessor() {
            return garbageEnd > result.index().endOffset()
                    ? new SegmentHeader.Predecessor(
                            header.sequence(), FrameHeader.align(garbageEnd), result.lastCrc() + 1)
                    : null;
        }

        /** Where it ends, or would if it had nothing from an index on. */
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
