package dev.pando.sqlite.internal.connection;

import dev.pando.sqlite.internal.changes.Setting;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.sqlite.SQLiteConfig;

/**
 * How an application has configured its database. Immutable.
 *
 * @param enforcesForeignKeys whether this release evaluates commands with foreign keys on. Applied changes bring their
 *     own setting
 * @param settings the bits of each {@link Setting} that is on when a handler starts
 * @param dateProperties the properties with which the driver converts dates
 */
public record DatabaseOptions(
        boolean enforcesForeignKeys, int settings, Map<String, String> dateProperties, Extensions extensions) {
    public static final DatabaseOptions DEFAULT = new DatabaseOptions(true, 0, Map.of(), Extensions.NONE);

    public DatabaseOptions withForeignKeys(boolean isOn) {
        return new DatabaseOptions(isOn, settings, dateProperties, extensions);
    }

    DatabaseOptions withSetting(Setting setting, boolean isOn) {
        return new DatabaseOptions(enforcesForeignKeys, setting.switchedIn(settings, isOn), dateProperties, extensions);
    }

    DatabaseOptions withDateProperty(String name, String value) {
        Map<String, String> more = new HashMap<>(dateProperties);
        more.put(name, value);
        return new DatabaseOptions(enforcesForeignKeys, settings, Map.copyOf(more), extensions);
    }

    public DatabaseOptions with(Extensions changed) {
        return new DatabaseOptions(enforcesForeignKeys, settings, dateProperties, changed);
    }

    /** Returns a new configuration of the driver, with the {@link #dateProperties}. */
    public SQLiteConfig newConfig(Map<String, String> others) {
        Properties properties = new Properties();
        properties.putAll(dateProperties);
        properties.putAll(others);
        return new SQLiteConfig(properties);
    }
}
