package dev.pando.jdbc.internal.connection;

import java.util.function.BooleanSupplier;

/** The clocks, random numbers and threads of the connections of one member or client. The simulator replaces them. Thread-safe. */
public interface DriverEnvironment {
    /** Returns the time of a monotonic clock that starts near 0. */
    long nowNanos();

    /** Returns the time since the epoch. */
    long dateMs();

    /** Returns an unpredictable number. */
    long randomLong();

    /** Blocks the calling thread until it is unparked or interrupted, or the time has passed. It may return earlier. */
    void park(long nanos);

    void unpark(Thread thread);

    /** May poll a condition for up to some time, so that the calling thread need not park. */
    default void spinUntil(BooleanSupplier condition, long maxNanos) {}

    /** Runs a task on a new thread, which does not keep the JVM alive. */
    void start(String name, Runnable task);

    /** Runs a short task after a delay, on a thread that the application cannot block. */
    void schedule(long delayNanos, Runnable task);

    /**
     * Returns a task that frees an object's resources. Outside the simulator, the task also runs once the object is
     * unreachable, and at most once.
     */
    default Runnable cleanupOf(Object owner, Runnable free) {
        return free;
    }
}
