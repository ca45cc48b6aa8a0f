package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.internal.DiskCall;
import dev.pando.storage.wal.format.FrameHeader;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Overwrites corrupt ranges of one segment in place, for both offline and online repair. The caller decides which
 * entries are the original ones. Runs on the caller's thread.
 *
 * @param toRead opens the segment for repair
 * @param toWrite does the same, after anything that must be durable before the segment changes
 */
record SegmentPatcher(
        Disk disk, Path path, SegmentKey key, DiskCall<SegmentFile> toRead, DiskCall<SegmentFile> toWrite) {
    interface EntryReader {
        /** Returns an entry; null if it is unreadable. */
        @Nullable LogEntry read(long index) throws IOException;
    }

    /**
     * Searches backwards for the entry that repair frames can continue from, since lost frames may have truncated and
     * replaced earlier entries. That entry has the same term in both logs, and a known time.
     *
     * @param ownTermAt the terms that this log had before the lost frames were written
     * @param wantedTermAt the terms that the repaired log must have
     * @param known entries that need not be read, because their time is recorded elsewhere
     * @return null if there is no such entry from {@code highest} down to {@code lowest}
     */
    static @Nullable LogEnd lastCommon(
            long highest,
            long lowest,
            LongUnaryOperator ownTermAt,
            LongUnaryOperator wantedTermAt,
            List<LogEnd> known,
            EntryReader reader)
            throws IOException {
        for (long index = highest; index >= lowest; index--) {
            boolean isCommon = ownTermAt.applyAsLong(index) == wantedTermAt.applyAsLong(index);
            LogEnd end = isCommon ? endAt(index, known, reader) : null;
            if (end != null) {
                return end;
            }
        }
        return null;
    }

    /** Returns the end that the log would have if truncated after an entry; null if that entry is unreadable. */
    private static @Nullable LogEnd endAt(long index, List<LogEnd> known, EntryReader reader) throws IOException {
        for (LogEnd end : known) {
            if (end.index() == index) {
                return end;
            }
        }
        LogEntry entry = reader.read(index);
        return entry == null ? null : LogEnd.of(entry);
    }

    /** Returns the entries of a range that is a single frame with only its header corrupt; otherwise an empty list. */
    List<LogEntry> salvageSingleFrame(CorruptRange.LostFrames range) throws IOException {
        long count = range.after().index() - range.before().index();
        if (count < 1 || count > FrameHeader.MAX_COUNT) {
            return List.of();
        }
        byte[] bytes = new byte[range.length()];
        try (SegmentFile file = toRead.run()) {
            file.read(ByteBuffer.wrap(bytes), range.offset());
        }
        List<LogEntry> entries =
                key.encoding().salvage(bytes, key.group(), range.before().index() + 1);
        boolean isAll = entries.size() == count
                && entries.get(0).term() == range.after().term()
                && FrameHeader.align(FrameHeader.lengthOf(key.encoding(), entries)) == bytes.length;
        return isAll ? entries : List.of();
    }

    /**
     * Durably overwrites corrupt records.
     *
     * @param entries one entry for each record
     * @return false if an entry's checksum or length is not the original one; nothing was then changed
     */
    boolean writeRecords(List<CorruptRange> records, List<LogEntry> entries) throws IOException {
        for (int i = 0; i < records.size(); i++) {
            boolean isOriginal = records.get(i) instanceof CorruptRange.LostRecord record
                    && entries.get(i).crc() == record.listed().crc()
                    && entries.get(i).length() == record.listed().length();
            if (!isOriginal) {
                return false;
            }
        }
        try (SegmentFile file = toWrite.run()) {
            for (int i = 0; i < records.size(); i++) {
                ByteBuffer body = entries.get(i)
                        .record()
                        .position(key.encoding().omittedBytes())
                        .slice();
                file.write(body, records.get(i).offset());
            }
            file.sync();
        }
        return true;
    }

    /**
     * Durably overwrites lost frames with repair frames.
     *
     * @param before the entry to continue from; later entries of the log are truncated
     * @return false if the entries do not fit, and so are not the original ones; nothing was then changed
     */
    boolean writeFrames(CorruptRange.LostFrames range, LogEnd before, List<LogEntry> entries) throws IOException {
        ByteBuffer frames = RepairFrameEncoder.encode(key, range, before, entries);
        if (frames == null) {
            return false;
        }
        IndexFile.empty(disk, SegmentNames.indexFileOf(path)); // it would point to replaced frames, even after a crash
        try (SegmentFile file = toWrite.run()) {
            file.write(frames, range.offset());
            file.sync();
        }
        return true;
    }
}
