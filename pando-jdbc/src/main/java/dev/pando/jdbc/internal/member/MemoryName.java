package dev.pando.jdbc.internal.member;

import static dev.pando.jdbc.internal.member.DriverUrl.PREFIX;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.sqlite.internal.sql.SettingRule;
import java.net.URLDecoder;
import java.util.Map;
import java.util.Optional;
import org.sqlite.SQLiteOpenMode;

/**
 * Identifies a throwaway database. Two URLs share one exactly if SQLite would share it in memory. Immutable.
 *
 * @param key equal for the URLs that share a database; empty if each connection has its own
 */
record MemoryName(String key) implements DriverUrl.Location {
    static final String SHARED_EXAMPLE = PREFIX + "file:test?mode=memory&cache=shared";

    static final String USAGE = "For a throwaway database, write " + PREFIX + ":memory:, or " + SHARED_EXAMPLE
            + " if connections are to share it.";

    private static final MemoryName PRIVATE = new MemoryName("");
    private static final String MEMORY = ":memory:";

    boolean isShared() {
        return !equals(PRIVATE);
    }

    /**
     * Returns empty unless the URL is that of a database in memory.
     *
     * @param path the text between the prefix and the question mark
     * @param parameters those of the URL, which alone reach SQLite
     * @param options the parameters together with the connection's properties
     */
    static Optional<MemoryName> parse(String path, Map<String, String> parameters, Map<String, String> options) {
        boolean hasMemoryMode = "memory".equalsIgnoreCase(parameters.get("mode"));
        boolean hasMemoryVfs = "memdb".equals(parameters.get("vfs"));
        if (!path.startsWith("file:")) {
            return parsePlain(path, hasMemoryMode, parameters);
        }
        String name = nameIn(path);
        if (!name.equals(MEMORY) && !hasMemoryMode && !hasMemoryVfs) {
            return Optional.empty();
        }
        boolean isShared = sharesCache(parameters, options) || (hasMemoryVfs && name.startsWith("/"));
        if (!isShared || name.isEmpty()) {
            return Optional.of(PRIVATE);
        }
        return Optional.of(new MemoryName((hasMemoryVfs ? "memdb " : "cache ") + name));
    }

    /** Without {@code file:}, sqlite-jdbc takes SQLite's parameters for a part of the name, and creates that file. */
    private static Optional<MemoryName> parsePlain(String path, boolean hasMemoryMode, Map<String, String> parameters) {
        if (path.equals(MEMORY) && "shared".equalsIgnoreCase(parameters.get("cache"))) {
            throw new IllegalArgumentException("The parameter cache=shared needs file: before :memory:. Write " + PREFIX
                    + "file::memory:?cache=shared.");
        }
        if (path.equals(MEMORY)) {
            return Optional.of(PRIVATE);
        }
        if (hasMemoryMode) {
            throw new IllegalArgumentException("The property mode is not supported after a directory. " + USAGE);
        }
        return Optional.empty();
    }

    private static String nameIn(String uri) {
        String encoded = uri.replaceFirst("^file:(//(localhost)?(?=/))?", "");
        try {
            return URLDecoder.decode(encoded.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException e) {
            return encoded; // SQLite accepts a lone percent sign
        }
    }

    private static boolean sharesCache(Map<String, String> parameters, Map<String, String> options) {
        String cache = parameters.get("cache");
        if (cache != null) {
            return cache.equalsIgnoreCase("shared");
        }
        String flags = options.getOrDefault("open_mode", "");
        boolean hasFlag = flags.matches("\\d{1,9}") && (Integer.parseInt(flags) & SQLiteOpenMode.SHAREDCACHE.flag) != 0;
        return hasFlag || SettingRule.isOn(options.getOrDefault("shared_cache", "false"));
    }

    /** Removes the options that {@link #parse} has used, and that a directory does not accept. */
    static void removeOwn(Map<String, String> options) {
        options.remove("vfs", "memdb");
        if ("memory".equalsIgnoreCase(options.get("mode"))) {
            options.remove("mode");
        }
    }
}
