package dev.pando.runtime.snapshot;

import dev.pando.Compaction;
import dev.pando.NotDoneException;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.CompactionIndex;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.Rejections;
import dev.pando.storage.store.LogStore;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Compacts this member's log when an operator asks for it. Runs on the node's event loop. */
public final class CompactionRequests {
    /** How often a follower checks whether it has caught up with the index, spread over two election timeouts. */
    private static final int ATTEMPTS = 40;

    private final NodeContext node;
    private final NodeResources resources;
    private final EventLoop callbacks;
    private final LogStore store;
    private final LogCompactor compactor;
    private final LogRetention retention;
    private final PressureCompaction.@Nullable Machines snapshotter;

    /** Whether the application has built a projection from this log since the member started. Set by any thread. */
    private volatile boolean hasProjection;

    /** @param snapshotter null if the member has no state machines and is not a witness */
    public CompactionRequests(
            NodeContext node,
            NodeResources resources,
            LogCompactor compactor,
            LogRetention retention,
            PressureCompaction.@Nullable Machines snapshotter) {
        this.node = node;
        this.resources = resources;
        this.callbacks = resources.loops().callbacks;
        this.store = resources.store();
        this.compactor = compactor;
        this.retention = retention;
        this.snapshotter = snapshotter;
    }

    /** Rejects all further requests that would delete entries without saving the projection's state. */
    public void protectProjection() {
        hasProjection = true;
    }

    public void fromClient(Connection connection, Packet.Compact request) {
        CompletableFuture<Compaction> result = new CompletableFuture<>();
        CompletableFuture<?> unused = result.whenComplete((log, failure) -> node.loop()
                .execute(() -> node.respond(
                        connection,
                        failure == null
                                ? new Packet.CompactReply(
                                        request.requestId(), log.firstIndex(), log.snapshotIndex(), log.logBytes())
                                : rejection(request, failure))));
        begin(request.upTo(), result);
    }

    private Packet rejection(Packet.Compact request, Throwable failure) {
        Packet.Refusal.Code code = node.isStopped() ? Packet.Refusal.Code.CLOSED : Packet.Refusal.Code.INVALID;
        return Rejections.response(request.requestId(), code, Failures.messageOf(failure));
    }

    /**
     * @param upTo the last index of a raw log that may be deleted, or {@link CompactionIndex#NONE}
     * @param result completes on the callback loop; may never complete if the member stops
     */
    public void begin(long upTo, CompletableFuture<Compaction> result) {
        if (snapshotter != null && upTo != CompactionIndex.NONE && !isWitnessOfRawLog()) {
            reject(
                    result,
                    "This log belongs to state machines, so it is compacted up to their current state. Leave out the"
                            + " index.");
        } else if (snapshotter != null) {
            snapshotter.snapshot(then(result, () -> deleteCovered(resources.snapshotIndex(), result)));
        } else if (!retention.isRaw()) {
            reject(
                    result,
                    "This member lacks the cluster's state machines. Register them"
                            + " (in the CLI, --map, --locks, --queue or --counter).");
        } else if (hasProjection) {
            reject(
                    result,
                    "This log holds the application's state, which a projection builds from it. Deleting entries would"
                            + " lose that state. Call Projection.compact() instead, which saves it first.");
        } else if (upTo == CompactionIndex.NONE) {
            reject(
                    result,
                    "Compacting a raw log deletes entries permanently, so it needs the last index to delete (in the"
                            + " CLI, --up-to; over HTTP, upTo). The log is committed up to " + node.commitIndex()
                            + ".");
        } else {
            discard(upTo, ATTEMPTS, result);
        }
    }

    /** Such a witness needs no index, because it deletes only what its leader has deleted. */
    private boolean isWitnessOfRawLog() {
        return node.config().isWitness() && retention.isRaw();
    }

    private void discard(long upTo, int attempts, CompletableFuture<Compaction> result) {
        if (upTo <= node.appliedIndex()) {
            compactor.discard(upTo, then(result, () -> deleteCovered(upTo, result)));
        } else if (attempts == 0 || node.isStopped() || isKnownToBeUncommitted(upTo)) {
            reject(
                    result,
                    "Cannot compact up to index " + upTo + ": this member's committed entries end at "
                            + node.appliedIndex() + ". Give an index up to that one.");
        } else {
            node.loop()
                    .schedule(
                            2 * node.config().electionTimeoutNanos() / ATTEMPTS,
                            () -> discard(upTo, attempts - 1, result));
        }
    }

    private boolean isKnownToBeUncommitted(long index) {
        return node.isLeader()
                && node.hasAppliedOwnTerm()
                && index > node.core().possiblyCommittedIndex();
    }

    /** Seals the active segment first, because a small or idle log has no other. */
    private void deleteCovered(long upTo, CompletableFuture<Compaction> result) {
        compactor.seal(upTo, () -> compactor.deleteCovered(then(result, () -> report(result))));
    }

    private void report(CompletableFuture<Compaction> result) {
        Compaction log = new Compaction(store.baseIndex() + 1, resources.snapshotIndex(), store.logBytes());
        callbacks.execute(() -> result.complete(log));
    }

    /** Returns the future of a step, which continues on the node's event loop or fails the result. */
    private CompletableFuture<Void> then(CompletableFuture<Compaction> result, Runnable next) {
        CompletableFuture<Void> step = new CompletableFuture<>();
        CompletableFuture<?> unused = step.whenComplete((nothing, failure) -> {
            if (failure == null) {
                node.loop().execute(next);
            } else {
                callbacks.execute(() -> result.completeExceptionally(failure));
            }
        });
        return step;
    }

    private void reject(CompletableFuture<Compaction> result, String why) {
        callbacks.execute(() -> result.completeExceptionally(new NotDoneException(why + " Nothing has changed.")));
    }
}
