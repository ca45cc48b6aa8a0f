package dev.pando.storage.wal.write;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.TermRun;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.LiveRepair;
import dev.pando.storage.LogOptions;
import dev.pando.storage.StorageFullException;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.wal.format.FrameType;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.format.SegmentScanner;
import dev.pando.storage.wal.format.TermIndex;
import dev.pando.storage.wal.recovery.LogRecovery;
import dev.pando.storage.wal.repair.SealedSegmentRepair;
import dev.pando.storage.wal.segment.ActiveSegment;
import dev.pando.storage.wal.segment.LogReader;
import dev.pando.storage.wal.segment.RefCountedFile;
import dev.pando.storage.wal.segment.SealedSegmentCache;
import dev.pando.storage.wal.segment.SegmentChain;
import dev.pando.storage.wal.verify.LogScrubber;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes batches of restarts, cuts and entries: first sees to it that there is room for all of a batch, then carries it out. Owns
 * what has to be known of the log to go on with it. For the log writer.
 */
public final class BatchWriter {
    /** The next segment is made ready when this part of one is in use: to fill it may take as long as to fill the rest of that. */
    private static final int PREPARED_AFTER = 8;

    private final Disk disk;
    private final Path directory;
    private final LogOptions options;
    private final SegmentChain chain;
    private final SealedSegmentCache sealedSegments;
    private final FileSnapshotStore snapshots;
    private final LogReader reader;
    private final SegmentPreallocator spares;
    private final FrameWriter frames;
    private final WriteCounts counts;

    private final LargeWriteDetector haste;
    private final SegmentSpace room;

    private final TermIndex runs;
    private final NavigableMap<Long, LogEntry> configurations;
    private LogEnd end;
    private long commitIndex;

    /**
     * @param found what the log holds, of which {@code chain} was made; taken over
     */
    public BatchWriter(
            Disk disk,
            Path directory,
            LogOptions options,
            SegmentChain chain,
            SealedSegmentCache sealedSegments,
            FileSnapshotStore snapshots,
            LogRecovery.Found found,
            WriteCounts counts) {
        this.disk = disk;
        this.directory = directory;
        this.options = options;
        this.chain = chain;
        this.sealedSegments = sealedSegments;
        this.snapshots = snapshots;
        this.spares = new SegmentPreallocator(disk, directory, options);
        this.frames = new FrameWriter(
                chain, found.tail().scan().lastCrc(), found.tail().scan().lastBlock());
        this.haste = new LargeWriteDetector(options.unfilledFrom());
        this.room = new SegmentSpace(spares);
        this.counts = counts;
        this.runs = found.runs();
        this.reader = new LogReader(disk, chain, sealedSegments, runs);
        this.configurations = found.configurations();
        this.end = found.end();
        this.commitIndex =
                Math.max(found.tail().scan().commitIndex(), snapshots.point().index());
    }

    /** A batch for which there is room. */
    public final class Prepared {
        private final BatchPlan batch;
        private final List<BatchLayout.Step> steps;
        private final Deque<SegmentPreallocator.Spare> reserved;
        private final LogEnd endAfterCut;

        private Prepared(BatchPlan batch, List<BatchLayout.Step> steps, Deque<SegmentPreallocator.Spare> reserved)
                throws IOException {
            this.batch = batch;
            this.steps = steps;
            this.reserved = reserved;
            this.endAfterCut = batch.cutFrom() > 0 ? endAt(batch.cutFrom() - 1) : end; // of no use with a restart
        }

        /**
         * Makes the batch durable.
         *
         * @param voteVersion of the term and vote that are durable
         */
        public void carryOut(long voteVersion) throws IOException {
            commitIndex = batch.commitIndex();
            if (batch.cutFrom() > 0) {
                runs.cut(batch.cutFrom());
                configurations.tailMap(batch.cutFrom(), true).clear();
            }
            end = endAfterCut;
            for (BatchLayout.Step step : steps) {
                if (step instanceof BatchLayout.Restart) {
                    restart(Objects.requireNonNull(batch.restart()), reserved.remove());
                } else if (step instanceof BatchLayout.Cut cut) {
                    frames.append(FrameType.CUT, context(cut.fromIndex(), voteVersion));
                } else if (step instanceof BatchLayout.Roll roll) {
                    roll(roll.firstIndex(), reserved.remove());
                } else if (step instanceof BatchLayout.Append append) {
                    append(batch.entries().subList(append.from(), append.to()), voteVersion);
                }
            }
            if (frames.hasUnsynced()) {
                sync();
            }
            commitIndex = Math.min(commitIndex, end.index());
            counts.wrote(batch.entries());
            prepareAhead();
        }
    }

