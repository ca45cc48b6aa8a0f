package dev.pando.internal.service;

import dev.pando.NotDoneException;
import dev.pando.Status.Failure;
import java.util.Map;
import java.util.random.RandomGenerator;

/** What the leader provides to an {@link Evaluator} for one batch. Used on the state machine loop. */
public interface Evaluation {
    /** The timeout of code that may run for any time. */
    long NO_TIMEOUT = Long.MAX_VALUE;

    /**
     * The leader's state when it formed the batch.
     *
     * @param timeMs the replicated time
     * @param activeVersion the state machine's version in the catalog
     * @param agreedVersion the version that all members run, up to which migrations are due
     * @param maxEffectBytes the size limit of one effect
     */
    record Basis(long term, long timeMs, int activeVersion, int agreedVersion, int maxEffectBytes) {}

    Basis basis();

    /** Returns the protocol level of the last applied configuration. No later batch has a lower one. */
    int protocolLevel();

    /**
     * Returns the attendance from when the batch was formed. After this call, a change of the attendance makes another
     * batch due. An evaluation outside a cluster has no members.
     */
    default Attendance watchAttendance() {
        return new Attendance(Map.of());
    }

    /** Returns the leader's time since the epoch. */
    long dateMs();

    RandomGenerator random();

    /** Returns monotonic time. */
    long nanoTime();

    /** Returns whether commands wait for this batch, for any state machine. */
    boolean hasCommands();

    /**
     * Starts the thread's {@linkplain AbandonableRun#current current run}, and ends the previous one. At the timeout,
     * the thread is interrupted. If it does not return then, {@link Evaluator#onAbandoned} follows on another thread.
     */
    void startCall(long timeoutNanos);

    /** @throws NotDoneException if the caller of the command that is being evaluated has stopped waiting */
    default void requireCaller() {}

    /** Returns whether the current call has timed out, or the batch will not be appended. */
    boolean isCancelled();

    /** Adds the effect of a migration or a deadline. It precedes the effect of any command that is being evaluated. */
    void addEffect(byte[] effect);

    /** Logs a handler's error with its stack trace, at a bounded rate for each summary. The summaries must be few. */
    void logError(String summary, Throwable cause);

    /** Logs a failure, and shows it in the status until it is cleared or this member's leadership ends. */
    void reportFailure(Failure.Kind kind, String summary, Throwable cause);

    void clearFailure(Failure.Kind kind);

    /**
     * Runs a task on another thread, until it ends or this member's leadership does. A simulation runs it at once.
     *
     * @return false if the task was not started, because the leadership is ending
     */
    default boolean runAside(SideTask task) {
        task.run();
        return true;
    }
}
