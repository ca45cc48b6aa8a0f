package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.internal.DiskCall;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LiveRepair;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.TermIndex;
import dev.pando.storage.wal.segment.LogReader;
import dev.pando.storage.wal.segment.SealedSegmentCache;
import dev.pando.storage.wal.segment.SegmentChain;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a sealed segment in place while the log is open. The term of every entry is known, so an entry with the right
 * index and term is the original, whichever member supplies it (the Log Matching Property, §3.5). Compacted entries are
 * not repaired. Not thread-safe.
 */
public final class SealedSegmentRepair implements LiveRepair {
    private final Disk disk;
    private final SegmentChain chain;
    private final SealedSegmentCache sealedSegments;

    /** The current terms of the whole log. */
    private final TermIndex terms;

    private final Path path;

    /** The offset of the most recent repair; -1 before the first. */
    private long repairedAt = -1;

    /** The most recently requested range; null before the first. */
    private @Nullable Corruption requested;

    /**
     * A part of the segment that needs repair.
     *
     * @param ranges one range of lost frames, or adjacent records of one frame
     * @param common the last live entry before the lost frames; null for records
     * @param missing the entries to fetch
     */
    private record Corruption(
            SealedSegment segment,
            List<CorruptRange> ranges,
            @Nullable LogEnd common,
            Missing missing) {}

    public SealedSegmentRepair(
            Disk disk, SegmentChain chain, SealedSegmentCache sealedSegments, TermIndex terms, Path path) {
        this.disk = disk;
        this.chain = chain;
        this.sealedSegments = sealedSegments;
        this.terms = terms;
        this.path = path;
    }

    @Override
    public @Nullable Missing next() throws IOException {
        try {
            Corruption next = firstToFetch();
            requested = next;
            return next == null ? null : next.missing();
        } catch (NoSuchFileException | AccessDeniedException e) {
            checkIsCompacted(e);
            return null;
        }
    }

    /** Checks that a file that cannot be opened was deleted by compaction, which can happen at any time. */
    private void checkIsCompacted(FileSystemException cause) throws IOException {
        if (chain.sealedAt(path) != null) {
            throw SegmentFile.openFailure(cause, path, 0);
        }
    }

    /** Repairs what it can locally, and returns the first range that must be fetched; null if there is none. */
    private @Nullable Corruption firstToFetch() throws IOException {
        while (true) {
            SegmentChain.Sealed sealed = chain.sealedAt(path);
            if (sealed == null) {
                return null;
            }
            CorruptionScanner.Result found;
            List<Long> unreadableBlocks;
            try (SegmentFile file = SegmentFile.toScan(disk, path)) {
                found = scan(file, sealed);
                unreadableBlocks = file.unreadableBlocks();
            }
            install(sealed.segment(), found);
            Corruption next = first(sealed.segment(), found);
            if (next == null && found.ranges().isEmpty()) {
                try (SegmentFile file = SegmentFile.toRepair(disk, path)) {
                    file.overwriteUnreadable(unreadableBlocks);
                }
            }
            if (next == null || !(rewriteFromPageCache(sealed, next) || repairLocally(next))) {
                return next;
            }
        }
    }

    private void install(SealedSegment segment, CorruptionScanner.Result found) throws IOException {
        sealedSegments.install(segment, found.index(), found.ranges().isEmpty());
        if (!chain.contains(segment)) { // it was just deleted
            sealedSegments.invalidate(segment);
            sealedSegments.markCorrupt(segment);
        }
    }

    private CorruptionScanner.Result scan(SegmentFile file, SegmentChain.Sealed sealed) throws IOException {
        return CorruptionScanner.ofSealed(
                file, sealed.segment(), sealed.segment().readHeader(file), sealed.next());
    }

