package dev.pando.cli.logging;

import java.util.Locale;

/** The values of {@code --log-format}. */
enum LogFormat {
    TEXT,
    JSON;

    /** The timestamp of both formats: ISO 8601, with milliseconds and the offset from UTC. */
    static final String TIMESTAMP = "uuuu-MM-dd'T'HH:mm:ss.SSSXXX";

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
