package dev.pando.internal;

/**
 * When to say again what goes on for long: a minute after it was said first, then after two more, four, and so on, up to an hour.
 * So a log tells that it is still so, and is not filled with it. Owned by the node's loop.
 */
public final class LogThrottle {
    private static final long FIRST_PAUSE_NANOS = 60_000_000_000L;
    private static final long LONGEST_PAUSE_NANOS = 60 * FIRST_PAUSE_NANOS;

    private final EventLoop node;
    private long pauseNanos;
    private long saidNanos;

    public LogThrottle(EventLoop node) {
        this.node = node;
    }

    /** Whether it is to be said now; whoever asks does so. */
    public boolean isDue() {
        long now = node.nanoTime();
        if (pauseNanos != 0 && now - saidNanos < pauseNanos) {
            return false;
        }
        saidNanos = now;
        pauseNanos = pauseNanos == 0 ? FIRST_PAUSE_NANOS : Math.min(LONGEST_PAUSE_NANOS, 2 * pauseNanos);
        return true;
    }

    /** It is over, or something else: the next one is said at once. */
    public void reset() {
        pauseNanos = 0;
    }
}
