package dev.pando.recipes.thread;

/** The clock and scheduler of a {@code Candidacy}, a lock's acquisition or a blocking take. */
public interface LeaseTimer {
    /** Returns monotonic time. It advances during a process pause, but may stop while the host is suspended. */
    long nanoTime();

    /**
     * Secures the threads that the timer needs until {@link #end}. Call it once, before requesting anything.
     *
     * @throws dev.pando.NotDoneException if the threads cannot be started
     */
    default void begin() {}

    /**
     * Runs a task after a delay, unless the timer has ended. The task may call the application, and so may block. A
     * timer runs one such task at a time, as if it had a thread of its own: the <em>timer thread</em>.
     */
    void after(long delayNanos, Runnable task);

    /** Like {@link #after}, for a task that neither blocks nor calls the application. No blocked task delays it. */
    default void promptlyAfter(long delayNanos, Runnable task) {
        after(delayNanos, task);
    }

    /**
     * Runs a task that logs a message, even if the timer ends. An outage makes all locks log at once, and a logger may
     * block. The tasks of all timers therefore run one at a time, instead of each taking a thread.
     */
    default void log(Runnable task) {
        task.run();
    }

    /** Ends the timer. Scheduled tasks no longer run. */
    void end();
}
