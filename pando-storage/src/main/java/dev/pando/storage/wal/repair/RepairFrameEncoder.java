package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.FrameType;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentScanner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts entries where damaged frames were: in as few frames as can be, which take just the room that there is, so that nothing else in the
 * segment has to change. There is always enough: the same entries stood there before, in as many frames or more.
 */
final class RepairFrameEncoder {
    /** Of a frame without entries; the last one may have twice as many. */
    private static final int MAX_EMPTY_BYTES = 16 << 20;

    private final SegmentKey key;
    private final CorruptRange.LostFrames hole;
    private final ByteBuffer out;

    /** What the next frame repeats of the one before it. */
    private int previousCrc;

    /** Where the log ends before the next frame. */
    private LogEnd end;

    private RepairFrameEncoder(SegmentKey key, CorruptRange.LostFrames hole, LogEnd before) {
        this.key = key;
        this.hole = hole;
        this.out = ByteBuffer.allocate(hole.length());
        this.previousCrc = hole.previousCrc();
        this.end = before;
    }

    /**
     * What to write at the hole's offset.
     *
     * @param before where the log is to go on: what it has after that is cut
     * @param entries from there on, up to the last that the hole had
     * @return null if there is no room for them: so they are others than stood there
     */
    static @Nullable ByteBuffer encode(
            SegmentKey key, CorruptRange.LostFrames hole, LogEnd before, List<LogEntry> entries) {
        RepairFrameEncoder frames = new RepairFrameEncoder(key, hole, before);
        for (List<LogEntry> together : split(entries)) {
            if (lengthOf(together) > frames.out.remaining()) {
                return null;
            }
            frames.add(together);
        }
        if (frames.out.hasRemaining() && frames.out.remaining() < FrameHeader.BYTES) {
            return null;
        }
        frames.fill();
        return frames.out.flip();
    }

    /**
     * What a single frame would say in the hole's place, if it had held entries of one term. It has the last one at least, which may be another than
     * there was before the hole.
     *
     * @param firstIndex of the segment
     */
    static FrameHeader standIn(CorruptRange.LostFrames hole, long firstIndex) {
        long first = Math.max(firstIndex, Math.min(hole.firstIndex(), hole.lastIndex()));
        return new FrameHeader(
                FrameType.MENDED,
                hole.length(),
                (int) Math.max(0, hole.lastIndex() + 1 - first),
                hole.previousCrc(),
                first,
                hole.after().term(),
                0,
                0,
                0,
                0,
                0);
    }

    /** So much room is enough for them. */
    static int lengthOfAll(List<LogEntry> entries) {
        long length = 0;
        for (List<LogEntry> together : split(entries)) {
            length += FrameHeader.align(lengthOf(together));
        }
        return Math.toIntExact(length);
    }

    /** Of one term each, and none larger than need be. */
    private static List<List<LogEntry>> split(List<LogEntry> entries) {
        List<List<LogEntry>> frames = new ArrayList<>();
        List<LogEntry> frame = new ArrayList<>();
        for (LogEntry entry : entries) {
            if (!frame.isEmpty() && !fits(frame, entry)) {
                frames.add(frame);
                frame = new ArrayList<>();
            }
            frame.add(entry);
        }
        if (!frame.isEmpty()) {
            frames.add(frame);
        }
        return frames;
    }

    private static boolean fits(List<LogEntry> frame, LogEntry entry) {
        return entry.term() == frame.get(0).term()
                && lengthOf(frame) + FrameHeader.DIRECTORY_ENTRY_BYTES + entry.length() <= FrameHeader.MAX_MENDED_BYTES;
    }

    private static int lengthOf(List<LogEntry> entries) {
        int length = FrameHeader.headLength(entries.size());
        for (LogEntry entry : entries) {
            length += entry.length();
        }
        return length;
    }

    private void add(List<LogEntry> entries) {
        int length = lengthOf(entries);
        long left = out.remaining() - FrameHeader.align(length);
        put(left < FrameHeader.BYTES ? out.remaining() : length, entries); // for less there can be no frame
    }

    /** What room is left goes to frames without entries: none is longer than a frame may be, nor is there too little left for the last. */
    private void fill() {
        while (out.hasRemaining()) {
            int left = out.remaining();
            put(left <= 2 * MAX_EMPTY_BYTES ? left : MAX_EMPTY_BYTES, List.of());
        }
    }

    private void put(int length, List<LogEntry> entries) {
        int at = out.position();
        FrameHeader header = new FrameHeader(
                FrameType.MENDED,
                length,
                entries.size(),
                previousCrc,
                end.index() + 1,
                entries.isEmpty() ? 0 : entries.get(0).term(),
                end.term(),
                end.timeMs(),
                Integer.toUnsignedLong(hole.nextCrc()),
                0,
                0);
        out.position(at + FrameHeader.BYTES);
        FrameHeader.putDirectory(out, entries);
        header.encode(out, at, key, hole.offset() + at);
        entries.forEach(entry -> entry.writeTo(out));
        out.position(at + (int) header.alignedLength());
        previousCrc = hole.nextCrc();
        end = entries.isEmpty() ? end : SegmentScanner.endOf(entries.get(entries.size() - 1));
    }
}
