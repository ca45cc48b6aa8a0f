package dev.pando.storage.wal.format;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.InvalidEntryException;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.UnknownEntryException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A frame that was read, its head verified. Valid until its cursor moves on; its entries have memory of their own.
 *
 * @param header its head
 * @param crc the checksum that the next frame repeats
 * @param offset where it begins in the file
 * @param key of the segment
 * @param window bytes that hold the whole frame
 * @param at where it begins in them
 */
public record Frame(FrameHeader header, int crc, long offset, SegmentKey key, ByteBuffer window, int at) {

    /** Where the next frame begins. */
    public long end() {
        return offset + header.alignedLength();
    }

    /** All entries. */
    public List<LogEntry> entries() throws BadFrameException {
        return entries(header.firstIndex(), header.lastIndexAfter());
    }

    /**
     * The entries from one index to another, as far as the frame has them; others aren't looked at. They share one array.
     *
     * @throws BadFrameException if one of them is damaged
     */
    public List<LogEntry> entries(long from, long to) throws BadFrameException {
        int first = (int) Math.min(header.count(), Math.max(0, from - header.firstIndex()));
        int end = (int) Math.max(first, Math.min(header.count() - 1, to - header.firstIndex()) + 1);
        int begin = skip(header.headLength(), 0, first);
        byte[] records = new byte[skip(begin, first, end) - begin];
        skip(begin + records.length, end, header.count()); // the rest of the directory has to fit, too
        window.get(at + begin, records);
        Entries.Builder entries = new Entries.Builder();
        int used = 0;
        for (int i = first; i < end; i++) {
            LogEntry entry = entry(i, begin + used, records, used);
            entries.add(entry);
            used += entry.length();
        }
        return entries.build();
    }

    /** Where the records from one to before another end in the frame, if they begin at a position. */
    private int skip(int position, int first, int end) throws BadFrameException {
        int next = position;
        for (int i = first; i < end; i++) {
            int length = FrameHeader.recordLength(window, at, i);
            if (length < LogEntry.HEADER_BYTES || length > header.length() - next) {
                throw new BadFrameException(
                        offset, header.firstIndex() + i, "the frame's directory doesn't fit its length.");
            }
            next += length;
        }
        return next;
    }

    /** The record that stands at a position of the frame, from its copy at {@code from} in {@code records}. */
    private LogEntry entry(int i, int position, byte[] records, int from) throws BadFrameException {
        long index = header.firstIndex() + i;
        int length = FrameHeader.recordLength(window, at, i);
        LogEntry entry;
        try {
            entry = LogEntry.decode(key.group(), records, from, from + length);
        } catch (UnknownEntryException e) {
            throw BadFrameException.newer(offset + position, index, String.valueOf(e.getMessage()));
        } catch (InvalidEntryException e) {
            throw new BadFrameException(offset + position, index, String.valueOf(e.getMessage()));
        }
        boolean right = entry.length() == length
                && entry.crc() == FrameHeader.recordCrc(window, at, i)
                && entry.index() == index
                && entry.term() == header.term();
        if (!right) {
            throw new BadFrameException(
                    offset + position,
                    index,
                    "the record is not the one that the frame's directory names: " + entry + ".");
        }
        return entry;
    }
}
