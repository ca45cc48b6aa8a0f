package dev.pando.runtime.statemachine.query;

import dev.pando.ConcurrentQueryable;
import dev.pando.RaftException;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.QueryCancellation;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Knows which queries the application is running now. A member uses that to cancel a query, and to tell a caller that
 * its query is slow rather than lost. A query is identified by the future of its result. Thread-safe.
 */
@SuppressWarnings({"CollectionUndefinedEquality", "UndefinedEquals"}) // the futures are compared by identity
public final class RunningQueries {
    /** A query counts as slow from this age on. A younger one may be running only by chance when a caller looks. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final MemberLoops loops;

    /** By the future of its result, when each concurrent read that is running began. */
    private final Map<CompletableFuture<?>, Long> concurrent = new ConcurrentHashMap<>();

    /** The query that is running on the state machine loop; null if none is. */
    private volatile @Nullable OnLoop onLoop;

    private record OnLoop(
            CompletableFuture<?> result,
            QueryCancellation cancellation,
            AbandonableRun run,
            boolean mayInterrupt,
            long callNumber,
            long startNanos) {}

    RunningQueries(MemberLoops loops) {
        this.loops = loops;
    }

    QueryCancellation newCancellation() {
        return new QueryCancellation(loops::cancellations);
    }

    /** Runs a query on the state machine loop, within a call that the loop's tracker has begun. */
    <T extends @Nullable Object> T runOnLoop(
            HostedMachine<?, ?> machine, CompletableFuture<?> result, CallTracker.Code<T, RuntimeException> query) {
        QueryCancellation cancellation = newCancellation();
        AbandonableRun run = AbandonableRun.current();
        onLoop = new OnLoop(
                result, cancellation, run, machine.mayInterruptQueries(), loops.machineCalls.number(), now());
        return run.withCleanup(() -> cancellation.during(query), () -> {
            cancellation.end();
            onLoop = null;
        });
    }

    /** Runs a concurrent read on its worker. */
    @Nullable Object runConcurrently(
            QueryCancellation cancellation, CompletableFuture<?> result, ConcurrentQueryable.Read<?> read)
            throws Exception {
        concurrent.put(result, now());
        CallTracker.Code<Optional<?>, Exception> query = () -> Optional.ofNullable(read.run());
        Optional<?> value = AbandonableRun.current().withCleanup(() -> cancellation.during(query), () -> {
            cancellation.end();
            concurrent.remove(result);
        });
        return value.orElse(null);
    }

    /**
     * Cancels the query on the state machine loop, if its caller has gone or it has exceeded a timeout.
     *
     * @param isInterruptDue whether to interrupt the query too, if its state machine allows that
     */
    public void cancelIfAbandoned(boolean isInterruptDue) {
        OnLoop query = onLoop;
        if (query == null || !(query.result.isDone() || query.run.isRevoked())) {
            return;
        }
        query.cancellation.cancel();
        if (isInterruptDue && query.mayInterrupt) {
            loops.machineCalls.interrupt(query.callNumber);
        }
    }

    /** Fails and cancels the query on the state machine loop, if it is slow. */
    public void abandonSlowQuery(RaftException reason) {
        OnLoop query = onLoop;
        if (query == null || query.result.isDone() || now() - query.startNanos < SLOW_NANOS) {
            return;
        }
        loops.callbacks.execute(() -> {
            query.result.completeExceptionally(reason); // first, because a cancelled query may return a partial result
            query.cancellation.cancel();
        });
    }

    /** Cancels the query on the state machine loop, because the member has stopped. */
    void cancelOnLoop() {
        OnLoop query = onLoop;
        if (query != null) {
            query.cancellation.cancel();
        }
    }

    /** Returns whether a slow query holds the state machine loop, so that commands and other queries wait. */
    public boolean isLoopHeld() {
        OnLoop query = onLoop;
        return query != null && now() - query.startNanos >= SLOW_NANOS;
    }

    public boolean isEmpty() {
        return onLoop == null && concurrent.isEmpty();
    }

    /** Returns whether the query with this result is running, and is slow. */
    public boolean isSlow(CompletableFuture<?> result) {
        OnLoop query = onLoop;
        if (query != null && query.result.equals(result)) {
            return now() - query.startNanos >= SLOW_NANOS;
        }
        Long startNanos = concurrent.get(result);
        return startNanos != null && now() - startNanos >= SLOW_NANOS;
    }

    private long now() {
        return loops.machines.nanoTime();
    }
}
