package dev.pando.storage.wal.write;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.format.TermIndex;
import dev.pando.storage.wal.recovery.LogRecovery;
import dev.pando.storage.wal.segment.ActiveSegment;
import dev.pando.storage.wal.segment.LogDirectory;
import dev.pando.storage.wal.segment.LogReader;
import dev.pando.storage.wal.segment.RefCountedFile;
import dev.pando.storage.wal.segment.SealedSegmentCache;
import dev.pando.storage.wal.segment.SegmentChain;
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
 * Writes batches to the log's segments: resets to a snapshot, truncations and entries. Reserves disk space for a whole
 * batch before writing any of it. Owns the in-memory state needed to append. Runs on the log writer thread.
 */
public final class BatchWriter {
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

    private final LargeWriteDetector largeWrites;
    private final SpareSchedule spareSchedule;
    private final SegmentSpace space;
    private final FormatSelector formats;

    private final TermIndex terms;
    private final NavigableMap<Long, LogEntry> configurations;
    /** Adapted to the free disk space with each new segment, and when the disk is full. */
    private SegmentSizes sizes;

    private LogEnd end;
    private long commitIndex;

    /** @param found the recovered log from which {@code chain} was built; this writer takes ownership of it */
    public BatchWriter(
            LogDirectory log,
            SegmentChain chain,
            SealedSegmentCache sealedSegments,
            FileSnapshotStore snapshots,
            LogRecovery.Found found,
            WriteCounts counts) {
        this.disk = log.disk();
        this.directory = log.path();
        this.options = log.options();
        this.chain = chain;
        this.sealedSegments = sealedSegments;
        this.snapshots = snapshots;
        this.spares = new SegmentPreallocator(disk, directory, options);
        this.frames = new FrameWriter(
                chain, found.tail().scan().lastCrc(), found.tail().scan().lastBlock(), isOneOfMany());
        this.largeWrites = new LargeWriteDetector(options.unfilledFrom());
        this.sizes = spares.sizes();
        this.spareSchedule = new SpareSchedule(isOneOfMany());
        this.space = new SegmentSpace(spares, isOneOfMany());
        spares.setSparseWanted(isSparseWanted());
        this.counts = counts;
        this.terms = found.terms();
        this.reader = new LogReader(disk, chain, sealedSegments, terms);
        this.configurations = found.configurations();
        this.formats = new FormatSelector(configurations);
        this.end = found.end();
        this.commitIndex =
                Math.max(found.tail().scan().commitIndex(), snapshots.point().index());
    }

    /** A batch for which disk space has been reserved. */
    public final class Prepared {
        private final BatchPlan batch;
        private final List<BatchLayout.Step> steps;
        private final Deque<SegmentPreallocator.Spare> reserved;
        private final LogEnd endAfterTruncation;

        private Prepared(BatchPlan batch, List<BatchLayout.Step> steps, Deque<SegmentPreallocator.Spare> reserved)
                throws IOException {
            this.batch = batch;
            this.steps = steps;
            this.reserved = reserved;
            this.endAfterTruncation =
                    batch.truncateFrom() > 0 ? endAt(batch.truncateFrom() - 1) : end; // unused with a restart
        }

        /** Makes the batch durable. {@code voteVersion} is the durable version of the vote file. */
        public void write(long voteVersion) throws IOException {
            commitIndex = batch.commitIndex();
            if (batch.truncateFrom() > 0) {
                terms.truncate(batch.truncateFrom());
                configurations.tailMap(batch.truncateFrom(), true).clear();
            }
            end = endAfterTruncation;
            for (BatchLayout.Step step : steps) {
                if (step instanceof BatchLayout.Restart restart) {
                    restart(Objects.requireNonNull(batch.restart()), restart.format(), reserved.remove());
                } else if (step instanceof BatchLayout.Truncate truncate) {
                    frames.appendTruncation(context(truncate.fromIndex(), voteVersion));
                } else if (step instanceof BatchLayout.Roll roll) {
                    roll(roll.firstIndex(), roll.format(), reserved.remove());
                } else if (step instanceof BatchLayout.Append append) {
                    append(batch.entries().subList(append.from(), append.to()), append.length(), voteVersion);
                }
            }
            if (frames.hasUnsynced()) {
                sync();
            }
            commitIndex = Math.min(commitIndex, end.index());
            counts.wrote(batch.entries());
            preallocateAhead();
        }
    }

