package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.transactional.Recording;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The pragmas that belong to one connection of the driver. Snapshots and the writing connection are shared, so they
 * cannot hold them. One thread uses it at a time.
 */
final class ConnectionPragmas {
    private static final Pattern READ = Pattern.compile(
            "(?i)PRAGMA\\s+(?:\\w+\\.)?(foreign_keys|recursive_triggers|legacy_alter_table|busy_timeout)\\s*;?");

    private final CallLimits limits;

    private boolean hasForeignKeys;

    /** The bits of each {@link Setting} that is on. */
    private int settings;

    ConnectionPragmas(ConnectionOptions options, CallLimits limits) {
        this.limits = limits;
        this.hasForeignKeys = options.sql().enforcesForeignKeys();
        this.settings = options.sql().settings();
    }

    /** Returns the state in which the connection's next transaction starts. */
    Recording.State stateWith(long lastRowId, long changedRows) {
        return new Recording.State(hasForeignKeys, settings, lastRowId, changedRows);
    }

    void setForeignKeys(boolean isOn) {
        hasForeignKeys = isOn;
    }

    void set(Setting setting, boolean isOn) {
        if (setting != Setting.DEFER_FOREIGN_KEYS) { // that one ends with its transaction
            settings = setting.switchedIn(settings, isOn);
        }
    }

    /** Runs a {@link ParsedSql.Kind#REPORT} if it concerns one of these pragmas, and returns its result. */
    Optional<Rows> run(ParsedSql report) {
        Matcher pragma = READ.matcher(report.text());
        if (!pragma.matches()) {
            return Optional.empty();
        }
        String name = pragma.group(1).toLowerCase(Locale.ROOT);
        if (!name.equals("busy_timeout")) {
            return Optional.of(Rows.ofInteger(name, isOn(name) ? 1 : 0));
        }
        if (!report.argument().isEmpty()) {
            limits.setBusyTimeout(Duration.ofMillis(Math.max(0, Long.parseLong(report.argument()))));
        }
        return Optional.of(Rows.ofInteger("timeout", limits.busyTimeout().toMillis()));
    }

    private boolean isOn(String pragma) {
        return pragma.equals("foreign_keys")
                ? hasForeignKeys
                : Setting.valueOf(pragma.toUpperCase(Locale.ROOT)).isOnIn(settings);
    }
}
