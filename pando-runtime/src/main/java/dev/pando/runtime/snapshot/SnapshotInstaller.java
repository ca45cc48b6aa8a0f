package dev.pando.runtime.snapshot;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.log.Applier;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Loads the snapshot from which this member continues: the current one at startup, and later any snapshot that replaces
 * the log. No entries are applied until loading completes. Runs on the node's event loop; the snapshot is read on the
 * snapshot loop.
 */
public final class SnapshotInstaller {
    private final NodeContext node;
    private final NodeMonitor monitor;
    private final CorruptionListener corruption;
    private final SnapshotListener listener;
    private final NodeResources resources;
    private final Applier applier;

    /** The member that served the most recently fetched snapshot. */
    private @Nullable MemberId source;

    /** The snapshot after which the log was reset, until that reset is durable; otherwise null. */
    private @Nullable SnapshotPoint pending;

    /**
     * The number of loads in progress. A member can receive a snapshot while it still loads one at startup; only the
     * last load takes effect.
     */
    private int loadsInFlight;

    public SnapshotInstaller(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            CorruptionListener corruption,
            SnapshotListener listener,
            Applier applier) {
        this.node = node;
        this.monitor = monitor;
        this.corruption = corruption;
        this.listener = listener;
        this.resources = resources;
        this.applier = applier;
    }

    /** Loads the current snapshot, if there is one. Called when the member starts. */
    public void resume() {
        if (resources.store().snapshots().current() != null) {
            applier.suspend();
            load();
        }
    }

    /**
     * Loads the snapshot if entries were compacted before this member applied them. That can happen when the snapshot
     * that covers them is a copy of another member's.
     */
    public void compacted(long base) {
        if (applier.applied() < base) {
            resume();
        }
    }

    /** Records the source of a completely received snapshot. The Raft core decides whether it replaces the log. */
    public void fetched(MemberId from) {
        source = from;
    }

    /** Suspends applying, because the Raft core has reset the log to start after a snapshot. */
    public void begin(SnapshotPoint point) {
        pending = point;
        applier.suspend();
    }

    /** Returns whether a fetched snapshot is waiting to replace the log. No other may be fetched in that time. */
    public boolean isPending() {
        return pending != null;
    }

    /** Loads the pending snapshot once the log reset is durable. Called when the durable index advances. */
    public void proceed() {
        SnapshotPoint point = pending;
        if (point != null && node.core().durableIndex() >= point.index()) {
            pending = null;
            corruption.onNewSnapshot();
            monitor.receivedSnapshot(Objects.requireNonNull(source), point);
            load();
        }
    }

    private void load() {
        loadsInFlight++;
        resources.loops().snapshots.execute(() -> {
            AppliedState state;
            try (SnapshotStore.Reader reader = resources.store().snapshots().open()) {
                SnapshotPoint point = Objects.requireNonNull(reader).snapshot().point();
                SnapshotCodec.Input in = new SnapshotCodec.Input(reader);
                state = AppliedState.of(point, in.sessions());
            } catch (IOException e) {
                corruption.found(e, () -> {
                    loadsInFlight--;
                    load();
                });
                return;
            }
            node.loop().execute(() -> loaded(state));
        });
    }

    private void loaded(AppliedState state) {
        loadsInFlight--;
        if (!node.isStopped() && pending == null && loadsInFlight == 0) {
            listener.installed(state);
            applier.resumeAfter(state.point().index());
        }
    }
}
