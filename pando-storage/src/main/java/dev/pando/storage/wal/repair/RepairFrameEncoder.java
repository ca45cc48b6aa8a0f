package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.wal.format.EntryEncoding;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.FrameType;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SegmentKey;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes entries as repair frames ({@link FrameType#MENDED}) that exactly fill a corrupt range, so that nothing else
 * in the segment changes. The original entries always fit; see {@link RepairFrameSplitter}. Runs on the caller's thread.
 */
final class RepairFrameEncoder {
    /** The maximum size of a padding frame. The last one may be twice as large. */
    private static final int MAX_EMPTY_BYTES = 16 << 20;

    private final SegmentKey key;
    private final CorruptRange.LostFrames range;
    private final ByteBuffer out;

    /** The checksum that the next frame chains to. */
    private int previousCrc;

    /** The end of the log before the next frame. */
    private LogEnd end;

    private RepairFrameEncoder(SegmentKey key, CorruptRange.LostFrames range, LogEnd before) {
        this.key = key;
        this.range = range;
        this.out = ByteBuffer.allocate(range.length());
        this.previousCrc = range.previousCrc();
        this.end = before;
    }

    /**
     * Returns the bytes to write at the range's offset.
     *
     * @param before the entry to continue from; later entries of the log are truncated
     * @param entries the entries after that one, up to the range's last
     * @return null if the entries do not fit, which proves that they are not the original ones
     */
    static @Nullable ByteBuffer encode(
            SegmentKey key, CorruptRange.LostFrames range, LogEnd before, List<LogEntry> entries) {
        RepairFrameEncoder frames = new RepairFrameEncoder(key, range, before);
        for (List<LogEntry> frame : RepairFrameSplitter.split(key.encoding(), entries)) {
            if (FrameHeader.lengthOf(key.encoding(), frame) > frames.out.remaining()) {
                return null;
            }
            frames.add(frame);
        }
        if (frames.out.hasRemaining() && frames.out.remaining() < FrameHeader.BYTES) {
            return null;
        }
        frames.fill();
        return frames.out.flip();
    }

    /**
     * Returns the header of a hypothetical single-term frame that covers the range. It includes at least the last
     * entry, which may have replaced one written before the range.
     *
     * @param firstIndex the segment's first index
     */
    static FrameHeader syntheticHeader(CorruptRange.LostFrames range, long firstIndex) {
        long first = Math.max(firstIndex, Math.min(range.firstIndex(), range.lastIndex()));
        return new FrameHeader(
                FrameType.MENDED,
                range.length(),
                (int) Math.max(0, range.lastIndex() + 1 - first),
                0,
                range.previousCrc(),
                first,
                range.after().term(),
                0,
                0,
                0,
                0,
                0);
    }

    /** Returns a size that is sufficient for the entries. */
    static int lengthOfAll(EntryEncoding encoding, List<LogEntry> entries) {
        long length = 0;
        for (List<LogEntry> frame : RepairFrameSplitter.split(encoding, entries)) {
            length += FrameHeader.align(FrameHeader.lengthOf(encoding, frame));
        }
        return Math.toIntExact(length);
    }

    private void add(List<LogEntry> entries) {
        int length = FrameHeader.lengthOf(key.encoding(), entries);
        long left = out.remaining() - FrameHeader.align(length);
        put(left < FrameHeader.BYTES ? out.remaining() : length, entries); // no frame fits into less
    }

    /**
     * Fills the remaining space with empty frames, each within the size limit and leaving enough space for the last.
     */
    private void fill() {
        while (out.hasRemaining()) {
            int left = out.remaining();
            put(left <= 2 * MAX_EMPTY_BYTES ? left : MAX_EMPTY_BYTES, List.of());
        }
    }

    private void put(int length, List<LogEntry> entries) {
        int at = out.position();
        key.encoding().putDirectory(out.position(at + FrameHeader.BYTES), entries);
        FrameHeader header = new FrameHeader(
                FrameType.MENDED,
                length,
                entries.size(),
                out.position() - at - FrameHeader.BYTES,
                previousCrc,
                end.index() + 1,
                entries.isEmpty() ? 0 : entries.get(0).term(),
                end.term(),
                end.timeMs(),
                Integer.toUnsignedLong(range.nextCrc()),
                0,
                0);

        header.encode(out, at, key, range.offset() + at);
        entries.forEach(entry -> out.put(entry.record().position(key.encoding().omittedBytes())));
        out.position(at + (int) header.alignedLength());
        previousCrc = range.nextCrc();
        end = entries.isEmpty() ? end : LogEnd.of(entries.get(entries.size() - 1));
    }
}
