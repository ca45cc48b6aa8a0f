package dev.pando.runtime.repair;

import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Scrub;
import java.io.IOException;

/**
 * Has all that is stored read over and over, piece by piece and slowly, to find damage while others still have what is lost. Owned by the node's
 * loop; the disk is read on the reader's.
 */
final class Scrubber {
    /** Where less is stored, it takes as long as for so much. */
    private static final long LEAST_BYTES = 64 << 20;

    private final NodeContext node;
    private final NodeMonitor monitor;
    private final NodeResources parts;
    private final RepairCoordinator upkeep;
    private final Scrub scrub;

    /** What was read since it last began anew. */
    private long bytes;

    Scrubber(NodeContext node, NodeResources parts, NodeMonitor monitor, RepairCoordinator upkeep) {
        this.node = node;
        this.monitor = monitor;
        this.parts = parts;
        this.upkeep = upkeep;
        this.scrub = parts.store().scrub();
    }

    void begin() {
        if (parts.scrubBytesPerSecond() > 0) {
            goOnAfter(LEAST_BYTES);
        }
    }

    private void goOnAfter(long read) {
        double seconds = (double) read / parts.scrubBytesPerSecond();
        node.loop().schedule((long) (seconds * 1e9), () -> {
            if (!node.isStopped()) {
                parts.readerLoop().execute(this::readOn);
            }
        });
    }

    private void readOn() {
        try {
            long read = scrub.next();
            node.loop().execute(() -> hasRead(read));
        } catch (IOException e) {
            upkeep.found(e, CorruptionListener.NO_RETRY);
            node.loop().execute(() -> goOnAfter(e instanceof CorruptLogException ? 1 : LEAST_BYTES));
        }
    }

    private void hasRead(long read) {
        if (read > 0) {
            bytes += read;
            monitor.measurements().scrubbed(read);
            goOnAfter(read);
        } else {
            long rest = Math.max(0, LEAST_BYTES - bytes);
            bytes = 0;
            goOnAfter(rest);
        }
    }

    void close() {
        parts.readerLoop().execute(() -> {
            try {
                scrub.close();
            } catch (IOException e) {
                node.log().info("A file that was being checked could not be closed: {}", e.toString());
            }
        });
    }
}
