package dev.pando.sqlite.internal.connection;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.sqlite.SQLiteJDBCLoader;

/** Loads SQLite's native library, and explains a failure, which the driver reports as a missing file. Thread-safe. */
public final class NativeLibrary {
    private static final String PROPERTY = "org.sqlite.tmpdir";

    private NativeLibrary() {}

    /** @throws UncheckedIOException if the library cannot be loaded */
    public static void require() {
        try {
            SQLiteJDBCLoader.initialize();
        } catch (Exception e) {
            String directory = System.getProperty(PROPERTY, System.getProperty("java.io.tmpdir"));
            throw new UncheckedIOException(
                    "SQLite cannot load its native library from " + directory + ". That directory must be writable,"
                            + " and must not be mounted noexec. To choose another, set the system property " + PROPERTY
                            + ". The error was: " + e.getMessage(),
                    new IOException(e));
        }
    }
}
