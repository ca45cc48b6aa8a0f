package dev.pando.runtime.repair;

import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.snapshot.SnapshotListener;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.storage.CorruptLogException;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of damage to what a running member has stored: whoever comes upon it says so here, waits until it is mended, and tries again.
 * Called by any thread; carried out on the node's loop.
 */
public final class RepairCoordinator implements CorruptionListener {
    private final NodeContext node;
    private final NodeResources parts;
    private final Scrubber scrubbing;
    private final OnlineSegmentRepair segments;
    private final OnlineSnapshotRepair snapshots;

    public RepairCoordinator(
            NodeContext node,
            NodeResources parts,
            NodeMonitor monitor,
            PeerDialer dialer,
            SnapshotListener listener,
            Supplier<@Nullable StateMachineRunner> runner) {
        this.node = node;
        this.parts = parts;
        this.scrubbing = new Scrubber(node, parts, monitor, this);
        this.segments = new OnlineSegmentRepair(node, parts, monitor, dialer, listener, runner);
        this.snapshots = new OnlineSnapshotRepair(node, parts, monitor, dialer, runner);
    }

    /** At the start of the member. */
    public void begin() {
        scrubbing.begin();
    }

    @Override
    public void found(IOException failure, Runnable again) {
        node.loop().execute(() -> {
            if (node.isStopped()) {
                return;
            }
            if (!(failure instanceof CorruptLogException damage)) {
                couldNotRead(failure, again);
            } else if (parts.store().snapshots().isIn(damage)) {
                snapshots.found(damage, again);
            } else {
                segments.found(damage, again);
            }
        });
    }

    /** That is no damage: there may be too many open files for a moment. Whoever asks again is answered then. */
    private void couldNotRead(IOException failure, Runnable again) {
        if (again == NO_RETRY) {
            node.log()
                    .warn(
                            "Something that is stored could not be read, and will be another time: {}",
                            failure.toString());
        } else {
            node.storageFailed(failure);
        }
    }

    @Override
    public void isSnapshotWanted() {
        snapshots.isWanted();
    }

    @Override
    public void hasSnapshot() {
        snapshots.goOn();
        segments.goOn();
    }

    /** The member has stopped. */
    public void close() {
        scrubbing.close();
        segments.close();
        snapshots.close();
    }
}
