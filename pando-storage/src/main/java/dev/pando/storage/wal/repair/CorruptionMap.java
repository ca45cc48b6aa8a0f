package dev.pando.storage.wal.repair;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.ProtocolLevelCheck;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.recovery.LogRecovery;
import dev.pando.storage.wal.segment.LogDirectory;
import dev.pando.storage.wal.segment.LogReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a corruption scan of a log under offline repair: its segments, their corrupt ranges, and access to the
 * readable entries. Not thread-safe.
 */
final class CorruptionMap {
    private final LogDirectory directory;
    private final SnapshotPoint snapshot;
    private final LogPosition durable;

    /** At least one, oldest first. */
    private final List<Segment> segments = new ArrayList<>();

    /**
     * A scanned segment, with its successor's header (null for the newest) and the offsets of its unreadable blocks.
     */
    record Segment(
            SalvagedSegment salvaged,
            @Nullable SealedSegment sealed,
            @Nullable SegmentHeader next,
            long durableUpTo,
            CorruptionScanner.Result result,
            List<Long> unreadableBlocks) {

        Path path() {
            return salvaged.path();
        }

        SegmentHeader header() {
            return salvaged.header();
        }

        long firstIndex() {
            return header().firstIndex();
        }

        boolean isNewest() {
            return next == null;
        }

        /**
         * Returns the end of the segment's used space. Corrupt ranges at the end that held no entries count as unused.
         */
        long usedUpTo() {
            long end = result.index().endOffset();
            for (int i = result.ranges().size() - 1; i >= 0; i--) {
                CorruptRange.LostFrames range = result.ranges().get(i).frames();
                boolean hadNothing = range.after().index() == range.before().index();
                end = hadNothing && range.endOffset() == end ? range.offset() : end;
            }
            return end;
        }

        Segment durableUpTo(long offset) {
            return new Segment(salvaged, sealed, next, offset, result, unreadableBlocks);
        }

        long limitIndex() {
            return next == null ? result.index().end().index() + 1 : next.firstIndex();
        }
    }

    /** A corrupt range, and the position of its segment in the list of segments. */
    record Corruption(int at, CorruptRange range) {}

    private CorruptionMap(LogDirectory directory, SnapshotPoint snapshot, LogPosition durable) {
        this.directory = directory;
        this.snapshot = snapshot;
        this.durable = durable;
    }

    /**
     * Scans and verifies the whole log. Changes nothing.
     *
     * @param durable how far the log was durable according to the vote file; null if that file is lost
     * @throws CorruptLogException if the segments are inconsistent
     */
    static CorruptionMap scan(LogDirectory directory, @Nullable LogPosition durable) throws IOException {
        try (FileSnapshotStore snapshots = directory.findSnapshots()) {
            ChainReconstructor.Found chain = new ChainReconstructor(directory, durable, snapshots).find();
            CorruptionMap log = new CorruptionMap(directory, snapshots.point(), chain.durable());
            log.scanAll(chain.segments(), snapshots);
            ProtocolLevelCheck.check(
                    directory.path(),
                    log.configurations(),
                    log.snapshot.configuration().configuration(),
                    directory.options().highestLevel());
            return log;
        }
    }

    private void scanAll(List<SalvagedSegment> chain, FileSnapshotStore snapshots) throws IOException {
        List<SegmentHeader.Found> headers =
                chain.stream().map(SalvagedSegment::found).toList();
        List<SealedSegment> sealed = new LogRecovery(directory, snapshots).seal(headers);
        for (int i = 0; i < chain.size(); i++) {
            boolean isNewest = i + 1 == chain.size();
            SegmentHeader header = chain.get(i).header();
            segments.add(scanSegment(
                    chain.get(i),
                    isNewest ? null : sealed.get(i),
                    isNewest ? null : chain.get(i + 1).header(),
                    Math.min(header.segmentBytes(), durable.within(header.sequence()))));
        }
    }

