package dev.pando.jdbc.internal.member;

import dev.pando.Consistency;
import dev.pando.jdbc.internal.connection.ConnectionOptions;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.DriverProperties;
import dev.pando.sqlite.internal.connection.Extensions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;

/**
 * A parsed URL, together with the properties that came with it. Immutable.
 *
 * @param member the options of the member, by name. All URLs of one directory must have the same ones
 * @param database has the properties for dates, in which all URLs of one directory must agree too
 */
public record DriverUrl(
        Path directory, Map<String, String> member, DatabaseOptions database, ConnectionOptions connection) {
    public static final String PREFIX = "jdbc:pando:";

    /** The form that the metadata reports. jOOQ has no extension point, and chooses its dialect by this word. */
    private static final String LONG_PREFIX = PREFIX + "sqlite:";

    private static final String BUSY_TIMEOUT = "busy_timeout";
    private static final String STATEMENT_TIMEOUT = "statement-timeout";

    private static final String CONSISTENCY = "consistency";

    /** Longer than a lease and an election together, unlike sqlite-jdbc's default. */
    private static final String DEFAULT_BUSY_TIMEOUT_MS = "30000";

    /** Returns the options with which the handlers of declared commands run. */
    public DatabaseOptions forHandlers() {
        return new DatabaseOptions(
                connection.hasForeignKeys(), connection.settings(), database.dateProperties(), database.extensions());
    }

    /** @throws IllegalArgumentException naming an option that is unknown or invalid */
    public static DriverUrl parse(String url, Properties given) {
        if (!url.startsWith(PREFIX)) {
            throw new IllegalArgumentException("The URL must begin with " + PREFIX);
        }
        String rest = url.substring(url.startsWith(LONG_PREFIX) ? LONG_PREFIX.length() : PREFIX.length());
        String[] parts = rest.split("\\?", 2);
        if (parts[0].isBlank() || parts[0].matches("(:memory:|:resource:|file:|//).*")) {
            throw new IllegalArgumentException(
                    "The URL must name the member's data directory, as in " + PREFIX + "./data.");
        }
        if (parts[0].matches(".*[;&][\\w-]+=.*")) {
            throw new IllegalArgumentException("Options must follow the directory after a question mark, as in "
                    + PREFIX + "./data?lease=5s&consistency=local.");
        }
        Properties all = DriverProperties.ofParameters(parts.length == 1 ? "" : parts[1]);
        given.stringPropertyNames().forEach(name -> all.put(name, given.getProperty(name))); // includes the defaults
        given.forEach((name, value) -> all.put(name.toString(), value.toString()));
        Map<String, String> member = new TreeMap<>();
        for (String name : MemberOptions.NAMES) {
            Object value = all.remove(name);
            if (value != null) {
                member.put(name, value.toString().strip());
            }
        }
        Object statementTimeout = Objects.requireNonNullElse(all.remove(STATEMENT_TIMEOUT), "30s");
        Object consistency = Objects.requireNonNullElse(all.remove(CONSISTENCY), "linearizable");
        Duration busyTimeout =
                MemberOptions.durationOf(BUSY_TIMEOUT, all.getProperty(BUSY_TIMEOUT, DEFAULT_BUSY_TIMEOUT_MS));
        DatabaseOptions plain = DatabaseOptions.DEFAULT.withForeignKeys(false); // as in sqlite-jdbc
        DatabaseOptions chosen = DriverProperties.apply(all, plain);
        ConnectionOptions connection = new ConnectionOptions(
                LONG_PREFIX + rest,
                chosen.enforcesForeignKeys(),
                chosen.settings(),
                busyTimeout,
                MemberOptions.durationOf(STATEMENT_TIMEOUT, statementTimeout.toString()),
                consistencyOf(consistency.toString()));
        DatabaseOptions database = new DatabaseOptions(false, 0, chosen.dateProperties(), Extensions.NONE);
        return new DriverUrl(
                Path.of(parts[0].strip()).toAbsolutePath().normalize(), Map.copyOf(member), database, connection);
    }

    private static Consistency consistencyOf(String value) {
        try {
            return Consistency.valueOf(value.strip().toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "The option " + CONSISTENCY + " must be linearizable, lease or local, but is '" + value + "'.", e);
        }
    }
}
