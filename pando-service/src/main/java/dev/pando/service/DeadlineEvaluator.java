package dev.pando.service;

import dev.pando.StateMachine;
import dev.pando.Status.Failure;
import dev.pando.service.Deadlines.Due;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.HandlerRun;
import dev.pando.service.store.EffectStore;
import java.util.Arrays;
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

    private final @Nullable Deadlines<W, V> deadlines;
    private final Service service;
    private final EffectStore<W, V> store;
    private final long timeoutNanos;

    /** Valid unless {@link #isStale}. */
    private Due next = Due.NEVER;

    private boolean isStale;

    /** The deadline for which the handler last ran. */
    private Due handled = Due.NEVER;

    /** The last row that has failed, after which the search continues until the retry; null if none has. */
    private byte @Nullable [] failedRow;

    /** The replicated time at which to retry what has failed. Without a {@link #failedRow}, no code runs before it. */
    private long retryAtMs;

    /** 0 unless something has failed. */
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
        failedRow = null;
        retryAtMs = 0;
        backoffMs = 0;
    }

    void handleIfDue(TransactionBatch batch) {
        if (deadlines == null) {
            return;
        }
        long dueMs = findNext(deadlines, batch);
        if (dueMs > batch.leader.basis().timeMs()) {
            return;
        }
        HandlerRun run = batch.startRun(timeoutNanos, 0);
        long nowMs = deadlines.areDates() ? Math.max(next.timeMs(), run.dateMs()) : run.timeMs();
        handled = next;
        byte[] changes;
        try {
            changes = store.evaluate(run, state -> deadlines.handle(state, handled, nowMs, run));
        } catch (Throwable thrown) {
            failed(batch, run, thrown, handled.row());
            return;
        }
        succeeded(batch);
        Effect effect = run.toEffect(Effect.DEADLINE, null, changes);
        if (!effect.changesNothing()) {
            batch.leader.addEffect(batch.link(effect));
            stateChanged();
        }
    }

    /** Returns when the next batch is due for a deadline. */
    long nextBatchMs(TransactionBatch batch) {
        if (deadlines == null) {
            return StateMachine.NO_DEADLINE;
        }
        long dueMs = findNext(deadlines, batch);
        boolean hasMovedOn = next.timeMs() > handled.timeMs() || Arrays.compareUnsigned(next.row(), handled.row()) > 0;
        return Math.max(dueMs, batch.leader.basis().timeMs() + (hasMovedOn ? 0 : MIN_INTERVAL_MS));
    }

    /** Returns the replicated time of the next deadline or retry. Later rows precede a retry, so that none starves. */
    private long findNext(Deadlines<W, V> code, TransactionBatch batch) {
        long nowMs = batch.leader.basis().timeMs();
        long dueMs = lookUp(code, batch);
        if (failedRow == null || dueMs <= nowMs) {
            return dueMs;
        }
        if (nowMs < retryAtMs) {
            return Math.min(dueMs, retryAtMs);
        }
        failedRow = null;
        stateChanged();
        return lookUp(code, batch);
    }

    private long lookUp(Deadlines<W, V> code, TransactionBatch batch) {
        long nowMs = batch.leader.basis().timeMs();
        if (failedRow == null && nowMs < retryAtMs) {
            return retryAtMs;
        }
        if (!isStale) {
            return replicatedTimeOfNext(code, batch);
        }
        HandlerRun run = batch.startRun(timeoutNanos, 0);
        try {
            next = store.inspect(run, state -> code.next(state, failedRow));
        } catch (Throwable thrown) {
            failed(batch, run, thrown, null);
            return retryAtMs;
        }
        isStale = false;
        long dueMs = replicatedTimeOfNext(code, batch);
        if (dueMs > nowMs) {
            succeeded(batch); // a command may have removed a failing deadline
        }
        return dueMs;
    }

    private long replicatedTimeOfNext(Deadlines<W, V> code, TransactionBatch batch) {
        if (!code.areDates() || next.timeMs() == StateMachine.NO_DEADLINE) {
            return next.timeMs();
        }
        long dateMs = batch.leader.dateMs();
        long waitMs = next.timeMs() <= dateMs ? 0 : Math.min(next.timeMs() - dateMs, MAX_DATE_WAIT_MS);
        return batch.leader.basis().timeMs() + waitMs;
    }

    private void succeeded(TransactionBatch batch) {
        if (failedRow == null) {
            endBackoff();
            batch.leader.clearFailure(Failure.Kind.DEADLINE);
        }
    }

    /** @param row null if the failure does not belong to one row */
    private void failed(TransactionBatch batch, HandlerRun run, Throwable thrown, byte @Nullable [] row) {
        if (failedRow == null || row == null) {
            startBackoff(batch, run);
        }
        failedRow = row;
        stateChanged();
        String summary = "A deadline of " + service + " failed, and changed nothing. Commands continue, and the leader"
                + " retries the deadline. Correct the data or the deadline's code.";
        batch.leader.reportFailure(Failure.Kind.DEADLINE, summary, run.causeOf(thrown));
    }

    private void startBackoff(TransactionBatch batch, HandlerRun run) {
        long spentMs = Math.max(0, batch.leader.dateMs() - run.dateMs());
        long timeoutMs = TimeUnit.NANOSECONDS.toMillis(timeoutNanos); // bounds the effect of a jump of the clock
        backoffMs = Math.min(MAX_BACKOFF_MS, Math.max(FIRST_BACKOFF_MS, 2 * backoffMs));
        retryAtMs = run.timeMs() + Math.min(spentMs, timeoutMs) + backoffMs;
    }
}