    /** Rewrites a range from the page cache, which may still hold good data after the disk's copy was corrupted. */
    private boolean rewriteFromPageCache(SegmentChain.Sealed sealed, Corruption lost) throws IOException {
        try (SegmentFile file = SegmentFile.toRepair(disk, path)) {
            List<CorruptRange> alsoInCache = scan(file, sealed).ranges();
            for (CorruptRange range : lost.ranges()) {
                if (alsoInCache.stream()
                        .anyMatch(other -> other.offset() < range.endOffset() && range.offset() < other.endOffset())) {
                    return false;
                }
            }
            for (CorruptRange range : lost.ranges()) {
                ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(range.endOffset() - range.offset()));
                file.read(bytes, range.offset());
                file.write(bytes.flip(), range.offset());
            }
            file.sync();
        }
        repairedAt = lost.ranges().get(0).offset();
        return true;
    }

    /** Returns the first corrupt range that affects live entries; null if there is none. */
    private @Nullable Corruption first(SealedSegment segment, CorruptionScanner.Result found) throws IOException {
        long base = chain.base().index();
        List<CorruptRange> ranges = found.ranges().stream()
                .filter(range -> Math.max(range.lastIndex(), range.firstIndex()) > base)
                .toList();
        if (ranges.isEmpty()) {
            return null;
        }
        if (ranges.get(0).offset() == repairedAt) {
            throw new CorruptLogException(
                    path,
                    repairedAt,
                    ranges.get(0).firstIndex(),
                    "the data is corrupt again after being repaired: the disk does not retain writes"
                            + " at this offset.");
        }
        List<CorruptRange> records = adjacentRecords(ranges);
        if (widenedIfReplaced(records.get(records.size() - 1), ranges) instanceof CorruptRange.LostFrames frames) {
            LogEnd common = lastCommon(segment, found.index(), frames);
            return new Corruption(
                    segment,
                    List.of(frames),
                    common,
                    new Missing(common.index() + 1, frames.after().index()));
        }
        Missing missing = new Missing(
                records.get(0).firstIndex(), records.get(records.size() - 1).lastIndex());
        return new Corruption(segment, records, null, missing);
    }

    /**
     * Widens a range whose last entry is no longer in the log. A later frame, also lost, truncated that entry, so no
     * member can supply it.
     */
    private CorruptRange widenedIfReplaced(CorruptRange range, List<CorruptRange> all) {
        boolean isReplaced = range.frames().after().term() != terms.termAt(range.lastIndex());
        CorruptRange wider = isReplaced ? range.frames().widenedOver(all) : null;
        return wider == null ? range : wider;
    }

    /**
     * Returns the first run of adjacent corrupt records in one frame. Intact records are left out of a request, because
     * other members may have lost exactly those.
     */
    private static List<CorruptRange> adjacentRecords(List<CorruptRange> ranges) {
        CorruptRange first = ranges.get(0);
        int count = 1;
        while (count < ranges.size()
                && ranges.get(count) instanceof CorruptRange.LostRecord record
                && record.frames().offset() == first.frames().offset()
                && record.index() == first.firstIndex() + count) {
            count++;
        }
        return ranges.subList(0, count);
    }

    /** Returns the last live entry before lost frames, which may have truncated and replaced earlier entries. */
    private LogEnd lastCommon(SealedSegment segment, SegmentIndex index, CorruptRange.LostFrames range)
            throws IOException {
        LogEnd common = SegmentPatcher.lastCommon(
                Math.min(range.before().index(), range.after().index()),
                segment.firstIndex(),
                range::termBefore,
                terms::termAt,
                List.of(range.before(), range.after()),
                at -> readOne(segment, index, at));
        return common == null ? segment.header().before() : common;
    }

    private @Nullable LogEntry readOne(SealedSegment segment, SegmentIndex index, long at) throws IOException {
        try (SegmentFile file = SegmentFile.open(disk, path)) {
            SegmentIndex.Span span = index.span(at, segment.limitIndex());
            return LogReader.readFrames(file, path, segment.key(), span, at, at).get(0);
        } catch (CorruptLogException e) {
            return null;
        }
    }

    /** Repairs a range without other members, which works if only a truncation or a single frame header was lost. */
    private boolean repairLocally(Corruption lost) throws IOException {
        if (!(lost.ranges().get(0) instanceof CorruptRange.LostFrames frames)) {
            return false;
        }
        boolean isOnlyTruncation = lost.missing().firstIndex() > lost.missing().lastIndex();
        return put(lost, isOnlyTruncation ? List.of() : patcher(lost).salvageSingleFrame(frames));
    }

    @Override
    public boolean hasMended() {
        return repairedAt >= 0;
    }

    @Override
    public boolean put(List<LogEntry> entries) throws IOException {
        Corruption lost = Objects.requireNonNull(requested, "there is nothing left to repair");
        try {
            return chain.sealedAt(path) == null || put(lost, entries);
        } catch (NoSuchFileException | AccessDeniedException e) {
            checkIsCompacted(e);
            return true;
        }
    }

    private boolean put(Corruption lost, List<LogEntry> entries) throws IOException {
        if (!matchLog(entries, lost.missing())) {
            return false;
        }
        CorruptRange first = lost.ranges().get(0);
        LogEnd common = lost.common();
        boolean isWritten = common == null
                ? patcher(lost).writeRecords(lost.ranges(), entries)
                : patcher(lost).writeFrames(first.frames(), common, entries);
        if (isWritten) {
            repairedAt = first.offset();
        }
        return isWritten;
    }

    private SegmentPatcher patcher(Corruption lost) {
        DiskCall<SegmentFile> opener = () -> SegmentFile.toRepair(disk, path);
        return new SegmentPatcher(disk, path, lost.segment().key(), opener, opener);
    }

    /** Returns whether the entries are exactly the missing ones, with the terms that the log records for them. */
    private boolean matchLog(List<LogEntry> entries, Missing missing) {
        if (entries.size() != missing.lastIndex() + 1 - missing.firstIndex()) {
            return false;
        }
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            if (entry.index() != missing.firstIndex() + i || entry.term() != terms.termAt(entry.index())) {
                return false;
            }
        }
        return true;
    }
}
