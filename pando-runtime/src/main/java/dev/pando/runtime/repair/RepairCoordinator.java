package dev.pando.runtime.repair;

import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.MachinesLookup;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.snapshot.SnapshotListener;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.storage.store.CorruptLogException;
import java.io.IOException;

/**
 * Coordinates the repair of corruption in a running member's storage. A component that finds corruption reports it
 * here, waits for the repair, and retries. Reports may come from any thread and are processed on the node's event loop.
 *
 * <p>The member stops, and leaves the repair to its next start, in these cases:
 *
 * <ul>
 *   <li>A local reader needs an entry that the peers lack for five rounds.
 *   <li>A reader finds a segment header or the active segment corrupt.
 *   <li>The log must be truncated directly after a corrupt entry, or the repair cannot be written.
 *   <li>A reader needs the corrupt snapshot, and no peer's is usable. If other voters exist, the file is renamed to
 *       {@code .damaged}. An operator may rename it back if {@code pando verify} finds it readable.
 * </ul>
 */
public final class RepairCoordinator implements CorruptionListener {
    private final NodeContext node;
    private final NodeResources resources;
    private final Scrubber scrubber;
    private final OnlineSegmentRepair segments;
    private final OnlineSnapshotRepair snapshots;

    public RepairCoordinator(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            PeerDialer dialer,
            SnapshotListener listener,
            MachinesLookup<StateMachineRunner> runner) {
        this.node = node;
        this.resources = resources;
        this.scrubber = new Scrubber(node, resources, monitor, this);
        this.segments = new OnlineSegmentRepair(node, resources, monitor, dialer, listener, runner);
        this.snapshots = new OnlineSnapshotRepair(node, resources, monitor, dialer, runner);
    }

    public void begin() {
        scrubber.begin();
    }

    @Override
    public void found(IOException failure, Runnable retry) {
        node.executeUnlessStopped(() -> {
            if (!(failure instanceof CorruptLogException corruption)) {
                onReadError(failure, retry);
            } else if (resources.store().snapshots().isIn(corruption)) {
                snapshots.onCorruption(corruption, retry);
            } else {
                segments.onCorruption(corruption, retry);
            }
        });
    }

    /**
     * Handles a read error that is not corruption, such as too many open files. Stops the member if a reader is
     * waiting; otherwise only logs the error, since a later read may succeed.
     */
    @SuppressWarnings("ReferenceEquality")
    private void onReadError(IOException failure, Runnable retry) {
        if (retry == NO_RETRY) {
            node.log().warn("Could not read stored data; it will be read again later: {}", failure.toString());
        } else {
            node.storageFailed(failure);
        }
    }

    @Override
    public void onSnapshotRequested() {
        snapshots.onRequestedByPeer();
    }

    @Override
    public void onNewerSnapshotRequested(long index) {
        snapshots.onNewerRequestedByPeer(index);
    }

    @Override
    public void onNewSnapshot() {
        snapshots.onNewSnapshot();
        segments.onNewSnapshot();
    }

    /** Returns whether corrupt data is being repaired. Called on the node's event loop. */
    public boolean isRepairing() {
        return segments.isRepairing() || snapshots.isRepairing();
    }

    public void close() {
        scrubber.close();
        segments.close();
        snapshots.close();
    }
}
