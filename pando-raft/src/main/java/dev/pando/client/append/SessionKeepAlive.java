package dev.pando.client.append;

import dev.pando.internal.EventLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a session from expiring. It requests a renewal once the session has been inactive for a third of its time to
 * live, and repeats the request until activity is confirmed. The time to live is in replicated time, which runs no
 * faster than roughly the local clock, so two thirds remain for retries. Runs on the client's event loop.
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

    /** The session to keep alive. Called on the loop. */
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

    /** Starts tracking a newly opened session. */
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

    /** Stops tracking the session. */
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
