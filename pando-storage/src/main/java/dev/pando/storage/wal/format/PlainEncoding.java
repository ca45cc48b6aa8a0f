package dev.pando.storage.wal.format;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.InvalidEntryException;
import dev.pando.core.entry.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The encoding of format 1: the directory has each record's length and checksum, and whole records follow it. */
final class PlainEncoding implements EntryEncoding {
    static final PlainEncoding INSTANCE = new PlainEncoding();

    static final int DIRECTORY_ENTRY_BYTES = 2 * Integer.BYTES;

    private PlainEncoding() {}

    @Override
    public int omittedBytes() {
        return 0;
    }

    @Override
    public int storedBytes(@Nullable LogEntry previous, LogEntry entry) {
        return storedBytesInRun(entry.length());
    }

    @Override
    public int storedBytesInRun(int recordLength) {
        return DIRECTORY_ENTRY_BYTES + recordLength;
    }

    @Override
    public long maxRecordBytes(long storedBytes) {
        return storedBytes;
    }

    @Override
    public void putDirectory(ByteBuffer out, List<LogEntry> entries) {
        for (EntryRun run : Entries.runsOf(entries)) {
            for (int at = 0; at < run.bytes(); at += run.lengthAt(at)) {
                out.putInt(run.lengthAt(at)).putInt(run.crcAt(at));
            }
        }
    }

    @Override
    public int directoryField(int directoryBytes) {
        return 0;
    }

    @Override
    public int directoryBytes(int count, int directoryField) {
        return directoryField == 0 ? count * DIRECTORY_ENTRY_BYTES : -1;
    }

    @Override
    public Directory read(ByteBuffer directory) {
        return new Reader(directory);
    }

    /** Tries every possible number of entries. The records start at a different offset for each. */
    @Override
    public List<LogEntry> salvage(byte[] frame, long group, long firstIndex) {
        int fitting = (frame.length - FrameHeader.BYTES) / storedBytesInRun(LogEntry.HEADER_BYTES);
        for (int count = 1; count <= Math.min(fitting, FrameHeader.MAX_COUNT); count++) {
            List<LogEntry> entries = salvage(frame, group, firstIndex, count);
            if (!entries.isEmpty()) {
                return entries;
            }
        }
        return List.of();
    }

    private static List<LogEntry> salvage(byte[] frame, long group, long firstIndex, int count) {
        int position = FrameHeader.BYTES + count * DIRECTORY_ENTRY_BYTES;
        List<LogEntry> entries = new ArrayList<>();
        try {
            for (long index = firstIndex; index < firstIndex + count; index++) {
                LogEntry entry = LogEntry.decode(group, frame, position, frame.length);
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

    private static final class Reader implements Directory {
        private final ByteBuffer in;
        private int recordLength;
        private int recordCrc;

        Reader(ByteBuffer in) {
            this.in = in;
        }

        @Override
        public boolean next() {
            recordLength = in.getInt();
            recordCrc = in.getInt();
            return recordLength >= LogEntry.HEADER_BYTES;
        }

        @Override
        public int recordLength() {
            return recordLength;
        }

        @Override
        public int recordCrc() {
            return recordCrc;
        }

        @Override
        public void putOmitted(ByteBuffer record, long index) {
            // nothing is omitted
        }
    }
}
