package dev.pando.service.outboxes;

import dev.pando.StateMachine;
import dev.pando.service.agenda.StoredOutboxes;
import dev.pando.service.agenda.StoredOutboxes.Waiting;
import dev.pando.service.handlers.OutboxRoute;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the messages of an outbox's next round. The store tells which messages have failed, so a new leader knows them
 * too. New messages go first. After a back-off, a <i>pass</i> retries the failed ones, over as many rounds as it needs. In
 * a strictly ordered outbox, all messages wait for the back-off of the first. Runs on the state machine thread.
 */
final class DeliveryPlan {
    private static final long FIRST_BACKOFF_MS = 1_000;
    private static final long MAX_BACKOFF_MS = 60_000;
    private static final long NEVER = StateMachine.NO_DEADLINE;
    private static final long UNDECIDED = -1;

    private final OutboxRoute<?> outbox;

    /** The replicated time until which a former leader may still deliver. The first choice of a term decides it. */
    private long startAtMs = UNDECIDED;

    private boolean mayHaveNew = true;

    /** The number after which the running pass continues. */
    private long passNumber;

    /** The number at which the running pass ends. Messages that fail later wait for the next pass. */
    private long passEndNumber;

    /** When the next pass begins, in replicated time. In the past while one runs; {@link #NEVER} without failures. */
    private long passAtMs;

    /** The highest number that had failed when the last round was chosen. */
    private long failedThrough;

    private long backoffMs;

    DeliveryPlan(OutboxRoute<?> outbox) {
        this.outbox = outbox;
    }

    void onNewTerm() {
        startAtMs = UNDECIDED;
        restart();
    }

    /** Called when a message was sent or dropped. */
    void onChanged() {
        mayHaveNew = true;
    }

    /** Makes all messages due. */
    void restart() {
        mayHaveNew = true;
        passNumber = 0;
        passAtMs = 0;
        backoffMs = 0;
    }

    void onAttempt(DeliveryRound.Attempted attempt, long nowMs) {
        long number = attempt.message().number();
        boolean isRetry = number <= failedThrough;
        if (isRetry) {
            passNumber = number;
        }
        if (attempt.failure() == null && isRetry) {
            backoffMs = 0; // the receiver is back, so the messages that this pass has failed need not wait long
        }
        if (attempt.failure() != null && outbox.isStrictlyOrdered()) {
            backOff(nowMs);
        }
    }

    private void backOff(long nowMs) {
        backoffMs = Math.clamp(2 * backoffMs, FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
        passNumber = 0;
        passAtMs = nowMs + backoffMs;
    }

    /** Returns whether the last choice has found no failed message. */
    boolean isClear() {
        return passAtMs == NEVER;
    }

    /** Returns the replicated time from which {@link #choose} may find a message. */
    long dueMs() {
        return Math.max(startAtMs, mayHaveNew ? 0 : passAtMs);
    }

    /** @param limit the most new messages, and the most retries */
    List<Waiting> choose(StoredOutboxes stored, int limit, long nowMs) {
        if (startAtMs == UNDECIDED) {
            startAtMs = stored.hasMessages(outbox.name()) ? nowMs + DeliveryLease.DURATION_MS : 0;
        }
        if (nowMs < startAtMs) {
            return List.of();
        }
        failedThrough = stored.failedThrough(outbox.name());
        boolean hasFailed = failedThrough > 0
                && !stored.waiting(outbox.name(), 0, failedThrough, 1).isEmpty();
        if (!hasFailed) {
            passNumber = 0;
            passAtMs = NEVER;
            backoffMs = 0;
        } else if (passAtMs == NEVER) {
            backOff(nowMs);
        }
        if (outbox.isStrictlyOrdered()) {
            boolean isBackingOff = hasFailed && nowMs < passAtMs;
            return isBackingOff ? noteNew(List.of()) : noteNew(stored.waiting(outbox.name(), 0, Long.MAX_VALUE, limit));
        }
        List<Waiting> messages =
                new ArrayList<>(noteNew(stored.waiting(outbox.name(), failedThrough, Long.MAX_VALUE, limit)));
        if (nowMs >= passAtMs) {
            messages.addAll(continuePass(stored, limit, nowMs));
        }
        return List.copyOf(messages);
    }

    private List<Waiting> noteNew(List<Waiting> messages) {
        mayHaveNew = !messages.isEmpty();
        return messages;
    }

    private List<Waiting> continuePass(StoredOutboxes stored, int limit, long nowMs) {
        if (passNumber == 0) {
            passEndNumber = failedThrough;
        }
        List<Waiting> retries = stored.waiting(outbox.name(), passNumber, passEndNumber, limit);
        if (retries.isEmpty()) {
            backOff(nowMs);
        }
        return retries;
    }
}
