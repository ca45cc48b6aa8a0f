package dev.pando.service.timers;

import dev.pando.StateMachine;
import dev.pando.internal.service.AbandonableRun.Handler;
import dev.pando.service.calls.ServiceDefinition;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.FailureSources;
import dev.pando.service.effects.HandlerRun;
import dev.pando.service.effects.TransactionBatch;
import dev.pando.service.handlers.Deadlines;
import dev.pando.service.handlers.Deadlines.Due;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.SharedStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs one kind of deadlines of a transactional service on the leader. Each leader finds the next deadline in the state, with
 * its own release's code, so the log does not hold it. Runs on the state machine thread.
 */
final class DeadlineEvaluator<W, V> {
    /** Limits the rate of a handler that leaves its deadline due, while there are no commands. */
    private static final long MIN_INTERVAL_MS = 20;

    /** How many computed deadlines may share one time before {@link #MIN_INTERVAL_MS} applies to them. */
    private static final int MAX_RUNS_AT_ONE_TIME = 50_000;

    /** How long overdue deadlines wait for further commands, while those are owed time. */
    private static final long MAX_REST_MS = 50;

    private static final int MAX_RUNS_PER_BATCH = 1_024;
    private static final long MAX_BYTES_PER_BATCH = 4 << 20;
    private static final String HANDLER = "deadline";
    private static final Handler LOOKUP = Handler.named("search for the next deadline");

    /** Batches are scheduled in replicated time, so the leader notices a change of its clock only after this time. */
    private static final long MAX_DATE_WAIT_MS = 60_000;

    private static final long FIRST_BACKOFF_MS = 1_000;
    private static final long MAX_BACKOFF_MS = 60_000;

    private final Deadlines<W, V> deadlines;
    private final ServiceDefinition service;
    private final EffectStore<W, V> store;
    private final long timeoutNanos;

    private final FailureSources failures;
    private final DeadlineShare share;

    /** How long a due deadline of this batch may have to wait for the write lock; 0 if none waits. */
    private long lockWaitMs;

    private int runsInBatch;
    private long bytesInBatch;

    /** Valid unless {@link #isStale}. */
    private Due next = Due.NEVER;

    private boolean isStale;

    /** The deadline for which the handler last ran. */
    private Due handled = Due.NEVER;

    /** How often in a row the handler has run for the time of {@link #handled}. */
    private long runsAtOneTime;

    private boolean hasHandlerChangedState;
    private boolean hasOwnChange;

    /** Whether a later row has succeeded since the last failure. */
    private boolean hasProgressed;

    /** The last row that has failed, after which the search continues until the retry; null if none has. */
    private byte @Nullable [] failedRow;

    /** The replicated time at which to retry what has failed. Without a {@link #failedRow}, no code runs before it. */
    private long retryAtMs;

    /** 0 unless something has failed. */
    private long backoffMs;

    DeadlineEvaluator(
            Deadlines<W, V> deadlines,
            ServiceDefinition service,
            EffectStore<W, V> store,
            long timeoutNanos,
            FailureSources failures) {
        this.failures = failures;
        this.share = new DeadlineShare(deadlines.isBackground());
        this.deadlines = deadlines;
        this.service = service;
        this.store = store;
        this.timeoutNanos = timeoutNanos;
    }

    private void stateChanged() {
        isStale = true;
    }

    /** Called after any handler has changed the state. */
    void afterChange() {
        isStale |= deadlines.takeChange();
    }

    /** Returns whether a handler of these deadlines has changed the state since the last call. */
    boolean takeOwnChange() {
        boolean hasChanged = hasOwnChange;
        hasOwnChange = false;
        return hasChanged;
    }

    void endBackoff() {
        failedRow = null;
        retryAtMs = 0;
        backoffMs = 0;
    }

    void retryNow() {
        endBackoff();
        stateChanged();
    }

    void beginBatch(TransactionBatch batch) {
        stateChanged();
        lockWaitMs = 0;
        runsInBatch = 0;
        bytesInBatch = 0;
        runTurn(batch);
    }

    /** Gives the deadlines their turn before a command. */
    void beforeCommand(TransactionBatch batch) {
        if (!deadlines.isIdle()) {
            runTurn(batch);
            share.commandStarts(batch.leader.nanoTime());
        }
    }

    private void runTurn(TransactionBatch batch) {
        if (deadlines.isIdle()) {
            succeeded(batch);
            return;
        }
        share.beginTurn(batch.leader.nanoTime(), batch.leader.hasCommands());
        boolean isFirst = true;
        while (share.mayRun() && runsInBatch < MAX_RUNS_PER_BATCH && bytesInBatch < MAX_BYTES_PER_BATCH) {
            long dueMs = findNext(batch);
            if (dueMs > batch.leader.basis().timeMs() || (!isFirst && !hasMovedOn())) {
                return;
            }
            lockWaitMs = batch.requestTurn(store, /* session= */ 0);
            if (lockWaitMs > 0) {
                return;
            }
            handleNext(batch);
            share.charge(batch.leader.nanoTime());
            isFirst = false;
        }
    }

    private void handleNext(TransactionBatch batch) {
        HandlerRun run = batch.startRun(timeoutNanos, 0);
        long nowMs = deadlines.areDates() ? Math.max(next.timeMs(), run.dateMs()) : run.timeMs();
        Due due = next;
        runsAtOneTime = due.timeMs() == handled.timeMs() ? runsAtOneTime + 1 : 1;
        runsInBatch++;
        handled = due;
        hasHandlerChangedState = false;
        failIfAbandoned(batch, run, due.row());
        byte[] changes;
        try {
            run.admit(new Handler(HANDLER, due.row() == null ? null : ByteBuffer.wrap(due.row())));
            changes = store.evaluate(
                    run, run.abandonable(batch.agendaOf(run), state -> deadlines.handle(state, due, nowMs, run)));
        } catch (Throwable thrown) {
            failed(batch, run, run.causeOf(thrown), due.row());
            return;
        }
        hasProgressed = true;
        succeeded(batch);
        Effect effect = run.toEffect(Effect.DEADLINE, null, changes);
        if (!effect.changesNothing()) {
            byte[] encoded = batch.link(effect);
            batch.leader.addEffect(encoded);
            bytesInBatch += encoded.length;
            hasHandlerChangedState = true;
            hasOwnChange = true;
            stateChanged();
        }
    }

