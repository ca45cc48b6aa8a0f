package dev.pando.internal.loop;

/**
 * Limits how often a message about a lasting condition is logged: at once, then after 1, 2, 4 minutes and so on, up to
 * an hour. This shows that the condition persists without flooding the logger. Runs on the member's event loop.
 */
public final class LogThrottle {
    private static final long FIRST_INTERVAL_NANOS = 60_000_000_000L;
    private static final long MAX_INTERVAL_NANOS = 60 * FIRST_INTERVAL_NANOS;

    private final EventLoop loop;
    private long intervalNanos;
    private long loggedNanos;

    public LogThrottle(EventLoop loop) {
        this.loop = loop;
    }

    /** Whether to log now. A true result counts as having logged. */
    public boolean isDue() {
        long now = loop.nanoTime();
        if (intervalNanos != 0 && now - loggedNanos < intervalNanos) {
            return false;
        }
        loggedNanos = now;
        intervalNanos = intervalNanos == 0 ? FIRST_INTERVAL_NANOS : Math.min(MAX_INTERVAL_NANOS, 2 * intervalNanos);
        return true;
    }

    /** Starts over because the condition ended or changed: the next occurrence is logged at once. */
    public void reset() {
        intervalNanos = 0;
    }
}
