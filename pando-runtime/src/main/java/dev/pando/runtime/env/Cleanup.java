package dev.pando.runtime.env;

import dev.pando.internal.Failures;
import dev.pando.storage.directory.DataDirectory;
import java.io.Closeable;
import java.io.IOException;
import org.slf4j.event.Level;

/** Closes resources and only logs a failure, so that it cannot hide an earlier exception or result. Stateless. */
public final class Cleanup {
    private Cleanup() {}

    /** Closes a file whose content is not relied on. The message has one {@code {}}, for the failure. */
    public static void close(Closeable file, MemberLogger log, String message) {
        try {
            file.close();
        } catch (IOException e) {
            log.info(message, e.toString());
        }
    }

    public static void closeDirectory(DataDirectory directory, MemberLogger log) {
        try {
            directory.close();
        } catch (Throwable e) {
            log.log(Level.WARN, Failures.contained(e), "The data directory {} could not be closed.", directory.path());
        }
    }

    /** Runs one step of a shutdown. A step that fails must not keep the later ones from releasing their resources. */
    public static void attempt(Runnable step, MemberLogger log) {
        try {
            step.run();
        } catch (Throwable e) {
            log.log(Level.WARN, Failures.contained(e), "A step of the member's shutdown failed.");
        }
    }

    /** Closes a transport or its listener. A failing custom transport must not keep the data directory locked. */
    public static void closeTransport(Runnable close, MemberLogger log) {
        try {
            close.run();
        } catch (Throwable e) {
            log.log(Level.WARN, Failures.contained(e), "The transport could not be closed cleanly.");
        }
    }
}