    private Segment scanSegment(
            SalvagedSegment salvaged, @Nullable SealedSegment sealed, @Nullable SegmentHeader next, long durableUpTo)
            throws IOException {
        try (SegmentFile file = salvaged.open(directory.disk())) {
            CorruptionScanner.Result result = sealed == null || next == null
                    ? CorruptionScanner.ofNewest(file, salvaged.found(), durableUpTo)
                    : CorruptionScanner.ofSealed(file, sealed, salvaged.found(), next);
            return new Segment(salvaged, sealed, next, durableUpTo, result, file.unreadableBlocks());
        }
    }

    /** Records that the newest segment was durable up to an offset, including any corrupt ranges before it. */
    void markDurable(int at, long offset) {
        segments.set(at, segment(at).durableUpTo(offset));
    }

    /** Scans a segment again after it was written to. */
    void rescan(int at) throws IOException {
        Segment segment = segments.get(at);
        segments.set(at, scanSegment(segment.salvaged(), segment.sealed(), segment.next(), segment.durableUpTo()));
    }

    /** Rewrites corrupt headers and extends truncated files. Call once no entries are missing. */
    void restore() throws IOException {
        for (Segment segment : segments) {
            SalvagedSegment salvaged = segment.salvaged();
            salvaged.restore(
                    directory,
                    salvaged.isHeaderIntact()
                            ? null
                            : configurationAt(segment.header().before().index()),
                    segment.unreadableBlocks());
        }
    }

    List<Segment> segments() {
        return segments;
    }

    Segment segment(int at) {
        return segments.get(at);
    }

    Segment newest() {
        return segments.get(segments.size() - 1);
    }

    /**
     * Returns whether a range covers all frames of a sealed segment, which may then be rebuilt with another first
     * index.
     */
    boolean isAllLost(int at, CorruptRange.LostFrames range) {
        SealedSegment sealed = segment(at).sealed();
        return sealed != null && range.offset() == sealed.firstFrame() && range.endOffset() == sealed.end();
    }

    SnapshotPoint snapshot() {
        return snapshot;
    }

    /**
     * Returns the next range to repair, or null if nothing is corrupt. Ranges come in log order, because what is known
     * about lost frames depends on the data before them. Ranges that the snapshot covers come last.
     *
     * @param isCoveredCompacted whether other members have compacted the entries that the snapshot covers. A range that
     *     spans the snapshot's index then comes after all later ranges, because the rest of its segment must be intact
     */
    @Nullable Corruption next(boolean isCoveredCompacted) {
        Corruption across = null;
        Corruption covered = null;
        for (int at = 0; at < segments.size(); at++) {
            for (CorruptRange range : segments.get(at).result().ranges()) {
                if (isCoveredCompacted && range.isAcross(snapshot.index())) {
                    across = new Corruption(at, range);
                } else if (range.lastIndex() > snapshot.index()) {
                    return new Corruption(at, range);
                } else if (covered == null) {
                    covered = new Corruption(at, range);
                }
            }
        }
        return across == null ? covered : across;
    }

    /**
     * Extends a range to the end of the last lost frames in its segment. Returns null if there are no later lost
     * frames, or the end of the log was in them.
     */
    @Nullable Corruption widened(Corruption corruption) {
        List<CorruptRange> ranges = segment(corruption.at()).result().ranges();
        CorruptRange.LostFrames frames = corruption.range().frames();
        return ranges.get(ranges.size() - 1) instanceof CorruptRange.LostFrames last
                        && last.offset() >= frames.endOffset()
                        && last.lastIndex() != LogRepair.UNKNOWN
                ? new Corruption(corruption.at(), frames.upTo(last.endOffset(), last.nextCrc(), last.after()))
                : null;
    }

    /** Returns the log's last index; {@link LogRepair#UNKNOWN} if the end of the log is corrupt. */
    long endIndex() {
        List<CorruptRange> ranges = newest().result().ranges();
        boolean endsInCorruption =
                !ranges.isEmpty() && ranges.get(ranges.size() - 1).lastIndex() == LogRepair.UNKNOWN;
        return endsInCorruption
                ? LogRepair.UNKNOWN
                : newest().result().index().end().index();
    }

    /** Returns the highest index known to be committed. */
    long commitIndex() {
        return segments.stream()
                .mapToLong(segment -> segment.result().commitIndex())
                .max()
                .orElse(0);
    }

