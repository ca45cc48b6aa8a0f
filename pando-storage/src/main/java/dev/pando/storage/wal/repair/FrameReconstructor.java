package dev.pando.storage.wal.repair;

import dev.pando.core.entry.InvalidEntryException;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.wal.format.FrameHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A frame of which only the head is damaged: its entries stand where they would, and say themselves which they are. */
final class FrameReconstructor {
    private FrameReconstructor() {}

    /** The entries of lost frames, if it is a single one of which only the head is damaged; empty if it is something else. */
    static List<LogEntry> in(Disk.File file, long group, CorruptRange.LostFrames hole) throws IOException {
        long count = hole.after().index() - hole.before().index();
        if (count < 1 || count > hole.length() / LogEntry.HEADER_BYTES) {
            return List.of();
        }
        byte[] bytes = new byte[hole.length()];
        file.read(ByteBuffer.wrap(bytes), hole.offset());
        List<LogEntry> entries = entries(bytes, group, hole.before().index() + 1, (int) count);
        boolean isAll =
                !entries.isEmpty() && entries.get(0).term() == hole.after().term() && length(entries) == bytes.length;
        return isAll ? entries : List.of();
    }

    /**
     * Its entries, if there were so many.
     *
     * @param bytes from the frame's beginning on
     * @param firstIndex the log's next index there
     * @return empty if what stands there is something else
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

    /** Its entries, however many there were; empty if what stands there is something else. */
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

    /** Bytes up to where the next frame begins. */
    static int length(List<LogEntry> entries) {
        int length = FrameHeader.headLength(entries.size());
        for (LogEntry entry : entries) {
            length += entry.length();
        }
        return (int) FrameHeader.align(length);
    }
}
