package dev.pando.internal.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The payloads of the entries for Pando's built-in state machine. A skip request is the index of the entry to skip. A
 * rejection entry, which needs protocol level 2, is an index of 0 followed by a message. The leader appends it in place
 * of a bad command, so that the command's sequence number is used and its session continues.
 *
 * <p>Dropping the command and renumbering the later ones would be unsafe: a delayed copy with its old number could make
 * a command take effect twice.
 */
public final class OperatorEntries {
    /** The name of the built-in state machine. */
    public static final String NAME = "pando/operator";

    /** The state machine id of these entries. */
    public static final int MACHINE = MachineIds.of(NAME);

    private static final int MAX_REASON_CHARS = 500;

    private OperatorEntries() {}

    /** Builds the payload of a rejection entry. The reason is shortened so that the payload fits the size limit. */
    public static byte[] rejection(String reason, int maxEntryBytes) {
        byte[] text =
                reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)).getBytes(UTF_8);
        int length = Math.max(0, Math.min(text.length, maxEntryBytes - Long.BYTES));
        return ByteBuffer.allocate(Long.BYTES + length)
                .putLong(0)
                .put(text, 0, length)
                .array();
    }

    /** Builds a forced skip request, as a member sends it to the leader: the index, and one more byte. */
    public static byte[] forcedSkip(long index) {
        return ByteBuffer.allocate(Long.BYTES + 1).putLong(index).put((byte) 1).array();
    }

    public static boolean isForcedSkip(byte[] payload) {
        return payload.length == Long.BYTES + 1 && ByteBuffer.wrap(payload).getLong() != 0;
    }

    /** Returns the payload to append for a request. A forced skip becomes a plain one, which every version applies. */
    public static byte[] forLog(byte[] payload) {
        return isForcedSkip(payload) ? Arrays.copyOf(payload, Long.BYTES) : payload;
    }

    /** Returns the index that a payload asks to skip, or 0 if it is not a skip request. */
    public static long skippedIndex(ByteBuffer payload) {
        return payload.remaining() == Long.BYTES ? payload.getLong(payload.position()) : 0;
    }

    /** Returns the index that a skip request or a {@link Postponement} refers to; 0 for a rejection entry. */
    public static long targetIndex(ByteBuffer payload) {
        Postponement postponement = Postponement.decode(payload);
        return postponement == null ? skippedIndex(payload) : postponement.index();
    }

    /** Returns the message of a rejection entry. */
    public static String reason(ByteBuffer payload) {
        int start = Math.min(payload.limit(), payload.position() + Long.BYTES);
        return UTF_8.decode(payload.duplicate().position(start)).toString();
    }
}
