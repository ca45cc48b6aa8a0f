package dev.pando.runtime.snapshot;

import dev.pando.NotDoneException;
import dev.pando.Status.Failure;
import dev.pando.core.FollowerStatus;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.call.Futures;
import dev.pando.internal.call.MachineCall;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.PeerLinks;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.store.StorageFullException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots of application state and then compacts the log entries that they cover (§5.1). Requests start on the
 * node's event loop. Snapshots are written one at a time on the snapshot loop, so writing never blocks the node.
 */
public final class LogCompactor {
    private final NodeContext node;
    private final NodeMonitor monitor;
    private final CorruptionListener corruption;
    private final SnapshotListener listener;
    private final NodeResources resources;
    private final LogStore store;
    private final CatchUpRetention retention;
    private final BackupRetention backups;

    /**
     * Whether this member's results are in dispute. It then keeps its log, because a member that lags would otherwise
     * install a snapshot over what may be the only right state.
     */
    private final BooleanSupplier isDisputed;

    /** Whether a compaction is waiting for {@link #retention}. Used only on the node's event loop. */
    private boolean isPostponed;

    /** Requests whose last entry is not yet durable on this member. Used only on the node's event loop. */
    private final List<Request> waiting = new ArrayList<>();

    /**
     * The index of the previous snapshot, up to which the log may always be compacted. Used only on the node's event
     * loop, as is the index of the current snapshot below.
     */
    private long previousSnapshotIndex;

    private long snapshotIndex;

    /** The index up to which entries may be deleted. Only a witness has a limit. Used only on the node's event loop. */
    private long maxBaseIndex;

    /** Whether {@link #hideAfterStart} has yet to run. Used only on the node's event loop. */
    private boolean mustHideAfterStart;

    /** Takes a snapshot. Called on the snapshot loop. */
    public interface SnapshotTask {
        /**
         * Writes the snapshot and makes it current.
         *
         * @return whether the new snapshot is now the current one
         * @throws RuntimeException if application code failed while the snapshot was written
         */
        boolean take(SnapshotStore snapshots) throws IOException;

        /** Returns whether content has already been written and occupies disk space. */
        default boolean usesDiskSpace() {
            return false;
        }

        /** Returns whether the entries that the snapshot covers stay in the log until a later compaction. */
        default boolean keepsLog() {
            return false;
        }

        /** Deletes the content written so far. Called on the snapshot loop instead of {@link #take}. */
        default void abandon() throws IOException {}
    }

    private record Request(long lastIndex, SnapshotTask task, CompletableFuture<Void> done) {}

    public LogCompactor(
            NodeContext node,
            NodeResources resources,
            NodeMonitor monitor,
            CorruptionListener corruption,
            SnapshotListener listener,
            PeerLinks peers,
            BooleanSupplier isDisputed) {
        this.node = node;
        this.monitor = monitor;
        this.corruption = corruption;
        this.listener = listener;
        this.isDisputed = isDisputed;
        this.resources = resources;
        this.store = resources.store();
        this.retention = new CatchUpRetention(node, store::logBytes, peers);
        this.backups = new BackupRetention(node, store::logBytes);
        maxBaseIndex = node.config().isWitness() ? 0 : Long.MAX_VALUE;
        snapshotIndex = resources.snapshotIndex();
        previousSnapshotIndex = snapshotIndex;
        mustHideAfterStart = snapshotIndex > store.baseIndex() && wasWitnessOfMachines();
    }

    /** Also holds for a member that was recovered from a witness, for as long as it has the witness's segments. */
    private boolean wasWitnessOfMachines() {
        return store.recoveredLog().configurations().stream()
                .map(StoredLog.ConfigurationAt::configuration)
                .anyMatch(
                        each -> each.isWitness(node.self()) && !each.machines().isEmpty());
    }

