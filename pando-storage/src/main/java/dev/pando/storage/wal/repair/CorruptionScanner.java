package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.wal.format.BadFrameException;
import dev.pando.storage.wal.format.EntryEncoding;
import dev.pando.storage.wal.format.Frame;
import dev.pando.storage.wal.format.FrameCursor;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.FrameType;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentScanner;
import dev.pando.storage.wal.recovery.TailClassifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Scans a whole segment, skipping over corrupt ranges and recording which entries each one lacks. Changes nothing on
 * disk. Runs on the caller's thread.
 */
final class CorruptionScanner {

    private final Disk.File file;
    private final SegmentHeader header;
    private final SegmentScanner scan;
    private final long limit;
    private final FrameCursor finder;
    private final List<CorruptRange> ranges = new ArrayList<>();

    private CorruptionScanner(Disk.File file, SegmentHeader.Found found, long limit) {
        this.file = file;
        this.header = found.header();
        this.limit = limit;
        this.scan = new SegmentScanner(file, found, limit);
        this.finder = new FrameCursor(file, header.key(), found.length(), limit);
    }

    /**
     * The contents and corrupt ranges of a segment.
     *
     * @param index the index of all entries, including the missing ones
     * @param ranges the corrupt ranges, in file order
     * @param voteVersion the highest vote file version recorded in a valid frame; 0 for none
     * @param commitIndex the highest commit index recorded in the header or a valid frame
     * @param lastCrc the checksum that a following frame or segment chains to
     */
    record Result(SegmentIndex index, List<CorruptRange> ranges, long voteVersion, long commitIndex, int lastCrc) {}

    /**
     * A place at which the log became shorter.
     *
     * @param offset the offset of the frames that truncated the log
     * @param endOffset the offset at which a corrupt range with truncated entries must end
     * @param nextCrc the checksum that a frame at {@code endOffset} chains to
     * @param after the end of the log after the truncation
     */
    private record Truncation(long offset, long endOffset, int nextCrc, LogEnd after) {
        boolean removesLastOf(CorruptRange range) {
            return offset >= range.frames().endOffset() && after.index() < range.lastIndex();
        }
    }

    /**
     * Scans a sealed segment.
     *
     * @param next the next segment's header
     * @throws CorruptLogException if the next segment does not continue this one
     */
    static Result ofSealed(Disk.File file, SealedSegment segment, SegmentHeader.Found found, SegmentHeader next)
            throws IOException {
        CorruptionScanner scanner = new CorruptionScanner(file, found, segment.end());
        while (scanner.scan.run() != null) {
            scanner.skipCorruption(segment.lastCrc(), next.before());
        }
        scanner.extendOverTruncatedEntries(segment.lastCrc(), next.before());
        segment.checkLastCrc(scanner.scan.lastCrc());
        return scanner.result();
    }

    /**
     * Scans the newest segment, stopping at a write that a crash may have torn.
     *
     * @param durableUpTo the offset below which everything is known to have been fsynced; 0 if unknown
     */
    static Result ofNewest(SegmentFile file, SegmentHeader.Found found, long durableUpTo) throws IOException {
        long size = found.header().segmentBytes();
        CorruptionScanner scanner = new CorruptionScanner(file, found, size);
        TailClassifier classifier = new TailClassifier(file, found.header().key(), size, durableUpTo);
        boolean endsInCorruption = false;
        while (!endsInCorruption && scanner.scan.run() != null) {
            long nonZeroEnd = classifier.nonZeroEnd(scanner.position());
            TailClassifier.Kind kind = classifier.classify(scanner.position()).kind();
            if (kind == TailClassifier.Kind.TORN) {
                break;
            }
            if (kind == TailClassifier.Kind.UNREADABLE && scanner.isUnused()) {
                scanner.skip(
                        Math.min(size, FrameHeader.align(nonZeroEnd)),
                        scanner.scan.lastCrc() + 1,
                        scanner.scan.index().end());
            } else {
                endsInCorruption = !scanner.skipCorruption(durableUpTo, nonZeroEnd);
            }
        }
        scanner.extendOverTruncatedEntries(
                scanner.scan.lastCrc(), scanner.scan.index().end());
        if (endsInCorruption) { // how far this member had acknowledged entries is then unknown
            long end = Math.max(scanner.position(), durableUpTo);
            scanner.ranges.add(scanner.lostUpTo(end, 0, new LogEnd(LogRepair.UNKNOWN, 0, 0)));
        }
        return scanner.result();
    }

