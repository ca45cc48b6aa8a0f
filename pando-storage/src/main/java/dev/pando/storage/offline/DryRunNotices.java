package dev.pando.storage.offline;

import dev.pando.storage.store.Notices;
import org.jspecify.annotations.Nullable;

/** Marks the messages of storage on a {@link ScratchDisk}, whose repairs never reach the disk. Thread-safe. */
record DryRunNotices(Notices target) implements Notices {
    /** Marks the messages and writes them to {@link Notices#LOGGED}. */
    static final Notices TO_LOGGER = new DryRunNotices(Notices.LOGGED);

    private static final String PREFIX = "In a dry run, which changes no file: ";

    @Override
    public void info(String message, @Nullable Object... arguments) {
        target.info(PREFIX + message, arguments);
    }

    @Override
    public void warn(String message, @Nullable Object... arguments) {
        target.warn(PREFIX + message, arguments);
    }
}
