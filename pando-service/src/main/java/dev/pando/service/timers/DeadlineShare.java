package dev.pando.service.timers;

import java.util.concurrent.TimeUnit;

/**
 * Shares the leader's time between a service's overdue deadlines and its commands. Deadlines run in a series, a
 * <i>turn</i>, until their <i>balance</i> of time is used up. The balance grows by the time between turns, so while
 * both have work, each gets about half of the time. Runs on the state machine thread.
 */
public final class DeadlineShare {
    /** How long deadlines may run in a row, unless a command has just taken longer. */
    public static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** The factor by which background work is charged. Its runs omit the time to append and apply its writes. */
    private static final int BACKGROUND_PRICE = 32;

    private final boolean isBackground;

    private boolean hasSeenCommand;

    private long balanceNanos = TURN_NANOS;

    /** How much of the balance each nanosecond of the current turn costs. */
    private int price = 1;

    /** The time up to which the balance is settled. */
    private long settledNanos;

    /** When the latest command began. Valid only if {@link #hasSeenCommand}. */
    private long commandStartNanos;

    private boolean isInCommand;

    /** The duration of the last command, until the next turn. */
    private long commandNanos;

    /** @param isBackground whether no caller waits for the deadlines, so that they yield to commands */
    public DeadlineShare(boolean isBackground) {
        this.isBackground = isBackground;
    }

    public void commandStarts(long nowNanos) {
        hasSeenCommand = true;
        isInCommand = true;
        commandStartNanos = nowNanos;
    }

    public void commandEnds(long nowNanos) {
        if (isInCommand) {
            isInCommand = false;
            commandNanos = nowNanos - commandStartNanos;
        }
    }

    /** Begins a turn of the deadlines. Without waiting commands, they get a whole one whatever they have used. */
    public void beginTurn(long nowNanos, boolean areCommandsWaiting) {
        commandEnds(nowNanos);
        long limitNanos = Math.max(TURN_NANOS, commandNanos);
        long elapsedNanos = Math.abs(nowNanos - settledNanos); // the clock's origin is arbitrary
        balanceNanos = Math.min(limitNanos, balanceNanos + Math.min(elapsedNanos, Long.MAX_VALUE / 2));
        boolean hasCallers = areCommandsWaiting || expectsCommands(nowNanos);
        price = isBackground && hasCallers ? BACKGROUND_PRICE : 1;
        if (!hasCallers) {
            balanceNanos = Math.max(balanceNanos, TURN_NANOS);
        }
        settledNanos = nowNanos;
        commandNanos = 0;
    }

    /** Returns whether background work waits for callers whose last commands are still being committed. */
    boolean expectsCommands(long nowNanos) {
        return isBackground && hasSeenCommand && nowNanos - commandStartNanos < TURN_NANOS;
    }

    /** Charges the deadlines for the time since the turn began, or since the last call. */
    public void charge(long nowNanos) {
        balanceNanos -= (nowNanos - settledNanos) * price;
        settledNanos = nowNanos;
    }

    public boolean mayRun() {
        return balanceNanos > 0;
    }

    /** Returns for how long the deadlines have overdrawn their balance. */
    long debtMs() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(-balanceNanos));
    }
}