    /** Records that the whole active segment is preallocated. */
    public void markActivePreallocated() {
        space.markPreallocated(chain.active().header().segmentBytes());
    }

    public LogEnd end() {
        return end;
    }

    public long commitIndex() {
        return commitIndex;
    }

    public NavigableMap<Long, LogEntry> configurations() {
        return configurations;
    }

    public LogReader reader() {
        return reader;
    }

    /**
     * Reserves disk space for a batch, without writing it.
     *
     * @throws StorageFullException if the disk is full
     */
    public Prepared prepare(BatchPlan batch) throws IOException {
        long end = usableEndFor(batch);
        List<BatchLayout.Step> steps = place(batch, end, false);
        try {
            return new Prepared(batch, steps, takeSpares(steps));
        } catch (StorageFullException e) {
            List<BatchLayout.Step> withReserve = batch.mayUseReserve() ? place(batch, end, true) : steps;
            if (!BatchLayout.newSegments(withReserve).isEmpty()) {
                sizes = spares.sizes();
                throw e;
            }
            options.notices()
                    .warn(
                            "{} Writing this batch to the reserved space, because it contains no application"
                                    + " entries.",
                            e.getMessage());
            return new Prepared(batch, withReserve, new ArrayDeque<>());
        }
    }

    /** Returns the offset up to which the batch may use the active segment. */
    private long usableEndFor(BatchPlan batch) throws IOException {
        ActiveSegment active = chain.active();
        long bytes = active.header().segmentBytes();
        if (batch.restart() != null) {
            return bytes; // nothing is written to this segment
        }
        if (shouldRollEarly(batch)) {
            return frames.position();
        }
        long wanted = frames.position() + BatchLayout.maxBytesOf(batch, reserveBytes());
        return space.upTo(active.file().file(), bytes, frames.nextBlock(), wanted);
    }

    private List<BatchLayout.Step> place(BatchPlan batch, long usableEnd, boolean reserve) {
        SegmentHeader header = chain.active().header();
        BatchLayout.Space here = new BatchLayout.Space(
                frames.position(), usableEnd, header.firstIndex(), header.key().format(), nextFormat(batch.restart()));
        return BatchLayout.of(batch, here, sizes, maxHeaderBytes(batch), reserve ? 0 : reserveBytes());
    }

    private long reserveBytes() {
        return sizes.reserveIn(chain.active().header().segmentBytes());
    }

    /** Returns whether the log must keep its footprint small; see {@link LogOptions#firstSegmentBytes}. */
    private boolean isOneOfMany() {
        return options.firstSegmentBytes() > 0;
    }

    /** @param restart the snapshot that the new segment follows, if any */
    private SegmentFormat nextFormat(@Nullable SnapshotPoint restart) {
        return formats.next(chain.active().header().key().format(), commitIndex, restart);
    }

    /**
     * Returns whether to leave the active segment early. A member's only log leaves a sparse one when a preallocated one
     * is ready, in which fsyncs of few bytes are faster. The unused part of a sparse segment takes no disk space.
     */
    private boolean shouldRollEarly(BatchPlan batch) {
        SegmentHeader header = chain.active().header();
        if (batch.truncateFrom() > 0 || end.index() < header.firstIndex()) {
            return false;
        }
        return isOneOfMany()
                ? frames.position() > SegmentSizes.staggeredEnd(header) && !spares.isDiskSpaceLow()
                : space.isSparse() && spares.isPreallocatedSpareWanted();
    }

