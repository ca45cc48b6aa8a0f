package dev.pando.sqlite.internal.connection;

import java.util.Arrays;
import org.sqlite.SQLiteJDBCLoader;

/** Rejects a sqlite-jdbc that is too old. Pando's own SQL calls {@code octet_length}, which SQLite 3.43 added. */
public final class SqliteJdbcVersion {
    private static final String OLDEST = "3.43.0.0";

    private SqliteJdbcVersion() {}

    /** @throws IllegalStateException if sqlite-jdbc is too old */
    public static void check() {
        String found = SQLiteJDBCLoader.getVersion();
        boolean isKnown = found.matches("\\d{1,9}(\\.\\d{1,9})+"); // a repackaged jar may have lost its version
        if (isKnown && Arrays.compare(numbersOf(found), numbersOf(OLDEST)) < 0) {
            throw new IllegalStateException("Pando needs sqlite-jdbc " + OLDEST + " or later, but found " + found
                    + ". Upgrade org.xerial:sqlite-jdbc. Under Spring Boot, set the property sqlite-jdbc.version.");
        }
    }

    private static int[] numbersOf(String version) {
        return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }
}
