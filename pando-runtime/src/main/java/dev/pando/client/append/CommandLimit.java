package dev.pando.client.append;

import java.util.concurrent.TimeUnit;

/**
 * Limits a client's commands in flight, so that their results fit into the members' result cache. Result sizes are not
 * known in advance, so a burst starts with few commands, and each result admits two more, like TCP's slow start. Runs
 * on the client's event loop.
 */
final class CommandLimit {
    private static final int INITIAL_COMMANDS = 16;

    /** After this long without a result, earlier results no longer predict the next ones. */
    private static final long RESTART_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Members cache this many bytes of results per session. */
    private static final int MAX_RESULT_BYTES = 1 << 20;

    /** The overhead that members count for each cached result. */
    private static final int RESULT_OVERHEAD_BYTES = 128;

    private long commands = INITIAL_COMMANDS;

    /** An estimate of the result size: a decaying maximum. */
    private long resultBytes;

    private long lastResultNanos;

    /** Returns whether another command may be sent while so many appends are in flight. */
    boolean admits(int inFlight) {
        return inFlight < commands && inFlight * (resultBytes + RESULT_OVERHEAD_BYTES) < MAX_RESULT_BYTES;
    }

    void received(int bytes, long nowNanos) {
        commands += 2;
        resultBytes = Math.max(bytes, resultBytes - resultBytes / 64);
        lastResultNanos = nowNanos;
    }

    /** Records the end of an idle period. */
    void becameBusy(long nowNanos) {
        if (nowNanos - lastResultNanos >= RESTART_AFTER_NANOS) {
            commands = INITIAL_COMMANDS;
        }
    }
}
