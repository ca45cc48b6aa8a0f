package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.LogRepair;
import dev.pando.storage.wal.format.BadFrameException;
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
import dev.pando.storage.wal.recovery.TailScan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads all of a segment, goes on behind what is damaged, and says what is missing there. Changes nothing on disk. */
public final class CorruptionScanner {
    private static final int WINDOW_BYTES = 1 << 20;

    private final Disk.File file;
    private final SegmentHeader header;
    private final SegmentScanner scan;
    private final long limit;
    private final FrameCursor finder;
    private final List<CorruptRange> holes = new ArrayList<>();

    private CorruptionScanner(Disk.File file, SegmentHeader.Found found, long limit) {
        this.file = file;
        this.header = found.header();
        this.limit = limit;
        this.scan = new SegmentScanner(file, header, found.length(), found.crc(), limit);
        this.finder = new FrameCursor(file, header.key(), found.length(), limit, WINDOW_BYTES);
    }

    /**
     * What a segment has, and what it lacks.
     *
     * @param index of all that it had: where entries are missing, too
     * @param holes in the order of the file
     * @param voteVersion the newest that a good frame has seen, 0 for none
     * @param commitIndex the newest that the header or a good frame knows of
     * @param lastCrc what a frame, or a segment, repeats that goes on from the end
     */
    public record Result(
            SegmentIndex index, List<CorruptRange> holes, long voteVersion, long commitIndex, int lastCrc) {}

    /**
     * Examines a segment that is written to no more.
     *
     * @param next the header of the one after it
     * @throws CorruptLogException if the next segment does not follow on what is there
     */
    static Result ofSealed(Disk.File file, SealedSegment segment, SegmentHeader.Found found, SegmentHeader next)
            throws IOException {
        CorruptionScanner examination = new CorruptionScanner(file, found, segment.end());
        while (examination.scan.run() != null) {
            examination.passOverDamage(segment.lastCrc(), next.before());
        }
        examination.leaveOutWhatWasCut(segment.lastCrc(), next.before());
        if (examination.scan.lastCrc() != segment.lastCrc()) {
            throw new CorruptLogException(
                    segment.path(),
                    segment.end(),
                    0,
                    "the segment is not the one that its successor was made after: its last frame is another.");
        }
        return examination.result();
    }

    /**
     * Examines the newest segment, up to where a crash may have torn it.
     *
     * @param durableUpTo below this everything is known to have been synced, 0 if that is not known
     */
    static Result ofNewest(SegmentFile file, SegmentHeader.Found found, long durableUpTo) throws IOException {
        long size = found.header().segmentBytes();
        CorruptionScanner examination = new CorruptionScanner(file, found, size);
        boolean endsInDamage = false;
        while (!endsInDamage && examination.scan.run() != null) {
            long at = examination.position();
            long garbageEnd = TailScan.garbageEnd(file, at, size);
            boolean isLost = file.isLost(at, garbageEnd);
            boolean isMarked = at < durableUpTo
                    || TailScan.laterWitness(file, found.header().key(), at, garbageEnd) != null;
            if (isLost && !isMarked && examination.isUnused()) {
                examination.passOver(
                        Math.min(size, FrameHeader.align(garbageEnd)),
                        examination.scan.lastCrc() + 1,
                        examination.scan.index().end());
                continue;
            }
            if (!isMarked && !isLost) { // a crash has torn it
                break;
            }
            endsInDamage = !examination.passOverDamage(durableUpTo, garbageEnd);
        }
        examination.leaveOutWhatWasCut(
                examination.scan.lastCrc(), examination.scan.index().end());
        if (endsInDamage) {
            examination.endsInDamage(durableUpTo);
        }
        return examination.result();
    }

    /** Whether the log ends here, if nothing says that it went on: frames follow one another without gaps. */
    private boolean isUnused() throws IOException {
        finder.moveTo(position());
        return finder.peek() == 0;
    }

    private Result result() {
        return new Result(scan.index(), List.copyOf(holes), scan.voteVersion(), scan.commitIndex(), scan.lastCrc());
    }

    private long position() {
        return scan.index().endOffset();
    }

    /** In the newest segment there has to be something behind the damage, or enough in it. */
    private boolean passOverDamage(long durableUpTo, long garbageEnd) throws IOException {
        return passOverRecords() || passOverFrames() || passOverLastFrame(durableUpTo, garbageEnd);
    }

    /** Nothing behind the damage can be read: nobody here knows up to where this member had acknowledged entries. */
    private void endsInDamage(long durableUpTo) {
        holes.add(new CorruptRange.LostFrames(
                position(),
                Math.max(position(), durableUpTo),
                scan.lastCrc(),
                0,
                scan.index().end(),
                scan.index().runs().toList(),
                new LogEnd(LogRepair.UNKNOWN, 0, 0)));
    }

    /** Behind what is damaged comes the next frame, or else the end that the next segment knows. */
    private void passOverDamage(int lastCrc, LogEnd after) throws IOException {
        if (!passOverRecords() && !passOverFrames()) {
            passOver(limit, lastCrc, after);
        }
    }

