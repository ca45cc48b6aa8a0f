package dev.pando.jdbc.internal.member;

import dev.pando.RaftOptions;
import dev.pando.jdbc.internal.connection.ConnectionOptions;
import dev.pando.jdbc.internal.connection.OpenMode;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.connection.UrlParameters;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A parsed URL, together with the properties that came with it. Immutable.
 *
 * @param member the options of the member, by name. All URLs of one directory must have the same ones
 */
public record DriverUrl(Location location, Map<String, String> member, ConnectionOptions connection) {
    public static final String PREFIX = "jdbc:pando:";

    /** Spring leaves a placeholder in a URL if it has no value for it. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]*}");

    /** A client ignores a password, which must not appear in the metadata either. */
    private static final Pattern PASSWORD = Pattern.compile("(?i)(?<=[?&])password=[^&]*");

    /** Where a URL's database is. */
    public sealed interface Location permits Directory, MemoryName, RemoteDatabase {}

    private record Directory(Path path) implements Location {}

    /** As in sqlite-jdbc, foreign keys are off. A constant would load that library before {@link #parse} checks it. */
    static DatabaseOptions defaults() {
        return DatabaseOptions.DEFAULT.withForeignKeys(false);
    }

    /** @throws IllegalStateException if the URL is that of a throwaway database or of a client */
    public Path directory() {
        if (location instanceof Directory(Path path)) {
            return path;
        }
        throw new IllegalStateException("The URL names no directory.");
    }

    /** Returns a URL with the same options for a member in this directory. */
    DriverUrl in(Path directory) {
        return new DriverUrl(new Directory(directory), member, connection);
    }

    /** Returns the options of the store, and of the handlers of declared commands. */
    public DatabaseOptions database() {
        return connection.sql();
    }

    /**
     * Returns the names of the options that keep another URL of the same database from sharing this one's member.
     *
     * @param base has the values of the member's options that a URL omits
     */
    List<String> differencesFrom(DriverUrl other, RaftOptions base) {
        List<String> names = new ArrayList<>(MemberSettings.differences(member, other.member, base));
        if (!database().dates().equals(other.database().dates())) {
            names.add("date_class or another date setting");
        }
        return names;
    }

    /** Returns whether a connection may start a member without data. Some options name data that exists elsewhere. */
    boolean mayStartWithoutData() {
        return connection.mode() == OpenMode.CREATE
                || Stream.of("peers", "join", "import", "restore", "restore-to").anyMatch(member::containsKey);
    }

    /** @throws IllegalArgumentException naming an option that is unknown or invalid */
    public static DriverUrl parse(String url, Properties given) {
        RequiredLibraries.check();
        String rest = withoutPrefix(url);
        String path = rest.split("\\?", 2)[0].strip();
        Map<String, String> parameters = UrlParameters.of(rest, DriverUrl::valueOf);
        Map<String, String> options = new TreeMap<>(parameters);
        UrlParameters.addAll(given, options, DriverUrl::valueOf);
        if (path.startsWith(RemoteDatabase.MARK)) {
            options.forEach(DriverUrl::requireUnit);
            RemoteDatabase remote = RemoteDatabase.takeFrom(path, options);
            String reported = UrlPrefixes.REPORTED + PASSWORD.matcher(rest).replaceAll("");
            return new DriverUrl(remote, Map.of(), ConnectionOptions.parse(reported, options, defaults()));
        }
        Optional<MemoryName> memory = MemoryName.parse(path, parameters, options);
        Location location = memory.isPresent() ? memory.get() : new Directory(UrlDirectory.parse(path));
        options.forEach(DriverUrl::requireUnit);

        Map<String, String> member = removeMemberOptions(options);
        if (memory.isPresent()) {
            MemoryName.removeOwn(options);
            ThrowawayDatabase.requireSupported(member.keySet());
        }
        return new DriverUrl(
                location, member, ConnectionOptions.parse(UrlPrefixes.REPORTED + rest, options, defaults()));
    }

    /** Returns an object that is equal for all spellings of an option's value. */
    private static Object valueOf(String name, String text) {
        return switch (name) {
            case ConnectionOptions.BUSY_TIMEOUT -> ConnectionOptions.busyTimeoutOf(text);
            case ConnectionOptions.STATEMENT_TIMEOUT -> ConnectionOptions.durationOf(name, text);
            default ->
                MemberOptions.NAMES.contains(name)
                        ? MemberSettings.valueOf(name, text)
                        : UrlParameters.valueOf(name, text);
        };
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

    /** A time that was meant in seconds must not pass as milliseconds. */
    private static void requireUnit(String name, String value) {
        boolean isTime = name.equals("lease") || name.endsWith("-timeout") || name.startsWith("archive-");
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
}
