package dev.pando.runtime.statemachine.offline;

import dev.pando.backup.BackupReader;
import dev.pando.backup.ContentReader;
import dev.pando.core.configuration.CatalogEntry;
import java.io.IOException;
import java.util.List;

/**
 * The data that a {@link BackupReplay} applies.
 *
 * @param name the backup or the data directory, for messages
 * @param level the protocol level that the log has reached
 * @param machines the latest catalog of state machines
 */
public record ReplaySource(Purpose purpose, String name, int level, List<CatalogEntry> machines, Opener opener) {
    /** Opens the data at its beginning. May be called more than once. */
    public interface Opener {
        ContentReader open() throws IOException;
    }

    /** The operation that needs the replay, with the words for it in an error message. */
    public enum Purpose {
        RESTORE(
                "restored",
                "make a new backup, and restore that",
                "empty the data directory, and restore again",
                "The CLI can register maps, lock tables, queues and counters (--map, --locks, --queue, --counter);"
                        + " restore anything else from the application, with RaftOptions.restore."),
        RECOVERY(
                "recovered",
                "stop the member, and recover it again",
                "and run the recovery again before you start the member, which has already left its old cluster",
                "The CLI has only maps, lock tables, queues and counters; for anything else, omit --advance-index, or"
                        + " use RaftOptions.recovery in the application."),
        /** Computes the state of the registered state machines, and leaves out all others. */
        EXPORT("exported", "", "", ""),
        FIRST_START(
                "started after its recovery",
                "stop the member, and recover it again",
                "and start the member again",
                "The first start applies the log to them, so that it can skip the indexes of the lost entries.");

        final String participle;

        /** How to advance the index of a raw log later, once the operation has succeeded without that. */
        final String howToAdvanceLater;

        /** How to retry after a failure that came while the data was being written. */
        final String howToRetry;

        final String whereToRegister;

        Purpose(String participle, String howToAdvanceLater, String howToRetry, String whereToRegister) {
            this.participle = participle;
            this.howToAdvanceLater = howToAdvanceLater;
            this.howToRetry = howToRetry;
            this.whereToRegister = whereToRegister;
        }
    }

    public static ReplaySource of(Purpose purpose, BackupReader.Source backup, BackupReader.Summary summary) {
        return new ReplaySource(
                purpose, backup.name(), summary.level(), summary.machines(), () -> BackupReader.open(backup));
    }
}
