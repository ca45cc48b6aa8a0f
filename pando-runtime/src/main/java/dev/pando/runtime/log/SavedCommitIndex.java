package dev.pando.runtime.log;

import dev.pando.core.RaftCore;
import dev.pando.core.StoredLog;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.NodeResources;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.snapshot.CommitFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Keeps a member's commit index across a close, in a {@link CommitFile}, so that the next start can apply the committed
 * entries without a leader. A member that cannot use the file learns the index from the leader instead.
 */
public final class SavedCommitIndex {
    private final NodeResources resources;

    /** The commit index that the member has started with. */
    private long startIndex;

    public SavedCommitIndex(NodeResources resources) {
        this.resources = resources;
    }

    /** Returns the stored log with the highest commit index that is known. Called by the starting thread. */
    public StoredLog recover() {
        StoredLog log = resources.store().recoveredLog();
        try {
            log = file().applyTo(log);
        } catch (IOException e) {
            warn("read", e);
        }
        startIndex = log.commitIndex();
        return log;
    }

    /** Returns the task that saves a stopped node's commit index, for the writer loop. Called on the node's loop. */
    public Runnable prepareSave(RaftCore core) {
        long index = Math.min(core.commitIndex(), core.durableIndex());
        if (index <= Math.max(startIndex, core.baseIndex())) {
            return () -> {};
        }
        long term = core.termAt(index);
        return () -> save(index, term);
    }

    private void save(long index, long term) {
        try {
            file().write(index, term);
        } catch (IOException e) {
            warn("saved", e);
        }
    }

    private void warn(String action, IOException failure) {
        String message = "The commit index could not be {}. After a restart, LOCAL reads may miss the latest writes"
                + " until this member reaches a leader: {}";
        resources.log().warn(message, action, failure.toString());
    }

    private CommitFile file() {
        Path folder = DataDirectory.groupFolder(resources.dataDirectory(), NodeConfig.GROUP);
        return new CommitFile(
                resources.environment().disk(), folder, resources.identity().cluster());
    }
}
