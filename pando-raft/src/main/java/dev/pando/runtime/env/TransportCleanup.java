package dev.pando.runtime.env;

import org.slf4j.event.Level;

/** Closes a transport or its listener while a member shuts down. Stateless. */
public final class TransportCleanup {
    private TransportCleanup() {}

    /** Logs a failure instead of throwing it, so that a custom transport cannot keep the data directory locked. */
    public static void run(Runnable close, MemberLogger log) {
        try {
            close.run();
        } catch (RuntimeException e) {
            log.log(Level.WARN, e, "The transport could not be closed cleanly.");
        }
    }
}
