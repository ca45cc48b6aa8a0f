package dev.pando.internal.command;

import java.util.concurrent.TimeUnit;

/**
 * Limits how many commands of a service a session has in flight. A command gets its sequence number when it is sent,
 * and the leader appends a session's entries in that order. A lock's renewal therefore waits for the handlers of all
 * commands in flight, but overtakes the commands that this class holds back. Those can also still be rejected without
 * a log entry: see {@link CallShedder}.
 *
 * <p>The limit grows while it holds commands back, up to the number that complete in one period. If commits are slow
 * and handlers are not, commands complete in bursts, and the limit may reach two bursts, so that it keeps doubling.
 * Runs on the sender's event loop.
 */
public final class PacedWindow {
    /** The highest limit of a session that may have a lock, in case its handlers suddenly become slow. */
    public static final int MAX_COMMANDS = 256;

    static final int INITIAL_COMMANDS = 4;
    static final int LOWEST_COMMANDS = 2;
    static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Commands that complete within this time of the first one are a burst. */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private int maxCommands;
    private long periodNanos = PERIOD_NANOS;
    private int limit = INITIAL_COMMANDS;
    private boolean isHoldingBack;

    /** When a command last completed, or the session last became busy. */
    private long progressNanos;

    private long periodStartNanos;
    private long completedInPeriod;
    private long burstStartNanos;
    private long completedInBurst;
    private long largestBurstInPeriod;

    /** The highest limit that the last period justifies. */
    private long justifiedLimit;

    public PacedWindow(int maxCommands) {
        this.maxCommands = maxCommands;
    }

    /** Switches to the limits of a session that may have a lock. */
    public void protectLocks() {
        maxCommands = MAX_COMMANDS;
        periodNanos = PERIOD_NANOS;
        limit = Math.min(limit, maxCommands);
    }

    /** Returns whether another command may be sent while this many appends are in flight. */
    public boolean admits(int inFlight, long nowNanos) {
        boolean isStalled = Math.abs(nowNanos - progressNanos) >= periodNanos; // the clock's origin is arbitrary
        if (isStalled && inFlight == 0) {
            restart(nowNanos);
        }
        isHoldingBack = inFlight >= (isStalled ? Math.min(limit, INITIAL_COMMANDS) : limit);
        return !isHoldingBack;
    }

    /** Returns whether most of the window has just completed at once, so that a larger one will complete more. */
    public boolean isBottleneck() {
        return completedInBurst > 1 && 2 * completedInBurst >= limit && limit < maxCommands;
    }

    /** Makes a period span the time that a command needs even without a queue, as on a slow network. */
    public void allowLatency(long nanos) {
        periodNanos = Math.max(PERIOD_NANOS, 2 * nanos);
    }

    /** Forgets the rate after an idle period. */
    private void restart(long nowNanos) {
        limit = INITIAL_COMMANDS;
        justifiedLimit = 0;
        progressNanos = nowNanos;
        startPeriod(nowNanos);
    }

    /** Counts a command that has left the window. */
    public void completed(long nowNanos) {
        progressNanos = nowNanos;
        if (Math.abs(nowNanos - burstStartNanos) > BURST_NANOS) {
            startBurst(nowNanos);
        }
        completedInPeriod++;
        completedInBurst++;
        largestBurstInPeriod = Math.max(largestBurstInPeriod, completedInBurst);
        long highest = Math.max(justifiedLimit, Math.max(completedInPeriod, 2 * largestBurstInPeriod));
        if (isHoldingBack && limit < Math.min(maxCommands, highest)) {
            limit++;
        }
    }

    /** A period ends only between bursts, so that none is counted in halves. */
    private void startBurst(long nowNanos) {
        long periods = Math.abs(nowNanos - periodStartNanos) / periodNanos;
        if (periods > 0) {
            justifiedLimit = Math.max(completedInPeriod / periods, 2 * largestBurstInPeriod);
            limit = (int) Math.min(limit, Math.max(LOWEST_COMMANDS, justifiedLimit));
            startPeriod(nowNanos);
        }
        burstStartNanos = nowNanos;
        completedInBurst = 0;
    }

    private void startPeriod(long nowNanos) {
        periodStartNanos = nowNanos;
        completedInPeriod = 0;
        largestBurstInPeriod = 0;
    }
}
