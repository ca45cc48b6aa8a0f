package dev.pando.storage.offline;

import dev.pando.storage.store.Notices;
import org.jspecify.annotations.Nullable;

/**
 * Marks the messages of storage on a {@link ScratchDisk}, whose repairs never reach the disk. A recovery or a backup
 * inspects the data in that way before it acts, so the mark does not speak of a dry run. Thread-safe.
 */
record InMemoryNotices(Notices target) implements Notices {
    /** Marks the messages and writes them to {@link Notices#LOGGED}. */
    static final Notices TO_LOGGER = new InMemoryNotices(Notices.LOGGED);

    private static final String PREFIX = "While inspecting the stored data in memory: ";

    @Override
    public void info(String message, @Nullable Object... arguments) {
        target.info(PREFIX + message, arguments);
    }

    @Override
    public void warn(String message, @Nullable Object... arguments) {
        target.warn(PREFIX + message, arguments);
    }
}
