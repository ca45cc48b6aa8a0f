package dev.pando.runtime.bootstrap;

import dev.pando.StorageFailedException;
import dev.pando.internal.Failures;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.DiskBudget;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.DataDirectory;

/**
 * Stops a member whose data directory has been deleted, moved or replaced, and keeps the directory locked. The timer
 * runs on the node's loop. The check runs on the writer loop, so it never sees the member's own changes half done.
 */
record DirectoryWatchdog(NodeContext node, MemberLoops loops, DataDirectory directory, DiskBudget budget) {
    private static final long INTERVAL_NANOS = 500_000_000L;

    /** Schedules the next check, which includes the free space. Called by any thread. */
    void schedule() {
        loops.node.schedule(INTERVAL_NANOS, () -> {
            if (!node.isStopped()) { // so the check is queued before the task that closes the directory
                loops.writer.execute(() -> check(() -> {
                    budget.check();
                    schedule();
                }));
            }
        });
    }

    /** Checks once, without involving the node's loop unless the check fails. Called by any thread. */
    void checkOnce() {
        loops.writer.execute(() -> check(() -> {}));
    }

    private void check(Runnable onSuccess) {
        try {
            directory.checkInPlace();
            onSuccess.run();
        } catch (StorageException e) {
            StorageFailedException failure =
                    new StorageFailedException("The member has stopped. " + Failures.messageOf(e), e);
            loops.node.execute(() -> node.fail(failure));
        }
    }
}
