package dev.pando.runtime.snapshot;

import dev.pando.CompactionPolicy;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.DiskBudget;
import dev.pando.storage.LogStore;
import dev.pando.storage.snapshot.FileSnapshotStore;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Compacts a log with state machines when the {@link DiskBudget} asks for it. It seals the active segment before the
 * snapshot, so that the snapshot covers whole segments although writes continue. Runs on the node's event loop, except
 * for the methods that the budget calls.
 */
public final class PressureCompaction implements DiskBudget.Compactable {
    /** How often to check whether the sealed entries are applied and replicated, spread over an election timeout. */
    private static final int ATTEMPTS = 100;

    private final NodeContext node;
    private final NodeResources resources;
    private final LogStore store;
    private final LogCompactor compactor;
    private final Machines machines;
    private final LogThrottle throttle;

    /** Null before the start, and for a log that the budget does not cover. */
    private DiskBudget.@Nullable Account account;

    /** The member's state machines. Called by any thread. */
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
        // The metadata group's log is small, and must keep its spare segment for a full disk.
        if (!node.config().options().compaction().equals(CompactionPolicy.never())
                && !GroupNames.METADATA.equals(resources.environment().groupName())) {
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
        resources.loops().writer.execute(() -> {
            try {
                store.shrink();
                long sealedIndex = store.lastIndex();
                node.loop().execute(() -> snapshotAfter(sealedIndex, isUrgent, ATTEMPTS));
            } catch (IOException e) {
                node.loop().execute(() -> node.storageFailed(e));
            }
        });
    }

    private void snapshotAfter(long sealedIndex, boolean isUrgent, int attempts) {
        if (node.isStopped()) {
            return;
        }
        // A follower that is far behind must not delay every compaction for long.
        boolean awaitsFollower = attempts > ATTEMPTS * 9 / 10 && compactor.minFollowerMatchIndex() < sealedIndex;
        if (awaitsFollower || (attempts > 0 && machines.appliedIndex() < sealedIndex)) {
            node.loop()
                    .schedule(
                            node.config().electionTimeoutNanos() / ATTEMPTS,
                            () -> snapshotAfter(sealedIndex, isUrgent, attempts - 1));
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

    private void delete(long sealedIndex, boolean isUrgent) {
        if (node.isStopped()) {
            return;
        }
        DiskBudget.Account own = Objects.requireNonNull(account);
        CompletableFuture<Void> deleted = new CompletableFuture<>();
        deleted.thenRunAsync(() -> own.finished(store.baseIndex() >= sealedIndex), resources.loops().writer);
        if (isUrgent) {
            compactor.deleteAllCovered(deleted);
        } else {
            compactor.deleteCovered(deleted);
        }
    }
}
