package dev.pando.core.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * One entry of the log in its encoded form: a <em>record</em>. The leader that gives an entry its index encodes it
 * once; the same bytes go to its own log, over the wire, and into the logs of the followers. Immutable.
 *
 * <p>All integers are big-endian:
 *
 * <pre>
 *  0  u32  length of the whole record, header included
 *  4  u32  CRC32C over the group id (8 bytes) and then everything from offset 8 on
 *  8  u64  index, from 1
 * 16  u64  term, from 1
 * 24  u64  replicated time in milliseconds: never falls along the log
 * 32  u64  session, 0 for none
 * 40  u64  sequence number within the session, from 1; 0 for none
 * 48  u8   kind
 * 49  u8   flags, 0
 * 50  u16  machine, 0 for the raw log
 * 52       payload
 * </pre>
 */
public final class LogEntry {
    /** Bytes before the payload. */
    public static final int HEADER_BYTES = 52;

    /** The most that a payload may have, whatever an option says: 64 MiB. */
    public static final int MAX_PAYLOAD_BYTES = 64 << 20;

    /** Of records in one array, unless there is only one in it. */
    private static final int MAX_SHARED_BYTES = 64 << 10;

    private static final byte[] NOTHING = {};

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);

    private static final int LENGTH = 0;
    private static final int CRC = 4;
    private static final int INDEX = 8;
    private static final int TERM = 16;
    private static final int TIME = 24;
    private static final int SESSION = 32;
    private static final int SEQUENCE = 40;
    private static final int KIND = 48;
    private static final int FLAGS = 49;
    private static final int MACHINE = 50;

    private final byte[] bytes;
    private final int offset;

    /** As the record says. */
    private final int length;

    LogEntry(byte[] bytes, int offset, int length) {
        this.bytes = bytes;
        this.offset = offset;
        this.length = length;
    }

    /** Encodes the only entry of a proposal. */
    public static LogEntry encode(long group, long index, long term, long timeMs, Proposal proposal) {
        if (proposal.size() != 1) {
            throw new IllegalArgumentException("One entry is to be encoded, not those of " + proposal + ".");
        }
        return encodeAll(group, index, term, timeMs, proposal).get(0);
    }

    /**
     * Encodes entries: only the leader that gives them their indexes does this. Small ones share an array, as they do where they are read
     * from a message.
     */
    public static List<LogEntry> encodeAll(long group, long firstIndex, long term, long timeMs, Proposal proposal) {
        List<byte[]> payloads = proposal.payloads();
        Entries.Builder entries = new Entries.Builder();
        byte[] shared = NOTHING;
        int used = 0;
        for (int i = 0; i < payloads.size(); i++) {
            byte[] payload = payloads.get(i);
            int length = HEADER_BYTES + payload.length;
            if (length > shared.length - used) {
                shared = new byte[bytesTogether(payloads, i)];
                used = 0;
            }
            INT.set(shared, used + LENGTH, length);
            LONG.set(shared, used + INDEX, firstIndex + i);
            LONG.set(shared, used + TERM, term);
            LONG.set(shared, used + TIME, timeMs);
            LONG.set(shared, used + SESSION, proposal.session());
            LONG.set(shared, used + SEQUENCE, proposal.sequence(i));
            shared[used + KIND] = (byte) proposal.kind().code();
            SHORT.set(shared, used + MACHINE, (short) proposal.machine());
            System.arraycopy(payload, 0, shared, used + HEADER_BYTES, payload.length);
            INT.set(shared, used + CRC, crc(group, shared, used, length));
            entries.add(shared, used, length);
            used += length;
        }
        return entries.build();
    }

    /** Of the records from {@code first} on that share an array: none has to be kept for long because of many others. */
    private static int bytesTogether(List<byte[]> payloads, int first) {
        int bytes = HEADER_BYTES + payloads.get(first).length;
        for (int i = first + 1; i < payloads.size(); i++) {
            int length = HEADER_BYTES + payloads.get(i).length;
            if (length > MAX_SHARED_BYTES - bytes) {
                break;
            }
            bytes += length;
        }
        return bytes;
    }

    /**
     * Reads the record that begins at {@code offset}, without copying it: {@code bytes} must not change afterwards.
     *
     * @param limit where the bytes that may be read end
     * @throws UnknownEntryException if it is a whole, undamaged record of a newer version
     * @throws InvalidEntryException if what stands there is not a whole, undamaged record of this group
     */
    public static LogEntry decode(long group, byte[] bytes, int offset, int limit) throws InvalidEntryException {
        return new LogEntry(bytes, offset, verify(group, bytes, offset, limit));
    }

    /** As {@link #decode}, but gives only the length of the record. */
    static int verify(long group, byte[] bytes, int offset, int limit) throws InvalidEntryException {
        if (limit - offset < HEADER_BYTES) {
            throw new InvalidEntryException("The record is cut off within its header: " + (limit - offset) + " bytes.");
        }
        int length = lengthAt(bytes, offset);
        if (length < HEADER_BYTES || length > HEADER_BYTES + MAX_PAYLOAD_BYTES) {
            throw new InvalidEntryException("The record claims an impossible length of " + length + " bytes.");
        }
        if (length > limit - offset) {
            throw new InvalidEntryException(
                    "The record is cut off: " + (limit - offset) + " of " + length + " bytes are there.");
        }
        int stored = crcAt(bytes, offset);
        int computed = crc(group, bytes, offset, length);
        if (stored != computed) {
            throw new InvalidEntryException("The record's checksum is %08x, its content's is %08x: it is damaged, or of"
                            .formatted(stored, computed)
                    + " another group.");
        }
        if (longAt(bytes, offset + INDEX) < 1 || longAt(bytes, offset + TERM) < 1) {
            throw new InvalidEntryException("The record has no index, or no term.");
        }
        if (bytes[offset + FLAGS] != 0) {
            throw new UnknownEntryException(
                    "The record has flags that this version does not know: a newer one wrote it.");
        }
        if (!EntryKind.isKnown(bytes[offset + KIND])) {
            throw new UnknownEntryException("The record is of kind " + bytes[offset + KIND]
                    + ", which this version does not know: a newer one wrote it.");
        }
        return length;
    }

    /** Of the record that begins there. */
    static int lengthAt(byte[] bytes, int offset) {
        return (int) INT.get(bytes, offset + LENGTH);
    }

    /** That the record carries which begins there. */
    static int crcAt(byte[] bytes, int offset) {
        return (int) INT.get(bytes, offset + CRC);
    }

    private static long longAt(byte[] bytes, int offset) {
        return (long) LONG.get(bytes, offset);
    }

    /** Whether the record at {@code other}, in the same array, may come so many entries after this one in an {@link EntryRun}. */
    boolean isInRunWith(int other, int distance) {
        return bytes[offset + KIND] == EntryKind.DATA.code()
                && (int) INT.get(bytes, other + KIND) == (int) INT.get(bytes, offset + KIND) // with flags and machine
                && longAt(bytes, other + INDEX) == index() + distance
                && longAt(bytes, other + TERM) == term()
                && longAt(bytes, other + TIME) == timeMs()
                && longAt(bytes, other + SESSION) == session()
                && longAt(bytes, other + SEQUENCE) == (sequence() == 0 ? 0 : sequence() + distance);
    }

    private static int crc(long group, byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        for (int shift = 56; shift >= 0; shift -= 8) {
            crc.update((int) (group >>> shift) & 0xff);
        }
        crc.update(bytes, offset + INDEX, length - INDEX);
        return (int) crc.getValue();
    }

    /** Bytes of the whole record. */
    public int length() {
        return length;
    }

    /** The checksum that the record carries; {@link #decode} has compared it with the content. */
    public int crc() {
        return crcAt(bytes, offset);
    }

    public long index() {
        return longAt(bytes, offset + INDEX);
    }

    public long term() {
        return longAt(bytes, offset + TERM);
    }

    /** Replicated time in milliseconds. Never a wall clock. */
    public long timeMs() {
        return longAt(bytes, offset + TIME);
    }

    /** 0 where the entry belongs to no session. */
    public long session() {
        return longAt(bytes, offset + SESSION);
    }

    /** From 1 within a session; 0 where there is none. */
    public long sequence() {
        return longAt(bytes, offset + SEQUENCE);
    }

    public EntryKind kind() {
        return EntryKind.ofCode(bytes[offset + KIND]);
    }

    /** 0 for the raw log. */
    public int machine() {
        return Short.toUnsignedInt((short) SHORT.get(bytes, offset + MACHINE));
    }

    public int payloadLength() {
        return length() - HEADER_BYTES;
    }

    /** A copy of the payload. */
    public byte[] payload() {
        return Arrays.copyOfRange(bytes, offset + HEADER_BYTES, offset + length());
    }

    /** Where the record stands, perhaps among others: not to be changed. */
    byte[] bytes() {
        return bytes;
    }

    /** Where in {@link #bytes} the record begins. */
    int offset() {
        return offset;
    }

    /** The whole record, read-only. */
    public ByteBuffer record() {
        return ByteBuffer.wrap(bytes, offset, length()).slice().asReadOnlyBuffer();
    }

    /** Copies the whole record to where {@code target} stands. */
    public void writeTo(ByteBuffer target) {
        target.put(bytes, offset, length());
    }

    /** By the bytes of the record. */
    @Override
    public boolean equals(Object other) {
        return other instanceof LogEntry that
                && Arrays.equals(
                        bytes, offset, offset + length(), that.bytes, that.offset, that.offset + that.length());
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(index()) + crc();
    }

    @Override
    public String toString() {
        return "%s(%d, term %d, session %x/%d, %d bytes)"
                .formatted(kind(), index(), term(), session(), sequence(), payloadLength());
    }
}
