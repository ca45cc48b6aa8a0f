package dev.pando.jdbc.internal.transaction;

/**
 * The JDBC call on whose behalf a transaction waits. A timeout that is not set is {@link #NEVER}.
 *
 * @param thread identifies the application's thread, which may be in a client's process
 * @param waiter the thread of this process that makes the call
 * @param busyNanos the connection's {@code busy_timeout}
 * @param queryEndNanos when the statement's query timeout passes
 * @param networkNanos the connection's network timeout
 */
public record Caller(Object thread, Object waiter, long busyNanos, long queryEndNanos, long networkNanos) {
    /** A time that never comes. Several times of this size can be added without an overflow. */
    public static final long NEVER = 1L << 60;

    /** The application's request to end a call early. */
    public enum Stop {
        NONE,
        INTERRUPTED,
        /** The application has cancelled the statement, or has aborted the connection. */
        CANCELLED
    }
}
