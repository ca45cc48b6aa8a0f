package dev.pando.runtime.local;

import dev.pando.CompactedException;
import dev.pando.Entry;
import dev.pando.Projection;
import dev.pando.StorageFailedException;
import dev.pando.Sync;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.log.EntryDispatcher;
import dev.pando.storage.store.CorruptLogException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a projection's state from the snapshot and the entries after it, and runs the calls that wait for that state.
 * Runs on the projection's loop.
 */
final class ProjectionApplier<S extends Projection.State> {
    private static final long MIN_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(16);

    private final NodeContext node;
    private final LocalLog log;
    private final Sync sync;
    private final EventLoop loop;
    private final Supplier<? extends S> factory;
    private final BooleanSupplier isStopped;
    private final Consumer<Throwable> onFailure;
    private final ProjectionCompactor compactor;

    // Used by any thread, so that calls that time out leave nothing behind while the state blocks the loop.
    private final ConcurrentSkipListSet<Call<S>> waiting = new ConcurrentSkipListSet<>(
            Comparator.<Call<S>>comparingLong(Call::index).thenComparingLong(Call::id));
    private final AtomicLong lastCallId = new AtomicLong();
    private final AtomicBoolean isServeQueued = new AtomicBoolean();

    /** Null while there is no completely restored state. */
    private @Nullable S state;

    /** The last index that the state includes. Read by any thread. */
    private volatile long appliedIndex;

    private EntryDispatcher.@Nullable Feed feed;
    private long retryNanos = MIN_RETRY_NANOS;

    private record Call<T>(long index, long id, Consumer<T> action) {}

    ProjectionApplier(
            NodeContext node,
            LocalLog log,
            Sync sync,
            EventLoop loop,
            Supplier<? extends S> factory,
            BooleanSupplier isStopped,
            Consumer<Throwable> onFailure) {
        this.node = node;
        this.log = log;
        this.sync = sync;
        this.loop = loop;
        this.factory = factory;
        this.isStopped = isStopped;
        this.onFailure = onFailure;
        this.compactor = new ProjectionCompactor(node, log, loop, this::compactIfDue);
    }

    long appliedIndex() {
        return appliedIndex;
    }

    /** Starts, or starts over. Called by any thread. */
    void start() {
        loop.execute(guarded(this::rebuild));
    }

    /** Keeps the application's exceptions from the loop, where the simulator takes them for bugs of the member. */
    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (Throwable thrown) {
                Failures.report(thrown, onFailure);
            }
        };
    }

    /** Replaces the state with a new one from the current snapshot, and follows the log from there. */
    private void rebuild() {
        if (isStopped.getAsBoolean()) {
            return;
        }
        S fresh = Objects.requireNonNull(factory.get(), "The projection's factory returned null.");
        checkIsNew(fresh);
        release();
        try (LocalSnapshot snapshot = log.openSnapshot().orElse(null)) {
            if (snapshot != null) {
                restore(snapshot, fresh);
            }
        } catch (StorageFailedException e) {
            retryAfterRepair(e);
            return;
        }
        if (isStopped.getAsBoolean()) {
            return;
        }
        state = fresh;
        retryNanos = MIN_RETRY_NANOS;
        compactor.restored();
        follow();
        sync.ack(appliedIndex);
        serve();
    }

    @SuppressWarnings("ReferenceEquality") // two empty states may be equal
    private void checkIsNew(S fresh) {
        if (fresh == state) {
            throw new IllegalStateException("The projection must start over from a snapshot, but its factory returned"
                    + " the old state. Make the factory create a new, empty state on each call.");
        }
    }

    private void restore(LocalSnapshot snapshot, S fresh) {
        for (byte[] event : snapshot) {
            if (isStopped.getAsBoolean()) {
                return;
            }
            fresh.restore(event);
        }
        if (!snapshot.holdsState()) {
            throw new CompactedException(
                    "The entries up to index " + snapshot.index() + " were given up without a snapshot of the state:"
                            + " by retention, by an operator, or by Log.compact without events. Restore a backup, or"
                            + " pass the state to Log.compact with a later index.",
                    snapshot.index(),
                    log.firstIndex());
        }
        appliedIndex = snapshot.index();
    }

    /** The member replaces a corrupt snapshot by itself. */
    private void retryAfterRepair(StorageFailedException failure) {
        if (!(failure.getCause() instanceof CorruptLogException)) {
            throw failure;
        }
        loop.schedule(retryNanos, guarded(this::rebuild));
        retryNanos = Math.min(MAX_RETRY_NANOS, retryNanos * 2);
    }

    private void follow() {
        feed = log.feed(appliedIndex + 1, new EntryDispatcher.Sink() {
            @Override
            public void accept(List<LogEntry> entries) {
                loop.execute(guarded(() -> applyAll(entries)));
            }

            @Override
            public void ended(@Nullable Throwable cause) {
                if (cause instanceof CompactedException) { // otherwise the member has stopped
                    start();
                }
            }
        });
        feed.credit(LocalLog.LISTENER_BYTES);
    }

    private void applyAll(List<LogEntry> entries) {
        long bytes = 0;
        for (LogEntry entry : entries) {
            if (isStopped.getAsBoolean()) {
                return;
            }
            apply(entry);
            bytes += entry.length();
            serve();
        }
        Objects.requireNonNull(feed).credit(bytes);
        compactIfDue();
    }

    private void apply(LogEntry entry) {
        if (entry.machine() != 0 && !node.config().options().acceptsMixedLog()) {
            throw new IllegalStateException("Entry " + entry.index() + " belongs to a state machine, but a projection"
                    + " needs a raw log. Register the cluster's state machines on this member, and query them.");
        }
        if (entry.kind() == EntryKind.DATA) {
            Objects.requireNonNull(state).apply(new Entry(entry));
        }
        appliedIndex = entry.index();
        compactor.applied(entry);
        sync.ack(entry.index());
    }

    /** Runs an action once the state includes an index, unless the result completes first. Called by any thread. */
    void whenApplied(long index, CompletableFuture<?> result, Consumer<S> action) {
        Call<S> call = new Call<>(index, lastCallId.incrementAndGet(), action);
        waiting.add(call);
        CompletableFuture<?> unused = result.whenComplete((value, failure) -> waiting.remove(call));
        boolean wasQueued = isServeQueued.getAndSet(true);
        if (!wasQueued) {
            loop.execute(() -> {
                isServeQueued.set(false);
                serve();
            });
        }
    }

    /** Runs the calls that are due now. Later ones wait for the next turn, so that reads cannot starve the entries. */
    private void serve() {
        S current = state;
        if (current == null || waiting.isEmpty()) {
            return;
        }
        List<Call<S>> due =
                waiting.stream().takeWhile(call -> call.index() <= appliedIndex).toList();
        for (Call<S> call : due) {
            boolean isAwaited = waiting.remove(call);
            if (isAwaited && !isStopped.getAsBoolean()) {
                call.action().accept(current);
            }
        }
    }

    /** Compacts the log from the state, which must be restored. */
    CompletableFuture<Void> compact() {
        return compactor.compact(Objects.requireNonNull(state), appliedIndex);
    }

    private void compactIfDue() {
        if (state != null && !isStopped.getAsBoolean()) {
            compactor.compactIfDue(state, appliedIndex);
        }
    }

    /** Releases the state and the position in the log. */
    void release() {
        state = null;
        if (feed != null) {
            feed.close();
        }
    }
}
