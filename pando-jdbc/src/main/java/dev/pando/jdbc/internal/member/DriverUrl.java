package dev.pando.jdbc.internal.member;

import dev.pando.Consistency;
import dev.pando.jdbc.internal.connection.ConnectionOptions;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.DriverProperties;
import dev.pando.sqlite.internal.connection.UrlParameters;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed URL, together with the properties that came with it. Immutable.
 *
 * @param member the options of the member, by name. All URLs of one directory must have the same ones
 */
public record DriverUrl(Path directory, Map<String, String> member, ConnectionOptions connection) {
    public static final String PREFIX = "jdbc:pando:";

    private static final String BUSY_TIMEOUT = "busy_timeout";
    private static final String STATEMENT_TIMEOUT = "statement-timeout";

    private static final String CONSISTENCY = "consistency";

    /** Longer than a lease and an election together, unlike sqlite-jdbc's default. */
    private static final String DEFAULT_BUSY_TIMEOUT_MS = "30000";

    private static final String MEMBER_OPTION = "(?:" + String.join("|", MemberOptions.NAMES) + ")";

    /** Finds an option that has become a part of the directory's name. */
    private static final Pattern MISPLACED_OPTION =
            Pattern.compile("[;&,:#\\s][\\w.-]+=|/" + MEMBER_OPTION + "=|[;&]" + MEMBER_OPTION + "\\s*(?=[;&]|$)");

    /** Spring leaves a placeholder in a URL if it has no value for it. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]*}");

    /** Returns the options of the store, and of the handlers of declared commands. */
    public DatabaseOptions database() {
        return connection.sql();
    }

    /** Returns whether another URL of the same directory can share this one's member. */
    boolean sharesMemberWith(DriverUrl other) {
        return member.equals(other.member)
                && database().dates().equals(other.database().dates());
    }

    /** @throws IllegalArgumentException naming an option that is unknown or invalid */
    public static DriverUrl parse(String url, Properties given) {
        RequiredLibraries.check();
        String rest = withoutPrefix(url);
        Path directory = directoryOf(rest.split("\\?", 2)[0].strip());
        Map<String, String> options = UrlParameters.of(rest);
        UrlParameters.addAll(given, options);
        options.forEach(DriverUrl::requireUnit);

        Map<String, String> member = removeMemberOptions(options);
        return new DriverUrl(directory, member, connectionOptionsOf(UrlPrefixes.REPORTED + rest, options));
    }

    private static String withoutPrefix(String url) {
        String prefix = UrlPrefixes.prefixOf(url)
                .orElseThrow(() -> new IllegalArgumentException("The URL must begin with " + PREFIX));
        Matcher placeholder = PLACEHOLDER.matcher(url);
        if (placeholder.find()) {
            throw new IllegalArgumentException(
                    "The URL has the placeholder " + placeholder.group() + ", which was not replaced. Define it.");
        }
        return url.substring(prefix.length());
    }

    private static ConnectionOptions connectionOptionsOf(String url, Map<String, String> options) {
        return new ConnectionOptions(
                url,
                sqliteOptionsOf(options),
                busyTimeoutOf(options.getOrDefault(BUSY_TIMEOUT, DEFAULT_BUSY_TIMEOUT_MS)),
                options.containsKey(STATEMENT_TIMEOUT)
                        ? MemberOptions.durationOf(STATEMENT_TIMEOUT, options.get(STATEMENT_TIMEOUT))
                        : ChronoUnit.FOREVER.getDuration(),
                consistencyOf(options.getOrDefault(CONSISTENCY, "linearizable")));
    }

    /** Any option that is not the driver's own must be a property of sqlite-jdbc. */
    private static DatabaseOptions sqliteOptionsOf(Map<String, String> options) {
        Map<String, String> properties = new TreeMap<>(options);
        properties.keySet().removeAll(Set.of(BUSY_TIMEOUT, STATEMENT_TIMEOUT, CONSISTENCY));
        DatabaseOptions defaults = DatabaseOptions.DEFAULT.withForeignKeys(false); // as in sqlite-jdbc
        return DriverProperties.apply(properties, defaults);
    }

    /** A mistake here would start an empty database in another directory. */
    private static Path directoryOf(String path) {
        if (path.isEmpty() || path.matches("(:memory:|:resource:|file:|//).*")) {
            throw new IllegalArgumentException(
                    "The URL must name the member's data directory, as in " + PREFIX + "./data.");
        }
        if (path.startsWith("~/")) {
            throw new IllegalArgumentException(
                    "The URL's directory " + path + " begins with ~, which only a shell expands. Write its full path.");
        }
        Matcher option = MISPLACED_OPTION.matcher(path);
        if (option.find()) {
            throw new IllegalArgumentException("The URL's directory contains '" + option.group() + "'. Options must"
                    + " follow the directory after a question mark, as in " + PREFIX
                    + "./data?lease=5s&consistency=local.");
        }
        return Path.of(path).toAbsolutePath().normalize();
    }

    /** A time that was meant in seconds must not pass as milliseconds. */
    private static void requireUnit(String name, String value) {
        boolean isTime = name.equals("lease") || name.endsWith("-timeout");
        if (isTime && value.matches("0*[1-9]\\d*")) {
            throw new IllegalArgumentException(
                    "The option " + name + " needs a unit, as in " + value + "ms or " + value + "s.");
        }
    }

    private static Map<String, String> removeMemberOptions(Map<String, String> all) {
        Map<String, String> member = new TreeMap<>();
        for (String name : MemberOptions.NAMES) {
            String value = all.remove(name);
            if (value == null) {
                continue;
            }
            if (value.isEmpty()) { // an unset variable must not turn on found or insecure
                throw new IllegalArgumentException("The option " + name + " is empty. Give it a value, or remove it.");
            }
            member.put(name, value);
        }
        return Map.copyOf(member);
    }

    /** As in sqlite-jdbc, a plain number counts milliseconds. */
    private static Duration busyTimeoutOf(String value) {
        return value.matches("\\d{1,10}")
                ? Duration.ofMillis(Long.parseLong(value))
                : MemberOptions.durationOf(BUSY_TIMEOUT, value);
    }

    private static Consistency consistencyOf(String value) {
        try {
            return Consistency.valueOf(value.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "The option " + CONSISTENCY + " must be linearizable, lease or local, but is '" + value + "'.", e);
        }
    }
}
