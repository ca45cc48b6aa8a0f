package dev.pando.storage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Where storage says what those should know who run it: whoever owns it knows whose it is. Called by any thread. */
public interface Notices {
    /** To the logger {@code dev.pando.storage}, for storage that no member runs on. */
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
     * Something has happened that needs nobody.
     *
     * @param message with {@code {}} for each argument
     */
    void info(String message, @Nullable Object... arguments);

    /** The same for what somebody should look at. */
    void warn(String message, @Nullable Object... arguments);
}
