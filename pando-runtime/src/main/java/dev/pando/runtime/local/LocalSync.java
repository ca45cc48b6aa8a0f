package dev.pando.runtime.local;

import dev.pando.InterruptedOperationException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.Peer;
import dev.pando.RaftException;
import dev.pando.Sync;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.call.Futures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.append.AcceptedCalls;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Sync} of a member in this process. It obtains read barriers (read indexes, §6.4) from the leader, and lets
 * callers wait until the application has acknowledged an index as applied. Called by any thread.
 */
public final class LocalSync implements Sync {
    private final NodeContext node;
    private final LeaderRequests requests;
    private final AcceptedCalls calls;
    private final EventLoop callbacks;
    private final BlockingGuard guard;
    private final long timeoutMs;
    private final Object lock = new Object();

    // Guarded by lock.
    private long acked;
    private final TreeMap<Long, List<CompletableFuture<Void>>> awaiting = new TreeMap<>();

    /** Barriers that have no ReadIndex request yet, keyed by whether a lease read suffices. */
    private final Map<Boolean, List<CompletableFuture<Long>>> queued = new HashMap<>();

    /** Batches of barriers whose ReadIndex request is in flight, by their first barrier. Ordered for the simulator. */
    private final Map<CompletableFuture<Long>, List<CompletableFuture<Long>>> inFlight = new LinkedHashMap<>();

    private @Nullable RaftException closed;

    /** Creates the exception for waiters while the projection has failed and nothing else acknowledges entries. */
    private @Nullable Supplier<RaftException> applyFailure;

    LocalSync(
            NodeContext node, LeaderRequests requests, AcceptedCalls calls, EventLoop callbacks, BlockingGuard guard) {
        this.calls = calls;
        this.guard = guard;
        this.node = node;
        this.requests = requests;
        this.callbacks = callbacks;
        this.timeoutMs = node.config().appendTimeoutMs();
    }

    BlockingGuard guard() {
        return guard;
    }

    /** The default timeout of blocking reads. */
    long timeoutMs() {
        return timeoutMs;
    }

    Peer member() {
        return new Peer(node.self(), node.advertised(), node.config().isWitness());
    }

    /** Runs a task on the callback loop after a delay. */
    EventLoop.Timer schedule(long delayNanos, Runnable task) {
        return callbacks.schedule(delayNanos, task);
    }

    @Override
    public void ack(long index) {
        List<CompletableFuture<Void>> reached = new ArrayList<>();
        synchronized (lock) {
            applyFailure = null;
            acked = Math.max(acked, index);
            Map<Long, List<CompletableFuture<Void>>> below = awaiting.headMap(acked, true);
            below.values().forEach(reached::addAll);
            below.clear();
        }
        reached.forEach(future -> future.complete(null));
    }

    /** Fails all waits for a later index, until the next {@link #ack} or {@link #clearApplyFailure}. Never blocks. */
    void applyFailed(Supplier<RaftException> failure) {
        List<CompletableFuture<Void>> waiting = new ArrayList<>();
        synchronized (lock) {
            applyFailure = failure;
            awaiting.values().forEach(waiting::addAll);
        }
        callbacks.execute(() -> waiting.forEach(future -> future.completeExceptionally(failure.get())));
    }

    void clearApplyFailure() {
        synchronized (lock) {
            applyFailure = null;
        }
    }

    @Override
    public long barrier() {
        guard.check();
        CompletableFuture<Long> barrier = barrierAsync();
        return Futures.await(
                barrier,
                timeoutMs,
                () -> {
                    barrier.cancel(false);
                    return new NoLeaderException(
                            "No leader confirmed the read barrier in time. Try again; if the problem"
                                    + " persists, check that a majority of the voters is running.");
                },
                e -> {
                    barrier.cancel(false);
                    return new InterruptedOperationException(
                            "The thread was interrupted while waiting for a barrier. Retrying is safe.", e);
                });
    }

    @Override
    public CompletableFuture<Long> barrierAsync() {
        CompletableFuture<Long> barrier = barrierAsync(false);
        finishBeforeStop(barrier);
        return barrier;
    }

    /** Makes a graceful stop wait for a read. */
    void finishBeforeStop(CompletableFuture<?> read) {
        calls.addRead(read);
    }

    /** @param leaseSuffices whether the leader may respond from its lease */
    CompletableFuture<Long> barrierAsync(boolean leaseSuffices) {
        return enqueue(guard.newFuture(), leaseSuffices);
    }

    /** Like {@link #barrierAsync(boolean)}, for a barrier on which no application code depends directly. */
    CompletableFuture<Long> internalBarrier(boolean leaseSuffices) {
        return enqueue(new InternalBarrier(), leaseSuffices);
    }

    /** Succeeds on the node's loop, which saves waking the callback loop. */
    private static final class InternalBarrier extends CompletableFuture<Long> {}

