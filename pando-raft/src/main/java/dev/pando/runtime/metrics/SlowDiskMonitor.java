package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import dev.pando.internal.LogThrottle;
import dev.pando.runtime.context.NodeContext;

/**
 * Notices that the disk takes long: longer than half an election timeout for a write, which costs a leader its followers'
 * patience, or its callers theirs. Owned by the node's loop.
 */
final class SlowDiskMonitor {
    /** So long after the last slow write the next one is news again. */
    private static final long FORGIVEN_NANOS = 10 * 60_000_000_000L;

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final LogThrottle reminder;
    private long lastNanos;

    SlowDiskMonitor(NodeContext node, NodeMonitor monitor) {
        this.node = node;
        this.monitor = monitor;
        this.reminder = new LogThrottle(node.loop());
    }

    /** @param nanos for how long the disk has been waited for */
    void tick(long nanos) {
        if (nanos < node.electionTimeoutNanos() / 2) {
            return;
        }
        long now = node.loop().nanoTime();
        if (now - lastNanos > FORGIVEN_NANOS) {
            reminder.reset();
        }
        lastNanos = now;
        if (reminder.isDue()) {
            monitor.note(
                    MemberEvent.Kind.SLOW_DISK,
                    null,
                    "A write to the disk has been under way for " + nanos / 1_000_000 + " ms.");
        }
    }
}