    /** The disk has given room for all of the active segment. */
    public void beginFilled() {
        room.isFilled(chain.active().header().segmentBytes());
    }

    public LogEnd end() {
        return end;
    }

    /** Where the log stood before the first entry that is stored. */
    public LogEnd base() {
        return chain.base();
    }

    /** The term of the base, or of an entry after it. */
    public long termAt(long index) {
        return runs.termAt(index);
    }

    public long commitIndex() {
        return commitIndex;
    }

    /** Any thread. */
    public long logBytes() {
        return chain.bytes();
    }

    public List<TermRun> runs() {
        return runs.toList();
    }

    public NavigableMap<Long, LogEntry> configurations() {
        return configurations;
    }

    public LogReader reader() {
        return reader;
    }

    /** @throws IllegalArgumentException if the snapshot of a restart is not there, or an old one */
    public void check(BatchPlan batch) {
        if (batch.restart() != null) {
            snapshots.checkMayInstall(batch.restart());
        }
    }

    /**
     * Makes sure of the room for a batch. Writes nothing of it.
     *
     * @throws StorageFullException if there is none
     */
    public Prepared prepare(BatchPlan batch) throws IOException {
        long end = endOfRoomFor(batch);
        List<BatchLayout.Step> steps = place(batch, end, false);
        try {
            return new Prepared(batch, steps, takeSpares(steps));
        } catch (StorageFullException e) {
            List<BatchLayout.Step> withReserve = batch.mayUseReserve() ? place(batch, end, true) : steps;
            if (!BatchLayout.newSegments(withReserve).isEmpty()) {
                throw e;
            }
            options.notices()
                    .warn("{} The batch goes into the reserve, since users have nothing in it.", e.getMessage());
            return new Prepared(batch, withReserve, new ArrayDeque<>());
        }
    }

    /** Up to where the batch may go in the active segment. */
    private long endOfRoomFor(BatchPlan batch) throws IOException {
        ActiveSegment active = chain.active();
        long bytes = active.header().segmentBytes();
        if (batch.restart() != null) {
            return bytes; // nothing goes there
        }
        if (isToBeLeft(batch)) {
            return frames.position();
        }
        long wanted = frames.position() + BatchLayout.mostBytesOf(batch, options.segmentBytes());
        return room.upTo(active.file().file(), bytes, frames.nextBlock(), wanted);
    }

    private List<BatchLayout.Step> place(BatchPlan batch, long endOfRoom, boolean reserve) {
        SegmentHeader header = chain.active().header();
        BatchLayout.Room here = new BatchLayout.Room(frames.position(), endOfRoom, header.firstIndex());
        return BatchLayout.of(batch, here, options.segmentBytes(), maxHeaderBytes(batch), reserve);
    }

    /** Small syncs are faster in a segment that was filled, and there is one. What is left of this one has taken no room. */
    private boolean isToBeLeft(BatchPlan batch) {
        return room.isUnfilled()
                && batch.cutFrom() == 0
                && end.index() >= chain.active().header().firstIndex()
                && spares.isFilledOneWanted();
    }

    /** The most that a new segment's header can take, whichever configuration is the latest then. */
    private int maxHeaderBytes(BatchPlan batch) {
        int bytes = SegmentHeader.lengthWith(null);
        for (LogEntry configuration : configurations.values()) {
            bytes = Math.max(bytes, SegmentHeader.lengthWith(configuration));
        }
        if (batch.restart() != null) {
            LogEntry configuration = SegmentHeader.configurationOf(batch.restart(), group());
            bytes = Math.max(bytes, SegmentHeader.lengthWith(configuration));
        }
        for (EntryRun run : Entries.runsOf(batch.entries())) {
            if (run.first().kind() == EntryKind.CONFIG) {
                bytes = Math.max(bytes, SegmentHeader.lengthWith(run.first()));
            }
        }
        return bytes;
    }

    private Deque<SegmentPreallocator.Spare> takeSpares(List<BatchLayout.Step> steps) throws IOException {
        Deque<SegmentPreallocator.Spare> taken = new ArrayDeque<>();
        try {
            for (long minBytes : BatchLayout.newSegments(steps)) {
                taken.add(spares.take(minBytes));
            }
            if (!taken.isEmpty()) {
                spares.haveSufficed();
            }
        } catch (StorageFullException e) {
            for (SegmentPreallocator.Spare spare : taken) {
                spares.giveBack(spare);
            }
            throw e;
        }
        return taken;
    }

    private LogEnd endAt(long index) throws IOException {
        LogEnd base = chain.base();
        if (index == base.index()) {
            return base;
        }
        return index == end.index() ? end : SegmentScanner.endOf(reader.readOne(index));
    }

