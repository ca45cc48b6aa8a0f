package dev.pando.runtime.repair;

import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Scrub;
import java.io.IOException;

/**
 * Continuously reads all stored data at a limited rate, to find corruption while other members still have intact
 * copies. Runs on the node's event loop; disk reads run on the reader loop.
 */
final class Scrubber {
    /** A pass takes at least as long as reading this many bytes, even if less is stored. */
    private static final long MIN_PASS_BYTES = 64 << 20;

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final NodeResources resources;
    private final RepairCoordinator coordinator;
    private final Scrub scrub;

    /** The bytes read in the current pass. */
    private long bytes;

    Scrubber(NodeContext node, NodeResources resources, NodeMonitor monitor, RepairCoordinator coordinator) {
        this.node = node;
        this.monitor = monitor;
        this.resources = resources;
        this.coordinator = coordinator;
        this.scrub = resources.store().scrub();
    }

    void begin() {
        if (resources.config().scrubBytesPerSecond() > 0) {
            scheduleNext(MIN_PASS_BYTES);
        }
    }

    private void scheduleNext(long read) {
        double seconds = (double) read / resources.config().scrubBytesPerSecond();
        node.loop().schedule((long) (seconds * 1e9), () -> {
            if (!node.isStopped()) {
                resources.loops().reader.execute(this::readNext);
            }
        });
    }

    private void readNext() {
        try {
            long read = scrub.next();
            node.loop().execute(() -> hasRead(read));
        } catch (IOException e) {
            coordinator.found(e, CorruptionListener.NO_RETRY);
            node.loop().execute(() -> scheduleNext(e instanceof CorruptLogException ? 1 : MIN_PASS_BYTES));
        }
    }

    private void hasRead(long read) {
        if (read > 0) {
            bytes += read;
            monitor.metrics().scrubbed(read);
            scheduleNext(read);
        } else {
            long rest = Math.max(0, MIN_PASS_BYTES - bytes);
            bytes = 0;
            scheduleNext(rest);
        }
    }

    void close() {
        resources.loops().reader.execute(() -> {
            try {
                scrub.close();
            } catch (IOException e) {
                node.log().info("Could not close a file that was being scrubbed: {}", e.toString());
            }
        });
    }
}
