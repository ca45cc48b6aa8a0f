package dev.pando.runtime.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.log.Applier;
import dev.pando.runtime.metrics.NodeMonitor;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes a snapshot what this member goes on from: at its start the current one, and whenever one takes the place of its log.
 * Nothing is applied until then. Owned by the node's loop; the snapshot is read on the snapshots' loop.
 */
public final class SnapshotInstaller {
    private final NodeContext node;
    private final NodeMonitor monitor;
    private final CorruptionListener corruption;
    private final SnapshotListener listener;
    private final NodeResources parts;
    private final Applier applier;

    /** Who gave the last snapshot that was fetched. */
    private @Nullable MemberId giver;

    /** What the log was begun anew after, which is not durable yet; null otherwise. */
    private @Nullable SnapshotPoint awaited;

    /** How many are being loaded: a member that has only just started may get another one meanwhile. The last one counts. */
    private int loading;

    public SnapshotInstaller(
            NodeContext node,
            NodeResources parts,
            NodeMonitor monitor,
            CorruptionListener corruption,
            SnapshotListener listener,
            Applier applier) {
        this.node = node;
        this.monitor = monitor;
        this.corruption = corruption;
        this.listener = listener;
        this.parts = parts;
        this.applier = applier;
    }

    /** At the start of the member. */
    public void resume() {
        if (parts.store().snapshots().current() != null) {
            applier.hold();
            load();
        }
    }

    /** Entries were dropped. They need not have been applied here: the snapshot that covers them may be a copy of another member's. */
    public void compacted(long base) {
        if (applier.applied() < base) {
            resume();
        }
    }

    /** All of a snapshot is here; whether the log is to begin after it is for the rules to say. */
    public void fetched(MemberId from) {
        giver = from;
    }

    /** The rules have begun the log anew after a snapshot. */
    public void begin(SnapshotPoint point) {
        awaited = point;
        applier.hold();
    }

    /** Whether a snapshot that was fetched waits to take the place of the log: no other may be fetched over it. */
    public boolean isUnderWay() {
        return awaited != null;
    }

    /** More is durable. */
    public void proceed() {
        SnapshotPoint point = awaited;
        if (point != null && node.core().durableIndex() >= point.index()) {
            awaited = null;
            corruption.hasSnapshot();
            monitor.receivedSnapshot(Objects.requireNonNull(giver), point);
            load();
        }
    }

    private void load() {
        loading++;
        parts.snapshotLoop().execute(() -> {
            try {
                AppliedState state = AppliedState.ofSnapshot(parts.store().snapshots());
                node.loop().execute(() -> loaded(state));
            } catch (IOException e) {
                corruption.found(e, () -> {
                    loading--;
                    load();
                });
            }
        });
    }

    private void loaded(AppliedState state) {
        loading--;
        if (!node.isStopped() && awaited == null && loading == 0) {
            listener.installed(state);
            applier.goOnAfter(state.point().index());
        }
    }
}