    private void append(List<LogEntry> entries, long voteVersion) throws IOException {
        LogEntry first = entries.get(0);
        end = frames.append(entries, context(first.index(), voteVersion));
        runs.append(first.index(), first.term());
        for (EntryRun run : Entries.runsOf(entries)) {
            if (run.first().kind() == EntryKind.CONFIG) {
                configurations.put(run.first().index(), run.first());
            }
        }
    }

    private FrameWriter.Context context(long firstIndex, long voteVersion) {
        return new FrameWriter.Context(firstIndex, end, commitIndex, voteVersion);
    }

    /** Up to where the log is durable. */
    public LogPosition durable() {
        return new LogPosition(chain.active().header().sequence(), frames.durableUpTo());
    }

    private void sync() throws IOException {
        long before = frames.durableUpTo();
        frames.sync();
        counts.synced();
        haste.synced(frames.durableUpTo() - before);
    }

    /** Seals the active segment and begins a new one; {@link #end} is right before its first index. */
    private void roll(long firstIndex, SegmentPreallocator.Spare spare) throws IOException {
        if (frames.hasUnsynced()) {
            sync();
        }
        ActiveSegment old = chain.active();
        SealedSegment former = old.sealed(frames.lastCrc());
        SegmentHeader header = headerOf(firstIndex, spare, former);
        ByteBuffer encoded = header.encode();
        int headerCrc = SegmentHeader.crcIn(encoded);
        Path path = SegmentNames.log(directory, header.sequence());
        nameSegment(disk, directory, encoded, spare, path);
        counts.synced();

        ActiveSegment next = open(path, header, encoded.capacity());
        if (header.predecessor().sequence() == former.sequence()) {
            SealedSegmentCache.writeSidecar(disk, former, old.index(), options.notices());
        }
        List<SealedSegment> dead = chain.roll(former, next);
        moveTo(next, headerCrc, spare);
        old.file().release();
        drop(dead);
    }

    private void moveTo(ActiveSegment next, int headerCrc, SegmentPreallocator.Spare spare) {
        frames.moveTo(next, headerCrc);
        room.moveTo(spare);
    }

    private ActiveSegment open(Path path, SegmentHeader header, int length) throws IOException {
        RefCountedFile file = new RefCountedFile(disk.openBlocks(path));
        return new ActiveSegment(path, file, header, length, new SegmentIndex(header.before(), length));
    }

    /** Makes the snapshot that was received the current one, and begins a new segment after it; then the others go. */
    private void restart(SnapshotPoint point, SegmentPreallocator.Spare spare) throws IOException {
        snapshots.install(point);
        ActiveSegment old = chain.active();
        SegmentKey key = new SegmentKey(group(), options.random().nextLong());
        SegmentHeader header = SegmentHeader.after(point, key, old.header().sequence() + 1, spare.bytes());
        ByteBuffer first = header.encode();
        Path path = SegmentNames.log(directory, header.sequence());
        nameSegment(disk, directory, first, spare, path);
        counts.synced();

        ActiveSegment next = open(path, header, first.capacity());
        List<SealedSegment> dead = chain.restart(old.sealed(frames.lastCrc()), next);
        moveTo(next, SegmentHeader.crcIn(first), spare);
        old.file().release();
        end = header.before();
        runs.restartAfter(end.index(), end.term());
        configurations.clear();
        if (header.configuration() != null) {
            configurations.put(header.configuration().index(), header.configuration());
        }
        drop(dead);
    }

    /**
     * Drops segments that the current snapshot covers, oldest first.
     *
     * @param upTo no entry after it is dropped
     */
    public void compact(long upTo) throws IOException {
        if (snapshots.isDamaged()) {
            return; // an earlier one may take its place
        }
        List<SealedSegment> covered =
                chain.dropUpTo(Math.min(upTo, snapshots.point().index()));
        if (covered.isEmpty()) {
            return;
        }
        begunAfterBase();
        drop(covered);
    }

    /** Something is damaged that the current snapshot covers: no entry that it covers is given out any more, whether its segment can go or not. */
    public void beginAfterSnapshot() {
        SnapshotPoint point = snapshots.point();
        boolean isInLog = point.index() > chain.base().index()
                && point.index() <= end.index()
                && runs.termAt(point.index()) == point.term();
        if (isInLog && !snapshots.isDamaged()) {
            chain.giveUpTo(new LogEnd(point.index(), point.term(), point.timeMs()));
            begunAfterBase();
        }
    }