    /** Repeats {@link #hideCovered}, whose effect is not stored. */
    private void hideAfterStart() {
        if (!mustHideAfterStart) {
            return;
        }
        mustHideAfterStart = false;
        long upTo = snapshotIndex;
        resources.loops().writer.execute(() -> {
            try {
                long base = hideCovered(upTo);
                node.executeUnlessStopped(() -> listener.compacted(base));
            } catch (IOException e) {
                node.loop().execute(() -> node.storageFailed(e));
            }
        });
    }

    /**
     * Stops serving the entries that the snapshot covers, unless it ends after the index. A witness's segments end
     * elsewhere than its leader's, so they may keep an entry that an operator compacted to prevent its replay. Runs on
     * the writer loop.
     *
     * @return the index before the first entry that is still served
     */
    private long hideCovered(long upTo) throws IOException {
        SnapshotStore.Snapshot current = store.snapshots().current();
        if (current == null || current.point().index() > upTo) {
            return store.baseIndex();
        }
        return store.beginAfterSnapshot();
    }

    public BackupRetention backups() {
        return backups;
    }

    /** Starts a snapshot of events that the application supplies. Called on the node's event loop. */
    public void begin(long lastIndex, Iterable<byte[]> events, CompletableFuture<Void> done) {
        begin(lastIndex, snapshots -> write(lastIndex, events, snapshots), done);
    }

    /**
     * Takes a snapshot once its last entry is durable on this member, then compacts the entries that it covers. Called
     * on the node's event loop.
     *
     * @param done completes on the callback loop
     */
    public void begin(long lastIndex, SnapshotTask task, CompletableFuture<Void> done) {
        if (node.config().isWitness()) {
            complete(done, new NotDoneException("A witness takes no snapshots. Compact the log on the full members."));
            return;
        }
        if (lastIndex > node.appliedIndex()) {
            complete(
                    done,
                    new IllegalArgumentException("Cannot compact the log up to index " + lastIndex
                            + ": this member has only applied it up to index "
                            + node.appliedIndex() + ". Nothing has changed."));
            return;
        }
        waiting.add(new Request(lastIndex, task, done));
        proceed();
    }

    /**
     * Starts a snapshot without events, which gives up the raw entries that it covers. It fails with {@link
     * NotDoneException} instead of replacing a snapshot that holds application state. Called on the node's event loop.
     */
    void discard(long lastIndex, CompletableFuture<Void> done) {
        begin(
                lastIndex,
                snapshots -> {
                    checkHoldsNoState(snapshots, lastIndex);
                    return write(lastIndex, List.of(), snapshots);
                },
                done);
    }

    private static void checkHoldsNoState(SnapshotStore snapshots, long lastIndex) throws IOException {
        try (SnapshotStore.Reader reader = snapshots.open()) {
            if (reader == null || reader.snapshot().point().index() >= lastIndex) {
                return;
            }
            SnapshotCodec.Input content = new SnapshotCodec.Input(reader);
            content.sessions();
            if (content.hasStateMachines() || content.event() != null) {
                throw new NotDoneException(
                        "The snapshot up to index " + reader.snapshot().point().index()
                                + " holds the application's state, which deleting later entries would lose. Compact this log"
                                + " from the application, with Log.compact.");
            }
        }
    }

    /**
     * Deletes the segments that the current snapshot covers and that an earlier compaction had to keep. Called on the
     * node's event loop.
     *
     * @param done completes on the callback loop
     */
    void deleteCovered(CompletableFuture<Void> done) {
        if (retention.isHolding()) {
            isPostponed = true;
            complete(done, null);
        } else {
            deleteSegments(() -> complete(done, null));
        }
    }

    /** Like {@link #deleteCovered}, but keeps nothing for other members or backups: the disk is nearly full. */
    void deleteAllCovered(CompletableFuture<Void> done) {
        backups.limit(snapshotIndex);
        backups.tick(true);
        previousSnapshotIndex = snapshotIndex;
        deleteSegments(maxBaseIndex, () -> complete(done, null));
    }

