package dev.pando.service.outboxes;

import dev.pando.service.agenda.StoredOutboxes;
import dev.pando.service.agenda.StoredOutboxes.Waiting;
import dev.pando.service.calls.ServiceDefinition;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.FailureSources;
import dev.pando.service.effects.HandlerRun;
import dev.pando.service.effects.TransactionBatch;
import dev.pando.service.handlers.OutboxRoute;
import dev.pando.service.store.EffectStore;
import dev.pando.service.support.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Drives the delivery of one outbox's messages on the leader. At the start of each batch, when the state has only
 * committed messages, the pump stores the results of the delivery attempts that have ended. It then starts a {@link
 * DeliveryRound} with the messages that its {@link DeliveryPlan} chooses. Runs on the state machine thread.
 */
public final class OutboxPump<W, V> {
    private static final int MAX_ROUND_MESSAGES = 2_048;

    /** What the record of one attempt adds to an effect, at most. */
    private static final int BYTES_PER_ATTEMPT = 500;

    /** A round's thread cannot start a batch, so the leader polls it. The interval doubles without progress. */
    private static final long MIN_POLL_MS = 5;

    private static final long MAX_POLL_MS = 200;

    /** An attempt that takes longer shows in the status. It continues, because it may only be slow. */
    private static final long HANGING_SECONDS = 30;

    private final OutboxRoute<?> route;
    private final String name;
    private final ServiceDefinition service;
    private final EffectStore<W, V> store;
    private final long timeoutNanos;
    private final FailureSources failures;
    private final DeliveryLease lease;
    private final DeliveryPlan plan;

    /** The attempts that have ended, and that the store does not show yet. */
    private final List<Waiting> delivered = new ArrayList<>();

    private final List<Waiting> failed = new ArrayList<>();

    private @Nullable DeliveryRound round;

    /** The attempt that the status shows as hanging; null if there is none. It is also that failure's source. */
    private DeliveryRound.@Nullable Running hanging;

    private long pollMs = MIN_POLL_MS;

    /** Whether the last batch could not start a round that was due. */
    private boolean isHeldUp;

    public OutboxPump(
            OutboxRoute<?> route,
            ServiceDefinition service,
            EffectStore<W, V> store,
            long timeoutNanos,
            FailureSources failures,
            DeliveryLease lease) {
        this.failures = failures;
        this.lease = lease;
        this.route = route;
        this.name = route.name();
        this.service = service;
        this.store = store;
        this.timeoutNanos = timeoutNanos;
        this.plan = new DeliveryPlan(route);
    }

    public boolean serves(String outbox) {
        return outbox.equals(name);
    }

    public void onSent() {
        plan.onChanged();
    }

    /** Another leader may have sent or removed messages since the last term, and the status has been cleared. */
    public void onNewTerm() {
        stop();
        plan.onNewTerm();
        hanging = null;
    }

    public void stop() {
        if (round != null) {
            round.cancel();
        }
    }

    /** Retries the failed messages without a back-off, and gives up an attempt that hangs. */
    public void retryNow() {
        if (hanging != null && round != null) {
            round.abandon();
        }
        plan.restart();
    }

    /** Called when an operator has removed a message. */
    public void onDropped(long number) {
        DeliveryRound current = round;
        if (current != null) {
            current.drop(number);
        }
        plan.onChanged();
    }

    private void endRound() {
        if (round != null) {
            round.settle();
        }
        round = null;
    }

    public void beginBatch(TransactionBatch batch) {
        boolean isRoundOver = round == null || round.isDone(); // read first, so that no attempt follows the collection
        collectAttempts(batch);
        watchForHang(batch);
        isHeldUp = false;
        try {
            recordAttempts(batch);
            if (isRoundOver && !hasUnrecorded()) {
                endRound();
                startRound(batch);
            }
        } catch (Exception e) {
            reportFailure(batch, e);
            isHeldUp = true;
            pollMs = MAX_POLL_MS;
        }
    }

    private boolean hasUnrecorded() {
        return !delivered.isEmpty() || !failed.isEmpty();
    }

    private void collectAttempts(TransactionBatch batch) {
        DeliveryRound running = round;
        if (running == null) {
            return;
        }
        pollMs = Math.min(2 * pollMs, MAX_POLL_MS);
        DeliveryRound.Attempted lastFailed = null;
        for (DeliveryRound.Attempted ended = running.poll(); ended != null; ended = running.poll()) {
            pollMs = MIN_POLL_MS;
            plan.onAttempt(ended, batch.leader.basis().timeMs());
            if (ended.failure() == null) {
                delivered.add(ended.message());
            } else {
                failed.add(ended.message());
                lastFailed = ended;
            }
        }
        if (lastFailed != null) {
            Throwable cause = Objects.requireNonNull(lastFailed.failure());
            String message = "The message " + lastFailed.message().id() + " failed with " + Causes.describe(cause);
            reportFailure(batch, new IllegalStateException(message, cause));
        }
    }

