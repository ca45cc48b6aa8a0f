package dev.pando.internal.service;

/**
 * Application code that a leader runs outside its batches, such as the deliveries of an outbox. It consists of steps
 * that may block, and a later batch records what they have done. Any thread may call the methods other than {@link #run}.
 */
public interface SideTask extends Runnable {
    /** Lets the running step end, and starts no further one. */
    void windDown();

    /** Interrupts the running step, and starts no further one. */
    void cancel();

    /** Returns whether the task has ended, and a batch has its results. */
    boolean isSettled();
}
