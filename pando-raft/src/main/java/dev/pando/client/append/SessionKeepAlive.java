package dev.pando.client.append;

import dev.pando.client.connection.ClientLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a session from expiring. It requests a renewal once the session has been inactive for a third of its time to
 * live, and repeats the request until activity is confirmed. The time to live is in replicated time, which runs no
 * faster than roughly the local clock, so two thirds remain for retries. Runs on the client's event loop.
 */
final class SessionKeepAlive {
    private static final int PAUSES_BEFORE_DUE = 4;
    private static final int PAUSES_OF_A_LIFE = 12;

    private final ClientLoop loop;
    private final long pauseNanos;
    private final Session session;

    /** When an entry of the session was last confirmed to be in the log. */
    private long heardNanos;

    /** Whether a renewal has been requested since then and is unconfirmed. */
    private boolean isDue;

    /** Runs as long as there is a session. */
    private ClientLoop.@Nullable Timer timer;

    /** The session to keep alive. Called on the loop. */
    interface Session {
        /** @param isRepeated whether an earlier renewal request went unconfirmed */
        void renew(boolean isRepeated);

        /**
         * Called after a whole time to live without confirmation. The session is abandoned unless appends are in
         * flight.
         */
        void lost();
    }

    SessionKeepAlive(ClientLoop loop, long ttlMs, Session session) {
        this.loop = loop;
        this.pauseNanos = TimeUnit.MILLISECONDS.toNanos(ttlMs) / PAUSES_OF_A_LIFE;
        this.session = session;
    }

    /** Returns whether a renewal is outstanding, so that a connection is needed. */
    boolean isDue() {
        return isDue;
    }

    /** Starts tracking a newly opened session. */
    void begin() {
        end();
        heard();
        ringAfter(PAUSES_BEFORE_DUE * pauseNanos);
    }

    /** Records that an entry of the session is in the log. */
    void heard() {
        heardNanos = loop.nanoTime();
        isDue = false;
    }

    /** Stops tracking the session. */
    void end() {
        isDue = false;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void ringAfter(long nanos) {
        timer = loop.schedule(nanos, this::ring);
    }

    private void ring() {
        long silentNanos = loop.nanoTime() - heardNanos;
        boolean wasDue = isDue;
        if (silentNanos < PAUSES_BEFORE_DUE * pauseNanos) {
            ringAfter(PAUSES_BEFORE_DUE * pauseNanos - silentNanos);
        } else if (silentNanos < PAUSES_OF_A_LIFE * pauseNanos) {
            ringAfter(pauseNanos);
            isDue = true;
            session.renew(wasDue);
        } else {
            ringAfter(pauseNanos);
            session.lost();
        }
    }
}
