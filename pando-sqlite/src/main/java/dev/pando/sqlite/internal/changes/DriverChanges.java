package dev.pando.sqlite.internal.changes;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * What the leader replicates for Pando's JDBC driver: the new state of the write lock, and perhaps a transaction.
 *
 * @param lock the encoded state of the lock
 * @param tag the unique value that identifies the transaction's commit
 * @param dateMs the current time as SQL sees it, in each write that has recorded no time of its own
 * @param statements as {@link Changes} encodes them; empty if only the lock has changed, and the single byte
 *     {@link #STAGED} if earlier entries have brought them
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record DriverChanges(byte[] lock, long tag, long dateMs, byte[] statements) {
    /** The first encoded byte, which differs from the formats of {@link Changes}. */
    public static final byte FORMAT = 4;

    /** The first byte of a step of a staged commit, from protocol level 7 on. */
    public static final byte STAGED = 7;

    /** Returns whether a commit's statements stand for those that were staged. */
    public static boolean areStaged(byte[] statements) {
        return statements.length == 1 && statements[0] == STAGED;
    }

    public byte[] encode() {
        return ByteBuffer.allocate(1 + Integer.BYTES + lock.length + 2 * Long.BYTES + statements.length)
                .put(FORMAT)
                .putInt(lock.length)
                .put(lock)
                .putLong(tag)
                .putLong(dateMs)
                .put(statements)
                .array();
    }

    public static DriverChanges decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        byte format = in.get();
        if (format != FORMAT) {
            throw new IllegalArgumentException(
                    "The driver's changes have the unknown format " + format + ". Upgrade Pando on this member.");
        }
        byte[] lock = new byte[in.getInt()];
        in.get(lock);
        long tag = in.getLong();
        long dateMs = in.getLong();
        return new DriverChanges(lock, tag, dateMs, Arrays.copyOfRange(encoded, in.position(), encoded.length));
    }
}