    /** Returns the format for new segments: the newest that the log already uses, which needs the least space. */
    SegmentFormat format() {
        return segments.stream()
                .map(segment -> segment.header().key().format())
                .reduce(SegmentFormat.PLAIN, SegmentFormat::orNewer);
    }

    /**
     * Returns an upper bound on the size of the records that the files held from a position onwards;
     * {@link Long#MAX_VALUE} if a file is lost.
     */
    long bytesFrom(int at, long offset) {
        boolean isAnyLost = segments.subList(at, segments.size()).stream()
                .anyMatch(segment -> segment.salvaged().state() == SalvagedSegment.State.LOST);
        if (isAnyLost || durable.isOffsetUnknown()) {
            return Long.MAX_VALUE;
        }
        long bytes = 0;
        for (int i = at; i < segments.size(); i++) {
            SegmentHeader header = segment(i).header();
            bytes += header.key().encoding().maxRecordBytes(header.segmentBytes() - (i == at ? offset : 0));
        }
        return bytes;
    }

    /**
     * Returns the committed entry that the log continues from: the snapshot's last entry, or the entry before the first
     * stored one. The log is intact from there to the next range to repair.
     */
    LogEnd base() {
        LogEnd before = segments.get(0).header().before();
        return snapshot.index() > before.index() ? LogEnd.of(snapshot) : before;
    }

    /**
     * Returns the position of the segment that holds or would hold an entry; 0 for entries before the first segment.
     */
    int positionOf(long index) {
        int at = segments.size() - 1;
        while (at > 0 && segments.get(at).firstIndex() > index) {
            at--;
        }
        return at;
    }

    /**
     * Returns an entry's term; 0 if the log does not hold it. In a corrupt range, only the last entry's term is
     * reliable.
     */
    long termAt(long index) {
        Segment segment = segments.get(positionOf(index));
        if (index == segment.header().before().index()) {
            return segment.header().before().term();
        }
        return index < segment.limitIndex() ? segment.result().index().runs().termAt(index) : 0;
    }

    /** Reads as many entries as one read of one segment returns; empty if the first entry is unreadable. */
    List<LogEntry> readSome(long from, long to) throws IOException {
        Segment segment = segments.get(positionOf(from));
        if (from < segment.firstIndex() || from >= segment.limitIndex()) {
            return List.of();
        }
        SegmentIndex.Span span = segment.result().index().span(from, segment.limitIndex());
        try (SegmentFile file = segment.salvaged().open(directory.disk())) {
            return LogReader.readFrames(file, segment.path(), segment.header().key(), span, from, to);
        } catch (CorruptLogException e) {
            return List.of();
        }
    }

    @Nullable LogEntry readOne(long index) throws IOException {
        List<LogEntry> found = readSome(index, index);
        return found.isEmpty() ? null : found.get(0);
    }

    /** Returns the latest configuration up to an index, which must not be before {@link #base}. */
    @Nullable LogEntry configurationAt(long index) throws IOException {
        LogEntry covered = SegmentHeader.configurationOf(snapshot, directory.group());
        for (LogEntry configuration : configurations()) {
            if (configuration.index() <= index) {
                // This log's entries up to the snapshot's index may have been truncated in the log that produced the
                // snapshot.
                long known = index < snapshot.index() && covered != null ? covered.index() : snapshot.index();
                return configuration.index() > known ? configuration : covered;
            }
        }
        return covered;
    }

    /** Returns the readable configuration entries, latest first. */
    List<LogEntry> configurations() throws IOException {
        List<LogEntry> found = new ArrayList<>();
        for (int i = segments.size() - 1; i >= 0; i--) {
            Segment segment = segments.get(i);
            List<SegmentIndex.Place> places = segment.result().index().configurations();
            for (int k = places.size() - 1; k >= 0; k--) {
                LogEntry entry = places.get(k).index() < segment.limitIndex()
                        ? readOne(places.get(k).index())
                        : null;
                if (entry != null) {
                    found.add(entry);
                }
            }
            LogEntry before = segment.header().configuration();
            if (before != null) {
                found.add(before);
            }
        }
        return found;
    }
}
