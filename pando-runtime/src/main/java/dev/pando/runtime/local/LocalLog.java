package dev.pando.runtime.local;

import dev.pando.Appended;
import dev.pando.ClosedException;
import dev.pando.Entry;
import dev.pando.EntryTooLargeException;
import dev.pando.Listener;
import dev.pando.Log;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.OverloadedException;
import dev.pando.Projection;
import dev.pando.RaftException;
import dev.pando.Replay;
import dev.pando.Snapshot;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.CompactionIndex;
import dev.pando.internal.argument.OptionDefaults;
import dev.pando.internal.argument.Payloads;
import dev.pando.internal.argument.StartIndex;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.BufferedListener;
import dev.pando.internal.call.Futures;
import dev.pando.internal.command.CommandReserves;
import dev.pando.runtime.append.PendingAppend;
import dev.pando.runtime.append.PendingBytesLimiter;
import dev.pando.runtime.append.PendingCommand;
import dev.pando.runtime.append.PendingPayload;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.EntryLimit;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.BudgetShare;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.log.EntryDispatcher;
import dev.pando.runtime.log.EntryPublisher;
import dev.pando.runtime.metrics.OngoingFailures;
import dev.pando.runtime.node.NodeComponents;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The {@link Log} of a member in this process. Called by any thread. */
public final class LocalLog implements Log {
    static final int LISTENER_BYTES = 1 << 20;

    /** The approximate memory overhead of a pending append, in addition to its payload. */
    private static final int OVERHEAD_BYTES = 200;

    private final NodeContext node;
    private final NodeComponents components;
    private final EntryDispatcher dispatcher;
    private final LogStore store;
    private final MemberLoops loops;
    private final LocalSync sync;
    private final EntryLimit entryLimit;
    private final PendingBytesLimiter limiter;
    private final CommandReserves reserves = new CommandReserves();
    private final long appendTimeoutMs;

    private final Object lock = new Object();

    // Guarded by lock.
    private final List<CompletableFuture<Void>> compactions = new ArrayList<>();
    private @Nullable LocalProjection<?> latestProjection;

    /** The reason for closing. Written under the lock, before any call is rejected because of it. */
    private volatile @Nullable RaftException closed;

    LocalLog(NodeContext node, NodeComponents components, LogStore store, MemberLoops loops, LocalSync sync) {
        this.sync = sync;
        this.loops = loops;
        this.node = node;
        this.components = components;
        this.dispatcher = components.dispatcher;
        this.store = store;
        this.entryLimit = node.entryLimit();
        this.limiter =
                new PendingBytesLimiter(node.config().options().maxPendingBytes(), pendingBudget(node), loops.guard);
        this.appendTimeoutMs = node.config().appendTimeoutMs();
    }

    @Override
    public long head() {
        return components.statusPublisher.lastIndex();
    }

    @Override
    public long firstIndex() {
        return store.baseIndex() + 1;
    }

    @Override
    public long committed() {
        return components.statusPublisher.commitIndex();
    }

    @Override
    public long syncs() {
        return store.counts().syncs();
    }

    @Override
    public int maxEntryBytes() {
        return entryLimit.forCalls();
    }

    @Override
    public Appended append(byte[] payload) {
        return append(payload, Duration.ofMillis(appendTimeoutMs));
    }

    @Override
    public Appended append(byte[] payload, Duration timeout) {
        return appendAll(List.of(payload), Timeouts.toMillis(timeout)).get(0);
    }

    @Override
    public List<Appended> appendAll(List<byte[]> payloads) {
        return appendAll(payloads, appendTimeoutMs);
    }

    @Override
    public CompletableFuture<Appended> appendAsync(byte[] payload) {
        checkNoStateMachines();
        return submitAsync(new PendingPayload(limiter, payload), false);
    }

    <C, R> PendingCommand.Target<C, R> target(MachineType<C, R> type) {
        return new PendingCommand.Target<>(type, limiter, /* isCleanup= */ false);
    }

    <C, R> CompletableFuture<R> submitCleanup(MachineType<C, R> type, C command) {
        PendingCommand.Target<C, R> target = new PendingCommand.Target<>(type, limiter, /* isCleanup= */ true);
        return submitAsync(target.pending(command), /* hasReserve= */ true);
    }

