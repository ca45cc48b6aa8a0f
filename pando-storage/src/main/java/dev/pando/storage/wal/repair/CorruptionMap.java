package dev.pando.storage.wal.repair;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.Server;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.LogRepair;
import dev.pando.storage.Notices;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.recovery.LogRecovery;
import dev.pando.storage.wal.segment.LogReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of scanning a closed log for corruption: its segments, their corrupt ranges, and access to the readable
 * entries.
 */
final class CorruptionMap {
    private final Disk disk;
    private final long group;
    private final SnapshotPoint snapshot;
    private final LogPosition durable;

    /** At least one, oldest first. */
    private final List<Part> parts = new ArrayList<>();

    /**
     * A scanned segment, with its successor's header (null for the newest) and the offsets of its unreadable blocks.
     */
    record Part(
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

        Part durableUpTo(long offset) {
            return new Part(salvaged, sealed, next, offset, result, unreadableBlocks);
        }

        long limitIndex() {
            return next == null ? result.index().end().index() + 1 : next.firstIndex();
        }
    }

    /** A corrupt range, and the position of its segment in the list of parts. */
    record Damaged(int at, CorruptRange range) {}

    private CorruptionMap(Disk disk, long group, SnapshotPoint snapshot, LogPosition durable) {
        this.disk = disk;
        this.group = group;
        this.snapshot = snapshot;
        this.durable = durable;
    }

    /**
     * Scans and verifies the whole log. Changes nothing.
     *
     * @throws CorruptLogException if the segments are inconsistent
     */
    static CorruptionMap of(
            Disk disk, Path directory, long group, ChainReconstructor.Found chain, FileSnapshotStore snapshots)
            throws IOException {
        CorruptionMap log = new CorruptionMap(disk, group, snapshots.point(), chain.durable());
        List<SalvagedSegment> segments = chain.segments();
        List<SegmentHeader.Found> headers =
                segments.stream().map(SalvagedSegment::found).toList();
        LogRecovery.Outline outline = LogRecovery.outline(disk, directory, group, headers, snapshots);
        for (int i = 0; i < segments.size(); i++) {
            boolean isNewest = i + 1 == segments.size();
            SegmentHeader header = segments.get(i).header();
            log.parts.add(log.examine(
                    segments.get(i),
                    isNewest ? null : outline.sealed().get(i),
                    isNewest ? null : segments.get(i + 1).header(),
                    Math.min(header.segmentBytes(), chain.durable().within(header.sequence()))));
        }
        return log;
    }

    private Part examine(
            SalvagedSegment salvaged, @Nullable SealedSegment sealed, @Nullable SegmentHeader next, long durableUpTo)
            throws IOException {
        try (SegmentFile file = salvaged.open(disk)) {
            CorruptionScanner.Result result = sealed == null || next == null
                    ? CorruptionScanner.ofNewest(file, salvaged.found(), durableUpTo)
                    : CorruptionScanner.ofSealed(file, sealed, salvaged.found(), next);
            return new Part(salvaged, sealed, next, durableUpTo, result, file.unreadableBlocks());
        }
    }

    /** Records that the newest segment was durable up to an offset, including any corrupt ranges before it. */
    void isDurable(int at, long offset) {
        parts.set(at, part(at).durableUpTo(offset));
    }

    /** Scans a segment again after it was written to. */
    void examineAgain(int at) throws IOException {
        Part part = parts.get(at);
        parts.set(at, examine(part.salvaged(), part.sealed(), part.next(), part.durableUpTo()));
    }

    /** Rewrites corrupt headers and extends truncated files. Call once no entries are missing. */
    void restore(Notices notices) throws IOException {
        for (Part part : parts) {
            SalvagedSegment salvaged = part.salvaged();
            salvaged.restore(
                    disk,
                    salvaged.isHeaderIntact()
                            ? null
                            : configurationAt(part.header().before().index()),
                    part.unreadableBlocks(),
                    notices);
        }
    }

    List<Part> parts() {
        return parts;
    }

    Part part(int at) {
        return parts.get(at);
    }

    Part newest() {
        return parts.get(parts.size() - 1);
    }

    /**
     * Returns whether a range covers all frames of a sealed segment, which may then be rebuilt with another first
     * index.
     */
    boolean isAllLost(int at, CorruptRange.LostFrames range) {
        SealedSegment sealed = part(at).sealed();
        return sealed != null && range.offset() == sealed.firstFrame() && range.endOffset() == sealed.end();
    }

