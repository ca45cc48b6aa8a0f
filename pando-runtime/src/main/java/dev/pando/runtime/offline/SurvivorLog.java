package dev.pando.runtime.offline;

import dev.pando.runtime.context.NodeConfig;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.LostVoteException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Opens the log of a stopped member, for a recovery or an export. Both lead to a new cluster, in which no candidate
 * counts the member's old vote, so the log is usable even if the term and vote are lost. Runs on the caller's thread.
 */
final class SurvivorLog {
    private SurvivorLog() {}

    /**
     * Opens the log, and first recreates a lost vote. That vote is unsafe in the member's old cluster, so the directory
     * must be an overlay in memory, or already belong to the new cluster.
     */
    static LogStore open(DataDirectory directory) throws IOException {
        LogStore store = openUnlessVoteIsLost(directory);
        if (store != null) {
            return store;
        }
        recreateVote(directory);
        return directory.openGroup(NodeConfig.GROUP);
    }

    /** Opens the log; returns null and changes nothing if the term and vote are lost. */
    static @Nullable LogStore openUnlessVoteIsLost(DataDirectory directory) throws IOException {
        try {
            return directory.openGroup(NodeConfig.GROUP);
        } catch (LostVoteException e) {
            return null;
        }
    }

    private static void recreateVote(DataDirectory directory) throws IOException {
        try (LogRepair repair = directory.examineGroup(NodeConfig.GROUP)) {
            LogRepair.Missing missing = repair.next();
            if (missing != null) {
                throw new StorageException("The term and vote in " + directory.path()
                        + " are lost, and the log is corrupt from entry " + missing.lostFrom()
                        + " on. Use another member's data. If this is the only copy, salvage the readable entries"
                        + " with `pando dump`.");
            }
            repair.restoreVote(
                    /* latest= */ 0, directory.identity().orElseThrow().member());
        }
    }
}
