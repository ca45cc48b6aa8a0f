package dev.pando.jdbc.internal.connection;

import dev.pando.Consistency;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import java.time.Duration;
import java.util.Map;

/**
 * The options in which the connections of one member may differ.
 *
 * @param sql the properties of sqlite-jdbc, with which the connection starts
 * @param busyTimeout how long a call waits for the write lock, or for the cluster
 * @param statementTimeout how long a statement may run on the writing connection, where it keeps other writers waiting
 * @param consistency how recent the state must be that a transaction without the write lock reads
 * @param properties all of the connection's options by name, as the application has written them
 */
public record ConnectionOptions(
        String url,
        DatabaseOptions sql,
        Duration busyTimeout,
        Duration statementTimeout,
        Consistency consistency,
        OpenMode mode,
        Map<String, String> properties) {
    /** Returns whether a transaction takes the write lock only at its first write. */
    boolean defersLock() {
        return "DEFERRED".equalsIgnoreCase(properties.get("transaction_mode"));
    }
}
