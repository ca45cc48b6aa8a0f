package dev.pando.jdbc.internal.connection;

import static dev.pando.jdbc.internal.transaction.Caller.NEVER;

import dev.pando.jdbc.internal.transaction.Caller;
import dev.pando.jdbc.internal.transaction.Caller.Stop;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the timeouts, cancellation and abort that can end a connection's running JDBC call. Each wait and each
 * running statement checks them. One thread makes a call at a time, and any thread may cancel or abort it.
 */
public final class CallLimits {
    private final DriverEnvironment environment;

    private volatile Duration busyTimeout;
    /** 0 means no timeout. */
    private int networkTimeoutMs;
    /** The running call's query timeout; 0 if it has none. */
    private int queryTimeoutSeconds;

    private long queryEndNanos = NEVER;

    /** Identifies the statement of the running or the latest call; null before the first. */
    private volatile @Nullable Object running;
    /** The statement whose latest run the application has cancelled; null if there is none. */
    private volatile @Nullable Object cancelled;
    /** Why the connection has closed itself, or was aborted; null while it is usable. */
    private volatile @Nullable SQLException closedBy;
    /** Null unless the running call waits. */
    private volatile @Nullable Thread waiter;

    /** Identifies the client's thread that makes the running call; null on a connection of this process. */
    private @Nullable Object clientThread;
    /** Whether that thread was interrupted during the running call. */
    private volatile boolean isClientInterrupted;

    /** The longest text or blob that a statement may handle; 0 for SQLite's own limit. */
    private int maxValueBytes;

    private Runnable onProgress = () -> {};

    /** Checks once whether the event that a thread waits for has happened. */
    public interface Poll {
        /** Returns for how long the thread may sleep, or 0 if the wait is over. */
        long run(Stop stop) throws SQLException;
    }

    public CallLimits(DriverEnvironment environment, Duration busyTimeout) {
        this.environment = environment;
        this.busyTimeout = busyTimeout;
    }

    static long nanosOf(Duration duration) {
        return Math.min(NEVER, TimeUnit.NANOSECONDS.convert(duration));
    }

    public Duration busyTimeout() {
        return busyTimeout;
    }

    public void setBusyTimeout(Duration timeout) {
        busyTimeout = timeout;
    }

    public int networkTimeoutMs() {
        return networkTimeoutMs;
    }

    public void setNetworkTimeoutMs(int timeoutMs) {
        networkTimeoutMs = timeoutMs;
    }

    int maxValueBytes() {
        return maxValueBytes;
    }

    public void limitValues(int maxBytes) {
        maxValueBytes = maxBytes;
    }

    /** Sets a task that runs often during a query on a snapshot, on that query's thread. It must not block. */
    public void onProgress(Runnable task) {
        onProgress = task;
    }

    void noteProgress() {
        onProgress.run();
    }

    // The running call

    /** Called after {@link #beginCall} in a client's session. */
    public void callFrom(Object thread) {
        clientThread = thread;
        isClientInterrupted = false;
    }

    /** Identifies the application's thread that makes the running call. */
    Object callingThread() {
        return clientThread != null ? clientThread : Thread.currentThread();
    }

    /** @param continuesStatement whether the call reads a result, to which an earlier cancellation still applies */
    void beginCall(Object statement, boolean continuesStatement) {
        queryTimeoutSeconds = 0;
        queryEndNanos = NEVER;
        if (!continuesStatement && statement.equals(cancelled)) {
            cancelled = null;
        }
        running = statement;
    }

    private boolean isCancelled() {
        Object statement = cancelled;
        return statement != null && statement.equals(running);
    }

    public int queryTimeoutSeconds() {
        return queryTimeoutSeconds;
    }

    /** @param seconds 0 for no limit */
    public void limitCall(int seconds) {
        queryTimeoutSeconds = seconds;
        queryEndNanos = seconds == 0 ? NEVER : environment.nowNanos() + TimeUnit.SECONDS.toNanos(seconds);
    }

    Caller caller() {
        long networkNanos = networkTimeoutMs == 0 ? NEVER : TimeUnit.MILLISECONDS.toNanos(networkTimeoutMs);
        return new Caller(callingThread(), Thread.currentThread(), nanosOf(busyTimeout), queryEndNanos, networkNanos);
    }

    /** Returns the error with which the call must end now, or null. As on SQLite, an interrupt stops no statement. */
    public @Nullable SQLException stopError() {
        if (closedBy != null || isCancelled()) {
            return cancellation();
        }
        boolean hasTimedOut = queryEndNanos != NEVER && environment.nowNanos() >= queryEndNanos;
        return hasTimedOut ? Errors.queryTimeout(queryTimeoutSeconds) : null;
    }

    public void requireNotStopped() throws SQLException {
        SQLException error = stopError();
        if (error != null) {
            throw error;
        }
    }

    /** Like {@link #requireNotStopped}, for a call that has been waiting for its member. */
    void requireMayWait(long waitedNanos) throws SQLException {
        requireNotStopped();
        if (networkTimeoutMs != 0 && waitedNanos >= TimeUnit.MILLISECONDS.toNanos(networkTimeoutMs)) {
            throw closeForNetworkTimeout();
        }
    }

    /** Closes the connection, as JDBC demands after a network timeout, and returns the error for the running call. */
    public SQLException closeForNetworkTimeout() {
        SQLException error = Errors.networkTimeout(networkTimeoutMs);
        closeFor(error);
        return error;
    }

    public SQLException cancellation() {
        SQLException cause = closedBy;
        return cause != null ? Errors.closed(cause) : Errors.cancelled();
    }

    /** Blocks until a wait is over. An interrupt is passed to the poll, and the thread keeps its interrupt status. */
    public void await(Poll poll) throws SQLException {
        boolean wasInterrupted = false;
        waiter = Thread.currentThread();
        try {
            while (true) {
                wasInterrupted |= Thread.interrupted();
                long nanos = poll.run(stopAfter(wasInterrupted));
                if (nanos == 0) {
                    return;
                }
                environment.park(nanos);
            }
        } finally {
            waiter = null;
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private Stop stopAfter(boolean wasInterrupted) {
        if (closedBy != null || isCancelled()) {
            return Stop.CANCELLED;
        }
        return wasInterrupted || isClientInterrupted ? Stop.INTERRUPTED : Stop.NONE;
    }

    // Any thread

    /** Cancels the statement only if it made the latest call. A late cancel must not hit a pool's next borrower. */
    void cancel(Object statement) {
        if (statement.equals(running)) {
            cancelled = statement;
            wake();
        }
    }

    /** Treats the running call as if its thread had been interrupted. */
    public void interrupt() {
        isClientInterrupted = true;
        wake();
    }

    /** Ends the running call and all later ones. The JDBC layer then closes the connection. */
    public void closeFor(SQLException cause) {
        if (closedBy == null) {
            closedBy = cause;
        }
        wake();
    }

    public @Nullable SQLException closedBy() {
        return closedBy;
    }

    /** Makes a waiting call poll again. */
    public void wake() {
        Thread waiting = waiter;
        if (waiting != null) {
            environment.unpark(waiting);
        }
    }
}