    /** Returns the position that this member's snapshot covers. */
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
    @Nullable Damaged next(boolean isCoveredCompacted) {
        Damaged across = null;
        Damaged needless = null;
        for (int at = 0; at < parts.size(); at++) {
            for (CorruptRange range : parts.get(at).result().ranges()) {
                if (isCoveredCompacted && range.isAcross(snapshot.index())) {
                    across = new Damaged(at, range);
                } else if (range.lastIndex() > snapshot.index()) {
                    return new Damaged(at, range);
                } else if (needless == null) {
                    needless = new Damaged(at, range);
                }
            }
        }
        return across == null ? needless : across;
    }

    /**
     * Extends a range to the end of the last lost frames in its segment. Returns null if there are no later lost
     * frames, or the end of the log was in them.
     */
    @Nullable Damaged widened(Damaged damaged) {
        List<CorruptRange> ranges = part(damaged.at()).result().ranges();
        CorruptRange.LostFrames frames = damaged.range().frames();
        return ranges.get(ranges.size() - 1) instanceof CorruptRange.LostFrames last
                        && last.offset() >= frames.endOffset()
                        && last.lastIndex() != LogRepair.UNKNOWN
                ? new Damaged(damaged.at(), frames.upTo(last.endOffset(), last.nextCrc(), last.after()))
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
        return parts.stream()
                .mapToLong(part -> part.result().commitIndex())
                .max()
                .orElse(0);
    }

    /** Returns the size that the files had from a position onwards; {@link Long#MAX_VALUE} if a file is lost. */
    long bytesFrom(int at, long offset) {
        boolean isAnyLost = parts.subList(at, parts.size()).stream()
                .anyMatch(part -> part.salvaged().state() == SalvagedSegment.State.LOST);
        if (isAnyLost || durable.isSomewhere()) {
            return Long.MAX_VALUE;
        }
        return parts.subList(at, parts.size()).stream()
                        .mapToLong(part -> part.header().segmentBytes())
                        .sum()
                - offset;
    }

    /**
     * Returns the committed entry that the log continues from: the snapshot's last entry, or the entry before the first
     * stored one. The log is intact from there to the next range to repair.
     */
    LogEnd base() {
        LogEnd before = parts.get(0).header().before();
        return snapshot.index() > before.index()
                ? new LogEnd(snapshot.index(), snapshot.term(), snapshot.timeMs())
                : before;
    }

    /** Returns the position of the part that holds or would hold an entry; 0 for entries before the first part. */
    int partOf(long index) {
        int at = parts.size() - 1;
        while (at > 0 && parts.get(at).firstIndex() > index) {
            at--;
        }
        return at;
    }

    /**
     * Returns an entry's term; 0 if the log does not hold it. In a corrupt range, only the last entry's term is
     * reliable.
     */
    long termAt(long index) {
        Part part = parts.get(partOf(index));
        if (index == part.header().before().index()) {
            return part.header().before().term();
        }
        return index < part.limitIndex() ? part.result().index().runs().termAt(index) : 0;
    }

    /** Reads as many entries as one read of one segment returns; empty if the first entry is unreadable. */
    List<LogEntry> readSome(long from, long to) throws IOException {
        Part part = parts.get(partOf(from));
        if (from < part.firstIndex() || from >= part.limitIndex()) {
            return List.of();
        }
        SegmentIndex.Span span = part.result().index().span(from, part.limitIndex());
        try (SegmentFile file = part.salvaged().open(disk)) {
            return LogReader.readFrames(file, part.path(), part.header().key(), span, from, to);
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
        LogEntry covered = SegmentHeader.configurationOf(snapshot, group);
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
        for (int i = parts.size() - 1; i >= 0; i--) {
            Part part = parts.get(i);
            List<SegmentIndex.Place> places = part.result().index().configurations();
            for (int k = places.size() - 1; k >= 0; k--) {
                LogEntry entry = places.get(k).index() < part.limitIndex()
                        ? readOne(places.get(k).index())
                        : null;
                if (entry != null) {
                    found.add(entry);
                }
            }
            LogEntry before = part.header().configuration();
            if (before != null) {
                found.add(before);
            }
        }
        return found;
    }

    /** Returns the servers named in the log's and the snapshot's configurations, latest first. */
    List<Server> acquaintances() throws IOException {
        List<Server> known = new ArrayList<>();
        for (LogEntry configuration : configurations()) {
            add(known, Configuration.decode(configuration.payload()));
        }
        add(known, snapshot.configuration().configuration());
        return known;
    }

    /** Returns the highest protocol level in the readable configurations. */
    int level() throws IOException {
        int level = snapshot.configuration().configuration().level();
        for (LogEntry configuration : configurations()) {
            level = Math.max(
                    level, Configuration.decode(configuration.payload()).level());
        }
        return level;
    }

    private static void add(List<Server> known, Configuration configuration) {
        configuration.servers().stream()
                .filter(server -> known.stream().noneMatch(other -> Objects.equals(other.id(), server.id())))
                .forEach(known::add);
    }
}