    private void reportFailure(TransactionBatch batch, Throwable cause) {
        String laterOnes = route.isStrictlyOrdered() ? "wait" : "continue";
        String summary = "A delivery from " + route.outbox() + " of " + service + " failed. Later messages " + laterOnes
                + ", and the leader retries it. Correct the receiver or the delivery's code.";
        failures.report(this, batch, summary, cause);
    }

    private void watchForHang(TransactionBatch batch) {
        DeliveryRound.Running attempt = round == null ? null : round.running();
        if (hanging != null && !hanging.equals(attempt)) {
            failures.clear(hanging, batch);
            hanging = null;
        }
        if (attempt == null || hanging != null) {
            return;
        }
        if (batch.leader.nanoTime() - attempt.startNanos() >= TimeUnit.SECONDS.toNanos(HANGING_SECONDS)) {
            hanging = attempt;
            reportHang(batch, attempt);
        }
    }

    private void reportHang(TransactionBatch batch, DeliveryRound.Running attempt) {
        String summary = "A delivery from " + route.outbox() + " of " + service + " has run for over " + HANGING_SECONDS
                + " s, and later messages wait for it. Give the delivery a timeout. To interrupt it now, run"
                + " `pando agenda " + service.name() + " retry`.";
        TimeoutException cause = new TimeoutException(
                "The delivery of the message " + attempt.message().id() + " has not returned.");
        cause.setStackTrace(attempt.thread().getStackTrace());
        failures.report(attempt, batch, summary, cause);
    }

    private void recordAttempts(TransactionBatch batch) throws Exception {
        if (!hasUnrecorded()) {
            return;
        }
        long lockWaitMs = batch.requestTurn(store, /* session= */ 0);
        if (lockWaitMs > 0) {
            return;
        }
        HandlerRun run = batch.startRun(timeoutNanos, 0);
        int spareAttempts = roundLimit(run) - delivered.size() - failed.size();
        byte[] changes = store.evaluate(run, state -> {
            StoredOutboxes stored = new StoredOutboxes(store.agendaOf(state));
            stored.remove(name, delivered);
            stored.addFailures(name, failed);
            stored.removeLeftovers(name, Math.clamp(spareAttempts, 0, 2 * delivered.size()));
        });
        delivered.clear();
        failed.clear();
        batch.leader.addEffect(batch.link(run.toEffect(Effect.UPKEEP, null, changes)));
    }

    /** Returns how many attempts fit into one effect. */
    private static int roundLimit(HandlerRun run) {
        return Math.clamp(run.maxChangeBytes() / BYTES_PER_ATTEMPT - 1, 2, MAX_ROUND_MESSAGES);
    }

    private void startRound(TransactionBatch batch) throws Exception {
        long nowMs = batch.leader.basis().timeMs();
        if (nowMs < plan.dueMs()) {
            return;
        }
        HandlerRun run = batch.startRun(timeoutNanos, 0);
        int limit = roundLimit(run) / 2;
        List<Waiting> messages =
                store.inspect(run, state -> plan.choose(new StoredOutboxes(store.agendaOf(state)), limit, nowMs));
        if (failures.includes(this) && plan.isClear()) {
            failures.clear(this, batch);
        }
        if (messages.isEmpty()) {
            return;
        }
        if (!lease.allowsRound(batch.leader.nanoTime())) {
            lease.renew(batch);
            isHeldUp = true;
            pollMs = MIN_POLL_MS;
            return;
        }
        DeliveryRound next = new DeliveryRound(route, messages, lease, batch.leader::nanoTime);
        boolean hasStarted = batch.leader.runAside(next);
        round = hasStarted ? next : null;
        isHeldUp = !hasStarted;
        pollMs = hasStarted ? MIN_POLL_MS : MAX_POLL_MS;
    }

    /** Returns when the next batch is due for this outbox. */
    public long nextBatchMs(TransactionBatch batch) {
        long nowMs = batch.leader.basis().timeMs();
        if (round != null || hasUnrecorded() || isHeldUp) {
            return nowMs + pollMs;
        }
        return Math.max(nowMs, plan.dueMs());
    }
}
