package dev.pando.sqlite.internal.connection;

import dev.pando.sqlite.internal.changes.DateSettings;
import dev.pando.sqlite.internal.changes.Setting;
import java.util.Map;
import java.util.Properties;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteOpenMode;

/**
 * How an application has configured its database. Immutable.
 *
 * @param enforcesForeignKeys whether this member, as the leader, runs commands with foreign keys on. A member that
 *     applies replicated changes uses the setting recorded in them
 * @param settings the bits of each {@link Setting} that is on when a handler starts
 * @param enforcesReadOnly whether a connection rejects writes after {@code setReadOnly(true)}
 */
public record DatabaseOptions(
        boolean enforcesForeignKeys,
        int settings,
        boolean enforcesReadOnly,
        DateSettings dates,
        Extensions extensions) {
    public static final DatabaseOptions DEFAULT =
            new DatabaseOptions(true, 0, false, DateSettings.DEFAULT, Extensions.NONE);

    public DatabaseOptions withForeignKeys(boolean isOn) {
        return new DatabaseOptions(isOn, settings, enforcesReadOnly, dates, extensions);
    }

    DatabaseOptions withSetting(Setting setting, boolean isOn) {
        int switched = setting.switchedIn(settings, isOn);
        return new DatabaseOptions(enforcesForeignKeys, switched, enforcesReadOnly, dates, extensions);
    }

    DatabaseOptions withEnforcedReadOnly(boolean isOn) {
        return new DatabaseOptions(enforcesForeignKeys, settings, isOn, dates, extensions);
    }

    public DatabaseOptions with(DateSettings changed) {
        return new DatabaseOptions(enforcesForeignKeys, settings, enforcesReadOnly, changed, extensions);
    }

    public DatabaseOptions with(Extensions changed) {
        return new DatabaseOptions(enforcesForeignKeys, settings, enforcesReadOnly, dates, changed);
    }

    /** Returns a new configuration of sqlite-jdbc, with the {@link #dates} and the given properties. */
    public SQLiteConfig newConfig(Map<String, String> others) {
        Properties properties = new Properties();
        properties.putAll(dates.properties());
        properties.putAll(others);
        SQLiteConfig config = new SQLiteConfig(properties);
        config.setOpenMode(SQLiteOpenMode.NOMUTEX); // sqlite-jdbc already synchronizes each call on its connection
        return config;
    }
}
