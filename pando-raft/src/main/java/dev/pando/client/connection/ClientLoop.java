package dev.pando.client.connection;

import java.util.concurrent.Executor;

/**
 * A client's event loop and clock. It runs tasks one at a time, so state that only those tasks access needs no locks.
 * Production uses a real thread; the simulator uses virtual time.
 */
public interface ClientLoop extends Executor {

    /** Runs the task after those submitted earlier, or drops it if the loop is closed. Thread-safe. */
    @Override
    void execute(Runnable task);

    /** Runs the task after a delay. Must be called on the loop. */
    Timer schedule(long delayNanos, Runnable task);

    /** Returns monotonic time; only differences are meaningful. */
    long nanoTime();

    /** Stops running tasks, without waiting. Thread-safe. */
    void close();

    /** A scheduled task. */
    interface Timer {
        /** Cancels the task unless it has already run. Must be called on the loop. */
        void cancel();
    }
}
