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

/** All of a log that does not run, with its holes, as it was when it was examined; and what can be read of it. */
final class CorruptionMap {
    private final Disk disk;
    private final long group;
    private final SnapshotPoint snapshot;
    private final LogPosition durable;

    /** At least one; oldest first. */
    private final List<Part> parts = new ArrayList<>();

    /** A segment, what is in it, what its successor says of it (null for the newest), and which blocks the disk could not read. */
    record Part(
            SalvagedSegment remains,
            @Nullable SealedSegment sealed,
            @Nullable SegmentHeader next,
            long durableUpTo,
            CorruptionScanner.Result result,
            List<Long> madeUp) {

        Path path() {
            return remains.path();
        }

        SegmentHeader header() {
            return remains.header();
        }

        long firstIndex() {
            return header().firstIndex();
        }

        boolean isNewest() {
            return next == null;
        }

        /** Behind everything that it has, or had: what is damaged at its end without any entry has not been used. */
        long usedUpTo() {
            long end = result.index().endOffset();
            for (int i = result.holes().size() - 1; i >= 0; i--) {
                CorruptRange.LostFrames hole = result.holes().get(i).frames();
                boolean hadNothing = hole.after().index() == hole.before().index();
                end = hadNothing && hole.endOffset() == end ? hole.offset() : end;
            }
            return end;
        }

        Part durableUpTo(long offset) {
            return new Part(remains, sealed, next, offset, result, madeUp);
        }

        long limitIndex() {
            return next == null ? result.index().end().index() + 1 : next.firstIndex();
        }
    }

    /** Something that is damaged, in the part of that number. */
    record Damaged(int at, CorruptRange hole) {}

    private CorruptionMap(Disk disk, long group, SnapshotPoint snapshot, LogPosition durable) {
        this.disk = disk;
        this.group = group;
        this.snapshot = snapshot;
        this.durable = durable;
    }

    /**
     * Reads and checks all of it. Changes nothing.
     *
     * @throws CorruptLogException if the segments don't fit each other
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
            SalvagedSegment remains, @Nullable SealedSegment sealed, @Nullable SegmentHeader next, long durableUpTo)
            throws IOException {
        try (SegmentFile file = remains.open(disk)) {
            CorruptionScanner.Result result = sealed == null || next == null
                    ? CorruptionScanner.ofNewest(file, remains.found(), durableUpTo)
                    : CorruptionScanner.ofSealed(file, sealed, remains.found(), next);
            return new Part(remains, sealed, next, durableUpTo, result, file.madeUp());
        }
    }

    /** What is in the newest segment up to there, or should be, was durable. */
    void isDurable(int at, long offset) {
        parts.set(at, part(at).durableUpTo(offset));
    }

    /** Something was written to a segment. */
    void examineAgain(int at) throws IOException {
        Part part = parts.get(at);
        parts.set(at, examine(part.remains(), part.sealed(), part.next(), part.durableUpTo()));
    }

