package dev.pando.sqlite.internal.connection;

import dev.pando.sqlite.internal.changes.DateSettings;
import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.sql.PragmaRules;
import dev.pando.sqlite.internal.sql.SettingRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import org.sqlite.SQLiteOpenMode;
import org.sqlite.date.FastDateFormat;

/**
 * Translates the properties of sqlite-jdbc into {@link DatabaseOptions}. Those that are pragmas follow the {@link
 * PragmaRules}. Stateless.
 */
public final class DriverProperties {
    private static final String EXPLICIT_READ_ONLY = "jdbc.explicit_readonly";
    private static final String ONLY_READ_WRITE = "Remove it. A member creates its database on disk, and writes to it";

    private static final int READ_WRITE_CREATE = SQLiteOpenMode.READWRITE.flag | SQLiteOpenMode.CREATE.flag;
    private static final int TUNING_FLAGS = SQLiteOpenMode.OPEN_URI.flag
            | SQLiteOpenMode.NOMUTEX.flag
            | SQLiteOpenMode.FULLMUTEX.flag
            | SQLiteOpenMode.SHAREDCACHE.flag
            | SQLiteOpenMode.PRIVATECACHE.flag;

    private DriverProperties() {}

    /** @throws IllegalArgumentException naming each property that is unknown, invalid or not supported */
    public static DatabaseOptions apply(Map<String, String> properties, DatabaseOptions base) {
        List<String> problems = new ArrayList<>();
        properties.forEach((name, value) -> ruleOf(name)
                .objectionTo(value)
                .ifPresent(objection -> problems.add("The property " + name + " " + objection + ".")));
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join(" ", problems));
        }
        DatabaseOptions options = base.with(datesOf(properties, base.dates()));
        for (Map.Entry<String, String> property : properties.entrySet()) {
            options = withSwitch(property.getKey(), SettingRule.isOn(unquoted(property.getValue())), options);
        }
        return options;
    }

    private static SettingRule ruleOf(String name) {
        return switch (name) {
            case DateSettings.CLASS -> SettingRule.oneOf("INTEGER", "TEXT", "REAL");
            case DateSettings.PRECISION -> SettingRule.oneOf("SECONDS", "MILLISECONDS");
            case DateSettings.PATTERN -> DriverProperties::objectionToDatePattern;
            case DateSettings.REVISION -> SettingRule.matching("\\d{1,9}", "a whole number");
            case EXPLICIT_READ_ONLY, "empty_result_callback", "fullsync", "jdbc.get_generated_keys", "shared_cache" ->
                SettingRule.onOrOff();
            case "cache" -> SettingRule.oneOf("shared", "private");
            case "defer_foreign_keys" ->
                SettingRule.fixedAt(false, "It ends with each transaction, so run that PRAGMA in the transaction");
            case "enable_load_extension" ->
                SettingRule.fixedAt(false, "Declare the functions with Sqlite.function() or PandoDriver.function()");
            case "hexkey_mode" -> SettingRule.oneOf("NONE", "SSE", "SQLCIPHER");
            case "limit_worker_threads" -> SettingRule.integer();
            case "mode" -> SettingRule.oneOf("ro", "rw", "rwc", "memory").only("rwc", ONLY_READ_WRITE);
            case "open_mode" -> DriverProperties::objectionToOpenMode;
            case "password" ->
                value -> value.isEmpty()
                        ? Optional.empty()
                        : SettingRule.unsupported(PragmaRules.NO_ENCRYPTION).objectionTo(value);
            case "query_only" -> SettingRule.fixedAt(false, "Run that PRAGMA on the connection");
            case "transaction_mode" -> SettingRule.oneOf("DEFERRED", "IMMEDIATE", "EXCLUSIVE");
            case "user" -> SettingRule.anyValue();
            default ->
                name.startsWith("limit_")
                        ? SettingRule.unsupported(PragmaRules.SAME_LIMITS)
                        : value -> PragmaRules.of(name).objectionTo(unquoted(value));
        };
    }

    private static DatabaseOptions withSwitch(String name, boolean isOn, DatabaseOptions options) {
        return switch (name) {
            case "foreign_keys" -> options.withForeignKeys(isOn);
            case "recursive_triggers" -> options.withSetting(Setting.RECURSIVE_TRIGGERS, isOn);
            case "legacy_alter_table" -> options.withSetting(Setting.LEGACY_ALTER_TABLE, isOn);
            case EXPLICIT_READ_ONLY -> options.withEnforcedReadOnly(isOn);
            default -> options;
        };
    }

    private static DateSettings datesOf(Map<String, String> properties, DateSettings base) {
        String dateClass =
                properties.getOrDefault(DateSettings.CLASS, base.dateClass()).toUpperCase(Locale.ROOT);
        return new DateSettings(
                dateClass,
                properties
                        .getOrDefault(DateSettings.PRECISION, base.precision())
                        .toUpperCase(Locale.ROOT),
                properties.getOrDefault(DateSettings.PATTERN, base.pattern()),
                dateClass.equals("TEXT") ? TimeZone.getDefault().getID() : "",
                Integer.parseInt(properties.getOrDefault(DateSettings.REVISION, Integer.toString(base.revision()))));
    }

    /** Removes the quotes around a value. They are valid because sqlite-jdbc puts a pragma's value into SQL. */
    static String unquoted(String value) {
        return value.replaceFirst("^(['\"])(.*)\\1$", "$2");
    }

    private static Optional<String> objectionToOpenMode(String flags) {
        if (!flags.matches("\\d{1,9}")) {
            return Optional.of("must be a number, but is '" + flags + "'");
        }
        boolean isOrdinary = (Integer.parseInt(flags) & ~TUNING_FLAGS) == READ_WRITE_CREATE;
        return isOrdinary
                ? Optional.empty()
                : SettingRule.unsupported(ONLY_READ_WRITE).objectionTo(flags);
    }

    private static Optional<String> objectionToDatePattern(String pattern) {
        if (pattern.isEmpty()) {
            return Optional.of("is empty");
        }
        try {
            FastDateFormat unused = FastDateFormat.getInstance(pattern);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of("is invalid: " + e.getMessage());
        }
    }
}
