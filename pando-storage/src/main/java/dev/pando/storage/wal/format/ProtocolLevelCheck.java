package dev.pando.storage.wal.format;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Configuration;
import dev.pando.storage.UnknownFormatException;
import java.nio.file.Path;

/**
 * The protocol level that a log has reached, by its configurations. What stands behind them may be of that level: a member that does not
 * know it can't carry it out, even where it can read it.
 */
public final class ProtocolLevelCheck {
    private ProtocolLevelCheck() {}

    /**
     * Refuses a log of a level that its member does not know.
     *
     * @param log where it is
     * @param configurations all that it has
     * @param snapshot of its snapshot, if there is one
     * @param highest that the member knows
     */
    public static void check(Path log, Iterable<LogEntry> configurations, Configuration snapshot, int highest)
            throws UnknownFormatException {
        int level = snapshot.level();
        for (LogEntry entry : configurations) {
            try {
                level = Math.max(level, Configuration.decode(entry.payload()).level());
            } catch (IllegalArgumentException e) {
                throw new UnknownFormatException("Entry " + entry.index() + " in " + log + " can't be read. "
                        + e.getMessage() + " Start the version of Pando that wrote it, or a newer one.");
            }
        }
        if (level > highest) {
            throw new UnknownFormatException("The log in " + log + " has reached protocol level " + level
                    + ", and this member goes up to level " + highest
                    + ". Nothing was changed: start a version of Pando that knows level " + level
                    + ", and don't hold it back (maxProtocolLevel).");
        }
    }
}
