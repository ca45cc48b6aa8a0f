package dev.pando.storage.wal.format;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.store.UnknownFormatException;
import java.nio.file.Path;

/**
 * Checks that a member supports the protocol level (feature version) that its log's configurations have reached.
 * Entries after a configuration may use features of its level, so a member that does not support the level cannot apply
 * them, even if it can decode them.
 */
public final class ProtocolLevelCheck {
    private ProtocolLevelCheck() {}

    /**
     * Rejects a log whose protocol level is higher than the member supports.
     *
     * @param configurations all configuration entries in the log
     * @param snapshot the configuration of the snapshot, if there is one
     * @param highest the highest level that the member supports
     */
    public static void check(Path log, Iterable<LogEntry> configurations, Configuration snapshot, int highest)
            throws UnknownFormatException {
        int level = snapshot.level();
        for (LogEntry entry : configurations) {
            try {
                level = Math.max(level, Configuration.decode(entry.payload()).level());
            } catch (IllegalArgumentException e) {
                throw new UnknownFormatException("Entry " + entry.index() + " in " + log + " cannot be read. "
                        + Failures.messageOf(e) + " Run the version of Pando that wrote it, or a newer one.");
            }
        }
        if (level > highest) {
            throw new UnknownFormatException("The log in " + log + FeatureLevel.REACHED + level
                    + ", but this member supports only up to level " + highest
                    + ". Nothing was changed. Run a version of Pando that supports level " + level
                    + ", and do not set maxProtocolLevel below that level.");
        }
    }
}