    /** Returns the maximum size of a new segment's header, over all configurations that it could hold. */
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
        Deque<SegmentPreallocator.Spare> taken = new ArrayDeque<>(0);
        try {
            for (long minBytes : BatchLayout.newSegments(steps)) {
                taken.add(spares.takeSized(minBytes));
            }
            if (!taken.isEmpty()) {
                spares.resetAttempts();
            }
        } catch (StorageFullException e) {
            for (SegmentPreallocator.Spare spare : taken) {
                spares.returnUnused(spare);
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
        return index == end.index() ? end : LogEnd.of(reader.readOne(index));
    }

    private void append(List<LogEntry> entries, int length, long voteVersion) throws IOException {
        LogEntry first = entries.get(0);
        end = frames.append(entries, length, context(first.index(), voteVersion));
        terms.append(first.index(), first.term());
        for (EntryRun run : Entries.runsOf(entries)) {
            if (run.first().kind() == EntryKind.CONFIG) {
                configurations.put(run.first().index(), run.first());
            }
        }
    }

    private FrameWriter.Context context(long firstIndex, long voteVersion) {
        return new FrameWriter.Context(firstIndex, end, commitIndex, voteVersion);
    }

    /** Returns how far the log is durable. */
    public LogPosition durable() {
        return new LogPosition(chain.active().header().sequence(), frames.durableUpTo());
    }

    private void sync() throws IOException {
        long before = frames.durableUpTo();
        frames.sync();
        counts.synced();
        largeWrites.synced(frames.durableUpTo() - before);
        spareSchedule.wrote(frames.durableUpTo() - before);
    }

    /** Seals the active segment and starts a new one. {@link #end} must be the entry just before its first index. */
    private void roll(long firstIndex, SegmentFormat format, SegmentPreallocator.Spare spare) throws IOException {
        if (frames.hasUnsynced()) {
            sync();
        }
        ActiveSegment old = chain.active();
        SealedSegment former = old.sealed(frames.lastCrc());
        SegmentHeader header = headerOf(firstIndex, format, spare, former);
        ByteBuffer encoded = header.encode();
        ActiveSegment next = create(header, encoded, spare);
        if (header.predecessor().sequence() == former.sequence()) {
            SealedSegmentCache.writeIndexFile(disk, former, old.index(), options.notices());
        }
        List<SealedSegment> obsolete = chain.roll(former, next);
        moveTo(next, SegmentHeader.crcIn(encoded), spare);
        old.file().release();
        delete(obsolete);
    }

    private void moveTo(ActiveSegment next, int headerCrc, SegmentPreallocator.Spare spare) {
        frames.moveTo(next, headerCrc);
        space.moveTo(spare);
        sizes = spares.sizes();
    }

    /** Durably turns a spare into the segment with this header, and opens it. */
    private ActiveSegment create(SegmentHeader header, ByteBuffer encoded, SegmentPreallocator.Spare spare)
            throws IOException {
        Path path = SegmentNames.log(directory, header.sequence());
        SegmentCreator.nameSegment(disk, directory, encoded, spare, path);
        counts.synced();
        int length = encoded.capacity();
        RefCountedFile file = new RefCountedFile(disk.openBlocks(path));
        return new ActiveSegment(path, file, header, length, new SegmentIndex(header.before(), length));
    }

    /** Installs the received snapshot, starts a new segment after it, and then deletes all other segments. */
    private void restart(SnapshotPoint point, SegmentFormat format, SegmentPreallocator.Spare spare)
            throws IOException {
        snapshots.install(point);
        ActiveSegment old = chain.active();
        SegmentKey key = new SegmentKey(group(), options.random().nextLong(), format);
        SegmentHeader header = SegmentHeader.after(point, key, old.header().sequence() + 1, spare.bytes());
        ByteBuffer first = header.encode();
        ActiveSegment next = create(header, first, spare);
        List<SealedSegment> obsolete = chain.restart(old.sealed(frames.lastCrc()), next);
        moveTo(next, SegmentHeader.crcIn(first), spare);
        old.file().release();
        end = header.before();
        terms.restartAfter(end.index(), end.term());
        configurations.clear();
        if (header.configuration() != null) {
            configurations.put(header.configuration().index(), header.configuration());
        }
        delete(obsolete);
    }

    /**
     * Seals the active segment if it holds an entry up to this index.
     *
     * @param shrinks whether the next segment has the smallest size
     * @throws StorageFullException if the disk is full; nothing has changed
     */
    public void seal(long upTo, boolean shrinks) throws IOException {
        if (Math.min(upTo, end.index()) < chain.active().header().firstIndex()) {
            return;
        }
        Map.@Nullable Entry<Long, LogEntry> configuration = configurations.lastEntry();
        int headerBytes = SegmentHeader.lengthWith(configuration == null ? null : configuration.getValue());
        long bytes = spares.sizes().forSealAt(frames.position()).after(shrinks ? 0 : frames.position(), headerBytes, 0);
        if (shrinks) {
            spares.deleteReadyAbove(bytes);
        }
        roll(end.index() + 1, nextFormat(null), spares.takeSized(bytes));
        settle();
    }

    /** Deletes the segments that the current snapshot covers, oldest first, keeping all entries after {@code upTo}. */
    public void compact(long upTo) throws IOException {
        if (snapshots.isDamaged()) {
            return; // an older snapshot may replace it
        }
        List<SealedSegment> covered =
                chain.removeUpTo(Math.min(upTo, snapshots.point().index()));
        if (covered.isEmpty()) {
            return;
        }
        trimToBase();
        delete(covered);
    }

    /** Stops serving the entries that the snapshot covers, because some are corrupt. Their segments may remain. */
    public void beginAfterSnapshot() {
        SnapshotPoint point = snapshots.point();
        boolean isInLog = point.index() > chain.base().index()
                && point.index() <= end.index()
                && terms.termAt(point.index()) == point.term();
        if (isInLog && !snapshots.isDamaged()) {
            chain.hideUpTo(LogEnd.of(point));
            trimToBase();
        }
    }

    private void trimToBase() {
        commitIndex = Math.max(commitIndex, Math.min(snapshots.point().index(), end.index()));
        LogEnd base = chain.base();
        terms.beginAfter(base.index(), base.term());
        Long inEffect = configurations.floorKey(base.index());
        if (inEffect != null) {
            configurations.headMap(inEffect, false).clear();
        }
    }

    private long group() {
        return chain.active().header().key().group();
    }

    private SegmentHeader headerOf(
            long firstIndex, SegmentFormat format, SegmentPreallocator.Spare spare, SealedSegment former) {
        SealedSegment before = chain.newestBelow(firstIndex, former);
        Map.@Nullable Entry<Long, LogEntry> configuration = configurations.lowerEntry(firstIndex);
        return new SegmentHeader(
                new SegmentKey(former.key().group(), options.random().nextLong(), format),
                former.sequence() + 1,
                spare.bytes(),
                end,
                before == null ? SegmentHeader.Predecessor.NONE : before.asPredecessor(),
                Math.min(commitIndex, firstIndex - 1),
                configuration == null ? null : configuration.getValue());
    }

    /** Deletes segments. A failure is harmless, because the next start deletes them. */
    private void delete(List<SealedSegment> obsolete) throws IOException {
        for (SealedSegment segment : obsolete) {
            sealedSegments.invalidate(segment);
            try {
                disk.delete(segment.indexFile());
                disk.delete(segment.path());
            } catch (IOException e) {
                options.notices()
                        .info("Could not delete {}, which the log no longer needs: {}.", segment.path(), e.toString());
            }
        }
    }

    /**
     * Zero-filling speeds up only small fsyncs of the segment itself. One of many logs leaves those to the journal, and
     * filling a segment for each log would stall them all.
     */
    private boolean isSparseWanted() {
        return isOneOfMany() || largeWrites.areWritesLarge();
    }

    private void preallocateAhead() throws IOException {
        long bytes = chain.active().header().segmentBytes();
        spares.setSparseWanted(isSparseWanted());
        if (spareSchedule.isDue(frames.position(), bytes, space.isSparse() && !isSparseWanted())) {
            spares.prepareAhead(sizes.after(bytes));
        }
    }

    /**
     * Preallocates the reserved space when the log is idle, because the disk may fill up before the next write. One of
     * many logs also releases its spare and its cached segments.
     */
    public void settle() throws IOException {
        spareSchedule.becameIdle();
        if (isOneOfMany()) {
            spares.deleteReadyAbove(0);
            sealedSegments.releaseIntact();
        }
        ActiveSegment active = chain.active();
        if (space.isSparse()) {
            largeWrites.reset();
            preallocateAhead();
            long wanted = frames.position() + reserveBytes();
            space.ensure(active.file().file(), active.header().segmentBytes(), frames.nextBlock(), wanted);
        }
    }

    public void close() throws IOException {
        spares.close();
        sealedSegments.close();
        chain.active().file().release();
    }
}
