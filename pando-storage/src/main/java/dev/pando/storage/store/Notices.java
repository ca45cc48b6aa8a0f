package dev.pando.storage.store;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the storage layer's diagnostic messages, so that the member that owns the storage can log them under its
 * name. Called from any thread.
 */
public interface Notices {
    /** Writes to the logger {@code dev.pando.storage}. For storage that no running member owns. */
    Notices LOGGED = new Notices() {
        private final Logger log = LoggerFactory.getLogger("dev.pando.storage");

        @Override
        public void info(String message, @Nullable Object... arguments) {
            log.info(message, arguments);
        }

        @Override
        public void warn(String message, @Nullable Object... arguments) {
            log.warn(message, arguments);
        }
    };

    /**
     * Logs an event that needs no action.
     *
     * @param message the message, with {@code {}} for each argument
     */
    void info(String message, @Nullable Object... arguments);

    /** Like {@link #info}, for an event that an operator should look at. */
    void warn(String message, @Nullable Object... arguments);
}