    /** If the frame's head is right, it says which records there were, and those that are can be read. */
    private boolean passOverRecords() throws IOException {
        Frame frame = wholeFrame();
        if (frame == null || frame.header().previousCrc() != scan.lastCrc()) {
            return false;
        }
        int known = holes.size();
        FrameHeader head = frame.header();
        CorruptRange.LostFrames whole = new CorruptRange.LostFrames(
                frame.offset(),
                frame.end(),
                scan.lastCrc(),
                frame.crc(),
                scan.index().end(),
                scan.index().runs().toList(),
                new LogEnd(head.lastIndexAfter(), head.term(), 0));
        List<LogEntry> readable = new ArrayList<>();
        long at = frame.offset() + head.headLength();
        for (int i = 0; i < head.count(); i++) {
            int length = FrameHeader.recordLength(frame.window(), frame.at(), i);
            long index = head.firstIndex() + i;
            try {
                readable.addAll(frame.entries(index, index));
            } catch (BadFrameException e) {
                holes.add(new CorruptRange.LostRecord(
                        whole, at, length, FrameHeader.recordCrc(frame.window(), frame.at(), i), index));
            }
            at += length;
        }
        if (holes.size() == known) {
            return false; // it is not a record that is wrong
        }
        LogEnd after = new LogEnd(head.lastIndexAfter(), head.term(), timeOfLast(readable, head));
        scan.passOver(head, frame.crc(), after, SegmentScanner.configurationsIn(readable));
        return true;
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

    /** What the next good frame repeats of what was before it says what the damaged ones came to. */
    private boolean passOverFrames() throws IOException {
        finder.moveTo(position() + FrameHeader.ALIGNMENT);
        Frame next = finder.find(limit);
        if (next == null) {
            return false;
        }
        FrameHeader head = next.header();
        if (head.type() == FrameType.CUT) { // of what nobody knows: it belongs to the hole
            passOver(next.end(), next.crc(), head.before());
        } else {
            passOver(next.offset(), head.previousCrc(), head.before());
        }
        return true;
    }

    /** If only the head of the last frame is damaged, its entries say where the log had come to. */
    private boolean passOverLastFrame(long durableUpTo, long garbageEnd) throws IOException {
        long end = Math.min(limit, FrameHeader.align(Math.max(durableUpTo, garbageEnd)));
        byte[] bytes = new byte[Math.toIntExact(end - position())];
        file.read(ByteBuffer.wrap(bytes), position());
        List<LogEntry> entries = FrameReconstructor.entries(
                bytes, header.key().group(), scan.index().end().index() + 1);
        long frameEnd = position() + (entries.isEmpty() ? 0 : FrameReconstructor.length(entries));
        if (frameEnd < durableUpTo || entries.isEmpty()) {
            return false;
        }
        LogEntry last = entries.get(entries.size() - 1);
        passOver(frameEnd, scan.lastCrc() ^ last.crc(), SegmentScanner.endOf(last)); // nobody repeats its checksum yet
        return true;
    }

    /**
     * Entries that were cut later on are nowhere any more: nobody can give them, and nobody needs them. So a hole that had some goes on up to
     * where they were cut, and what is missing from it is what was left then.
     */
    private void leaveOutWhatWasCut(int lastCrc, LogEnd end) throws IOException {
        List<CorruptRange> found = List.copyOf(holes);
        holes.clear();
        long doneUpTo = 0;
        for (CorruptRange hole : found) {
            if (hole.offset() >= doneUpTo) {
                CorruptRange live = hole;
                CorruptRange more = cutLater(live, found, lastCrc, end);
                while (more != null) {
                    live = more;
                    more = cutLater(live, found, lastCrc, end);
                }
                holes.add(live);
                doneUpTo = live instanceof CorruptRange.LostFrames frames ? frames.endOffset() : 0;
            }
        }
    }

    /** The hole with all up to where its last entry was cut; null if that is still there. */
    private CorruptRange.@Nullable LostFrames cutLater(
            CorruptRange hole, List<CorruptRange> all, int lastCrc, LogEnd end) throws IOException {
        long at = hole.frames().endOffset();
        while (at < position()) {
            CorruptRange.LostFrames other = framesAt(at, all);
            if (other != null) {
                if (other.after().index() < hole.lastIndex()) {
                    return hole.frames().upTo(other.endOffset(), other.nextCrc(), other.after());
                }
                at = other.endOffset();
                continue;
            }
            finder.moveTo(at);
            Frame frame = Objects.requireNonNull(finder.tryHead(), "it was read before");
            FrameHeader head = frame.header();
            if (head.firstIndex() <= hole.lastIndex()) {
                return head.type() == FrameType.CUT
                        ? hole.frames().upTo(frame.end(), frame.crc(), head.before())
                        : hole.frames().upTo(frame.offset(), head.previousCrc(), head.before());
            }
            at = frame.end();
        }
        return end.index() < hole.lastIndex() ? hole.frames().upTo(position(), lastCrc, end) : null;
    }

    private static CorruptRange.@Nullable LostFrames framesAt(long offset, List<CorruptRange> holes) {
        for (CorruptRange hole : holes) {
            if (hole instanceof CorruptRange.LostFrames frames && frames.offset() == offset) {
                return frames;
            }
        }
        return null;
    }

    private void passOver(long endOffset, int nextCrc, LogEnd after) {
        CorruptRange.LostFrames hole = new CorruptRange.LostFrames(
                position(),
                endOffset,
                scan.lastCrc(),
                nextCrc,
                scan.index().end(),
                scan.index().runs().toList(),
                after);
        holes.add(hole);
        scan.passOver(RepairFrameEncoder.standIn(hole, header.firstIndex()), nextCrc, after, List.of());
    }
}