    private CompletableFuture<Long> enqueue(CompletableFuture<Long> barrier, boolean leaseSuffices) {
        WitnessCalls.requireFullMember(node, "serve reads");
        boolean isFirst;
        synchronized (lock) {
            if (closed != null) {
                return CompletableFuture.failedFuture(Failures.closed("The member has stopped.", closed));
            }
            List<CompletableFuture<Long>> batch = queued.computeIfAbsent(leaseSuffices, kind -> new ArrayList<>());
            isFirst = batch.isEmpty();
            batch.add(barrier);
        }
        if (isFirst) {
            node.loop().execute(() -> requestReadIndex(leaseSuffices));
        }
        return barrier;
    }

    /** Sends one request for all barriers queued so far. Runs on the node's event loop. */
    private void requestReadIndex(boolean leaseSuffices) {
        List<CompletableFuture<Long>> batch;
        synchronized (lock) {
            batch = queued.remove(leaseSuffices);
            if (batch == null) {
                return; // the member has stopped
            }
            inFlight.put(batch.get(0), batch);
        }
        requestReadIndex(batch, leaseSuffices, node.config().electionTimeoutNanos() / 200);
    }

    /** Retries until a leader responds or no caller is waiting any more. The back-off grows to one tick. */
    private void requestReadIndex(List<CompletableFuture<Long>> batch, boolean leaseSuffices, long backoffNanos) {
        if (batch.stream().allMatch(CompletableFuture::isDone)) {
            forget(batch);
            return;
        }
        requests.handle(new Packet.ReadIndex(node.nextRequestId(), leaseSuffices, false), response -> {
            if (response instanceof Packet.ReadIndexReply reply) {
                boolean isInternal = batch.stream().allMatch(InternalBarrier.class::isInstance);
                Executor completer = isInternal ? Runnable::run : callbacks;
                completer.execute(() -> {
                    batch.forEach(barrier -> barrier.complete(reply.index()));
                    forget(batch);
                });
            } else {
                long nextNanos = Math.min(node.config().electionTimeoutNanos() / 20, backoffNanos * 3 / 2);
                node.loop().schedule(backoffNanos, () -> requestReadIndex(batch, leaseSuffices, nextNanos));
            }
        });
    }

    @SuppressWarnings("CollectionUndefinedEquality") // a barrier is compared by identity
    private void forget(List<CompletableFuture<Long>> batch) {
        synchronized (lock) {
            inFlight.remove(batch.get(0));
        }
    }

    @Override
    public void await(long index) {
        await(index, Duration.ofMillis(timeoutMs));
    }

    @Override
    public void await(long index, Duration timeout) {
        long limitMs = Timeouts.toMillis(timeout);
        if (acked() < index) {
            guard.check();
        }
        CompletableFuture<Void> reached = awaitAsync(index);
        Futures.await(
                reached,
                limitMs,
                () -> {
                    reached.cancel(false);
                    return new NotDoneException("Index " + index
                            + " was not acknowledged as applied in time; the highest acknowledged index is "
                            + acked() + ". Check that the code that applies the log is running and calls ack().");
                },
                e -> {
                    reached.cancel(false);
                    return new InterruptedOperationException(
                            "The thread was interrupted while waiting for index " + index + ". Retrying is safe.", e);
                });
    }

    @Override
    public CompletableFuture<Void> awaitAsync(long index) {
        synchronized (lock) {
            if (acked >= index) {
                return guard.wrap(CompletableFuture.completedFuture(null));
            }
            if (closed != null) {
                return CompletableFuture.failedFuture(Failures.closed("The member has stopped.", closed));
            }
            if (applyFailure != null) {
                return CompletableFuture.failedFuture(applyFailure.get());
            }
            CompletableFuture<Void> future = guard.newFuture();
            awaiting.computeIfAbsent(index, i -> new ArrayList<>()).add(future);
            future.whenComplete((done, failure) -> forget(index, future));
            return future;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void forget(long index, CompletableFuture<Void> future) {
        synchronized (lock) {
            List<CompletableFuture<Void>> same = awaiting.get(index);
            if (same != null) {
                same.removeIf(f -> f == future);
                if (same.isEmpty()) {
                    awaiting.remove(index);
                }
            }
        }
    }

    @Override
    public String toString() {
        return "Sync[acked=" + acked() + "]";
    }

    private long acked() {
        synchronized (lock) {
            return acked;
        }
    }

    void close(RaftException reason) {
        List<CompletableFuture<?>> waiting = new ArrayList<>();
        RaftException cause = Failures.closed("The member has stopped.", reason);
        synchronized (lock) {
            closed = cause;
            awaiting.values().forEach(waiting::addAll);
            queued.values().forEach(waiting::addAll);
            inFlight.values().forEach(waiting::addAll);
            awaiting.clear();
            queued.clear();
            inFlight.clear();
        }
        callbacks.execute(() -> waiting.forEach(future -> future.completeExceptionally(cause)));
    }
}
