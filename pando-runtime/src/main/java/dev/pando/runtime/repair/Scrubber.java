package dev.pando.runtime.repair;

import dev.pando.internal.limit.Permits.Permit;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.Scrub;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Continuously reads all stored data at a limited rate, to find corruption while other members still have intact
 * copies. The replicas of a host take turns, each for one pass or for 64 MiB of it. Runs on the node's event loop; disk
 * reads run on the reader loop.
 */
final class Scrubber {
    /** A pass takes at least as long as reading this many bytes, even if less is stored. */
    private static final long MIN_PASS_BYTES = 64 << 20;

    /** On a host, a turn ends with the time for this many bytes, so that thousands of empty logs cost little CPU. */
    private static final long TURN_END_BYTES = 64 << 10;

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final NodeResources resources;
    private final CorruptionListener corruption;
    private final Scrub scrub;

    /** The bytes read in the current pass. */
    private long passBytes;

    /** The host's permit to scrub, granted or awaited; null between turns, and for a member that is not on a host. */
    private @Nullable Permit permit;

    private long turnBytes;

    Scrubber(NodeContext node, NodeResources resources, NodeMonitor monitor, CorruptionListener corruption) {
        this.node = node;
        this.monitor = monitor;
        this.resources = resources;
        this.corruption = corruption;
        this.scrub = resources.store().scrub();
    }

    void begin() {
        if (resources.config().scrubBytesPerSecond() > 0) {
            scheduleNext(MIN_PASS_BYTES);
        }
    }

    private void scheduleNext(long readBytes) {
        node.loop().schedule(nanosFor(readBytes), this::proceed);
    }

    private long nanosFor(long bytes) {
        return (long) ((double) bytes / resources.config().scrubBytesPerSecond() * 1e9);
    }

    private void proceed() {
        if (node.isStopped()) {
            return;
        }
        HostBudgets host = node.budgets().host();
        if (host != null && (permit == null || turnBytes >= MIN_PASS_BYTES)) {
            endTurn();
            permit = host.requestScrub(granted -> node.loop().execute(this::proceed));
        } else {
            resources.loops().reader.execute(this::readNext);
        }
    }

    private void endTurn() {
        if (permit != null) {
            permit.release();
            permit = null;
        }
        turnBytes = 0;
    }

    /** Lets other replicas scrub while this one waits. */
    private void pause(long bytes) {
        if (permit == null) {
            scheduleNext(bytes);
        } else {
            node.loop().schedule(nanosFor(TURN_END_BYTES), () -> {
                endTurn();
                scheduleNext(bytes);
            });
        }
    }

    private void readNext() {
        try {
            long readBytes = scrub.next();
            node.loop().execute(() -> onRead(readBytes));
        } catch (IOException e) {
            corruption.found(e, CorruptionListener.NO_RETRY);
            node.loop().execute(() -> pause(e instanceof CorruptLogException ? 1 : MIN_PASS_BYTES));
        }
    }

    private void onRead(long readBytes) {
        if (readBytes > 0) {
            passBytes += readBytes;
            turnBytes += readBytes;
            monitor.metrics().scrubbed(readBytes);
            scheduleNext(readBytes);
        } else {
            long remainingBytes = Math.max(0, MIN_PASS_BYTES - passBytes);
            passBytes = 0;
            pause(remainingBytes);
        }
    }

    void close() {
        endTurn();
        resources
                .loops()
                .reader
                .execute(() ->
                        Cleanup.close(scrub::close, node.log(), "Could not close a file that was being scrubbed: {}"));
    }
}
