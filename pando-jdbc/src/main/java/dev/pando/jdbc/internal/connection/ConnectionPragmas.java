package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.transactional.Recording;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Holds the pragma values of one JDBC connection. The SQLite connections that run its statements are shared with other
 * JDBC connections, so they cannot keep these values. One thread uses it at a time.
 */
final class ConnectionPragmas {
    private static final List<Setting> OWN_SETTINGS = List.of(Setting.RECURSIVE_TRIGGERS, Setting.LEGACY_ALTER_TABLE);

    private final CallLimits limits;

    private boolean hasForeignKeys;
    private boolean isQueryOnly;

    /** The bits of each {@link Setting} that is on. */
    private int settings;

    ConnectionPragmas(ConnectionOptions options, CallLimits limits) {
        this.limits = limits;
        this.hasForeignKeys = options.sql().enforcesForeignKeys();
        this.settings = options.sql().settings();
        this.isQueryOnly = options.mode() == OpenMode.QUERY_ONLY;
    }

    /** Returns the state in which the connection's next transaction starts. */
    Recording.State stateWith(long lastRowId, long changedRows) {
        return new Recording.State(hasForeignKeys, settings, lastRowId, changedRows);
    }

    boolean isQueryOnly() {
        return isQueryOnly;
    }

    void setQueryOnly(boolean isOn) {
        isQueryOnly = isOn;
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
        if (report.reportsPragma("BUSY_TIMEOUT")) {
            return Optional.of(runBusyTimeout(report.argument()));
        }
        if (report.reportsPragma("FOREIGN_KEYS")) {
            return Optional.of(rowOf("FOREIGN_KEYS", hasForeignKeys));
        }
        return OWN_SETTINGS.stream()
                .filter(setting -> report.reportsPragma(setting.name()))
                .findFirst()
                .map(setting -> rowOf(setting.name(), setting.isOnIn(settings)));
    }

    /** @param assignedMs empty if the pragma only reads */
    private Rows runBusyTimeout(String assignedMs) {
        if (!assignedMs.isEmpty()) {
            limits.setBusyTimeout(Duration.ofMillis(Math.max(0, Long.parseLong(assignedMs))));
        }
        return Rows.ofInteger("timeout", limits.busyTimeout().toMillis());
    }

    private static Rows rowOf(String pragma, boolean isOn) {
        return Rows.ofInteger(pragma.toLowerCase(Locale.ROOT), isOn ? 1 : 0);
    }
}
