package dev.pando.internal.command;

import java.util.concurrent.TimeUnit;

/**
 * Limits how many commands of a transactional service a session has in flight. A command gets its sequence number when
 * it is sent, and the leader appends a session's entries in that order. A lock's renewal therefore waits for the
 * handlers of all commands in flight, but overtakes the commands that this class holds back. Those can
 * also still be rejected without a log entry: see {@link CallShedder}.
 *
 * <p>The limit grows while it holds commands back. After each period, it falls to the number of commands that completed
 * in that period. The commands in flight therefore take about one period. Runs on the sender's event loop.
 */
public final class PacedWindow {
    static final int MIN_COMMANDS = 4;

    /** The highest limit of a session that may have a lock, in case its handlers suddenly become slow. */
    public static final int MAX_COMMANDS = 256;

    static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private int maxCommands;
    private int limit = MIN_COMMANDS;
    private boolean isHoldingBack;
    private long periodStartNanos;
    private long completedInPeriod;

    public PacedWindow(int maxCommands) {
        this.maxCommands = maxCommands;
    }

    public void lowerMaximum(int commands) {
        maxCommands = Math.min(maxCommands, commands);
        limit = Math.min(limit, maxCommands);
    }

    /** Returns whether another command may be sent while this many appends are in flight. Also updates the limit. */
    public boolean admits(int inFlight, long nowNanos) {
        long elapsedNanos = Math.abs(nowNanos - periodStartNanos); // the clock's origin is arbitrary
        if (elapsedNanos >= PERIOD_NANOS) {
            long completedPerPeriod = completedInPeriod / (elapsedNanos / PERIOD_NANOS);
            int lowest = isHoldingBack && inFlight > 0 ? 1 : MIN_COMMANDS; // one handler may take longer than a period
            limit = (int) Math.max(lowest, Math.min(limit, completedPerPeriod));
            periodStartNanos = nowNanos;
            completedInPeriod = 0;
        }
        isHoldingBack = inFlight >= limit;
        return !isHoldingBack;
    }

    /** Counts an append that has left the window. */
    public void completed() {
        completedInPeriod++;
        if (isHoldingBack) {
            limit = Math.min(maxCommands, limit + 1);
        }
    }
}
