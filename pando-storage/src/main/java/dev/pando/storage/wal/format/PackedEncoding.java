package dev.pando.storage.wal.format;

import dev.pando.core.encoding.Varint;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.InvalidEntryException;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.checksum.Checksum;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of format 2: the directory has the fields in which each record's header differs from the previous one,
 * and only the payloads follow it. A record's stored checksum verifies the rebuilt record.
 *
 * <pre>
 * u16     number of entries
 * varint  term
 * for each entry:
 *   varint  payload length &lt;&lt; 4 | changes
 *   u32     checksum of the record
 *   varint  time minus the previous time, modulo 2^64    if changes &amp; 1
 *   u64     session                                      if changes &amp; 2
 *   varint  sequence number                              if changes &amp; 4
 *   u32     kind, flags and state machine                if changes &amp; 8
 * u32     checksum of all of the above
 * </pre>
 *
 * An omitted field repeats the previous entry's, except that a sequence number other than 0 grows by one. All fields
 * are 0 before the first entry. The number, term and last checksum serve only to {@link #salvage} a frame.
 */
final class PackedEncoding implements EntryEncoding {
    static final PackedEncoding INSTANCE = new PackedEncoding();

    private static final int TIME = 1;
    private static final int SESSION = 2;
    private static final int SEQUENCE = 4;
    private static final int TYPE = 8;
    private static final int CHANGE_BITS = 4;

    /** The smallest directory entry: a one-byte varint and a checksum. */
    private static final int MIN_ENTRY_BYTES = 1 + Integer.BYTES;

    private PackedEncoding() {}

    @Override
    public int omittedBytes() {
        return LogEntry.HEADER_BYTES;
    }

    @Override
    public int storedBytes(@Nullable LogEntry previous, LogEntry entry) {
        int changes = changes(previous, entry);
        return storedBytesInRun(entry.length())
                + (previous == null ? Short.BYTES + Varint.bytes(entry.term()) + Integer.BYTES : 0)
                + ((changes & TIME) == 0 ? 0 : Varint.bytes(timeChange(previous, entry)))
                + ((changes & SESSION) == 0 ? 0 : Long.BYTES)
                + ((changes & SEQUENCE) == 0 ? 0 : Varint.bytes(entry.sequence()))
                + ((changes & TYPE) == 0 ? 0 : Integer.BYTES);
    }

    @Override
    public int storedBytesInRun(int recordLength) {
        return Varint.bytes(tag(recordLength)) + Integer.BYTES + recordLength - LogEntry.HEADER_BYTES;
    }

    @Override
    public long maxRecordBytes(long storedBytes) {
        return storedBytes * LogEntry.HEADER_BYTES / MIN_ENTRY_BYTES;
    }

    /** Returns a directory entry's first field without its changes, which do not affect the field's size. */
    private static long tag(int recordLength) {
        return (long) (recordLength - LogEntry.HEADER_BYTES) << CHANGE_BITS;
    }

    private static int changes(@Nullable LogEntry previous, LogEntry entry) {
        return (timeChange(previous, entry) == 0 ? 0 : TIME)
                | (entry.session() == (previous == null ? 0 : previous.session()) ? 0 : SESSION)
                | (entry.sequence() == (previous == null ? 0 : sequenceAfter(previous.sequence())) ? 0 : SEQUENCE)
                | (previous != null && type(entry) == type(previous) ? 0 : TYPE);
    }

    private static long timeChange(@Nullable LogEntry previous, LogEntry entry) {
        return entry.timeMs() - (previous == null ? 0 : previous.timeMs());
    }

    private static long sequenceAfter(long sequence) {
        return sequence == 0 ? 0 : sequence + 1;
    }

    /** Returns the last four bytes of a record's header. Its flags are 0, or it could not have been decoded. */
    private static int type(LogEntry entry) {
        return entry.kind().code() << 24 | entry.machine();
    }

    @Override
    public void putDirectory(ByteBuffer out, List<LogEntry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        int start = out.position();
        out.putShort((short) entries.size());
        Varint.put(out, entries.get(0).term());
        LogEntry previous = null;
        for (EntryRun run : Entries.runsOf(entries)) {
            putEntry(out, previous, run.first());
            for (int at = run.first().length(); at < run.bytes(); at += run.lengthAt(at)) {
                Varint.put(out, tag(run.lengthAt(at)));
                out.putInt(run.crcAt(at));
            }
            previous = run.last();
        }
        out.putInt(checksum(out, start));
    }

    private static void putEntry(ByteBuffer out, @Nullable LogEntry previous, LogEntry entry) {
        int changes = changes(previous, entry);
        Varint.put(out, tag(entry.length()) | changes);
        out.putInt(entry.crc());
        if ((changes & TIME) != 0) {
            Varint.put(out, timeChange(previous, entry));
        }
        if ((changes & SESSION) != 0) {
            out.putLong(entry.session());
        }
        if ((changes & SEQUENCE) != 0) {
            Varint.put(out, entry.sequence());
        }
        if ((changes & TYPE) != 0) {
            out.putInt(type(entry));
        }
    }

    /** Returns the checksum of a buffer's bytes from {@code start} to its position. */
    private static int checksum(ByteBuffer directory, int start) {
        return Checksum.of(directory, start, directory.position());
    }

    @Override
    public int directoryField(int directoryBytes) {
        return directoryBytes;
    }

    @Override
    public int directoryBytes(int count, int directoryField) {
        return directoryField >= count * MIN_ENTRY_BYTES ? directoryField : -1;
    }

    @Override
    public Directory read(ByteBuffer directory) {
        return new Reader(directory);
    }

    /**
     * Relies on the directory's own checksum. Without it, a corrupt number of entries could drop the last ones
     * unnoticed, because a record with an empty payload is valid wherever the payloads are assumed to start.
     */
    @Override
    public List<LogEntry> salvage(byte[] frame, long group, long firstIndex) {
        if (frame.length < FrameHeader.BYTES + Short.BYTES) {
            return List.of();
        }
        ByteBuffer in = ByteBuffer.wrap(frame).position(FrameHeader.BYTES);
        int count = Short.toUnsignedInt(in.getShort(FrameHeader.BYTES));
        Reader directory = new Reader(in.duplicate());
        if (!skipIntactDirectory(in, count)) {
            return List.of();
        }
        List<LogEntry> entries = new ArrayList<>();
        while (entries.size() < count && directory.next()) {
            int payloadBytes = directory.recordLength() - LogEntry.HEADER_BYTES;
            if (payloadBytes > in.remaining()) {
                return List.of();
            }
            byte[] record = new byte[directory.recordLength()];
            directory.putOmitted(ByteBuffer.wrap(record), firstIndex + entries.size());
            in.get(record, LogEntry.HEADER_BYTES, payloadBytes);
            try {
                entries.add(LogEntry.decode(group, record, 0, record.length));
            } catch (InvalidEntryException e) {
                return List.of();
            }
        }
        return entries;
    }

    /** Advances a buffer past the directory at its position. Returns whether the directory is intact. */
    private static boolean skipIntactDirectory(ByteBuffer in, int count) {
        int start = in.position();
        Reader directory = new Reader(in);
        for (int i = 0; i < count; i++) {
            if (!directory.next()) {
                return false;
            }
        }
        return in.remaining() >= Integer.BYTES && checksum(in, start) == in.getInt();
    }

    private static final class Reader implements Directory {
        private final ByteBuffer in;
        private boolean isStarted;
        private int recordLength;
        private int recordCrc;
        private long term;
        private long timeMs;
        private long session;
        private long sequence;
        private int type;

        Reader(ByteBuffer in) {
            this.in = in;
        }

        @Override
        public boolean next() {
            try {
                if (!isStarted) {
                    isStarted = true;
                    in.getShort(); // the number of entries
                    term = Varint.get(in);
                }
                long tag = Varint.get(in);
                recordLength = LogEntry.HEADER_BYTES + (int) (tag >>> CHANGE_BITS);
                recordCrc = in.getInt();
                timeMs += (tag & TIME) == 0 ? 0 : Varint.get(in);
                session = (tag & SESSION) == 0 ? session : in.getLong();
                sequence = (tag & SEQUENCE) == 0 ? sequenceAfter(sequence) : Varint.get(in);
                type = (tag & TYPE) == 0 ? type : in.getInt();
                return tag >>> CHANGE_BITS <= LogEntry.MAX_PAYLOAD_BYTES;
            } catch (BufferUnderflowException e) {
                return false;
            }
        }

        @Override
        public int recordLength() {
            return recordLength;
        }

        @Override
        public int recordCrc() {
            return recordCrc;
        }

        /** Writes a record's header, as {@link LogEntry} specifies it. */
        @Override
        public void putOmitted(ByteBuffer record, long index) {
            record.putInt(recordLength).putInt(recordCrc);
            record.putLong(index).putLong(term).putLong(timeMs);
            record.putLong(session).putLong(sequence).putInt(type);
        }
    }
}