    /** Returns whether segments are kept for a backup or a member that is catching up. Called on the node's loop. */
    boolean isHeldBack() {
        return retention.isHolding() || backups.isLimiting();
    }

    /** Runs {@link LogStore#seal}, and then a task on the node's event loop unless the node has stopped. */
    void seal(long upTo, Runnable then) {
        resources.loops().writer.execute(() -> {
            try {
                store.seal(upTo);
                node.executeUnlessStopped(then);
            } catch (IOException e) {
                node.loop().execute(() -> node.storageFailed(e));
            }
        });
    }

    /** Starts the requests whose last entry is now durable. Called on the node's event loop. */
    public void proceed() {
        hideAfterStart();
        if (waiting.isEmpty()) {
            return;
        }
        long durable = node.core().durableIndex();
        List<Request> ready = waiting.stream()
                .filter(request -> request.lastIndex() <= durable)
                .toList();
        waiting.removeAll(ready);
        ready.forEach(request -> resources.loops().snapshots.execute(() -> take(request)));
    }

    /** Returns whether no snapshot or compaction is waiting. Called on the node's event loop. */
    public boolean isIdle() {
        return waiting.isEmpty() && !isPostponed && !backups.isLimiting();
    }

    /** Runs a postponed compaction when it is due. Called on the node's event loop. */
    public void tick(boolean isDiskFull) {
        hideAfterStart();
        retention.tick(snapshotIndex, isDiskFull);
        isPostponed |= backups.tick(isDiskFull);
        if (isPostponed && !retention.isHolding()) {
            deleteSegments(() -> {});
        }
        if (isDiskFull) {
            abandonPendingSnapshots();
        }
    }

    /**
     * Abandons written snapshots that are waiting for the log to become durable, because the disk is full. Such a
     * snapshot would wait forever if it occupied the space that the log needs.
     */
    private void abandonPendingSnapshots() {
        List<Request> usingSpace = waiting.stream()
                .filter(request -> request.task().usesDiskSpace())
                .toList();
        waiting.removeAll(usingSpace);
        usingSpace.forEach(request -> resources.loops().snapshots.execute(() -> abandon(request)));
    }

    private void abandon(Request request) {
        try {
            request.task().abandon();
            node.loop().execute(listener::diskSpaceFreed);
            complete(
                    request.done(),
                    new NotDoneException("The snapshot up to index " + request.lastIndex()
                            + " was discarded because the log needs its disk space. Nothing has changed."));
        } catch (IOException e) {
            complete(request.done(), MemberLoops.storageFailed(e));
            node.loop().execute(() -> node.storageFailed(e));
        }
    }

    private void take(Request request) {
        try {
            boolean isCurrent = request.task().take(store.snapshots());
            if (isCurrent && !request.task().keepsLog()) {
                node.loop().execute(() -> compact(request.done()));
            } else {
                complete(request.done(), null);
            }
        } catch (StorageFullException e) {
            complete(
                    request.done(),
                    new NotDoneException(
                            "Not enough disk space for a snapshot: " + e.getMessage() + " Nothing has changed.", e));
        } catch (CorruptLogException e) { // in the snapshot's input; nothing has been written yet
            corruption.found(e, () -> resources.loops().snapshots.execute(() -> take(request)));
        } catch (IOException e) {
            complete(request.done(), MemberLoops.storageFailed(e));
            node.loop().execute(() -> node.storageFailed(e));
        } catch (Exception | Error e) {
            complete(request.done(), e); // thrown by application code
        }
    }

    /** Writes a snapshot of events. Returns whether it became the current snapshot. */
    private boolean write(long lastIndex, Iterable<byte[]> events, SnapshotStore snapshots) throws IOException {
        SnapshotStore.Snapshot current = snapshots.current();
        if (current != null && current.point().index() >= lastIndex) {
            return false;
        }
        AppliedState state = AppliedState.at(lastIndex, store);
        if (state == null) {
            return false;
        }
        try (SnapshotStore.Writer writer = snapshots.create(state.point())) {
            resources.loops().snapshotCalls.run(null, MachineCall.COMPACTION_EVENTS, () -> {
                SnapshotCodec.write(writer, state.sessions(), events, resources.loops()::checkNotStopped);
            });
            return writer.finish();
        }
    }

