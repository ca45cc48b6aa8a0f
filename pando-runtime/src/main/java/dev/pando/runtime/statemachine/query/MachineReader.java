package dev.pando.runtime.statemachine.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.ClosedException;
import dev.pando.RaftException;
import dev.pando.internal.Failures;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.command.QueryOutcome;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.QueryTarget;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.overdue.AbandonedRuns;
import dev.pando.runtime.statemachine.overdue.CallTimeout;
import dev.pando.runtime.statemachine.result.AppliedIndexWaiters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the queries of a member's state machines, delivers their results, and fails those that are pending when the
 * member stops. {@link ReadRunner} runs them. Called by any thread.
 */
public final class MachineReader {
    private final EventLoop loop;
    private final EventLoop callbackLoop;
    private final HostedMachines machines;
    private final AppliedIndexWaiters waiters;
    private final RunningQueries running;
    private final ReadRunner runner;
    private final CleanupCommands cleanups;

    /** The results of pending reads, in request order. Guarded by itself. */
    private final Map<Long, CompletableFuture<?>> pending = new LinkedHashMap<>();

    private final AtomicLong readIds = new AtomicLong();

    /** The pending reads that may wait, by their key in {@link #pending}. Guarded by that map. */
    private final Map<Long, MachineQuery<?>> localWaits = new LinkedHashMap<>();

    /**
     * @param holdsReads tests whether the reads of a state machine, given by its id, wait for its initial state
     * @param isAboutToResume tests whether its reads wait for the end of its halt
     */
    public MachineReader(
            NodeResources resources,
            long startIndex,
            HostedMachines machines,
            HaltController halts,
            AppliedIndexWaiters waiters,
            IntPredicate holdsReads,
            IntPredicate isAboutToResume,
            CallTimeout timeout,
            AbandonedRuns abandoned) {
        this.loop = resources.loops().machines;
        this.callbackLoop = resources.loops().callbacks;
        this.machines = machines;
        this.waiters = waiters;
        this.running = new RunningQueries(resources.loops());
        ConcurrentReads concurrent = new ConcurrentReads(resources.loops(), machines.lifecycle(), running, abandoned);
        this.runner = new ReadRunner(
                resources,
                startIndex,
                machines,
                halts,
                waiters,
                holdsReads,
                isAboutToResume,
                timeout,
                running,
                concurrent);
        this.cleanups = new CleanupCommands(loop, machines, halts);
    }

    /** Returns the clock of {@link MachineQuery#waitUntilNanos}. */
    public long nanoTime() {
        return loop.nanoTime();
    }

    /** Queries a state machine once an index has been applied. {@code result} completes on the callback loop. */
    public <R> void read(MachineQuery<?> query, long index, CompletableFuture<R> result) {
        long id = readIds.incrementAndGet();
        synchronized (pending) {
            if (!machines.isStopped()) {
                pending.put(id, result);
                if (query.waitUntilNanos().isPresent()) {
                    localWaits.put(id, query);
                }
            }
        }
        RaftException reason = machines.stopReason();
        if (reason != null) {
            result.completeExceptionally(Failures.closed("The member has stopped.", reason));
            return;
        }
        result.whenComplete((value, failure) -> {
            synchronized (pending) {
                pending.remove(id);
                localWaits.remove(id);
            }
        });
        runner.start(
                query,
                /* isEncoded= */ false,
                index,
                result,
                new ReadRunner.Caller() {
                    @Override
                    public boolean isWaiting() {
                        return !result.isDone();
                    }

                    @Override
                    public void succeed(QueryTarget<?, ?> target, @Nullable Object value, CallTracker tracker) {
                        callbackLoop.executeHere(() -> result.complete(cast(value)));
                    }

                    @Override
                    public void queryFailed(RuntimeException failure) {
                        fail(result, failure);
                    }

                    @Override
                    public void notRun(RaftException reason) {
                        fail(result, reason);
                    }
                });
    }

    /**
     * Like {@link #read}, but with an encoded query and result. {@code result} completes on the thread of the query.
     *
     * @param hasCapacity asked just before the query would run. If false, {@code result} is cancelled instead
     */
    public void readEncoded(
            MachineQuery<byte[]> query,
            long index,
            BooleanSupplier hasCapacity,
            CompletableFuture<QueryOutcome> result) {
        runner.start(
                query,
                /* isEncoded= */ true,
                index,
                result,
                new ReadRunner.Caller() {
                    @Override
                    public boolean isWaiting() {
                        if (!hasCapacity.getAsBoolean()) {
                            result.cancel(false);
                        }
                        return !result.isDone();
                    }

                    @Override
                    public void succeed(QueryTarget<?, ?> target, @Nullable Object value, CallTracker tracker) {
                        result.complete(tracker.call(
                                target.type().name(), MachineCall.ENCODE_RESULT, () -> target.encode(value)));
                    }

                    @Override
                    public void queryFailed(RuntimeException failure) {
                        result.complete(QueryOutcome.failed(failure));
                    }

                    @Override
                    public void notRun(RaftException reason) {
                        result.completeExceptionally(reason);
                    }
                });
    }

    /** Runs a task on the state machine loop, once the earlier reads for an index have left its queues. */
    public void afterQueuedReads(long index, Runnable task) {
        runner.afterQueuedReads(index, task);
    }

    /** Fails the local waits that need a cleanup, because the member is closing. Completes after the cleanup. */
    @SuppressWarnings("UndefinedEquals") // a CompletableFuture is equal only to itself
    public CompletableFuture<?> abandonLocalWaits() {
        Map<CompletableFuture<?>, MachineQuery<?>> waits = new LinkedHashMap<>();
        synchronized (pending) {
            localWaits.forEach((id, query) -> waits.put(Objects.requireNonNull(pending.get(id)), query));
        }
        if (waits.isEmpty()) {
            return completedFuture(true);
        }
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        loop.execute(() -> {
            Stream.Builder<HostedMachine.Cleanup<?>> commands = Stream.builder();
            waits.forEach((result, query) -> cleanups.cleanupOf(query, false).ifPresent(cleanup -> {
                commands.add(cleanup);
                fail(result, new ClosedException("The member is closed."));
            }));
            cleanups.submit(commands.build()).whenComplete((result, failure) -> done.complete(true));
        });
        return done;
    }

    public CleanupCommands cleanups() {
        return cleanups;
    }

    public RunningQueries running() {
        return running;
    }

    /** Returns the last index that the state machines have applied. */
    public long appliedIndex() {
        return waiters.highestApplied();
    }

    /** Runs on the state machine loop. */
    public void onRestore() {
        runner.onRestore();
    }

    /** Runs the waiting queries whose state machine has changed. Runs on the state machine loop. */
    public void onProgress() {
        runner.onProgress();
    }

    private void fail(CompletableFuture<?> result, Throwable failure) {
        callbackLoop.executeHere(() -> result.completeExceptionally(failure));
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the caller has supplied the result's type
    private static <R> @Nullable R cast(@Nullable Object result) {
        return (R) result;
    }

    /** Fails all pending reads. Must follow {@link HostedMachines#stop}, after which no read is added. */
    public void close(RaftException failure) {
        running.cancelOnLoop();
        List<CompletableFuture<?>> reads;
        synchronized (pending) {
            reads = List.copyOf(pending.values());
        }
        // Not on the calling thread: application callbacks may be slow, and the member is about to stop.
        callbackLoop.execute(() -> reads.forEach(read -> read.completeExceptionally(failure)));
    }
}
