package dev.pando.jdbc.internal.member;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.service.values.JacksonVersion;
import dev.pando.sqlite.internal.connection.SqliteJdbcVersion;
import java.util.List;

/**
 * Checks the libraries whose versions the application's build selects. The check must precede the driver's other
 * classes, whose initializers would fail with a linkage error. Thread-safe.
 */
final class RequiredLibraries {
    private static volatile boolean havePassed;

    private RequiredLibraries() {}

    /** @throws IllegalStateException if a library is missing or too old */
    static void check() {
        if (havePassed) {
            return;
        }
        checkSqliteJdbc();
        checkJackson();
        havePassed = true;
    }

    private static void checkSqliteJdbc() {
        try {
            SqliteJdbcVersion.check();
        } catch (LinkageError e) {
            throw new IllegalStateException(
                    "Pando cannot load sqlite-jdbc. Add org.xerial:sqlite-jdbc. The error was: " + e, e);
        }
    }

    private static void checkJackson() {
        try {
            JacksonVersion.check();
            Object _ = new ObjectMapper().valueToTree(List.of()); // links Jackson's three jars with each other
        } catch (LinkageError e) {
            throw new IllegalStateException(
                    "Pando cannot load Jackson 2. Add jackson-databind, with the jackson-core and jackson-annotations"
                            + " of the same release. The error was: " + e,
                    e);
        }
    }
}
