package dev.pando.runtime.repair;

import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.node.RaftNode;
import dev.pando.storage.CorruptLogException;
import java.io.IOException;

/**
 * What becomes of damage to what a running member has stored: whoever comes upon it says so here, waits until it is mended, and tries again.
 * Called by any thread; carried out on the node's loop.
 */
public final class RepairCoordinator {
    /** For whoever does not wait. */
    public static final Runnable NOTHING = () -> {};

    /** For a program, which has got an exception, and waits to hear that it may try again, or that the member has stopped. */
    public static final Runnable IT_IS_TOLD = () -> {};

    private final RaftNode node;
    private final NodeResources parts;
    private final Scrubber scrubbing;
    private final OnlineSegmentRepair segments;
    private final OnlineSnapshotRepair snapshots;

    public RepairCoordinator(RaftNode node, NodeResources parts) {
        this.node = node;
        this.parts = parts;
        this.scrubbing = new Scrubber(node, parts, this);
        this.segments = new OnlineSegmentRepair(node, parts);
        this.snapshots = new OnlineSnapshotRepair(node, parts);
    }

    /** At the start of the member. */
    public void begin() {
        scrubbing.begin();
    }

    /**
     * Something that is stored could not be read.
     *
     * @param again tries it once more: run on the node's loop when it can be read, or was dropped; never if the member stops because of it
     *     ({@link #NOTHING} never stops it)
     */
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
        if (again == NOTHING) {
            node.log()
                    .warn(
                            "Something that is stored could not be read, and will be another time: {}",
                            failure.toString());
        } else {
            node.storageFailed(failure);
        }
    }

    /** Another member needs the snapshot, which is damaged. */
    public void isSnapshotWanted() {
        snapshots.isWanted();
    }

    /** There is another snapshot than before: those may go on who wait for one. On the node's loop. */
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