    <R> R submit(PendingCommand<R> command, Duration timeout) {
        loops.guard.check();
        check(command.payload());
        long deadlineNanos = System.nanoTime() + Timeouts.toNanos(timeout);
        components.memberSession.startCall(command, Timeouts.toNanos(timeout));
        if (command.isUrgent()) {
            addToBatch(command); // the number of blocked threads bounds these commands
        } else {
            awaitCapacity(command.payload().length, deadlineNanos);
            enqueue(command);
        }
        try {
            return await(command, deadlineNanos);
        } catch (RuntimeException e) {
            command.giveUp();
            withdraw(List.of(command));
            throw e;
        }
    }

    <T> CompletableFuture<T> submitAsync(PendingAppend<T> append, boolean hasReserve) {
        byte[] payload = append.payload();
        check(payload);
        components.memberSession.startCall(append, Long.MAX_VALUE);
        if (reserves.tryHold(append, hasReserve, append)) {
            addToBatch(append);
        } else if (!limiter.hasWaiters() && limiter.tryAcquire(held(payload.length))) {
            enqueue(append);
        } else {
            append.fail(new OverloadedException(
                    "Too many appends are pending: " + limiter.pendingBytes() + " bytes, with a limit of "
                            + limiter.maxBytes() + ". Wait for some of them to complete, then retry."));
        }
        return append;
    }

    private List<Appended> appendAll(List<byte[]> payloads, long timeoutMs) {
        loops.guard.check();
        checkNoStateMachines();
        payloads.forEach(this::check);
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        List<PendingPayload> appends = new ArrayList<>(payloads.size());
        List<Appended> where = new ArrayList<>(payloads.size());
        try {
            if (payloads.size() > 1) {
                enqueueBatch(payloads, deadlineNanos, appends);
            } else {
                enqueueEach(payloads, deadlineNanos, appends);
            }
            for (PendingPayload append : appends) {
                where.add(await(append, deadlineNanos));
            }
        } catch (RuntimeException e) {
            withdraw(appends);
            boolean anySent = appends.stream().anyMatch(append -> !append.withdraw());
            if (anySent && e instanceof RaftException raft && !raft.mayHaveTakenEffect()) {
                throw new OutcomeUnknownException(
                        "Some of the payloads were sent and may be committed, each at most once: "
                                + Failures.messageOf(e),
                        e);
            }
            throw e;
        }
        return where;
    }

    /** Enqueues several payloads. A member that begins to close accepts either all of them or none. */
    private void enqueueBatch(List<byte[]> payloads, long deadlineNanos, List<PendingPayload> enqueued) {
        RaftException reason = closed;
        if (reason != null) {
            throw new ClosedException(reason.getMessage() + " No payload was appended.", reason);
        }
        String rejection = components.acceptedCalls.tryQueueBatch();
        if (rejection != null) {
            throw new NotDoneException(rejection + " No payload was appended.", new ClosedException(rejection));
        }
        try {
            enqueueEach(payloads, deadlineNanos, enqueued);
        } finally {
            components.acceptedCalls.batchQueued();
        }
    }

    private void enqueueEach(List<byte[]> payloads, long deadlineNanos, List<PendingPayload> enqueued) {
        for (byte[] payload : payloads) {
            PendingPayload append = new PendingPayload(limiter, payload);
            awaitCapacity(payload.length, deadlineNanos);
            enqueue(append);
            enqueued.add(append);
        }
    }

    private void checkNoStateMachines() {
        WitnessCalls.requireFullMember(node, "append entries or write a snapshot");
        if (components.machines != null) {
            throw new IllegalStateException(
                    "The log can't be appended to or compacted directly, because state machines are"
                            + " registered. Submit commands to the state machines instead.");
        }
    }

    private void check(byte[] payload) {
        EntryTooLargeException tooLarge = entryLimit.checkCall(payload.length);
        if (tooLarge != null) {
            throw tooLarge;
        }
    }

