package dev.pando.host.mux;

import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Lets many groups share one write. A group flushes a lightly used link itself. If another group has just done so, the
 * flush becomes one task on the loop, which runs after the groups that already wait for a thread. Thread-safe.
 */
final class FlushBatcher {
    /** Flushes by different groups within this time show that the link is busy. */
    private static final long BUSY_NANOS = 250_000;

    private final Connection connection;
    private final EventLoop loop;
    private final Runnable flushTask = this::flushBatch;

    /** Changed only under this object's lock. */
    private volatile boolean isScheduled;

    // Guarded by this object.
    private @Nullable String lastGroup;
    private long lastNanos;

    FlushBatcher(Connection connection, EventLoop loop) {
        this.connection = connection;
        this.loop = loop;
    }

    void flush(String group) {
        if (isScheduled) {
            return;
        }
        long now = loop.nanoTime();
        boolean isBusy;
        synchronized (this) {
            if (isScheduled) {
                return;
            }
            isBusy = lastGroup != null && !lastGroup.equals(group) && now - lastNanos < BUSY_NANOS;
            isScheduled = isBusy;
            lastGroup = group;
            lastNanos = now;
        }
        if (isBusy) {
            loop.execute(flushTask);
        } else {
            connection.flush();
        }
    }

    private void flushBatch() {
        synchronized (this) {
            isScheduled = false;
            lastNanos = loop.nanoTime();
        }
        connection.flush();
    }
}
