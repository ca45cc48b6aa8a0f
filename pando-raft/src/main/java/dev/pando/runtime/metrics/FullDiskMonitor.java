package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import dev.pando.internal.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.storage.StorageFullException;
import org.jspecify.annotations.Nullable;

/** Says that the disk has no room for the log, and that it has again. Owned by the node's loop. */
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

    /** @param lack what there is no room for; null if there is */
    void tick(@Nullable StorageFullException lack) {
        if (lack != null && reminder.isDue()) {
            monitor.note(
                    MemberEvent.Kind.FULL_DISK,
                    null,
                    lack.getMessage() + " Until then this member votes, and stores no entries.");
        } else if (lack == null && wasFull) {
            node.log().info("There is room on the disk again.");
            reminder.reset();
        }
        wasFull = lack != null;
    }
}