    /** Returns whether zeros follow. Frames have no gaps, so the log ends here unless other evidence says otherwise. */
    private boolean isUnused() throws IOException {
        finder.moveTo(position());
        return finder.peek() == 0;
    }

    private Result result() {
        return new Result(scan.index(), List.copyOf(ranges), scan.voteVersion(), scan.commitIndex(), scan.lastCrc());
    }

    private long position() {
        return scan.index().endOffset();
    }

    /**
     * Skips corruption in the newest segment. Fails unless a later frame or the corrupt frame itself shows what was
     * lost.
     */
    private boolean skipCorruption(long durableUpTo, long nonZeroEnd) throws IOException {
        return skipCorruptRecords() || skipCorruptFrames() || skipCorruptLastFrame(durableUpTo, nonZeroEnd);
    }

    /** Skips corruption in a sealed segment, up to the next valid frame or to the end that the next segment records. */
    private void skipCorruption(int lastCrc, LogEnd after) throws IOException {
        if (!skipCorruptRecords() && !skipCorruptFrames()) {
            skip(limit, lastCrc, after);
        }
    }

    /** Skips a frame whose header is valid, recording each corrupt record. Its intact records stay readable. */
    private boolean skipCorruptRecords() throws IOException {
        Frame frame = wholeFrame();
        if (frame == null || frame.header().previousCrc() != scan.lastCrc()) {
            return false;
        }
        List<Frame.Listed> listed = listedIn(frame);
        if (listed.isEmpty()) {
            return false;
        }
        int known = ranges.size();
        FrameHeader head = frame.header();
        CorruptRange.LostFrames whole =
                lostUpTo(frame.end(), frame.crc(), new LogEnd(head.lastIndexAfter(), head.term(), 0));
        List<LogEntry> readable = frame.intactEntries(head.firstIndex(), head.lastIndexAfter(), corrupt -> {
            Frame.Listed record = listed.get((int) (corrupt.index() - head.firstIndex()));
            ranges.add(new CorruptRange.LostRecord(whole, record, corrupt.index()));
        });
        if (ranges.size() == known) {
            return false; // the problem is not in a record
        }
        LogEnd after = new LogEnd(head.lastIndexAfter(), head.term(), timeOfLast(readable, head));
        scan.skip(head, frame.crc(), after, SegmentScanner.configurationsIn(readable));
        return true;
    }

    /** Returns the entries of a frame's directory; none if it is malformed, in which case the whole frame is lost. */
    private static List<Frame.Listed> listedIn(Frame frame) {
        try {
            return frame.listed();
        } catch (BadFrameException e) {
            return List.of();
        }
    }

    private static long timeOfLast(List<LogEntry> readable, FrameHeader head) {
        return readable.isEmpty()
                ? head.timeBeforeMs()
                : readable.get(readable.size() - 1).timeMs();
    }

    private @Nullable Frame wholeFrame() throws IOException {
        finder.moveTo(position());
        try {
            return finder.next();
        } catch (BadFrameException e) {
            return null;
        }
    }

    /** Skips to the next valid frame, whose header says where the log ended after the corrupt frames. */
    private boolean skipCorruptFrames() throws IOException {
        finder.moveTo(position() + FrameHeader.ALIGNMENT);
        Frame next = finder.find(limit);
        if (next == null) {
            return false;
        }
        FrameHeader head = next.header();
        if (head.type()
                == FrameType.TRUNCATE) { // the entries that it truncated are unknown, so include it in the range
            skip(next.end(), next.crc(), head.before());
        } else {
            skip(next.offset(), head.previousCrc(), head.before());
        }
        return true;
    }

