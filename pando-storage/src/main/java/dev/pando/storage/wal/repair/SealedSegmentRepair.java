package dev.pando.storage.wal.repair;

import dev.pando.core.TermRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.LiveRepair;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentScanner;
import dev.pando.storage.wal.format.TermIndex;
import dev.pando.storage.wal.segment.LogReader;
import dev.pando.storage.wal.segment.SealedSegmentCache;
import dev.pando.storage.wal.segment.SegmentChain;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a sealed segment in place while the log is open. The term of every entry is known, so an entry with the right
 * index and term is the original, whichever member supplies it (the Log Matching Property, §3.5). Compacted entries are
 * not repaired.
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
    private @Nullable Damaged damaged;

    /**
     * A part of the segment that needs repair.
     *
     * @param ranges one range of lost frames, or adjacent records of one frame
     * @param common the last live entry before the lost frames; null for records
     * @param missing the entries to fetch
     */
    private record Damaged(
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
            Damaged next = firstToFetch();
            damaged = next;
            return next == null ? null : next.missing();
        } catch (NoSuchFileException e) {
            checkIsDropped();
            return null;
        }
    }

    /** Checks that a missing file was deleted by compaction, which can happen at any time. */
    private void checkIsDropped() throws CorruptLogException {
        if (chain.sealedAt(path) != null) {
            throw new CorruptLogException(path, 0, 0, "the file is missing.");
        }
    }

    /** Repairs what it can locally, and returns the first range that must be fetched; null if there is none. */
    private @Nullable Damaged firstToFetch() throws IOException {
        while (true) {
            SegmentChain.Sealed sealed = chain.sealedAt(path);
            if (sealed == null) {
                return null;
            }
            CorruptionScanner.Result found;
            List<Long> unreadableBlocks;
            try (SegmentFile file = SegmentFile.toExamine(disk, path)) {
                found = examine(file, sealed);
                unreadableBlocks = file.unreadableBlocks();
            }
            install(sealed.segment(), found);
            Damaged next = first(sealed.segment(), found);
            if (next == null && found.ranges().isEmpty()) {
                try (SegmentFile file = SegmentFile.toRepair(disk, path)) {
                    file.overwriteUnreadable(unreadableBlocks);
                }
            }
            if (next == null || !(writeAgain(sealed, next) || repairLocally(next))) {
                return next;
            }
        }
    }

    private void install(SealedSegment segment, CorruptionScanner.Result found) throws IOException {
        sealedSegments.install(segment, found.index(), found.ranges().isEmpty());
        if (!chain.contains(segment)) { // it was just deleted
            sealedSegments.forget(segment);
            sealedSegments.markCorrupt(segment);
        }
    }

    private CorruptionScanner.Result examine(SegmentFile file, SegmentChain.Sealed sealed) throws IOException {
        SealedSegment segment = sealed.segment();
        SegmentHeader.Found header =
                SegmentHeader.read(file, path, segment.key().group(), segment.sequence());
        return CorruptionScanner.ofSealed(file, segment, header, sealed.next());
    }

    /** Rewrites a range from the page cache, which may still hold good data after the disk's copy was corrupted. */
    private boolean writeAgain(SegmentChain.Sealed sealed, Damaged lost) throws IOException {
        try (SegmentFile file = SegmentFile.toRepair(disk, path)) {
            List<CorruptRange> alsoInCache = examine(file, sealed).ranges();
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
    private @Nullable Damaged first(SealedSegment segment, CorruptionScanner.Result found) throws IOException {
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
        if (ranges.get(0) instanceof CorruptRange.LostFrames frames) {
            LogEnd common = lastCommon(segment, found.index(), frames);
            return new Damaged(
                    segment,
                    List.of(frames),
                    common,
                    new Missing(common.index() + 1, frames.after().index()));
        }
        List<CorruptRange> records = neighbours(ranges);
        Missing missing = new Missing(
                records.get(0).firstIndex(), records.get(records.size() - 1).lastIndex());
        return new Damaged(segment, records, null, missing);
    }

    /**
     * Returns the first run of adjacent corrupt records in one frame. Intact records are left out of a request, because
     * other members may have lost exactly those.
     */
    private static List<CorruptRange> neighbours(List<CorruptRange> ranges) {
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
        for (long at = Math.min(range.before().index(), range.after().index()); at >= segment.firstIndex(); at--) {
            LogEnd end = termBefore(range, at) == terms.termAt(at) ? endAt(segment, index, range, at) : null;
            if (end != null) {
                return end;
            }
        }
        return segment.header().before();
    }

    /**
     * Returns the end that the log would have if truncated after an entry before the range; null if it is unreadable.
     */
    private @Nullable LogEnd endAt(SealedSegment segment, SegmentIndex index, CorruptRange.LostFrames range, long at)
            throws IOException {
        for (LogEnd known : List.of(range.before(), range.after())) {
            if (known.index() == at) {
                return known;
            }
        }
        try (SegmentFile file = SegmentFile.open(disk, path)) {
            SegmentIndex.Span span = index.span(at, segment.limitIndex());
            return SegmentScanner.endOf(LogReader.readFrames(file, path, segment.key(), span, at, at)
                    .get(0));
        } catch (CorruptLogException e) {
            return null;
        }
    }

    private static long termBefore(CorruptRange.LostFrames range, long index) {
        long found = 0;
        for (TermRun run : range.termsBefore()) {
            found = run.firstIndex() <= index ? run.term() : found;
        }
        return found;
    }

    /** Repairs a range without other members, which works if only a truncation or a single frame header was lost. */
    private boolean repairLocally(Damaged lost) throws IOException {
        LogEnd common = lost.common();
        if (common == null || !(lost.ranges().get(0) instanceof CorruptRange.LostFrames frames)) {
            return false;
        }
        if (lost.missing().lastIndex() == common.index()) {
            return putFrames(lost.segment(), frames, common, List.of());
        }
        List<LogEntry> entries;
        try (SegmentFile file = SegmentFile.toRepair(disk, path)) {
            entries = FrameReconstructor.in(file, lost.segment().key().group(), frames);
        }
        return matchLog(entries, lost.missing()) && putFrames(lost.segment(), frames, common, entries);
    }

    @Override
    public boolean hasMended() {
        return repairedAt >= 0;
    }

    @Override
    public boolean put(List<LogEntry> entries) throws IOException {
        Damaged lost = Objects.requireNonNull(damaged, "there is nothing left to repair");
        try {
            return chain.sealedAt(path) == null || (matchLog(entries, lost.missing()) && put(lost, entries));
        } catch (NoSuchFileException e) {
            checkIsDropped();
            return true;
        }
    }

    private boolean put(Damaged lost, List<LogEntry> entries) throws IOException {
        LogEnd common = lost.common();
        if (common != null && lost.ranges().get(0) instanceof CorruptRange.LostFrames frames) {
            return putFrames(lost.segment(), frames, common, entries);
        }
        return putRecords(lost, entries);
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

    private boolean putRecords(Damaged lost, List<LogEntry> entries) throws IOException {
        long first = lost.missing().firstIndex();
        for (CorruptRange range : lost.ranges()) {
            LogEntry entry = entries.get((int) (range.firstIndex() - first));
            boolean isOriginal = range instanceof CorruptRange.LostRecord record
                    && entry.crc() == record.crc()
                    && entry.length() == record.length();
            if (!isOriginal) {
                return false;
            }
        }
        try (SegmentFile file = SegmentFile.toRepair(disk, path)) {
            for (CorruptRange range : lost.ranges()) {
                file.write(entries.get((int) (range.firstIndex() - first)).record(), range.offset());
            }
            file.sync();
        }
        repairedAt = lost.ranges().get(0).offset();
        return true;
    }

    private boolean putFrames(
            SealedSegment segment, CorruptRange.LostFrames range, LogEnd before, List<LogEntry> entries)
            throws IOException {
        ByteBuffer frames = RepairFrameEncoder.encode(segment.key(), range, before, entries);
        if (frames == null) {
            return false;
        }
        IndexFile.empty(disk, segment.indexFile()); // it would point to replaced frames, even after a crash
        try (SegmentFile file = SegmentFile.toRepair(disk, path)) {
            file.write(frames, range.offset());
            file.sync();
        }
        repairedAt = range.offset();
        return true;
    }
}
