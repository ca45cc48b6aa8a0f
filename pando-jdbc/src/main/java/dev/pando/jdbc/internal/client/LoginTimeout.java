package dev.pando.jdbc.internal.client;

import java.sql.DriverManager;
import java.time.Duration;

/** How long a client may take to connect. */
public final class LoginTimeout {
    /** The seconds that a data source allows while it connects. With 0, those of {@link DriverManager} apply. */
    public static final ScopedValue<Integer> OF_DATA_SOURCE = ScopedValue.newInstance();

    private LoginTimeout() {}

    /** Returns zero for no limit. */
    static Duration current() {
        int own = OF_DATA_SOURCE.orElse(0);
        return Duration.ofSeconds(own > 0 ? own : Math.max(0, DriverManager.getLoginTimeout()));
    }
}
