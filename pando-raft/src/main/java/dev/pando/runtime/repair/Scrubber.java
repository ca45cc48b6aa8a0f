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
    private final CorruptionListener corruption;
    private final Scrub scrub;

    /** The bytes read in the current pass. */
    private long passBytes;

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
        double seconds = (double) readBytes / resources.config().scrubBytesPerSecond();
        node.loop().schedule((long) (seconds * 1e9), () -> {
            if (!node.isStopped()) {
                resources.loops().reader.execute(this::readNext);
            }
        });
    }

    private void readNext() {
        try {
            long readBytes = scrub.next();
            node.loop().execute(() -> onRead(readBytes));
        } catch (IOException e) {
            corruption.found(e, CorruptionListener.NO_RETRY);
            node.loop().execute(() -> scheduleNext(e instanceof CorruptLogException ? 1 : MIN_PASS_BYTES));
        }
    }

    private void onRead(long readBytes) {
        if (readBytes > 0) {
            passBytes += readBytes;
            monitor.metrics().scrubbed(readBytes);
            scheduleNext(readBytes);
        } else {
            long remainingBytes = Math.max(0, MIN_PASS_BYTES - passBytes);
            passBytes = 0;
            scheduleNext(remainingBytes);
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
