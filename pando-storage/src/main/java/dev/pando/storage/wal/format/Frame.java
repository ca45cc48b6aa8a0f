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

    /**
     * What the directory says about one record.
     *
     * @param offset the file offset of the record's {@linkplain EntryEncoding body}
     * @param endOffset the offset at which the body ends
     * @param length the length of the whole record
     * @param crc the record's checksum
     */
    public record Listed(long offset, long endOffset, int length, int crc) {}

    private interface CorruptRecordHandler {
        void accept(BadFrameException corrupt) throws BadFrameException;
    }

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
        Entries.Builder entries = new Entries.Builder();
        decode(from, to, entries::add, corrupt -> {
            throw corrupt;
        });
        return entries.build();
    }

    /**
     * Rebuilds and verifies the records in an inclusive index range, in one pass.
     *
     * @throws BadFrameException if the directory is malformed, or the handler throws
     */
    private void decode(long from, long to, Consumer<LogEntry> onIntact, CorruptRecordHandler onCorrupt)
            throws BadFrameException {
        int first = (int) Math.min(header.count(), Math.max(0, from - header.firstIndex()));
        int end = (int) Math.max(first, Math.min(header.count() - 1, to - header.firstIndex()) + 1);
        byte[] records = new byte[checkDirectory(first, end)];
        ByteBuffer rebuilt = ByteBuffer.wrap(records);
        EntryEncoding.Directory directory = directory();
        int position = header.headLength();
        for (int i = 0; i < end && directory.next(); i++) {
            int bodyBytes = bodyBytes(directory);
            if (i >= first) {
                int start = rebuilt.position();
                directory.putOmitted(rebuilt, header.firstIndex() + i);
                window.get(at + position, records, rebuilt.position(), bodyBytes);
                rebuilt.position(start + directory.recordLength());
                try {
                    onIntact.accept(entry(directory, header.firstIndex() + i, position, records, start));
                } catch (BadFrameException e) {
                    onCorrupt.accept(e);
                }
            }
            position += bodyBytes;
        }
    }

    /** Returns the directory's entries, without verifying the records. */
    public List<Listed> listed() throws BadFrameException {
        checkDirectory(0, 0);
        List<Listed> listed = new ArrayList<>();
        EntryEncoding.Directory directory = directory();
        long body = offset + header.headLength();
        while (listed.size() < header.count() && directory.next()) {
            listed.add(new Listed(body, body + bodyBytes(directory), directory.recordLength(), directory.recordCrc()));
            body += bodyBytes(directory);
        }
        return listed;
    }

    /** Like {@link #entries(long, long)}, but reports and omits the entries that cannot be read. */
    public List<LogEntry> intactEntries(long from, long to, Consumer<BadFrameException> onUnreadable) {
        try {
            return entries(from, to);
        } catch (BadFrameException first) {
            List<LogEntry> intact = new ArrayList<>();
            try {
                decode(from, to, intact::add, onUnreadable::accept);
            } catch (BadFrameException malformedDirectory) {
                onUnreadable.accept(malformedDirectory);
            }
            return intact;
        }
    }

    private EntryEncoding.Directory directory() {
        return key.encoding().read(window.slice(at + FrameHeader.BYTES, header.directoryBytes()));
    }

    private int bodyBytes(EntryEncoding.Directory directory) {
        return directory.recordLength() - key.encoding().omittedBytes();
    }

    /** Validates the whole directory, and returns the size of records {@code first} to {@code end - 1}. */
    private int checkDirectory(int first, int end) throws BadFrameException {
        EntryEncoding.Directory directory = directory();
        int remaining = header.length() - header.headLength();
        long plainBytes = 0;
        int recordBytes = 0;
        for (int i = 0; i < header.count(); i++) {
            if (!directory.next() || bodyBytes(directory) > remaining) {
                throw new BadFrameException(
                        offset,
                        header.firstIndex() + i,
                        "the record lengths in the frame's directory do not match the frame's length.");
            }
            remaining -= bodyBytes(directory);
            plainBytes += FrameHeader.plainBytes(directory.recordLength());
            recordBytes += first <= i && i < end ? directory.recordLength() : 0;
        }
        if (!header.mayHold(plainBytes)) {
            throw new BadFrameException(offset, header.firstIndex(), "the frame's records exceed its size limit.");
        }
        return recordBytes;
    }

    /** Decodes the record whose body is at a position of the frame, using its copy at {@code from} in {@code records}. */
    private LogEntry entry(EntryEncoding.Directory directory, long index, int position, byte[] records, int from)
            throws BadFrameException {
        int length = directory.recordLength();
        LogEntry entry;
        try {
            entry = LogEntry.decode(key.group(), records, from, from + length);
        } catch (UnknownEntryException e) {
            throw BadFrameException.newer(offset + position, index, String.valueOf(e.getMessage()));
        } catch (InvalidEntryException e) {
            throw new BadFrameException(offset + position, index, String.valueOf(e.getMessage()));
        }
        boolean matches = entry.length() == length
                && entry.crc() == directory.recordCrc()
                && entry.index() == index
                && entry.term() == header.term();
        if (!matches) {
            throw new BadFrameException(
                    offset + position, index, "the record does not match the frame's directory: " + entry + ".");
        }
        return entry;
    }
}
