package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import dev.pando.internal.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.storage.StorageFullException;
import org.jspecify.annotations.Nullable;

/** Reports when the disk is too full for the log, and when space is available again. Runs on the node's loop. */
final class FullDiskMonitor {
    private final NodeContext node;
    private final NodeMonitor monitor;
    private final LogThrottle reminder;
    private boolean wasFull;

    FullDiskMonitor(NodeContext node, NodeMonitor monitor) {
        this.node = node;
        this.monitor = monitor;
        this.reminder = new LogThrottle(node.loop());
    }

    /** @param lack the failure of the write that needs space; null if the disk is not full */
    void tick(@Nullable StorageFullException lack) {
        if (lack != null && reminder.isDue()) {
            monitor.note(
                    MemberEvent.Kind.FULL_DISK,
                    null,
                    lack.getMessage() + " Until then this member still votes but stores no entries.");
        } else if (lack == null && wasFull) {
            node.log().info("Disk space is available again.");
            reminder.reset();
        }
        wasFull = lack != null;
    }
}