    /** Nothing is missing any more but headers, and what files were cut off by: that follows from the rest. */
    void restore(Notices notices) throws IOException {
        for (Part part : parts) {
            SalvagedSegment remains = part.remains();
            remains.restore(
                    disk,
                    remains.isHeaderSound()
                            ? null
                            : configurationAt(part.header().before().index()),
                    part.madeUp(),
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

    /** Whether nothing of a segment can be read that others follow on: then it may as well begin elsewhere. */
    boolean isAllLost(int at, CorruptRange.LostFrames hole) {
        SealedSegment sealed = part(at).sealed();
        return sealed != null && hole.offset() == sealed.firstFrame() && hole.endOffset() == sealed.end();
    }

    /** What this member's snapshot stands for. */
    SnapshotPoint snapshot() {
        return snapshot;
    }

    /**
     * What is to be mended next: in the order of the log, since what is known of whole frames depends on what is before them. What the snapshot
     * stands for comes last. Null if nothing is damaged.
     *
     * @param isCoveredGone nobody else has what the snapshot stands for: then damage that begins there comes after all other, since the rest of
     *     its segment has to be whole
     */
    @Nullable Damaged next(boolean isCoveredGone) {
        Damaged across = null;
        Damaged needless = null;
        for (int at = 0; at < parts.size(); at++) {
            for (CorruptRange hole : parts.get(at).result().holes()) {
                if (isCoveredGone && hole.isAcross(snapshot.index())) {
                    across = new Damaged(at, hole);
                } else if (hole.lastIndex() > snapshot.index()) {
                    return new Damaged(at, hole);
                } else if (needless == null) {
                    needless = new Damaged(at, hole);
                }
            }
        }
        return across == null ? needless : across;
    }

    /** The same with all up to the end of the last damaged frames in its segment; null if there are none after it, or the log ended there. */
    @Nullable Damaged widened(Damaged damaged) {
        List<CorruptRange> holes = part(damaged.at()).result().holes();
        CorruptRange.LostFrames frames = damaged.hole().frames();
        return holes.get(holes.size() - 1) instanceof CorruptRange.LostFrames last
                        && last.offset() >= frames.endOffset()
                        && last.lastIndex() != LogRepair.UNKNOWN
                ? new Damaged(damaged.at(), frames.upTo(last.endOffset(), last.nextCrc(), last.after()))
                : null;
    }

    /** Where the log ends; {@link LogRepair#UNKNOWN} if it ended in what is damaged. */
    long endIndex() {
        List<CorruptRange> holes = newest().result().holes();
        boolean endsInDamage = !holes.isEmpty() && holes.get(holes.size() - 1).lastIndex() == LogRepair.UNKNOWN;
        return endsInDamage
                ? LogRepair.UNKNOWN
                : newest().result().index().end().index();
    }

    /** The newest index that is known to be committed. */
    long commitIndex() {
        return parts.stream()
                .mapToLong(part -> part.result().commitIndex())
                .max()
                .orElse(0);
    }

    /** So many bytes there are in the files from somewhere on, or were; no file that is lost says how many it had. */
    long bytesFrom(int at, long offset) {
        boolean isAnyLost = parts.subList(at, parts.size()).stream()
                .anyMatch(part -> part.remains().state() == SalvagedSegment.State.LOST);
        if (isAnyLost || durable.isSomewhere()) {
            return Long.MAX_VALUE;
        }
        return parts.subList(at, parts.size()).stream()
                        .mapToLong(part -> part.header().segmentBytes())
                        .sum()
                - offset;
    }

    /**
     * What the log goes on from, and is committed: the last entry that the snapshot covers, or the one before the first that is here. What is
     * after it and before the next thing to be mended is whole.
     */
    LogEnd base() {
        LogEnd before = parts.get(0).header().before();
        return snapshot.index() > before.index()
                ? new LogEnd(snapshot.index(), snapshot.term(), snapshot.timeMs())
                : before;
    }

    /** The part that has an entry, or would have it; the first one for all before it. */
    int partOf(long index) {
        int at = parts.size() - 1;
        while (at > 0 && parts.get(at).firstIndex() > index) {
            at--;
        }
        return at;
    }

    /** The term of an entry; 0 if the log does not have it. In a hole it is a guess, but for the last entry. */
    long termAt(long index) {
        Part part = parts.get(partOf(index));
        if (index == part.header().before().index()) {
            return part.header().before().term();
        }
        return index < part.limitIndex() ? part.result().index().runs().termAt(index) : 0;
    }

    /** Entries of one segment from an index on, as far as they can be read at once; none if that one can't be. */
    List<LogEntry> readSome(long from, long to) throws IOException {
        Part part = parts.get(partOf(from));
        if (from < part.firstIndex() || from >= part.limitIndex()) {
            return List.of();
        }
        SegmentIndex.Span span = part.result().index().span(from, part.limitIndex());
        try (SegmentFile file = part.remains().open(disk)) {
            return LogReader.readFrames(file, part.path(), part.header().key(), span, from, to);
        } catch (CorruptLogException e) {
            return List.of();
        }
    }

    @Nullable LogEntry readOne(long index) throws IOException {
        List<LogEntry> found = readSome(index, index);
        return found.isEmpty() ? null : found.get(0);
    }

    /** The latest configuration up to an entry that is not before {@link #base}. */
    @Nullable LogEntry configurationAt(long index) throws IOException {
        LogEntry covered = SegmentHeader.configurationOf(snapshot, group);
        for (LogEntry configuration : configurations()) {
            if (configuration.index() <= index) {
                // What this log has up to the snapshot's entry may have been cut in the log that the snapshot is of.
                long known = index < snapshot.index() && covered != null ? covered.index() : snapshot.index();
                return configuration.index() > known ? configuration : covered;
            }
        }
        return covered;
    }

    /** Those that can be read, the latest first. */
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

    /** Whom the log and the snapshot know to have belonged to the cluster, and where: the latest first. */
    List<Server> acquaintances() throws IOException {
        List<Server> known = new ArrayList<>();
        for (LogEntry configuration : configurations()) {
            add(known, Configuration.decode(configuration.payload()));
        }
        add(known, snapshot.configuration().configuration());
        return known;
    }

    /** The highest protocol level of the configurations that can be read. */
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
