package dev.pando.cli.logging;

import java.util.Locale;

/** The values of {@code --log-level}, from the quietest to the most detailed. */
enum LogLevel {
    OFF,
    ERROR,
    WARN,
    INFO,
    DEBUG,
    TRACE;

    LogLevel atLeast(LogLevel other) {
        return compareTo(other) < 0 ? other : this;
    }

    LogLevel atMost(LogLevel other) {
        return compareTo(other) > 0 ? other : this;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
