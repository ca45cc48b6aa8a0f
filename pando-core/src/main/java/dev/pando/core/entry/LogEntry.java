package dev.pando.core.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32C;

/**
 * An immutable log entry in its encoded form, called a <em>record</em>. The leader encodes it once when it assigns the
 * index; the same bytes go to its own log, over the wire and into the followers' logs.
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
 *
 * <p>Records are not pooled: several threads read each, and an early release would apply wrong bytes.
 */
public final class LogEntry {
    /** Bytes before the payload. */
    public static final int HEADER_BYTES = 52;

    /** The hard limit on a payload's size, whatever the configuration: 64 MiB. */
    public static final int MAX_PAYLOAD_BYTES = 64 << 20;

    /** The largest array that several records share. A larger record gets its own array. */
    private static final int MAX_SHARED_BYTES = 64 << 10;

    private static final byte[] NO_BYTES = {};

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

    /** The value of the record's length field. */
    private final int length;

    LogEntry(byte[] bytes, int offset, int length) {
        this.bytes = bytes;
        this.offset = offset;
        this.length = length;
    }

    /** Encodes the only entry of a proposal. */
    public static LogEntry encode(long group, long index, long term, long timeMs, Proposal proposal) {
        if (proposal.size() != 1) {
            throw new IllegalArgumentException("Expected a proposal with exactly one entry, but got " + proposal + ".");
        }
        return encodeAll(group, index, term, timeMs, proposal).get(0);
    }

    /**
     * Encodes a proposal's entries; only the leader does this. Small records share an array, as they do when they are
     * decoded from a message.
     */
    public static List<LogEntry> encodeAll(long group, long firstIndex, long term, long timeMs, Proposal proposal) {
        List<byte[]> payloads = proposal.payloads();
        Entries.Builder entries = new Entries.Builder();
        byte[] shared = NO_BYTES;
        int used = 0;
        for (int i = 0; i < payloads.size(); i++) {
            byte[] payload = payloads.get(i);
            int length = HEADER_BYTES + payload.length;
            if (length > shared.length - used) {
                shared = new byte[sharedArrayBytes(payloads, i)];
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

    /**
     * Returns the size of the array for the records from {@code first} on. It is limited so that one live record
     * retains little memory.
     */
    private static int sharedArrayBytes(List<byte[]> payloads, int first) {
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
     * Decodes the record at {@code offset} without copying it, so {@code bytes} must not change afterwards.
     *
     * @param limit the end of the readable bytes
     * @throws UnknownEntryException if the record is intact but was written by a newer version
     * @throws InvalidEntryException if the bytes are not a complete, valid record of this group
     */
    public static LogEntry decode(long group, byte[] bytes, int offset, int limit) throws InvalidEntryException {
        return new LogEntry(bytes, offset, verify(group, bytes, offset, limit));
    }

    /** Like {@link #decode}, but returns only the record's length. */
    static int verify(long group, byte[] bytes, int offset, int limit) throws InvalidEntryException {
        if (limit - offset < HEADER_BYTES) {
            throw new InvalidEntryException(
                    "The record's header is truncated: it has only " + (limit - offset) + " bytes.");
        }
        int length = lengthAt(bytes, offset);
        if (length < HEADER_BYTES || length > HEADER_BYTES + MAX_PAYLOAD_BYTES) {
            throw new InvalidEntryException("The record has an invalid length of " + length + " bytes.");
        }
        if (length > limit - offset) {
            throw new InvalidEntryException(
                    "The record is truncated: " + (limit - offset) + " of " + length + " bytes are present.");
        }
        int stored = crcAt(bytes, offset);
        int computed = crc(group, bytes, offset, length);
        if (stored != computed) {
            throw new InvalidEntryException(
                    "The record's stored checksum is %08x, but its content gives %08x: it is corrupt or belongs to"
                                    .formatted(stored, computed)
                            + " another group.");
        }
        if (longAt(bytes, offset + INDEX) < 1 || longAt(bytes, offset + TERM) < 1) {
            throw new InvalidEntryException("The record's index or term is less than 1.");
        }
        if (bytes[offset + FLAGS] != 0) {
            throw new UnknownEntryException("The record has unknown flags: a newer version of Pando wrote it.");
        }
        if (!EntryKind.isKnown(bytes[offset + KIND])) {
            throw new UnknownEntryException(
                    "The record has the unknown kind " + bytes[offset + KIND] + ": a newer version of Pando wrote it.");
        }
        return length;
    }

    /** Returns the length of the record at {@code offset}. */
    static int lengthAt(byte[] bytes, int offset) {
        return (int) INT.get(bytes, offset + LENGTH);
    }

    /** Returns the stored checksum of the record at {@code offset}. */
    static int crcAt(byte[] bytes, int offset) {
        return (int) INT.get(bytes, offset + CRC);
    }

    private static long longAt(byte[] bytes, int offset) {
        return (long) LONG.get(bytes, offset);
    }

    /**
     * Returns whether the record at offset {@code other} of the same array may come {@code distance} entries after this
     * one in an {@link EntryRun}.
     */
    boolean isInRunWith(int other, int distance) {
        return bytes[offset + KIND] == EntryKind.DATA.code()
                && (int) INT.get(bytes, other + KIND) == (int) INT.get(bytes, offset + KIND) // kind, flags and machine
                && sequence() >= 0 // so that the numbers in a run never wrap around to 0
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

    /** Returns the size of the whole record in bytes. */
    public int length() {
        return length;
    }

    /** Returns the stored checksum, which {@link #decode} has verified. */
    public int crc() {
        return crcAt(bytes, offset);
    }

    public long index() {
        return longAt(bytes, offset + INDEX);
    }

    public long term() {
        return longAt(bytes, offset + TERM);
    }

    /** Returns the replicated time in milliseconds. It is not wall-clock time. */
    public long timeMs() {
        return longAt(bytes, offset + TIME);
    }

    /** Returns the session id, or 0 if the entry belongs to no session. */
    public long session() {
        return longAt(bytes, offset + SESSION);
    }

    /** Returns the sequence number within the session, from 1, or 0 if there is none. */
    public long sequence() {
        return longAt(bytes, offset + SEQUENCE);
    }

    public EntryKind kind() {
        return EntryKind.ofCode(bytes[offset + KIND]);
    }

    /** Returns the state machine's number, or 0 for the raw log. */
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

    /** Returns a read-only view of the payload, from position 0 to its limit. */
    public ByteBuffer payloadBuffer() {
        return ByteBuffer.wrap(bytes)
                .slice(offset + HEADER_BYTES, payloadLength())
                .asReadOnlyBuffer();
    }

    /** Returns the backing array, which may hold other records and must not be modified. */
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

    /** Copies the whole record into {@code target} at its position. */
    public void writeTo(ByteBuffer target) {
        target.put(bytes, offset, length());
    }

    /** Compares the bytes of the records. */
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
        return String.format(
                Locale.ROOT,
                "%s(%d, term %d, session %x/%d, %d bytes)",
                kind(),
                index(),
                term(),
                session(),
                sequence(),
                payloadLength());
    }
}