    private void failIfAbandoned(TransactionBatch batch, HandlerRun run, byte @Nullable [] row) {
        batch.onAbandoned = () -> {
            share.charge(batch.leader.nanoTime());
            failed(batch, run, run.timedOut(), row);
            return null;
        };
    }

    /**
     * Returns whether the next deadline is another one than the last. Computed deadlines have only their time, so a
     * handler that has changed something is taken to have removed one of several, up to a limit.
     */
    private boolean hasMovedOn() {
        if (next.timeMs() > handled.timeMs()) {
            return true;
        }
        return next.row() == null
                ? hasHandlerChangedState && next.timeMs() == handled.timeMs() && runsAtOneTime < MAX_RUNS_AT_ONE_TIME
                : Arrays.compareUnsigned(next.row(), handled.row()) > 0;
    }

    /** Returns when the next batch is due for a deadline. */
    long nextBatchMs(TransactionBatch batch) {
        if (deadlines.isIdle()) {
            return StateMachine.NO_DEADLINE;
        }
        share.commandEnds(batch.leader.nanoTime());
        long dueMs = findNext(batch);
        if (lockWaitMs > 0 && store instanceof SharedStore shared) { // the batch that frees the lock gets here too
            return Math.max(dueMs, batch.leader.basis().timeMs() + (shared.isOpenToHandlers() ? 0 : lockWaitMs));
        }
        // After slow deadlines, the callers of this batch get time to submit their next commands.
        boolean hasCallers = batch.leader.hasCommands() || share.expectsCommands(batch.leader.nanoTime());
        long restMs = hasCallers ? Math.min(share.debtMs(), MAX_REST_MS) : 0;
        long spentMs = restMs == 0 ? 0 : Math.max(0, TimeUnit.NANOSECONDS.toMillis(batch.elapsedNanos()));
        return Math.max(dueMs, batch.leader.basis().timeMs() + (hasMovedOn() ? spentMs + restMs : MIN_INTERVAL_MS));
    }

    /**
     * Returns the replicated time of the next deadline or retry. Later rows precede a retry, so that none starves. If they
     * keep falling due, the retry waits for one more back-off.
     */
    private long findNext(TransactionBatch batch) {
        long nowMs = batch.leader.basis().timeMs();
        long dueMs = lookUp(batch);
        boolean isRetryStarved = hasProgressed && nowMs >= retryAtMs + backoffMs;
        if (failedRow == null || (dueMs <= nowMs && !isRetryStarved)) {
            return dueMs;
        }
        if (nowMs < retryAtMs) {
            return Math.min(dueMs, retryAtMs);
        }
        failedRow = null;
        stateChanged();
        return lookUp(batch);
    }

    private long lookUp(TransactionBatch batch) {
        long nowMs = batch.leader.basis().timeMs();
        if (failedRow == null && nowMs < retryAtMs) {
            return retryAtMs;
        }
        if (!isStale) {
            return replicatedTimeOfNext(batch);
        }
        HandlerRun run = batch.startRun(timeoutNanos, 0);
        byte[] afterRow = failedRow;
        failIfAbandoned(batch, run, null);
        try {
            run.admit(LOOKUP);
            next = store.inspect(run, state -> deadlines.next(state, afterRow));
        } catch (Throwable thrown) {
            failed(batch, run, run.causeOf(thrown), null);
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
        if (!deadlines.areDates() || next.timeMs() == StateMachine.NO_DEADLINE) {
            return next.timeMs();
        }
        long dateMs = batch.leader.dateMs();
        long waitMs = next.timeMs() <= dateMs ? 0 : Math.min(next.timeMs() - dateMs, MAX_DATE_WAIT_MS);
        return batch.leader.basis().timeMs() + waitMs;
    }

    private void succeeded(TransactionBatch batch) {
        if (failures.includes(this) && (failedRow == null || deadlines.isIdle())) {
            endBackoff();
            failures.clear(this, batch);
        }
    }

    /** @param row null if the failure does not belong to one row */
    private void failed(TransactionBatch batch, HandlerRun run, Throwable cause, byte @Nullable [] row) {
        if (failedRow == null || row == null) {
            startBackoff(batch, run);
        }
        boolean wasPassedOver = row != null && failedRow != null && Arrays.compareUnsigned(row, failedRow) < 0;
        if (!wasPassedOver) {
            failedRow = row;
        }
        stateChanged();
        String summary =
                deadlines.noun() + " of " + service + " failed, and changed nothing. Commands continue, and the"
                        + " leader retries it. Correct the data or its code.";
        hasProgressed = false;
        failures.report(this, batch, summary, cause);
    }

    private void startBackoff(TransactionBatch batch, HandlerRun run) {
        long spentMs = Math.max(0, batch.leader.dateMs() - run.dateMs());
        long timeoutMs = TimeUnit.NANOSECONDS.toMillis(timeoutNanos); // bounds the effect of a jump of the clock
        backoffMs = Math.min(MAX_BACKOFF_MS, Math.max(FIRST_BACKOFF_MS, 2 * backoffMs));
        retryAtMs = run.timeMs() + Math.min(spentMs, timeoutMs) + backoffMs;
    }
}
