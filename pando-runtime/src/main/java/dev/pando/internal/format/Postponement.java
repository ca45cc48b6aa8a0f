package dev.pando.internal.format;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request to postpone a deadline. It is the payload of one of the {@link OperatorEntries}.
 *
 * <p>A state machine can ask to be called at a deadline. If that call throws, the state machine halts. This request
 * lets it continue with its commands, and makes the deadline due again later.
 *
 * @param index the entry at which the deadline failed, and from which the request applies
 * @param machine the state machine's id
 * @param deadlineMs the deadline that failed. The request applies while the state machine's next deadline is no later
 *     than this one
 * @param delayMs the replicated time from the request's entry until the deadline is due again
 */
public record Postponement(long index, int machine, long deadlineMs, long delayMs) {
    public static final int BYTES = 3 * Long.BYTES + Integer.BYTES;
    public static final Duration MAX_DELAY = Duration.ofDays(365);

    /** Checks a caller's delay, and converts it. */
    public static long toDelayMs(Duration delay) {
        Objects.requireNonNull(delay, "delay");
        if (delay.compareTo(Duration.ofMillis(1)) < 0 || delay.compareTo(MAX_DELAY) > 0) {
            throw new IllegalArgumentException("The delay must be from 1 ms to 365 days, not " + delay + ".");
        }
        return delay.toMillis();
    }

    /** Returns null if the payload is that of another operator entry. */
    public static @Nullable Postponement decode(ByteBuffer payload) {
        if (payload.remaining() != BYTES) {
            return null;
        }
        ByteBuffer in = payload.duplicate();
        long index = in.getLong();
        if (index == 0) {
            return null; // a rejection entry that happens to have the same length
        }
        int machine = in.getInt();
        long deadlineMs = in.getLong();
        long delayMs = in.getLong();
        return new Postponement(index, machine, deadlineMs, delayMs);
    }

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(index)
                .putInt(machine)
                .putLong(deadlineMs)
                .putLong(delayMs)
                .array();
    }
}
