package dev.pando.internal.service;

/**
 * Application code that a leader runs beside its batches of commands, such as an outbox's deliveries. Its steps may
 * block, and a later batch records their results in the log. Any thread may call the methods other than {@link #run}.
 */
public interface SideTask extends Runnable {
    /** Lets the running step end, and starts no further one. */
    void windDown();

    /** Interrupts the running step, and starts no further one. */
    void cancel();

    /** Returns whether the task has ended, and a batch has its results. */
    boolean isSettled();
}
