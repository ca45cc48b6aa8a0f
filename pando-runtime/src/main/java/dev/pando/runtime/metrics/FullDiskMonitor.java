package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.storage.store.StorageFullException;
import org.jspecify.annotations.Nullable;

/**
 * Records an operator event when the disk is too full for the Raft log, and logs when space is available again. Runs on
 * the node's loop.
 */
final class FullDiskMonitor {
    private final NodeContext node;
    private final NodeMonitor monitor;
    private final LogThrottle throttle;
    private boolean wasFull;

    FullDiskMonitor(NodeContext node, NodeMonitor monitor) {
        this.node = node;
        this.monitor = monitor;
        this.throttle = new LogThrottle(node.loop());
    }

    /** @param failure the failure of the write that needs space; null if the disk is not full */
    void tick(@Nullable StorageFullException failure) {
        if (failure != null && throttle.isDue()) {
            monitor.record(
                    MemberEvent.Kind.FULL_DISK,
                    null,
                    failure.getMessage() + " Until then this member still votes but stores no entries.");
        } else if (failure == null && wasFull) {
            node.log().info("Disk space is available again.");
            throttle.reset();
        }
        wasFull = failure != null;
    }
}