    /** Skips the last frame if only its header is corrupt. Its entries show where the log ended. */
    private boolean skipCorruptLastFrame(long durableUpTo, long nonZeroEnd) throws IOException {
        long end = Math.min(limit, FrameHeader.align(Math.max(durableUpTo, nonZeroEnd)));
        byte[] bytes = new byte[Math.toIntExact(end - position())];
        file.read(ByteBuffer.wrap(bytes), position());
        EntryEncoding encoding = header.key().encoding();
        List<LogEntry> entries =
                encoding.salvage(bytes, header.key().group(), scan.index().end().index() + 1);
        long frameEnd =
                position() + (entries.isEmpty() ? 0 : FrameHeader.align(FrameHeader.lengthOf(encoding, entries)));
        if (frameEnd < durableUpTo || entries.isEmpty()) {
            return false;
        }
        LogEntry last = entries.get(entries.size() - 1);
        skip(frameEnd, scan.lastCrc() ^ last.crc(), LogEnd.of(last)); // nothing chains to it yet
        return true;
    }

    /**
     * Extends each corrupt range that held later-truncated entries up to the truncation. Those entries are not needed
     * and no member can supply them, so only the surviving entries count as missing.
     */
    private void extendOverTruncatedEntries(int lastCrc, LogEnd end) throws IOException {
        if (ranges.isEmpty()) {
            return;
        }
        List<Truncation> truncations = truncationsAfter(ranges.get(0).frames());
        truncations.add(new Truncation(Long.MAX_VALUE, position(), lastCrc, end)); // by the next segment's header
        List<CorruptRange> found = List.copyOf(ranges);
        ranges.clear();
        long doneUpTo = 0;
        for (CorruptRange range : found) {
            if (range.offset() >= doneUpTo) {
                CorruptRange live = range;
                for (Truncation truncation : truncations) {
                    if (truncation.removesLastOf(live)) {
                        live = live.frames().upTo(truncation.endOffset(), truncation.nextCrc(), truncation.after());
                    }
                }
                ranges.add(live);
                doneUpTo = live instanceof CorruptRange.LostFrames frames ? frames.endOffset() : 0;
            }
        }
    }

    /** Returns the truncations that follow the first corrupt frames, in file order. */
    private List<Truncation> truncationsAfter(CorruptRange.LostFrames first) throws IOException {
        Map<Long, CorruptRange.LostFrames> lostAt = new HashMap<>();
        for (CorruptRange range : ranges) {
            if (range instanceof CorruptRange.LostFrames frames) {
                lostAt.put(frames.offset(), frames);
            }
        }
        List<Truncation> truncations = new ArrayList<>();
        long lastIndex = first.lastIndex();
        long at = first.endOffset();
        while (at < position()) {
            CorruptRange.LostFrames lost = lostAt.get(at);
            if (lost != null) {
                if (lost.lastIndex() < lastIndex) {
                    truncations.add(new Truncation(at, lost.endOffset(), lost.nextCrc(), lost.after()));
                }
                lastIndex = lost.lastIndex();
                at = lost.endOffset();
                continue;
            }
            finder.moveTo(at);
            Frame frame = Objects.requireNonNull(finder.tryHead(), "the frame was readable earlier");
            FrameHeader head = frame.header();
            if (head.firstIndex() <= lastIndex) {
                truncations.add(
                        head.type() == FrameType.TRUNCATE
                                ? new Truncation(at, frame.end(), frame.crc(), head.before())
                                : new Truncation(at, at, head.previousCrc(), head.before()));
            }
            lastIndex = head.lastIndexAfter();
            at = frame.end();
        }
        return truncations;
    }

    private void skip(long endOffset, int nextCrc, LogEnd after) {
        CorruptRange.LostFrames range = lostUpTo(endOffset, nextCrc, after);
        ranges.add(range);
        scan.skip(RepairFrameEncoder.syntheticHeader(range, header.firstIndex()), nextCrc, after, List.of());
    }

    /** Describes the frames from the current position onwards as lost. */
    private CorruptRange.LostFrames lostUpTo(long endOffset, int nextCrc, LogEnd after) {
        SegmentIndex index = scan.index();
        return new CorruptRange.LostFrames(
                position(),
                endOffset,
                scan.lastCrc(),
                nextCrc,
                index.end(),
                index.runs().toList(),
                after);
    }
}
