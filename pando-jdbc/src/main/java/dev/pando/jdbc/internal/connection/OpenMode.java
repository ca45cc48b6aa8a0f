package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.sql.SettingRule;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.sqlite.SQLiteOpenMode;

/** What a connection may do to its database, as sqlite-jdbc's properties state it. From most to least permissive. */
public enum OpenMode {
    /** It writes, and creates a database that does not exist. No other mode does that. */
    CREATE,
    READ_WRITE,
    /** It starts with {@code PRAGMA query_only} on, which it may turn off. */
    QUERY_ONLY,
    READ_ONLY;

    private static final int ACCESS_FLAGS =
            SQLiteOpenMode.READONLY.flag | SQLiteOpenMode.READWRITE.flag | SQLiteOpenMode.CREATE.flag;

    /**
     * Returns the least permissive mode that some properties state. Replaces their values by the defaults, so that the
     * rules for a member's properties judge only what remains.
     */
    public static OpenMode takeFrom(Map<String, String> properties) {
        return Collections.max(List.of(takeFlags(properties), takeUriMode(properties), takeQueryOnly(properties)));
    }

    private static OpenMode takeFlags(Map<String, String> properties) {
        String value = properties.getOrDefault("open_mode", "");
        int flags = value.matches("\\d{1,9}") ? Integer.parseInt(value) : 0;
        int access = flags & ACCESS_FLAGS;
        if (access != SQLiteOpenMode.READONLY.flag && access != SQLiteOpenMode.READWRITE.flag) {
            return CREATE;
        }
        int ordinary = (flags & ~ACCESS_FLAGS) | SQLiteOpenMode.READWRITE.flag | SQLiteOpenMode.CREATE.flag;
        properties.put("open_mode", Integer.toString(ordinary));
        return access == SQLiteOpenMode.READONLY.flag ? READ_ONLY : READ_WRITE;
    }

    private static OpenMode takeUriMode(Map<String, String> properties) {
        String value = properties.getOrDefault("mode", "");
        if (!value.matches("(?i)ro|rw")) {
            return CREATE;
        }
        properties.remove("mode");
        return value.equalsIgnoreCase("ro") ? READ_ONLY : READ_WRITE;
    }

    private static OpenMode takeQueryOnly(Map<String, String> properties) {
        String value = properties.getOrDefault("query_only", "false");
        if (SettingRule.onOrOff().objectionTo(value).isPresent()) {
            return CREATE;
        }
        properties.remove("query_only");
        return SettingRule.isOn(value) ? QUERY_ONLY : CREATE;
    }
}
