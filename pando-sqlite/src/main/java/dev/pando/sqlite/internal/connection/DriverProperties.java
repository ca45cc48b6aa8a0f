package dev.pando.sqlite.internal.connection;

import dev.pando.sqlite.internal.changes.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteOpenMode;
import org.sqlite.date.FastDateFormat;

/**
 * Translates the properties of sqlite-jdbc into {@link DatabaseOptions}. A property that changes what SQL does is
 * either honoured or rejected. One that only tunes the driver is ignored, because Pando does that itself. Stateless.
 */
public final class DriverProperties {
    private static final String URL_PREFIX = "jdbc:sqlite:";

    private static final Set<String> TUNING = Set.of(
            "auto_vacuum",
            "automatic_index",
            "busy_timeout",
            "cache",
            "cache_size",
            "cache_spill",
            "default_cache_size",
            "empty_result_callback",
            "fullsync",
            "hexkey_mode",
            "incremental_vacuum",
            "jdbc.explicit_readonly",
            "jdbc.get_generated_keys",
            "journal_mode",
            "journal_size_limit",
            "legacy_file_format",
            "limit_worker_threads",
            "locking_mode",
            "mmap_size",
            "page_size",
            "read_uncommitted",
            "shared_cache",
            "synchronous",
            "temp_store",
            "transaction_mode",
            "user",
            "wal_autocheckpoint");

    /** The switches that must be off, with the remedy. */
    private static final Map<String, String> ALWAYS_OFF = Map.of(
            "case_sensitive_like", "Use GLOB instead of LIKE",
            "count_changes", "Use the result of executeUpdate()",
            "defer_foreign_keys", "It ends with each transaction, so run that PRAGMA in the handler",
            "enable_load_extension", "Declare the functions with Sqlite.function()",
            "full_column_names", "Name the columns with AS",
            "reverse_unordered_selects", "Use ORDER BY",
            "secure_delete", "The log and the checkpoints also hold deleted rows, so encrypt the disk instead");

    private static final Set<String> ON = Set.of("true", "on", "yes", "1");
    private static final Set<String> OFF = Set.of("false", "off", "no", "0");

    private DriverProperties() {}

    /** Returns the parameters of a URL, as the driver reads them. */
    public static Properties ofUrl(String url) {
        String trimmed = url.strip();
        if (!trimmed.regionMatches(true, 0, URL_PREFIX, 0, URL_PREFIX.length())) {
            throw new IllegalArgumentException("The URL must begin with " + URL_PREFIX);
        }
        int query = trimmed.indexOf('?');
        return ofParameters(query < 0 ? "" : trimmed.substring(query + 1));
    }

    /** Like {@link #ofUrl}, for the part after the question mark. */
    public static Properties ofParameters(String parameters) {
        Properties properties = new Properties();
        for (String parameter : parameters.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            if (!parameter.isBlank()) {
                properties.setProperty(lowerCase(parts[0]), parts.length == 1 ? "" : parts[1]);
            }
        }
        return properties;
    }

    /** @throws IllegalArgumentException naming each property that is unknown, invalid or not supported */
    public static DatabaseOptions apply(Properties properties, DatabaseOptions base) {
        Map<String, String> all = new TreeMap<>();
        properties.stringPropertyNames().forEach(name -> all.put(name, properties.getProperty(name)));
        properties.forEach((name, value) -> all.put(name.toString(), value.toString()));
        DatabaseOptions options = base;
        List<String> problems = new ArrayList<>();
        for (Map.Entry<String, String> property : all.entrySet()) {
            try {
                options = apply(property.getKey(), property.getValue().strip(), options);
            } catch (IllegalArgumentException e) {
                problems.add("The property " + property.getKey() + " " + e.getMessage() + ".");
            }
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join(" ", problems));
        }
        return options;
    }

    private static DatabaseOptions apply(String name, String value, DatabaseOptions options) {
        return switch (name) {
            case "date_class" -> options.withDateProperty(name, oneOf(value, "INTEGER", "TEXT", "REAL"));
            case "date_precision" -> options.withDateProperty(name, oneOf(value, "SECONDS", "MILLISECONDS"));
            case "date_string_format" -> options.withDateProperty(name, dateFormat(value));
            case "foreign_keys" -> options.withForeignKeys(isOn(value));
            case "recursive_triggers" -> options.withSetting(Setting.RECURSIVE_TRIGGERS, isOn(value));
            case "legacy_alter_table" -> options.withSetting(Setting.LEGACY_ALTER_TABLE, isOn(value));
            default -> {
                String remedy = remedyFor(name, value);
                if (remedy != null) {
                    throw new IllegalArgumentException("is not supported. " + remedy);
                }
                yield options;
            }
        };
    }

    /** Returns null if a property changes no result. */
    private static @Nullable String remedyFor(String name, String value) {
        if (TUNING.contains(name)) {
            return null;
        }
        if (ALWAYS_OFF.containsKey(name)) {
            return OFF.contains(lowerCase(value)) ? null : ALWAYS_OFF.get(name);
        }
        if (name.startsWith("limit_") || name.equals("max_page_count")) {
            return "All members must have SQLite's own limits";
        }
        return switch (name) {
            case "short_column_names" -> isOn(value) ? null : "Name the columns with AS";
            case "encoding" -> value.matches("(?i)'?utf-?8'?") ? null : "An imported database keeps its encoding";
            case "password" -> value.isEmpty() ? null : "Remove it. To protect the data, encrypt the disk";
            case "mode" -> value.equals("ro") ? "Only queries are read-only" : null;
            case "open_mode" -> isReadOnlyMode(value) ? "Only queries are read-only" : null;
            case "user_version", "application_id" -> "Run that PRAGMA in a migration";
            case "temp_store_directory" -> "Set the environment variable SQLITE_TMPDIR";
            default -> throw new IllegalArgumentException("is unknown. Correct or remove it");
        };
    }

    private static boolean isReadOnlyMode(String flags) {
        if (!flags.matches("\\d{1,9}")) {
            throw new IllegalArgumentException("must be a number, but is '" + flags + "'");
        }
        return (Integer.parseInt(flags) & SQLiteOpenMode.READONLY.flag) != 0;
    }

    private static String oneOf(String value, String... allowed) {
        String upper = value.toUpperCase(Locale.ROOT);
        if (!List.of(allowed).contains(upper)) {
            throw new IllegalArgumentException("must be one of " + List.of(allowed) + ", but is '" + value + "'");
        }
        return upper;
    }

    private static String dateFormat(String pattern) {
        try {
            return FastDateFormat.getInstance(pattern).getPattern();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("is invalid: " + e.getMessage(), e);
        }
    }

    private static boolean isOn(String value) {
        String word = lowerCase(value);
        if (!ON.contains(word) && !OFF.contains(word)) {
            throw new IllegalArgumentException("must be true or false, but is '" + value + "'");
        }
        return ON.contains(word);
    }

    private static String lowerCase(String text) {
        return text.strip().toLowerCase(Locale.ROOT);
    }
}
