package dev.pando.runtime.metrics;

import dev.pando.MemberEvent;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;

/**
 * Records an operator event when a write to the Raft log takes longer than half an election timeout, which can make
 * followers or callers time out. Runs on the node's loop.
 */
final class SlowDiskMonitor {
    /** After this long without a slow write, the next one is reported at once. */
    private static final long RESET_AFTER_NANOS = 10 * 60_000_000_000L;

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final LogThrottle throttle;
    private long lastNanos;

    SlowDiskMonitor(NodeContext node, NodeMonitor monitor) {
        this.node = node;
        this.monitor = monitor;
        this.throttle = new LogThrottle(node.loop());
    }

    /** @param nanos how long the current write has been waiting for the disk */
    void tick(long nanos) {
        if (nanos < node.config().electionTimeoutNanos() / 2) {
            return;
        }
        long now = node.loop().nanoTime();
        if (now - lastNanos > RESET_AFTER_NANOS) {
            throttle.reset();
        }
        lastNanos = now;
        if (throttle.isDue()) {
            monitor.record(
                    MemberEvent.Kind.SLOW_DISK,
                    null,
                    "The disk is slow: a write has been in flight for " + nanos / 1_000_000 + " ms.");
        }
    }
}
