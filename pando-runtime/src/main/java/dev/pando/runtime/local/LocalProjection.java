package dev.pando.runtime.local;

import dev.pando.ClosedException;
import dev.pando.Consistency;
import dev.pando.InterruptedOperationException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.Projection;
import dev.pando.RaftException;
import dev.pando.Status.Failure;
import dev.pando.internal.Failures;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.call.Futures;
import dev.pando.internal.call.PendingCalls;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.MemberLoops;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The {@link Projection} of a member in this process: its calls and its lifecycle. Called by any thread. The state
 * belongs to the {@link ProjectionApplier}, on an event loop that the member never waits for.
 */
final class LocalProjection<S extends Projection.State> implements Projection<S> {
    private static final String OWN_CODE = "a projection's state or query, or a continuation of its read,";

    private final NodeContext node;
    private final LocalLog log;
    private final LocalSync sync;
    private final EventLoop loop;
    private final BlockingGuard readGuard;
    private final BlockingGuard compactionGuard;
    private final ProjectionApplier<S> applier;
    private final PendingCalls calls = new PendingCalls();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> closed;

    /** The commit index at the start. A local read waits for it, so that it does not see the replay. */
    private final long startIndex;

    /** Why the projection stopped; null while it runs. Written under this object's monitor. */
    private volatile @Nullable ClosedException stopReason;

    LocalProjection(NodeContext node, LocalLog log, LocalSync sync, MemberLoops loops, Supplier<? extends S> factory) {
        this.node = node;
        this.log = log;
        this.sync = sync;
        this.startIndex = log.committed();
        this.loop = loops.newProjectionLoop(this::fail);
        this.readGuard = loops.guard.rejecting(loop::isRunningHere, OWN_CODE);
        this.compactionGuard = loops.snapshotsGuard.rejecting(loop::isRunningHere, OWN_CODE);
        this.closed = ReadOnlyFuture.of(ended, readGuard);
        this.applier = new ProjectionApplier<>(node, log, sync, loop, factory, this::isEnding, this::fail);
    }

    void start() {
        sync.clearApplyFailure();
        log.failures().clear(Failure.Kind.PROJECTION);
        applier.start();
    }

    @Override
    public <R extends @Nullable Object> R read(Function<? super S, ? extends R> query, Consistency consistency) {
        readGuard.check();
        CompletableFuture<R> result = readAsync(query, consistency);
        return Futures.await(result, Long.MAX_VALUE, () -> new NotDoneException("The read timed out."), e -> {
            result.cancel(false);
            return new InterruptedOperationException("The thread was interrupted during a read. Retrying is safe.", e);
        });
    }

    @Override
    public <R extends @Nullable Object> CompletableFuture<R> readAsync(
            Function<? super S, ? extends R> query, Consistency consistency) {
        Objects.requireNonNull(query, "query");
        Objects.requireNonNull(consistency, "consistency");
        CompletableFuture<Long> barrier = consistency == Consistency.LOCAL
                ? CompletableFuture.completedFuture(startIndex)
                : sync.barrierAsync(consistency == Consistency.LEASE);
        CompletableFuture<R> result = callAt(barrier, query);
        sync.finishBeforeStop(result);
        return result;
    }

    @Override
    public void compact() {
        compactionGuard.check();
        LocalLog.awaitCompaction(compactAsync());
    }

    @Override
    public CompletableFuture<Void> compactAsync() {
        CompletableFuture<Long> committed = CompletableFuture.completedFuture(Math.max(1, log.committed()));
        CompletableFuture<CompletableFuture<Void>> started = callAt(committed, state -> applier.compact());
        return compactionGuard.wrap(started.thenCompose(written -> written));
    }

    /** Calls a function on the loop once the state has reached the barrier. Only the wait has a timeout. */
    private <R extends @Nullable Object> CompletableFuture<R> callAt(
            CompletableFuture<Long> barrier, Function<? super S, ? extends R> function) {
        CompletableFuture<R> result = readGuard.newFuture();
        calls.add(result, () -> result.completeExceptionally(stoppedException()));
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(sync.timeoutMs());
        EventLoop.Timer timer = sync.schedule(timeoutNanos, () -> result.completeExceptionally(timedOut(barrier)));
        CompletableFuture<?> unusedCleanup = result.whenComplete((value, failure) -> {
            timer.cancel();
            barrier.cancel(false);
        });
        CompletableFuture<?> unused = barrier.whenComplete((index, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
                return;
            }
            applier.whenApplied(index, result, state -> {
                timer.cancel();
                try {
                    result.complete(function.apply(state));
                } catch (Throwable thrown) {
                    result.completeExceptionally(Failures.contained(thrown));
                }
            });
        });
        return result;
    }

    private RaftException timedOut(CompletableFuture<Long> barrier) {
        if (!barrier.isDone()) {
            return new NoLeaderException("No leader confirmed the read in time. Try again; if the problem persists,"
                    + " check that a majority of the voters is running.");
        }
        return new NotDoneException("The projection did not serve the call within " + sync.timeoutMs()
                + " ms. It has applied the log up to index " + applier.appliedIndex() + " of " + log.committed()
                + ". Try again; if the problem persists, check whether its state or a query is blocked.");
    }

    /** Returns an exception for one caller, because waiting for a future adds the caller's stack to it. */
    private ClosedException stoppedException() {
        ClosedException reason = Objects.requireNonNull(stopReason);
        return Failures.closed(Failures.messageOf(reason), reason.getCause());
    }

    @Override
    public CompletableFuture<Void> closed() {
        return closed;
    }

    synchronized boolean isStopped() {
        return stopReason != null;
    }

    /** Also true between the member's stop and {@link #memberStopped}. */
    private boolean isEnding() {
        return stopReason != null || log.isClosed();
    }

    @Override
    public void close() {
        stop("The projection is closed.", null);
    }

    /** Called on the callback loop. */
    void memberStopped(RaftException reason) {
        Throwable failure = reason instanceof ClosedException ? reason.getCause() : reason;
        stop("The projection's member has stopped.", failure);
    }

    /** Receives what a task of the loop has thrown. */
    private void fail(Throwable failure) {
        if (isEnding()) {
            return; // closing may have caused the failure
        }
        String message = "The projection failed after index " + applier.appliedIndex() + ", and has stopped.";
        String advice = message + " Fix the cause, then call Log.project again.";
        node.log().log(Level.ERROR, failure, "{}", advice);
        synchronized (this) {
            if (!isStopped()) { // otherwise a successor may already run
                log.failures().report(Failure.Kind.PROJECTION, advice, failure);
            }
        }
        stop(message, failure);
    }

    private void stop(String message, @Nullable Throwable failure) {
        synchronized (this) {
            if (isStopped()) {
                return;
            }
            stopReason = failure == null ? new ClosedException(message) : new ClosedException(message, failure);
            if (failure != null) {
                sync.applyFailed(this::stoppedException); // under the monitor, so before a successor can start
            }
        }
        calls.failAll();
        loop.execute(() -> {
            applier.release();
            loop.close();
            Futures.complete(ended, null, failure);
        });
    }

    @Override
    public String toString() {
        return "Projection[applied=" + applier.appliedIndex() + "]";
    }
}
