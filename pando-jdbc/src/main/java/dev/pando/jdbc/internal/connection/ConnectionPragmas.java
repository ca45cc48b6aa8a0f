package dev.pando.jdbc.internal.connection;

import dev.pando.sqlite.internal.changes.Setting;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.ParsedSql;
import dev.pando.sqlite.internal.jdbc.Rows;
import dev.pando.sqlite.internal.transactional.Recording;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds the pragma values of one JDBC connection. The SQLite connections that run its statements are shared with other
 * JDBC connections, so they cannot keep these values. One thread uses it at a time.
 */
final class ConnectionPragmas {
    private final TuningPragmas tuning = new TuningPragmas();
    private final CallLimits limits;

    private boolean hasForeignKeys;
    private boolean defersForeignKeys;
    private boolean isQueryOnly;

    /** The bits of each {@link Setting} that is on. */
    private int settings;

    ConnectionPragmas(ConnectionOptions options, CallLimits limits) {
        this.limits = limits;
        this.hasForeignKeys = options.sql().enforcesForeignKeys();
        this.settings = options.sql().settings();
        this.isQueryOnly = options.mode() == OpenMode.QUERY_ONLY;
        options.properties().forEach(tuning::assign);
    }

    /** Returns the state in which the connection's next transaction starts. */
    Recording.State stateWith(Backend.Counters counters) {
        return new Recording.State(hasForeignKeys, settings, counters);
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

    void setInTransaction(Setting setting, boolean isOn) {
        if (setting == Setting.DEFER_FOREIGN_KEYS) {
            defersForeignKeys = isOn;
        }
    }

    void onTransactionEnd() {
        defersForeignKeys = false;
    }

    /** Takes the value of an assignment that SQLite never sees. Any other statement has no effect. */
    void assign(ParsedSql pragma) {
        if (pragma.argument().isEmpty()) {
            return;
        }
        if (pragma.pragmaName().equals("busy_timeout")) {
            limits.setBusyTimeout(Duration.ofMillis(Math.max(0, Long.parseLong(pragma.argument()))));
        } else {
            tuning.assign(pragma.pragmaName(), pragma.argument());
        }
    }

    /** Returns what a pragma reports, or an empty value if this class does not hold it. */
    Optional<Rows> report(String name) {
        String column = name.equals("busy_timeout") ? "timeout" : name;
        return Optional.ofNullable(valueOf(name)).map(value -> Rows.ofInteger(column, value));
    }

    private @Nullable Long valueOf(String name) {
        return switch (name) {
            case "busy_timeout" -> Long.valueOf(limits.busyTimeout().toMillis());
            case "defer_foreign_keys" -> numberOf(defersForeignKeys);
            case "foreign_keys" -> numberOf(hasForeignKeys);
            case "legacy_alter_table" -> numberOf(Setting.LEGACY_ALTER_TABLE.isOnIn(settings));
            case "query_only" -> numberOf(isQueryOnly);
            case "recursive_triggers" -> numberOf(Setting.RECURSIVE_TRIGGERS.isOnIn(settings));
            default -> tuning.valueOf(name);
        };
    }

    private static Long numberOf(boolean isOn) {
        return isOn ? 1L : 0L;
    }
}
