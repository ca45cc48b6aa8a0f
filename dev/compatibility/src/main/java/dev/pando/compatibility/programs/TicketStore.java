package dev.pando.compatibility.programs;

import dev.pando.service.Handlers;
import dev.pando.service.Service;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/**
 * The data of a {@link TicketService} in one kind of store. It describes each item as a line of the form
 * {@code NAME: VALUE}.
 *
 * @param <W> what a command's handler receives
 * @param <V> what a query's handler receives
 */
interface TicketStore<W, V> {
    /** Returns handlers that have only the code for deadlines. That code counts the expiries of each name. */
    Handlers<W, V> handlers(Service service);

    /** Stores a ticket with random values and the current time, and returns its line. */
    String issue(W tx, String name, String text) throws SQLException;

    void revoke(W tx, String name) throws SQLException;

    void schedule(W tx, Deadline deadline) throws SQLException;

    /** Returns the line that describes the migrations that have run. */
    String schema(W tx) throws SQLException;

    /** Returns the lines of all items, in any order. */
    List<String> dump(V tx) throws SQLException;

    /**
     * A pending deadline.
     *
     * @param number distinguishes the deadlines of one name
     * @param excludedProcess the process that must not expire it, or an empty string
     */
    record Deadline(Instant due, String name, int number, String excludedProcess) {}
}
