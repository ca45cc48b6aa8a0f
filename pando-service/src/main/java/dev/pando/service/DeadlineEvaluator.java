package dev.pando.service;

import dev.pando.StateMachine;
import dev.pando.Status.Failure;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.HandlerRun;
import dev.pando.service.store.EffectStore;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the deadlines of a transactional service on the leader. Each leader finds the next deadline in the state, with
 * its own release's code, so the log does not hold it. Runs on the state machine thread.
 */
final class DeadlineEvaluator<W, V> {
    /** Limits the rate of a handler that leaves its deadline due, while there are no commands. */
    private static final long MIN_INTERVAL_MS = 20;

    /** Batches are scheduled in replicated time, so the leader notices a change of its clock only after this time. */
    private static final long MAX_DATE_WAIT_MS = 60_000;

    private static final long FIRST_BACKOFF_MS = 1_000;
    private static final long MAX_BACKOFF_MS = 60_000;

    private final Handlers.@Nullable Deadlines<W, V> deadlines;
    private final Service service;
    private final EffectStore<W, V> store;
    private final long timeoutNanos;

    /** The next deadline, as a date or in replicated time; valid unless {@link #isStale}. */
    private long nextMs = StateMachine.NO_DEADLINE;

    private boolean isStale;

    /** The deadline for which the handler last ran. */
    private long handledMs = StateMachine.NO_DEADLINE;

    /** After a failure, no code runs for deadlines before this replicated time. */
    private long retryAtMs;

    /** 0 unless the last run has failed. */
    private long backoffMs;

    DeadlineEvaluator(Handlers<W, V> handlers, EffectStore<W, V> store, long timeoutNanos) {
        this.deadlines = handlers.deadlines();
        this.service = handlers.service();
        this.store = store;
        this.timeoutNanos = timeoutNanos;
    }

    void stateChanged() {
        isStale = true;
    }

    void endBackoff() {
        retryAtMs = 0;
        backoffMs = 0;
    }

    void handleIfDue(TransactionBatch batch) {
        long dueMs = findNext(batch);
        if (deadlines == null || dueMs > batch.leader.basis().timeMs()) {
            return;
        }
        Handlers.VoidContextHandler<W, Long> handler = deadlines.handler();
        HandlerRun run = batch.startRun(timeoutNanos, 0);
        long nowMs = deadlines.areDates() ? Math.max(nextMs, run.dateMs()) : run.timeMs();
        byte[] changes;
        try {
            changes = store.evaluate(run, state -> handler.handle(state, nowMs, run));
        } catch (Throwable thrown) {
            failed(batch, run, thrown);
            return;
        }
        succeeded(batch);
        handledMs = nextMs;
        Effect effect = run.toEffect(Effect.DEADLINE, null, changes);
        if (!effect.changesNothing()) {
            batch.leader.addEffect(batch.link(effect));
            stateChanged();
        }
    }

    /** Returns when the next batch is due for a deadline. */
    long nextBatchMs(TransactionBatch batch) {
        long dueMs = findNext(batch);
        long intervalMs = nextMs > handledMs ? 0 : MIN_INTERVAL_MS;
        return Math.max(dueMs, batch.leader.basis().timeMs() + intervalMs);
    }

    /** Returns the replicated time of the next deadline or retry. */
    private long findNext(TransactionBatch batch) {
        long nowMs = batch.leader.basis().timeMs();
        if (nowMs < retryAtMs) {
            return retryAtMs;
        }
        if (deadlines == null || !isStale) {
            return replicatedTimeOfNext(batch);
        }
        HandlerRun run = batch.startRun(timeoutNanos, 0);
        try {
            Long found = store.inspect(run, deadlines.nextMs()::run);
            nextMs = Objects.requireNonNullElse(found, StateMachine.NO_DEADLINE);
        } catch (Throwable thrown) {
            failed(batch, run, thrown);
            return retryAtMs;
        }
        isStale = false;
        long dueMs = replicatedTimeOfNext(batch);
        if (dueMs > nowMs) {
            succeeded(batch); // a command may have removed a failing deadline
        }
        return dueMs;
    }

    private long replicatedTimeOfNext(TransactionBatch batch) {
        if (deadlines == null || !deadlines.areDates() || nextMs == StateMachine.NO_DEADLINE) {
            return nextMs;
        }
        long dateMs = batch.leader.dateMs();
        long waitMs = nextMs <= dateMs ? 0 : Math.min(nextMs - dateMs, MAX_DATE_WAIT_MS);
        return batch.leader.basis().timeMs() + waitMs;
    }

    private void succeeded(TransactionBatch batch) {
        endBackoff();
        batch.leader.clearFailure(Failure.Kind.DEADLINE);
    }

    private void failed(TransactionBatch batch, HandlerRun run, Throwable thrown) {
        long spentMs = Math.max(0, batch.leader.dateMs() - run.dateMs());
        long timeoutMs = TimeUnit.NANOSECONDS.toMillis(timeoutNanos); // bounds the effect of a jump of the clock
        backoffMs = Math.min(MAX_BACKOFF_MS, Math.max(FIRST_BACKOFF_MS, 2 * backoffMs));
        retryAtMs = run.timeMs() + Math.min(spentMs, timeoutMs) + backoffMs;
        String summary = "A deadline of " + service + " failed, and changed nothing. Commands continue, and the leader"
                + " retries the deadline. Correct the data or the deadline's code.";
        batch.leader.reportFailure(Failure.Kind.DEADLINE, summary, run.causeOf(thrown));
    }
}
