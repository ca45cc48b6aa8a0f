package dev.pando;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Thrown by a state machine whose store has found corruption in its {@linkplain MachineContext#directory files}. Any
 * method of the state machine and its factory may throw it, also as the cause of another exception. The member then
 * becomes unready, discards the instance, and rebuilds it from an intact checkpoint and the log.
 *
 * @apiNote Application API.
 */
public final class CorruptStoreException extends UncheckedIOException {
    private static final long serialVersionUID = 1;

    /**
     * Creates an exception for an error of the store.
     *
     * @param message names the corrupt file, if the store knows it
     */
    public CorruptStoreException(String message, Throwable cause) {
        super(message, cause instanceof IOException io ? io : new IOException(cause));
    }
}
