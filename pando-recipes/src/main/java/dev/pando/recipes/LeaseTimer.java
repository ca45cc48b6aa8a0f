package dev.pando.recipes;

/** The clock and single-threaded scheduler of a {@link Candidacy}, a lock's acquisition or a blocking take. */
interface LeaseTimer {
    /** Returns monotonic time. It advances during a process pause, but may stop while the host is suspended. */
    long nanoTime();

    /** Runs a task on the timer thread after a delay, unless the timer has ended. */
    void after(long delayNanos, Runnable task);

    /** Ends the timer. Scheduled tasks no longer run. */
    void end();
}
