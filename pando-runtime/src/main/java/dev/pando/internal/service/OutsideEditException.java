package dev.pando.internal.service;

import dev.pando.CorruptStoreException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The cause of a {@link CorruptStoreException} if another program has changed a store's live files. The disk and the
 * checkpoint are then not to blame, so the member rebuilds the store at once, however often that happens.
 */
public final class OutsideEditException extends IOException {
    private static final long serialVersionUID = 1;

    public OutsideEditException(String message) {
        super(message);
    }

    public static boolean hasCaused(@Nullable Throwable corruption) {
        return corruption != null && corruption.getCause() instanceof OutsideEditException;
    }
}
