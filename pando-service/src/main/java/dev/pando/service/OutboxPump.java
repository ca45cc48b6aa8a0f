package dev.pando.service;

import dev.pando.StateMachine;
import dev.pando.service.agenda.StoredAgenda;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.HandlerRun;
import dev.pando.service.effects.TransactionBatch;
import dev.pando.service.store.EffectStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves one outbox's messages on the leader. At the start of a batch, the state has only committed messages. The pump
 * then removes those that were delivered, and hands further ones to a {@link DeliveryRound}. A message that has failed
 * stays in the store, and a later <i>pass</i> over the earlier messages retries it. Runs on the state machine thread.
 */
final class OutboxPump<W, V> {
    private static final int MAX_ROUND_MESSAGES = 2_048;

    /** What the removal of one message adds to an effect, at most. */
    private static final int BYTES_PER_REMOVAL = 400;

    /** New messages wait for at most this many retries. */
    private static final int RETRIES_PER_ROUND = 8;

    /** No thread can start a batch, so the leader polls a round. The interval doubles while the round makes no progress. */
    private static final long MIN_POLL_MS = 5;

    private static final long MAX_POLL_MS = 200;
    private static final long FIRST_BACKOFF_MS = 1_000;
    private static final long MAX_BACKOFF_MS = 60_000;
    private static final long NEVER = StateMachine.NO_DEADLINE;

    private final OutboxRoute<?> route;
    private final String name;
    private final Service service;
    private final EffectStore<W, V> store;
    private final long timeoutNanos;
    private final OngoingFailures failures;

    /** The numbers of the delivered messages that the store still has. */
    private final List<Long> delivered = new ArrayList<>();

    private @Nullable DeliveryRound round;
    private long pollMs = MIN_POLL_MS;

    /** The highest number that this leader has attempted. */
    private long attemptedNumber;

    private boolean mayHaveNew = true;

    /** The number after which the running pass continues. */
    private long passNumber;

    /** When the next pass begins, in replicated time. It has passed while one runs. */
    private long passAtMs = NEVER;

    private long backoffMs;

    OutboxPump(
            OutboxRoute<?> route,
            Service service,
            EffectStore<W, V> store,
            long timeoutNanos,
            OngoingFailures failures) {
        this.failures = failures;
        this.route = route;
        this.name = route.outbox().name;
        this.service = service;
        this.store = store;
        this.timeoutNanos = timeoutNanos;
    }

    boolean serves(Outbox<?> outbox) {
        return outbox.name.equals(name);
    }

    void onSent() {
        mayHaveNew = true;
    }

    /** Another leader may have sent or removed messages since the last term. */
    void onNewTerm() {
        stop();
        attemptedNumber = 0;
        mayHaveNew = true;
        passNumber = 0;
        passAtMs = NEVER;
        backoffMs = 0;
    }

    void stop() {
        if (round != null) {
            round.cancel();
        }
    }

    void beginBatch(TransactionBatch batch) {
        boolean isRoundOver = round == null || round.isDone(); // read first, so that no attempt follows the collection
        collectAttempts(batch);
        try {
            removeDelivered(batch);
            if (isRoundOver && delivered.isEmpty()) {
                round = null;
                startRound(batch);
            }
        } catch (Exception e) {
            failed(batch, e);
            pollMs = MAX_POLL_MS;
        }
    }

    private void collectAttempts(TransactionBatch batch) {
        DeliveryRound running = round;
        if (running == null) {
            return;
        }
        running.confirm();
        pollMs = Math.min(2 * pollMs, MAX_POLL_MS);
        for (DeliveryRound.Attempted ended = running.poll(); ended != null; ended = running.poll()) {
            long number = ended.message().number();
            pollMs = MIN_POLL_MS;
            if (number > attemptedNumber) {
                attemptedNumber = running.isCancelled() ? attemptedNumber : number;
            } else {
                passNumber = number;
            }
            Throwable failure = ended.failure();
            if (failure == null) {
                delivered.add(number);
            } else if (!running.isCancelled()) {
                failed(
                        batch,
                        new IllegalStateException(
                                "The message " + ended.message().id() + " failed with " + failure, failure));
            }
        }
    }

    private void failed(TransactionBatch batch, Throwable cause) {
        String summary =
                "A delivery from " + route.outbox() + " of " + service + " failed. Later messages continue, and the"
                        + " leader retries it. Correct the receiver or the delivery's code.";
        failures.report(this, batch, summary, cause);
    }

    private void removeDelivered(TransactionBatch batch) throws Exception {
        if (delivered.isEmpty() || batch.requestTurn(store, /* session= */ 0) > 0) {
            return;
        }
        HandlerRun run = batch.startRun(timeoutNanos, 0);
        byte[] changes =
                store.evaluate(run, state -> new StoredAgenda(store.agendaOf(state)).removeDelivered(name, delivered));
        delivered.clear();
        batch.leader.addEffect(batch.link(run.toEffect(Effect.UPKEEP, null, changes)));
    }

    private void startRound(TransactionBatch batch) throws Exception {
        long nowMs = batch.leader.basis().timeMs();
        if (!mayHaveNew && nowMs < passAtMs) {
            return;
        }
        HandlerRun run = batch.startRun(timeoutNanos, 0);
        int limit = Math.max(2, Math.min(MAX_ROUND_MESSAGES, run.maxChangeBytes() / BYTES_PER_REMOVAL - 1));
        List<StoredAgenda.Waiting> messages =
                store.inspect(run, state -> choose(new StoredAgenda(store.agendaOf(state)), limit / 2, nowMs));
        if (failures.includes(this) && passAtMs == NEVER) {
            failures.clear(this, batch);
        }
        if (!messages.isEmpty()) {
            DeliveryRound started = new DeliveryRound(route, messages, batch.leader::nanoTime);
            round = started;
            pollMs = MIN_POLL_MS;
            batch.leader.runAside(started);
        }
    }

    /** Returns new messages, and then those of a pass that is due. */
    private List<StoredAgenda.Waiting> choose(StoredAgenda agenda, int limit, long nowMs) {
        List<StoredAgenda.Waiting> messages =
                new ArrayList<>(agenda.waiting(name, attemptedNumber, Long.MAX_VALUE, limit));
        mayHaveNew = !messages.isEmpty();
        // The store, and not a list of failures, says what needs a retry. So a removal that was discarded is repeated
        // too.
        if (agenda.waiting(name, 0, attemptedNumber, 1).isEmpty()) {
            passNumber = 0;
            passAtMs = NEVER;
            backoffMs = 0;
            return messages;
        }
        List<StoredAgenda.Waiting> retries = nowMs < passAtMs
                ? List.of()
                : agenda.waiting(name, passNumber, attemptedNumber, Math.min(limit, RETRIES_PER_ROUND));
        if (passAtMs == NEVER || (nowMs >= passAtMs && retries.isEmpty())) {
            backoffMs = Math.min(MAX_BACKOFF_MS, Math.max(FIRST_BACKOFF_MS, 2 * backoffMs));
            passNumber = 0;
            passAtMs = nowMs + backoffMs;
        }
        messages.addAll(retries);
        return messages;
    }

    /** Returns when the next batch is due for this outbox. */
    long nextBatchMs(TransactionBatch batch) {
        long nowMs = batch.leader.basis().timeMs();
        if (round != null || !delivered.isEmpty() || (failures.includes(this) && passAtMs == NEVER)) {
            return nowMs + pollMs;
        }
        return mayHaveNew ? nowMs + (failures.includes(this) ? MIN_POLL_MS : 0) : passAtMs;
    }
}
