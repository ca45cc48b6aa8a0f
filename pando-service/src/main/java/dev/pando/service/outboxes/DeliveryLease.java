package dev.pando.service.outboxes;

import dev.pando.service.effects.Effect;
import dev.pando.service.effects.TransactionBatch;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Keeps two leaders from starting deliveries at the same time. A leader that is cut off learns only late that it was
 * replaced. If a batch's effects commit, no other leader had been elected when that batch began. The leader may
 * therefore start deliveries for {@link #DURATION_MS} from that moment, and a new leader waits for as long. Runs on the
 * state machine thread, except for {@link #isValid}.
 */
public final class DeliveryLease {
    static final long DURATION_MS = 1_000;

    /** When the last batch began; empty if it had no effects. The next batch begins after they have committed. */
    private OptionalLong proposedNanos = OptionalLong.empty();

    private volatile long expiryNanos;
    private Renewal renewal = Renewal.NONE;

    private enum Renewal {
        NONE,
        /** A round waits for this batch's commit. */
        REQUESTED,
        /** The last batch has requested a renewal, and has committed. */
        GRANTED
    }

    public void onNewTerm(long nowNanos) {
        proposedNanos = OptionalLong.empty();
        expiryNanos = nowNanos;
        renewal = Renewal.NONE;
    }

    public void beginBatch() {
        renewal = renewal == Renewal.REQUESTED ? Renewal.GRANTED : Renewal.NONE;
        if (proposedNanos.isPresent()) {
            expiryNanos = proposedNanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(DURATION_MS);
        }
        proposedNanos = OptionalLong.empty();
    }

    /** Lets the next batch start a round, once an effect of this one has committed. */
    void renew(TransactionBatch batch) {
        if (!batch.hasEffects()) {
            batch.addOwn(Effect.UPKEEP, new byte[0]);
        }
        renewal = Renewal.REQUESTED;
    }

    public void endBatch(TransactionBatch batch) {
        if (batch.hasEffects()) {
            proposedNanos = OptionalLong.of(batch.startNanos);
        }
    }

    boolean isValid(long nowNanos) {
        return nowNanos - expiryNanos < 0;
    }

    /** A lease that was just renewed allows a round even if it has expired, so slow commits cannot stop delivery. */
    boolean allowsRound(long nowNanos) {
        return renewal == Renewal.GRANTED || isValid(nowNanos);
    }
}
