package dev.pando.client.append;

import dev.pando.internal.loop.EventLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client's session from expiring. It requests a renewal once the session has been inactive for a third of its
 * time to live, which leaves two thirds for retries, and repeats the request until activity is confirmed. The time to
 * live is measured by the log entries' timestamps (replicated time), which advance no faster than roughly the local
 * clock. Runs on the client's event loop.
 */
final class SessionKeepAlive {
    private static final int INTERVALS_BEFORE_RENEWAL = 4;
    private static final int INTERVALS_PER_TTL = 12;

    private final EventLoop loop;
    private final long intervalNanos;
    private final Session session;

    /** When an entry of the session was last confirmed to be in the log. */
    private long lastActivityNanos;

    /** Whether a renewal has been requested since then and is unconfirmed. */
    private boolean isDue;

    /** Runs as long as there is a session. */
    private EventLoop.@Nullable Timer timer;

    /** Called on the loop. */
    interface Session {
        /** @param isRetry whether an earlier renewal request went unconfirmed */
        void renew(boolean isRetry);

        /**
         * Called after a whole time to live without confirmation. The session is abandoned unless appends are in
         * flight.
         */
        void lost();
    }

    SessionKeepAlive(EventLoop loop, long ttlMs, Session session) {
        this.loop = loop;
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(ttlMs) / INTERVALS_PER_TTL;
        this.session = session;
    }

    /** Returns whether a renewal is outstanding, so that a connection is needed. */
    boolean isDue() {
        return isDue;
    }

    void start() {
        stop();
        recordActivity();
        scheduleCheck(INTERVALS_BEFORE_RENEWAL * intervalNanos);
    }

    /** Records that an entry of the session is in the log. */
    void recordActivity() {
        lastActivityNanos = loop.nanoTime();
        isDue = false;
    }

    void stop() {
        isDue = false;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void scheduleCheck(long nanos) {
        timer = loop.schedule(nanos, this::check);
    }

    private void check() {
        long idleNanos = loop.nanoTime() - lastActivityNanos;
        boolean wasDue = isDue;
        if (idleNanos < INTERVALS_BEFORE_RENEWAL * intervalNanos) {
            scheduleCheck(INTERVALS_BEFORE_RENEWAL * intervalNanos - idleNanos);
        } else if (idleNanos < INTERVALS_PER_TTL * intervalNanos) {
            scheduleCheck(intervalNanos);
            isDue = true;
            session.renew(wasDue);
        } else {
            scheduleCheck(intervalNanos);
            session.lost();
        }
    }
}
