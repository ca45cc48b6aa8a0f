package dev.pando.runtime.local;

import dev.pando.ClosedException;
import dev.pando.InterruptedOperationException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.Sync;
import dev.pando.internal.EventLoop;
import dev.pando.internal.Futures;
import dev.pando.runtime.node.RaftNode;
import dev.pando.transport.Packet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The synchroniser of a member in this process. */
public final class LocalSync implements Sync {
    private final RaftNode node;
    private final EventLoop callbacks;
    private final long timeoutMs;
    private final Object lock = new Object();

    // Guarded by lock.
    private long acked;
    private final TreeMap<Long, List<CompletableFuture<Void>>> awaiting = new TreeMap<>();

    /** Those for which the node has yet to ask. */
    private final Map<Boolean, List<CompletableFuture<Long>>> unasked = new HashMap<>();

    /** Those for which it asks, as they go together. */
    private final Set<List<CompletableFuture<Long>>> asked = Collections.newSetFromMap(new IdentityHashMap<>());

    private @Nullable RaftException closed;

    public LocalSync(RaftNode node, EventLoop callbacks, long timeoutMs) {
        this.node = node;
        this.callbacks = callbacks;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public void ack(long index) {
        List<CompletableFuture<Void>> reached = new ArrayList<>();
        synchronized (lock) {
            acked = Math.max(acked, index);
            Map<Long, List<CompletableFuture<Void>>> below = awaiting.headMap(acked, true);
            below.values().forEach(reached::addAll);
            below.clear();
        }
        reached.forEach(future -> future.complete(null));
    }

    @Override
    public long barrier() {
        CompletableFuture<Long> barrier = barrierAsync();
        return Futures.await(
                barrier,
                timeoutMs,
                () -> {
                    barrier.cancel(false);
                    return new NoLeaderException(
                            "No leader confirmed the barrier in time. Try again; if it stays so, see"
                                    + " whether a majority of the voters runs.");
                },
                e -> {
                    barrier.cancel(false);
                    return new InterruptedOperationException(
                            "The thread was interrupted while it waited for a barrier. Call again.", e);
                });
    }

    @Override
    public CompletableFuture<Long> barrierAsync() {
        return barrierAsync(false);
    }

    /** @param leaseSuffices whether the leader may answer by its lease */
    CompletableFuture<Long> barrierAsync(boolean leaseSuffices) {
        CompletableFuture<Long> barrier = new CompletableFuture<>();
        boolean isFirst;
        synchronized (lock) {
            if (closed != null) {
                return CompletableFuture.failedFuture(new ClosedException("The member has stopped.", closed));
            }
            List<CompletableFuture<Long>> together = unasked.computeIfAbsent(leaseSuffices, kind -> new ArrayList<>());
            isFirst = together.isEmpty();
            together.add(barrier);
        }
        if (isFirst) {
            node.loop().execute(() -> ask(leaseSuffices));
        }
        return barrier;
    }

    /** Asks for all that have come by now. On the node's loop. */
    private void ask(boolean leaseSuffices) {
        List<CompletableFuture<Long>> together;
        synchronized (lock) {
            together = unasked.remove(leaseSuffices);
            if (together == null) {
                return; // the member has stopped
            }
            asked.add(together);
        }
        ask(together, leaseSuffices);
    }

    /** Again and again, until a leader answers or nobody waits any more. */
    private void ask(List<CompletableFuture<Long>> together, boolean leaseSuffices) {
        if (together.stream().allMatch(CompletableFuture::isDone)) {
            forget(together);
            return;
        }
        node.requests().handle(new Packet.ReadIndex(node.nextRequestId(), leaseSuffices, false), answer -> {
            if (answer instanceof Packet.ReadIndexReply reply) {
                callbacks.execute(() -> {
                    together.forEach(barrier -> barrier.complete(reply.index()));
                    forget(together);
                });
            } else {
                node.loop().schedule(node.electionTimeoutNanos() / 20, () -> ask(together, leaseSuffices));
            }
        });
    }

    private void forget(List<CompletableFuture<Long>> together) {
        synchronized (lock) {
            asked.remove(together);
        }
    }

    @Override
    public void await(long index) {
        await(index, Duration.ofMillis(timeoutMs));
    }

    @Override
    public void await(long index, Duration timeout) {
        CompletableFuture<Void> reached = awaitAsync(index);
        Futures.await(
                reached,
                timeout.toMillis(),
                () -> {
                    reached.cancel(false);
                    return new NotDoneException("Index " + index + " was not acknowledged as applied in time; "
                            + acked() + " is. Is what applies the log still running, and does it call ack?");
                },
                e -> {
                    reached.cancel(false);
                    return new InterruptedOperationException(
                            "The thread was interrupted while it waited for index " + index + ". Call again.", e);
                });
    }

    @Override
    public CompletableFuture<Void> awaitAsync(long index) {
        synchronized (lock) {
            if (acked >= index) {
                return CompletableFuture.completedFuture(null);
            }
            if (closed != null) {
                return CompletableFuture.failedFuture(new ClosedException("The member has stopped.", closed));
            }
            CompletableFuture<Void> future = new CompletableFuture<>();
            awaiting.computeIfAbsent(index, i -> new ArrayList<>()).add(future);
            future.whenComplete((done, failure) -> forget(index, future));
            return future;
        }
    }

    /** Nobody waits any more. */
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

    private long acked() {
        synchronized (lock) {
            return acked;
        }
    }

    public void close(RaftException reason) {
        List<CompletableFuture<?>> waiting = new ArrayList<>();
        RaftException cause = new ClosedException("The member has stopped.", reason);
        synchronized (lock) {
            closed = cause;
            awaiting.values().forEach(waiting::addAll);
            unasked.values().forEach(waiting::addAll);
            asked.forEach(waiting::addAll);
            awaiting.clear();
            unasked.clear();
            asked.clear();
        }
        callbacks.execute(() -> waiting.forEach(future -> future.completeExceptionally(cause)));
    }
}
