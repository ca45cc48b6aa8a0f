package dev.pando.runtime.snapshot;

import dev.pando.CompactionPolicy;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.DiskBudget;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * When disk space is short, the {@link DiskBudget} asks logs to compact before their policy would. This class does that
 * for one member, in four steps. It seals the active segment file, waits until the sealed entries are applied, takes a
 * snapshot, and deletes the segments that the snapshot covers. Sealing comes first, so that the snapshot covers whole
 * segments although writes continue. Runs on the node's event loop, except for the methods that the budget calls.
 */
public final class PressureCompaction implements DiskBudget.Compactable {
    /** How often to check whether the sealed entries are applied and replicated, spread over an election timeout. */
    private static final int ATTEMPTS = 100;

    /** Only the first attempts wait for followers, so that one that is far behind does not delay every compaction. */
    private static final int FOLLOWER_ATTEMPTS = 10;

    private final NodeContext node;
    private final NodeResources resources;
    private final LogStore store;
    private final LogCompactor compactor;
    private final Machines machines;
    private final LogThrottle throttle;

    /** Null before the start, and for a log that the budget does not cover. */
    private DiskBudget.@Nullable Account account;

    /** The source of snapshots: the member's state machines, or on a witness the copier. Called by any thread. */
    public interface Machines {
        long appliedIndex();

        boolean canSnapshot();

        void snapshot(CompletableFuture<Void> done);
    }

    public PressureCompaction(NodeContext node, NodeResources resources, LogCompactor compactor, Machines machines) {
        this.node = node;
        this.resources = resources;
        this.store = resources.store();
        this.compactor = compactor;
        this.machines = machines;
        this.throttle = new LogThrottle(node.loop());
    }

    public void start() {
        boolean keepsLog = node.config().options().compaction().equals(CompactionPolicy.never());
        // A fleet's metadata group has a small log, and must keep its spare segment for a full disk.
        boolean isMetadataGroup =
                GroupNames.METADATA.equals(resources.environment().groupName());
        if (!keepsLog && !isMetadataGroup) {
            account = resources.diskBudget().open(this);
        }
    }

    public void close() {
        if (account != null) {
            account.close();
        }
    }

    /** See {@link DiskBudget.Account#isPaused}. */
    public boolean isPaused() {
        return account != null && account.isPaused();
    }

    @Override
    public long reclaimableBytes() {
        return store.reclaimableBytes();
    }

    @Override
    public long snapshotBytes() {
        return FileSnapshotStore.of(store).copiedBytes();
    }

    @Override
    public boolean canCompact() {
        return machines.canSnapshot();
    }

    @Override
    public void compact(boolean isUrgent) {
        resources.loops().writer.execute(() -> seal(isUrgent));
    }

    /** Runs on the writer's loop. */
    private void seal(boolean isUrgent) {
        try {
            store.shrink();
            long sealedIndex = store.lastIndex();
            node.loop().execute(() -> snapshotAfter(sealedIndex, isUrgent, /* attempt= */ 0));
        } catch (IOException e) {
            node.loop().execute(() -> node.storageFailed(e));
        }
    }

    private void snapshotAfter(long sealedIndex, boolean isUrgent, int attempt) {
        if (node.isStopped()) {
            return;
        }
        boolean awaitsFollower = attempt < FOLLOWER_ATTEMPTS && compactor.minFollowerMatchIndex() < sealedIndex;
        boolean awaitsMachines = attempt < ATTEMPTS && machines.appliedIndex() < sealedIndex;
        if (awaitsFollower || awaitsMachines) {
            long delayNanos = node.config().electionTimeoutNanos() / ATTEMPTS;
            node.loop().schedule(delayNanos, () -> snapshotAfter(sealedIndex, isUrgent, attempt + 1));
            return;
        }
        if (throttle.isDue()) {
            node.log().info("Compacting the log early, because disk space is short.");
        }
        CompletableFuture<Void> taken = new CompletableFuture<>();
        // A failure is logged where it occurs, and an earlier snapshot may still cover segments.
        taken.whenComplete((nothing, failure) -> node.loop().execute(() -> delete(sealedIndex, isUrgent)));
        machines.snapshot(taken);
    }

    /** @param isUrgent whether to delete even the entries that are kept for lagging members */
    private void delete(long sealedIndex, boolean isUrgent) {
        if (node.isStopped()) {
            return;
        }
        DiskBudget.Account own = Objects.requireNonNull(account);
        CompletableFuture<Void> deleted = new CompletableFuture<>();
        deleted.thenRunAsync(
                () -> own.finished(/* isComplete= */ store.baseIndex() >= sealedIndex), resources.loops().writer);
        if (isUrgent) {
            compactor.deleteAllCovered(deleted);
        } else {
            compactor.deleteCovered(deleted);
        }
    }
}