    /**
     * Compacts the entries that the current snapshot covers. A leader keeps entries that a responsive follower still
     * needs until the next snapshot, so that a follower that lags slightly does not have to fetch a snapshot. It keeps
     * more only for {@link CatchUpRetention} and {@link BackupRetention}.
     */
    private void compact(CompletableFuture<Void> done) {
        SnapshotStore.Snapshot current = store.snapshots().current();
        if (current == null || node.isStopped()) {
            return; // the caller is notified that the member has stopped
        }
        if (current.point().index() > snapshotIndex) {
            previousSnapshotIndex = snapshotIndex;
            snapshotIndex = current.point().index();
            monitor.tookSnapshot(current, FileSnapshotStore.of(store).totalBytes());
            retention.releaseAbsent();
        }
        monitor.failures().clear(Failure.Kind.SNAPSHOT);
        corruption.onNewSnapshot();
        deleteCovered(done);
    }

    /** Compacts the entries that a copy of another member's snapshot covers. Called on the node's event loop. */
    public void copied(MemberId source) {
        SnapshotPoint point =
                Objects.requireNonNull(store.snapshots().current()).point();
        snapshotIndex = point.index();
        monitor.receivedSnapshot(source, point);
        compact(new CompletableFuture<>());
    }

    /**
     * Lets a witness delete the entries up to an index, as far as its snapshot covers them. That includes a copy that
     * became current while its transfer was being ended. Called on the node's event loop.
     */
    public void limitBase(long index) {
        long allowedBefore = Math.min(maxBaseIndex, snapshotIndex);
        maxBaseIndex = index;
        snapshotIndex = Math.min(resources.snapshotIndex(), node.appliedIndex());
        isPostponed |= Math.min(maxBaseIndex, snapshotIndex) > allowedBefore;
    }

    private void deleteSegments(Runnable then) {
        deleteSegments(isDisputed.getAsBoolean() ? 0 : maxBaseIndex, then);
    }

    /** @param then runs on the writer loop, unless the disk fails */
    private void deleteSegments(long maxIndex, Runnable then) {
        isPostponed = false;
        long wanted = Math.max(previousSnapshotIndex, Math.min(snapshotIndex, minFollowerMatchIndex()));
        long upTo = Math.min(maxIndex, backups.limit(wanted));
        boolean isOverLimit = retention.isOverLimit();
        resources.loops().writer.execute(() -> {
            try {
                long base = compactStore(upTo);
                node.executeUnlessStopped(() -> {
                    retention.compacted(base, isOverLimit);
                    listener.compacted(base);
                    listener.diskSpaceFreed();
                });
                then.run();
            } catch (IOException e) {
                node.loop().execute(() -> node.storageFailed(e));
            }
        });
    }

    private long compactStore(long upTo) throws IOException {
        long base = store.compact(upTo);
        if (node.config().isWitness()) {
            return hideCovered(upTo);
        }
        return base;
    }

    /** Returns the lowest match index of the responsive followers, or {@code Long.MAX_VALUE} if there are none. */
    long minFollowerMatchIndex() {
        long min = Long.MAX_VALUE;
        for (FollowerStatus follower : node.core().followers()) {
            if (follower.hasAnswered() && follower.silentTicks() < node.config().electionTicks()) {
                min = Math.min(min, follower.matchIndex());
            }
        }
        return min;
    }

    /** Completes the future on the callback loop, off the node's event loop. A null failure means success. */
    private void complete(CompletableFuture<Void> done, @Nullable Throwable failure) {
        resources.loops().callbacks.execute(() -> Futures.complete(done, null, failure));
    }
}
