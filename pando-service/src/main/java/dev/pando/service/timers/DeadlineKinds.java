package dev.pando.service.timers;

import dev.pando.StateMachine;
import dev.pando.Status.Failure;
import dev.pando.service.calls.ServiceDefinition;
import dev.pando.service.effects.FailureSources;
import dev.pando.service.effects.TransactionBatch;
import dev.pando.service.handlers.Deadlines;
import dev.pando.service.store.EffectStore;
import java.util.List;

/**
 * All deadlines of a transactional service: the application's own, its scheduled commands, and the filling of its indexes.
 * A failure of one kind delays no other. Runs on the state machine thread.
 */
public final class DeadlineKinds<W, V> {
    private final List<DeadlineEvaluator<W, V>> kinds;

    public DeadlineKinds(
            List<Deadlines<W, V>> all, ServiceDefinition service, EffectStore<W, V> store, long timeoutNanos) {
        FailureSources failures = new FailureSources(Failure.Kind.DEADLINE);
        this.kinds = all.stream()
                .map(deadlines -> new DeadlineEvaluator<>(deadlines, service, store, timeoutNanos, failures))
                .toList();
    }

    public void endBackoff() {
        kinds.forEach(DeadlineEvaluator::endBackoff);
    }

    public void retryNow() {
        kinds.forEach(DeadlineEvaluator::retryNow);
    }

    public void afterChange() {
        kinds.forEach(DeadlineEvaluator::afterChange);
    }

    public void beginBatch(TransactionBatch batch) {
        for (DeadlineEvaluator<W, V> kind : kinds) {
            kind.beginBatch(batch);
            passOnChange(kind);
        }
    }

    public void beforeCommand(TransactionBatch batch) {
        for (DeadlineEvaluator<W, V> kind : kinds) {
            kind.beforeCommand(batch);
            passOnChange(kind);
        }
    }

    private void passOnChange(DeadlineEvaluator<W, V> kind) {
        boolean hasChanged = kind.takeOwnChange();
        if (hasChanged) {
            afterChange();
        }
    }

    /** Returns when the next batch is due for a deadline. */
    public long nextBatchMs(TransactionBatch batch) {
        long dueMs = StateMachine.NO_DEADLINE;
        for (DeadlineEvaluator<W, V> kind : kinds) {
            passOnChange(kind); // an abandoned run has ended its turn early
        }
        for (DeadlineEvaluator<W, V> kind : kinds) {
            dueMs = Math.min(dueMs, kind.nextBatchMs(batch));
        }
        return dueMs;
    }
}