    private void begunAfterBase() {
        commitIndex = Math.max(commitIndex, Math.min(snapshots.point().index(), end.index()));
        LogEnd base = chain.base();
        runs.beginAfter(base.index(), base.term());
        Long inEffect = configurations.floorKey(base.index());
        if (inEffect != null) {
            configurations.headMap(inEffect, false).clear();
        }
    }

    /** Any thread. */
    public LogScrubber scrub() {
        return new LogScrubber(disk, chain, snapshots);
    }

    /** Any thread. */
    public LiveRepair repair(CorruptLogException damage) throws CorruptLogException {
        boolean isSealed = directory.equals(damage.file().getParent())
                && !chain.active().path().equals(damage.file());
        if (!isSealed) {
            throw damage;
        }
        return new SealedSegmentRepair(disk, chain, sealedSegments, runs, damage.file());
    }

    private long group() {
        return chain.active().header().key().group();
    }

    private SegmentHeader headerOf(long firstIndex, SegmentPreallocator.Spare spare, SealedSegment former) {
        SealedSegment before = chain.newestBelow(firstIndex, former);
        Map.@Nullable Entry<Long, LogEntry> configuration = configurations.lowerEntry(firstIndex);
        return new SegmentHeader(
                new SegmentKey(former.key().group(), options.random().nextLong()),
                former.sequence() + 1,
                spare.bytes(),
                end,
                before == null ? SegmentHeader.Predecessor.NONE : before.asPredecessor(),
                Math.min(commitIndex, firstIndex - 1),
                configuration == null ? null : configuration.getValue());
    }

    /**
     * A segment gets its name when its header is durable: one that has a name is never half made.
     *
     * @param header and any frames that it begins with
     */
    public static void nameSegment(
            Disk disk, Path directory, ByteBuffer header, SegmentPreallocator.Spare spare, Path path)
            throws IOException {
        try (Disk.File file = disk.open(spare.path())) {
            file.write(header.duplicate(), 0);
            file.sync();
        }
        disk.rename(spare.path(), path);
        disk.syncDirectory(directory);
    }

    /** Failing to is no harm: the next start does it. */
    private void drop(List<SealedSegment> dead) throws IOException {
        for (SealedSegment segment : dead) {
            sealedSegments.forget(segment);
            try {
                disk.delete(segment.sidecar());
                disk.delete(segment.path());
            } catch (IOException e) {
                options.notices()
                        .info("Could not delete {}, which the log no longer needs: {}.", segment.path(), e.toString());
            }
        }
    }

    private void prepareAhead() throws IOException {
        ActiveSegment active = chain.active();
        spares.hurry(haste.isGreat());
        if (frames.position() > active.header().segmentBytes() / PREPARED_AFTER
                || (room.isUnfilled() && !haste.isGreat())) {
            spares.prepareAhead();
        }
    }

    /** Nothing was written for a while: the disk may be full before more is. */
    public void settle() throws IOException {
        ActiveSegment active = chain.active();
        if (room.isUnfilled()) {
            haste.rest();
            prepareAhead();
            long wanted = frames.position() + BatchLayout.reserveBytes(options.segmentBytes());
            room.ensure(active.file().file(), active.header().segmentBytes(), frames.nextBlock(), wanted);
        }
    }

    public void close() throws IOException {
        spares.close();
        sealedSegments.close();
        chain.active().file().release();
    }

    /** The first segment of a new log, made ready under its name. */
    public static void createFirst(Disk disk, Path directory, long group, LogOptions options) throws IOException {
        SegmentPreallocator.Spare spare =
                new SegmentPreallocator(disk, directory, options).take(options.segmentBytes());
        SegmentHeader header = new SegmentHeader(
                new SegmentKey(group, options.random().nextLong()),
                1,
                spare.bytes(),
                LogEnd.EMPTY,
                SegmentHeader.Predecessor.NONE,
                0,
                null);
        nameSegment(disk, directory, header.encode(), spare, SegmentNames.log(directory, 1));
    }

    /** The segment with which a log begins anew after a snapshot that is durable, made ready under its name. */
    public static void createAfter(
            Disk disk, Path directory, long group, LogOptions options, long sequence, SnapshotPoint point)
            throws IOException {
        SegmentKey key = new SegmentKey(group, options.random().nextLong());
        long minBytes = 2L * SegmentHeader.after(point, key, sequence, 0).length();
        SegmentPreallocator.Spare spare = new SegmentPreallocator(disk, directory, options).take(minBytes);
        SegmentHeader header = SegmentHeader.after(point, key, sequence, spare.bytes());
        nameSegment(disk, directory, header.encode(), spare, SegmentNames.log(directory, sequence));
    }
}
