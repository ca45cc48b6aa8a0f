package dev.pando.host.mux;

import java.net.ProtocolException;

/**
 * Limits the unacknowledged bytes on a link, so that data waits in the channels' queues, where others can overtake it,
 * and not in the network's. The window grows while it limits the sender, and shrinks when round trips take longer than
 * on the idle link. Guarded by its {@link Outbox}.
 */
final class SendWindow {
    private static final long MIN_BYTES = 128 << 10;
    private static final long MAX_BYTES = 8 << 20;

    /** How far short Raft messages may exceed the window. */
    private static final long RESERVE_BYTES = 1 << 20;

    /** The queueing delay above which the window shrinks. It grows below half of this. */
    private static final long MAX_DELAY_NANOS = 50_000_000;

    private static final int MARKS_PER_WINDOW = 4;
    private static final long NONE = -1;

    private long windowBytes = 2 * MIN_BYTES;

    // Positions in the stream of sent bytes.
    private long sent;
    private long marked;
    private long acknowledged;

    /** The position of the mark whose round trip is being measured, and when it was sent. */
    private long timed = NONE;

    private long timedNanos;
    private long minRoundTripNanos = Long.MAX_VALUE;

    /** Whether the window was full since the last measurement. */
    private boolean wasFull;

    boolean isOpen() {
        return sent - acknowledged < windowBytes;
    }

    boolean hasReserve() {
        return sent - acknowledged < windowBytes + RESERVE_BYTES;
    }

    long position() {
        return sent;
    }

    boolean isAcknowledged(long position) {
        return position <= acknowledged;
    }

    void onSent(int bytes) {
        sent += bytes;
        wasFull |= !isOpen();
    }

    boolean hasUnmarked() {
        return sent > marked;
    }

    boolean needsMark() {
        return sent - marked >= windowBytes / MARKS_PER_WINDOW;
    }

    /** Returns the position for a mark that is sent now. */
    long mark(long nowNanos) {
        if (timed == NONE && hasUnmarked()) {
            timed = sent;
            timedNanos = nowNanos;
        }
        marked = sent;
        return marked;
    }

    void onAck(long position, long nowNanos) throws ProtocolException {
        if (position < acknowledged || position > marked) {
            throw new ProtocolException("Position " + position + " was acknowledged; only " + acknowledged + " to "
                    + marked + " are possible.");
        }
        acknowledged = position;
        if (timed != NONE && position >= timed) {
            timed = NONE;
            resize(nowNanos - timedNanos);
        }
    }

    private void resize(long roundTripNanos) {
        minRoundTripNanos = Math.min(minRoundTripNanos, roundTripNanos);
        long delayNanos = roundTripNanos - minRoundTripNanos;
        if (delayNanos > MAX_DELAY_NANOS) {
            windowBytes = Math.max(MIN_BYTES, windowBytes * (minRoundTripNanos + MAX_DELAY_NANOS / 2) / roundTripNanos);
        } else if (wasFull && delayNanos < MAX_DELAY_NANOS / 2) {
            windowBytes = Math.min(MAX_BYTES, 2 * windowBytes);
        }
        wasFull = false;
    }
}
