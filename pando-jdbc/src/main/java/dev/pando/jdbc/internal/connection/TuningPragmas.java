package dev.pando.jdbc.internal.connection;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what one connection has assigned to the pragmas that only tune SQLite. They have no effect, but
 * applications read them back to check their set-up. One thread uses it at a time.
 */
final class TuningPragmas {
    private static final int MAX_THREADS = 8;

    /** The values of a new connection of sqlite-jdbc. */
    private static final Map<String, Long> DEFAULTS = Map.ofEntries(
            Map.entry("analysis_limit", 0L),
            Map.entry("automatic_index", 1L),
            Map.entry("cache_size", -2_000L),
            Map.entry("cell_size_check", 0L),
            Map.entry("checkpoint_fullfsync", 0L),
            Map.entry("empty_result_callbacks", 0L),
            Map.entry("fullfsync", 0L),
            Map.entry("journal_size_limit", -1L),
            Map.entry("mmap_size", 0L),
            Map.entry("read_uncommitted", 0L),
            Map.entry("synchronous", 2L),
            Map.entry("temp_store", 0L),
            Map.entry("threads", 0L),
            Map.entry("wal_autocheckpoint", 1_000L));

    private final Map<String, Long> assigned = new HashMap<>();

    /** Returns null for any other pragma. */
    @Nullable Long valueOf(String name) {
        return assigned.getOrDefault(name, DEFAULTS.get(name));
    }

    /** Ignores any other pragma. The value must satisfy the {@code PragmaRules}. */
    void assign(String name, String value) {
        Long old = valueOf(name);
        if (old == null) {
            return;
        }
        long number = numberOf(value.toLowerCase(Locale.ROOT).replaceAll("['\"]", ""));
        long stored = switch (name) {
            case "cache_size", "synchronous", "temp_store" -> number;
            case "analysis_limit" -> number < 0 ? old : number;
            case "threads" -> number < 0 ? old : Math.min(number, MAX_THREADS);
            case "journal_size_limit" -> Math.max(number, -1);
            case "mmap_size", "wal_autocheckpoint" -> Math.max(number, 0);
            default -> number == 0 ? 0 : 1;
        };
        assigned.put(name, stored);
    }

    private static long numberOf(String value) {
        return switch (value) {
            case "off", "no", "false", "default" -> 0;
            case "on", "yes", "true", "normal", "file" -> 1;
            case "full", "memory" -> 2;
            case "extra" -> 3;
            default -> value.startsWith("0x") ? Long.decode(value) : Long.parseLong(value);
        };
    }
}
