package dev.pando.internal.format;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request to postpone a deadline that has halted a state machine. It is one of the {@link OperatorEntries}.
 *
 * @param index the entry at which the deadline failed, and from which the request applies
 * @param machine the state machine's id
 * @param deadlineMs the deadline that failed. The request applies while the next deadline is no later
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
        if (payload.remaining() != BYTES || payload.getLong(payload.position()) == 0) {
            return null;
        }
        ByteBuffer in = payload.duplicate();
        return new Postponement(in.getLong(), in.getInt(), in.getLong(), in.getLong());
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
