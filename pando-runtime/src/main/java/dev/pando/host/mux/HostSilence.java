package dev.pando.host.mux;

import dev.pando.internal.loop.EventLoop;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when a link's peer last showed that it is healthy, and runs the tasks of the channels that wait for its
 * silence. One timer serves all channels. Thread-safe; the tasks run on the multiplexer's loop.
 */
final class HostSilence {
    private record Watch(long nanos, Runnable task) {}

    private final EventLoop loop;
    private final boolean expectsHeartbeats;
    private volatile long heartbeatNanos;
    private volatile long healthyNanos;

    // Guarded by this object.
    private final Map<Long, Watch> watches = new LinkedHashMap<>();
    private EventLoop.@Nullable Timer timer;

    /** No watch waits for a shorter silence than this. */
    private long shortestNanos = Long.MAX_VALUE;

    /** @param expectsHeartbeats whether both sides are hosts */
    HostSilence(EventLoop loop, boolean expectsHeartbeats) {
        this.loop = loop;
        this.expectsHeartbeats = expectsHeartbeats;
        this.heartbeatNanos = loop.nanoTime();
        this.healthyNanos = heartbeatNanos;
    }

    void onHeartbeat(boolean isDiskStalled) {
        long now = loop.nanoTime();
        heartbeatNanos = now;
        if (!isDiskStalled) {
            healthyNanos = now;
        }
    }

    /** Returns the time since the last healthy heartbeat. */
    long nanos() {
        long since = healthyNanos; // before the clock is read, so that the result is never negative
        return expectsHeartbeats ? loop.nanoTime() - since : 0;
    }

    /** Whether any heartbeat arrived within this time. */
    boolean hasHeartbeatWithin(long nanos) {
        return expectsHeartbeats && loop.nanoTime() - heartbeatNanos < nanos;
    }

    synchronized void watch(long channel, long nanos, Runnable task) {
        if (expectsHeartbeats) {
            watches.put(channel, new Watch(nanos, task));
            if (nanos < shortestNanos) {
                shortestNanos = nanos;
                restartTimer();
            }
        }
    }

    synchronized void unwatch(long channel) {
        if (watches.remove(channel) != null && watches.isEmpty()) {
            shortestNanos = Long.MAX_VALUE;
            restartTimer();
        }
    }

    private void restartTimer() {
        if (timer != null) {
            timer.cancel();
        }
        timer = shortestNanos == Long.MAX_VALUE
                ? null
                : loop.schedule(
                        Math.max(0, shortestNanos - nanos()), () -> takeDue().forEach(Runnable::run));
    }

    private synchronized List<Runnable> takeDue() {
        List<Runnable> due = new ArrayList<>();
        long silentNanos = nanos();
        if (silentNanos >= shortestNanos) {
            shortestNanos = Long.MAX_VALUE;
            for (Iterator<Watch> each = watches.values().iterator(); each.hasNext(); ) {
                Watch watch = each.next();
                if (watch.nanos <= silentNanos) {
                    due.add(watch.task);
                    each.remove();
                } else {
                    shortestNanos = Math.min(shortestNanos, watch.nanos);
                }
            }
        }
        restartTimer();
        return due;
    }
}
