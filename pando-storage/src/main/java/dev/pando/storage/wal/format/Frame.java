package dev.pando.storage.wal.format;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.InvalidEntryException;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.UnknownEntryException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A frame (the unit in which a log segment is written) read from disk, with its header verified. Valid until its
 * {@link FrameCursor} advances; the entries that it returns are copies and stay valid.
 *
 * @param crc the checksum that the next frame chains to
 * @param offset the frame's offset in the file
 * @param window a buffer that holds the whole frame
 * @param at the frame's position in that buffer
 */
public record Frame(FrameHeader header, int crc, long offset, SegmentKey key, ByteBuffer window, int at) {

    /** Returns the offset of the next frame. */
    public long end() {
        return offset + header.alignedLength();
    }

    public List<LogEntry> entries() throws BadFrameException {
        return entries(header.firstIndex(), header.lastIndexAfter());
    }

    /**
     * Returns the frame's entries in an inclusive index range, without verifying the others. They share one array.
     *
     * @throws BadFrameException if one of the requested entries is corrupt
     */
    public List<LogEntry> entries(long from, long to) throws BadFrameException {
        int first = (int) Math.min(header.count(), Math.max(0, from - header.firstIndex()));
        int end = (int) Math.max(first, Math.min(header.count() - 1, to - header.firstIndex()) + 1);
        int begin = skip(header.headLength(), 0, first);
        byte[] records = new byte[skip(begin, first, end) - begin];
        skip(begin + records.length, end, header.count()); // also validates the rest of the directory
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

    /** Like {@link #entries(long, long)}, but reports and omits the entries that cannot be read. */
    public List<LogEntry> intactEntries(long from, long to, Consumer<BadFrameException> onUnreadable) {
        try {
            return entries(from, to);
        } catch (BadFrameException first) {
            List<LogEntry> intact = new ArrayList<>();
            for (long index = from; index <= to; index++) {
                try {
                    intact.addAll(entries(index, index));
                } catch (BadFrameException e) {
                    onUnreadable.accept(e);
                }
            }
            return intact;
        }
    }

    /** Returns the position after records {@code first} to {@code end - 1}, given the position of the first. */
    private int skip(int position, int first, int end) throws BadFrameException {
        int next = position;
        for (int i = first; i < end; i++) {
            int length = FrameHeader.recordLength(window, at, i);
            if (length < LogEntry.HEADER_BYTES || length > header.length() - next) {
                throw new BadFrameException(
                        offset,
                        header.firstIndex() + i,
                        "the record lengths in the frame's directory do not match the frame's length.");
            }
            next += length;
        }
        return next;
    }

    /** Decodes the record at a position of the frame, using its copy at {@code from} in {@code records}. */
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
        boolean matches = entry.length() == length
                && entry.crc() == FrameHeader.recordCrc(window, at, i)
                && entry.index() == index
                && entry.term() == header.term();
        if (!matches) {
            throw new BadFrameException(
                    offset + position, index, "the record does not match the frame's directory: " + entry + ".");
        }
        return entry;
    }
}
