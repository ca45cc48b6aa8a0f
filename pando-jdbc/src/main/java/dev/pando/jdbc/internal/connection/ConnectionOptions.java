package dev.pando.jdbc.internal.connection;

import dev.pando.Consistency;
import dev.pando.internal.argument.DurationSyntax;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.DriverProperties;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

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
    public static final String BUSY_TIMEOUT = "busy_timeout";
    public static final String STATEMENT_TIMEOUT = "statement-timeout";

    private static final String CONSISTENCY = "consistency";

    /** Longer than a lease and an election together, unlike sqlite-jdbc's default. */
    private static final String DEFAULT_BUSY_TIMEOUT_MS = "30000";

    /**
     * Reads a connection's options. Any that is not the driver's own must be a property of sqlite-jdbc.
     *
     * @param defaults has the properties of sqlite-jdbc that the options omit
     * @throws IllegalArgumentException naming an option that is unknown or invalid
     */
    public static ConnectionOptions parse(String url, Map<String, String> given, DatabaseOptions defaults) {
        Map<String, String> options = new TreeMap<>(given);
        OpenMode mode = OpenMode.takeFrom(options);
        Map<String, String> ofSqlite = new TreeMap<>(options);
        ofSqlite.keySet().removeAll(Set.of(BUSY_TIMEOUT, STATEMENT_TIMEOUT, CONSISTENCY));
        return new ConnectionOptions(
                url,
                DriverProperties.apply(ofSqlite, defaults),
                busyTimeoutOf(options.getOrDefault(BUSY_TIMEOUT, DEFAULT_BUSY_TIMEOUT_MS)),
                options.containsKey(STATEMENT_TIMEOUT)
                        ? durationOf(STATEMENT_TIMEOUT, options.get(STATEMENT_TIMEOUT))
                        : ChronoUnit.FOREVER.getDuration(),
                consistencyOf(options.getOrDefault(CONSISTENCY, "linearizable")),
                mode,
                Map.copyOf(options));
    }

    /** As in sqlite-jdbc, a plain number counts milliseconds. */
    public static Duration busyTimeoutOf(String value) {
        return value.matches("\\d{1,10}") ? Duration.ofMillis(Long.parseLong(value)) : durationOf(BUSY_TIMEOUT, value);
    }

    public static Duration durationOf(String name, String value) {
        try {
            return DurationSyntax.parse(value);
        } catch (IllegalArgumentException e) {
            throw invalid(name, e);
        }
    }

    public static IllegalArgumentException invalid(String name, RuntimeException cause) {
        return new IllegalArgumentException("The option " + name + " is invalid. " + cause.getMessage(), cause);
    }

    private static Consistency consistencyOf(String value) {
        try {
            return Consistency.valueOf(value.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "The option " + CONSISTENCY + " must be linearizable, lease or local, but is '" + value + "'.", e);
        }
    }

    public ConnectionOptions withMode(OpenMode other) {
        return new ConnectionOptions(url, sql, busyTimeout, statementTimeout, consistency, other, properties);
    }

    /** Returns whether a transaction takes the write lock only at its first write. */
    boolean defersLock() {
        return "DEFERRED".equalsIgnoreCase(properties.get("transaction_mode"));
    }
}