    /** Blocks until the payload fits within the limit on pending bytes, and reserves that capacity. */
    private void awaitCapacity(int bytes, long deadlineNanos) {
        while (!limiter.tryAcquire(held(bytes))) {
            try {
                if (!limiter.await(held(bytes), deadlineNanos)) {
                    throw new NotDoneException(
                            "Timed out because too many appends were pending; the payload was not appended. Retrying is"
                                    + " safe.");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new NotDoneException(
                        "The thread was interrupted while waiting for pending appends; the payload was"
                                + " not appended.",
                        e);
            }
        }
    }

    /** Adds the append to the next batch. Its capacity must already be reserved. */
    private void enqueue(PendingAppend<?> append) {
        append.setReservedBytes(held(append.payload().length));
        addToBatch(append);
    }

    private void addToBatch(PendingAppend<?> append) {
        if (!components.memberSession.batcher().add(append)) {
            RaftException reason = Objects.requireNonNull(closed);
            append.fail(new ClosedException(reason.getMessage() + " The payload was not appended.", reason));
        }
    }

    private static int held(int payloadBytes) {
        return payloadBytes + OVERHEAD_BYTES;
    }

    private <T> T await(PendingAppend<T> append, long deadlineNanos) {
        return Futures.await(
                append,
                Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())),
                () -> abandon(append, "The append was not committed before the timeout", null),
                e -> abandon(append, "The thread was interrupted while the append was in flight", e));
    }

    private RaftException abandon(PendingAppend<?> append, String why, @Nullable InterruptedException cause) {
        boolean isWithdrawn = append.withdraw();
        String obstacle = components.statusPublisher.briefStatus().obstacle();
        String detail = obstacle.isEmpty() ? "" : " " + obstacle;
        RaftException failure = isWithdrawn
                ? new NotDoneException(why + "; it was not sent yet, and will not be appended." + detail)
                : new OutcomeUnknownException(
                        why + "; it was sent and may still be committed, so a retry may duplicate it." + detail);
        if (cause != null) {
            failure.initCause(cause);
        }
        return failure;
    }

    /** Cancels the appends that are not sent yet, because the caller has stopped waiting. */
    private static void withdraw(List<? extends PendingAppend<?>> appends) {
        for (PendingAppend<?> append : appends) {
            if (append.withdraw()) {
                append.cancel(false);
            }
        }
    }

    /** Closes the log: all later appends fail. */
    void close(RaftException reason) {
        List<CompletableFuture<Void>> compacting;
        LocalProjection<?> projection;
        synchronized (lock) {
            closed = reason;
            compacting = List.copyOf(compactions);
            projection = latestProjection;
        }
        if (projection != null) {
            dispatcher.loop().execute(() -> projection.memberStopped(reason));
        }
        limiter.close();
        List<PendingAppend<?>> unsent = components.memberSession.batcher().close();
        dispatcher
                .loop()
                .execute(() -> compacting.forEach(done -> done.completeExceptionally(Failures.closed(
                        "The member stopped during log compaction. The previous snapshot may still be in effect."
                                + " After a restart, check the snapshot's index and compact again if needed.",
                        reason))));
        dispatcher.loop().execute(() -> unsent.forEach(append -> append.failUnsent(reason)));
    }

    OngoingFailures failures() {
        return components.monitor.failures();
    }

    boolean isClosed() {
        return closed != null;
    }

    @Override
    public <S extends Projection.State> Projection<S> project(Supplier<? extends S> factory) {
        Objects.requireNonNull(factory, "factory");
        checkAllowsProjection();
        synchronized (lock) {
            if (closed != null) {
                throw Failures.closed("The member has stopped.", closed);
            }
            if (latestProjection != null && !latestProjection.isStopped()) {
                throw new IllegalStateException("This member already has a projection, and its snapshot can hold only"
                        + " one state. Combine the states in one class, or close the other projection first.");
            }
            LocalProjection<S> projection = new LocalProjection<>(node, this, sync, loops, factory);
            latestProjection = projection;
            components.compactions.protectProjection();
            projection.start();
            return projection;
        }
    }

    private void checkAllowsProjection() {
        WitnessCalls.requireFullMember(node, "serve its log");
        if (components.machines != null) {
            throw new IllegalStateException("A projection needs a raw log, but state machines are registered. Query the"
                    + " state machines instead.");
        }
        NodeOptions options = node.config().options();
        if (options.retainBytes() > 0 || options.retainAge() != null) {
            throw new IllegalStateException("Retention deletes entries that a projection needs. Remove retainBytes and"
                    + " retainAge from every member's options: the projection compacts the log itself.");
        }
    }

    @Override
    public void compact(long until, Iterable<byte[]> events) {
        loops.snapshotsGuard.check();
        awaitCompaction(beginCompaction(until, events));
    }

    static void awaitCompaction(CompletableFuture<Void> compaction) {
        Futures.await(
                compaction,
                Long.MAX_VALUE,
                () -> new OutcomeUnknownException("Timed out waiting for log compaction."),
                e -> new OutcomeUnknownException(
                        "The thread was interrupted while waiting for log compaction, which continues in"
                                + " the background.",
                        e));
    }

    @Override
    public CompletableFuture<Void> compactAsync(long until, Iterable<byte[]> events) {
        if (events instanceof Collection<byte[]> collection) { // any other iterable may compute its events lazily
            checkEvents(events);
            return beginCompaction(until, Payloads.copyOfAll(collection));
        }
        return beginCompaction(until, events);
    }

    private static void checkEvents(Iterable<byte[]> events) {
        if (Objects.requireNonNull(events, "events") instanceof Collection<byte[]> all) { // others may be single-use
            all.forEach(event -> Objects.requireNonNull(event, "an element of events"));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private CompletableFuture<Void> beginCompaction(long until, Iterable<byte[]> events) {
        long lastIndex = CompactionIndex.of(until);
        checkEvents(events);
        checkNoStateMachines();
        CompletableFuture<Void> done = loops.snapshotsGuard.newFuture();
        synchronized (lock) {
            RaftException reason = closed;
            if (reason != null) {
                return CompletableFuture.failedFuture(
                        new ClosedException(reason.getMessage() + " The log was not compacted.", reason));
            }
            compactions.add(done);
        }
        CompletableFuture<Void> unused = done.whenComplete((nothing, failure) -> {
            synchronized (lock) {
                compactions.removeIf(compaction -> compaction == done);
            }
        });
        node.loop().execute(() -> components.compactor.begin(lastIndex, events, done));
        return done;
    }

    @Override
    public Optional<Snapshot> snapshot() {
        WitnessCalls.requireFullMember(node, "serve its snapshot");
        return openSnapshot().map(Snapshot.class::cast);
    }

    /** Returns the size of the current snapshot on disk; 0 if there is none. */
    long snapshotBytes() {
        SnapshotStore.Snapshot current = store.snapshots().current();
        return current == null ? 0 : current.fileBytes();
    }

    Optional<LocalSnapshot> openSnapshot() {
        return LocalSnapshot.open(
                store,
                corruption -> components.repairCoordinator.found(corruption, CorruptionListener.APPLICATION_RETRIES));
    }

    @Override
    public Replay listenFromSnapshot() {
        Optional<Snapshot> snapshot = snapshot();
        return new LocalSnapshot.WithEntries(
                snapshot, listen(snapshot.map(Snapshot::index).orElse(0L) + 1));
    }

    @Override
    public Listener listen(long fromIndex) {
        return listen(fromIndex, LISTENER_BYTES);
    }

    @Override
    public Listener listen(long fromIndex, int bufferBytes) {
        WitnessCalls.requireFullMember(node, "serve its log");
        long first = StartIndex.of(fromIndex);
        if (bufferBytes < 1) {
            throw new IllegalArgumentException(
                    "A listener needs a buffer of at least 1 byte, but got " + bufferBytes + " bytes.");
        }
        FeedSource source = new FeedSource();
        BufferedListener listener = new BufferedListener(bufferBytes, source).guardedBy(loops.guard);
        source.feed = feed(first, new EntryDispatcher.Sink() {
            @Override
            public void accept(List<LogEntry> entries) {
                listener.accept(entries.stream().map(Entry::new).toList());
            }

            @Override
            public void ended(@Nullable Throwable cause) {
                listener.end(cause);
            }
        });
        listener.grantInitialCredit();
        return listener;
    }

    EntryDispatcher.Feed feed(long fromIndex, EntryDispatcher.Sink sink) {
        return dispatcher.feed(fromIndex, Long.MAX_VALUE, sink);
    }

    @Override
    public Flow.Publisher<Entry> publisher(long fromIndex, Executor executor) {
        Objects.requireNonNull(executor, "executor");
        WitnessCalls.requireFullMember(node, "serve its log");
        return new EntryPublisher(dispatcher, StartIndex.of(fromIndex), executor);
    }

    @Override
    public String toString() {
        return "Log[committed=" + committed() + ", head=" + head() + "]";
    }

    private static final class FeedSource implements BufferedListener.Source {
        private EntryDispatcher.@Nullable Feed feed;

        @Override
        public void credit(long bytes) {
            if (feed != null) {
                feed.credit(bytes);
            }
        }

        @Override
        public void close() {
            if (feed != null) {
                feed.close();
            }
        }
    }

    /** A single member whose application has raised the limit gets all of it. */
    private static BudgetShare pendingBudget(NodeContext node) {
        boolean isRaised = node.config().options().maxPendingBytes() > OptionDefaults.MAX_PENDING_BYTES;
        return isRaised && node.budgets().host() == null
                ? BudgetShare.UNLIMITED
                : node.budgets().pending();
    }
}
