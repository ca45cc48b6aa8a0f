package dev.pando.storage.wal.repair;

import dev.pando.core.entry.InvalidEntryException;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.wal.format.FrameHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Recovers the entries of a frame whose header alone is corrupt. The entries' encoded records are still at their
 * expected offsets, and each carries its own index, term and checksum. Stateless.
 */
final class FrameReconstructor {
    private FrameReconstructor() {}

    /** Returns the entries of a range that is a single frame with only its header corrupt; otherwise an empty list. */
    static List<LogEntry> in(Disk.File file, long group, CorruptRange.LostFrames range) throws IOException {
        long count = range.after().index() - range.before().index();
        if (count < 1 || count > range.length() / LogEntry.HEADER_BYTES) {
            return List.of();
        }
        byte[] bytes = new byte[range.length()];
        file.read(ByteBuffer.wrap(bytes), range.offset());
        List<LogEntry> entries = entries(bytes, group, range.before().index() + 1, (int) count);
        boolean isAll = !entries.isEmpty()
                && entries.get(0).term() == range.after().term()
                && FrameHeader.align(FrameHeader.lengthOf(entries)) == bytes.length;
        return isAll ? entries : List.of();
    }

    /**
     * Decodes a frame's entries, assuming that it held {@code count} of them.
     *
     * @param bytes the bytes from the start of the frame
     * @param firstIndex the index that the first entry must have
     * @return empty if the bytes do not match
     */
    static List<LogEntry> entries(byte[] bytes, long group, long firstIndex, int count) {
        int position = FrameHeader.headLength(count);
        List<LogEntry> entries = new ArrayList<>();
        try {
            for (long index = firstIndex; index < firstIndex + count; index++) {
                LogEntry entry = LogEntry.decode(group, bytes, position, bytes.length);
                if (entry.index() != index
                        || (index > firstIndex && entry.term() != entries.get(0).term())) {
                    return List.of();
                }
                entries.add(entry);
                position += entry.length();
            }
        } catch (InvalidEntryException e) {
            return List.of();
        }
        return entries;
    }

    /** Decodes a frame's entries, trying every possible count; empty if the bytes match none. */
    static List<LogEntry> entries(byte[] bytes, long group, long firstIndex) {
        int most = (bytes.length - FrameHeader.BYTES) / (FrameHeader.DIRECTORY_ENTRY_BYTES + LogEntry.HEADER_BYTES);
        for (int count = 1; count <= most; count++) {
            List<LogEntry> entries = entries(bytes, group, firstIndex, count);
            if (!entries.isEmpty()) {
                return entries;
            }
        }
        return List.of();
    }
}
