package dev.pando;

import dev.pando.internal.call.QueryCancellation;

/**
 * Tells a running query that its result is no longer needed, because its caller has gone or its state machine is being
 * closed. The query may then return or throw anything. Unlike an interrupt, this signal closes no file. Thread-safe.
 *
 * <pre>{@code
 * try (Statement statement = connection.createStatement()) {
 *     Cancellation.current().onCancel(statement::cancel);
 *     ResultSet rows = statement.executeQuery(sql);
 *     ...
 * }
 * }</pre>
 *
 * <p>A caller has gone once it times out, is interrupted, disconnects, or cancels the future of {@code readAsync} (not
 * one derived from it). A read that has not started by then never runs. Some drivers, such as SQLite's, cancel
 * everything on the statement's connection, so give each concurrent read its own connection.
 *
 * @see StateMachine#mayInterruptQueries
 * @apiNote Application API.
 */
public interface Cancellation {

    /**
     * Returns the signal of the query that the calling thread is running: in {@link StateMachine#query},
     * {@link Queryable#read} or {@link ConcurrentQueryable.Read#run}. Anywhere else, as in a command or a unit test, it
     * returns a signal that is never cancelled.
     */
    static Cancellation current() {
        return QueryCancellation.current();
    }

    boolean isCancelled();

    /**
     * Adds an action that stops the query's work. Once the query is cancelled, Pando runs the action on another thread,
     * and repeats it every 100 ms until the query returns. An action therefore also stops work that begins later, such
     * as a JDBC statement that was not executing yet. It never runs after the query has returned.
     *
     * @param action must not block. Whatever it throws is ignored
     */
    void onCancel(Action action);

    /** Stops a query's work, as {@code java.sql.Statement.cancel} does. */
    @FunctionalInterface
    interface Action {
        void run() throws Exception;
    }
}
