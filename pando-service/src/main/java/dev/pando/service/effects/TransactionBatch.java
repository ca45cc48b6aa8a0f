package dev.pando.service.effects;

import dev.pando.internal.service.Evaluation;
import dev.pando.service.agenda.AgendaScope;
import dev.pando.service.keys.UsedKey;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.SharedStore;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the handlers of one batch share on the leader. Used on the state machine thread. */
public final class TransactionBatch {
    public final Evaluation leader;

    /** The service's version, as the handlers see it. */
    public final int version;

    public final long startNanos;

    /** The request keys that this batch has used, which the store does not have yet. */
    public final Map<UUID, UsedKey> newKeys = new HashMap<>();

    /** Fails the run that began last, if it is abandoned. Returns the effect of its command, or null for a deadline. */
    public Supplier<@Nullable Effect> onAbandoned = () -> null;

    private final Function<HandlerRun, AgendaScope> agendas;
    private final EffectChain chain;

    public TransactionBatch(
            Evaluation leader, int version, long lastEffectId, Function<HandlerRun, AgendaScope> agendas) {
        this.agendas = agendas;
        this.leader = leader;
        this.version = version;
        this.startNanos = leader.nanoTime();
        this.chain = new EffectChain(lastEffectId);
    }

    public AgendaScope agendaOf(HandlerRun run) {
        return agendas.apply(run);
    }

    public long elapsedNanos() {
        return leader.nanoTime() - startNanos;
    }

    public HandlerRun startRun(long timeoutNanos, long session) {
        return new HandlerRun(leader, timeoutNanos, version, session);
    }

    /** Lets a store with a write lock act on the members that are gone, before any handler asks for its turn. */
    public void reviewLock(EffectStore<?, ?> store) {
        if (store instanceof SharedStore shared) {
            addLockChanges(shared.beginEvaluation(
                    leader.watchAttendance(), leader.basis().timeMs()));
        }
    }

    /** Requests a turn for a handler of a store, and returns {@link SharedStore.Admission#waitMs}. */
    public long requestTurn(EffectStore<?, ?> store, long session) {
        if (!(store instanceof SharedStore shared)) {
            return 0;
        }
        SharedStore.Admission admission = shared.admit(session, leader.basis().timeMs());
        addLockChanges(admission.changes());
        return admission.waitMs();
    }

    private void addLockChanges(byte[] changes) {
        if (changes.length > 0) {
            addOwn(Effect.LOCK, changes);
        }
    }

    /** Adds changes that the store has made without a handler. */
    public void addOwn(String name, byte[] changes) {
        leader.addEffect(link(Effect.ofStore(name, leader.dateMs(), changes)));
    }

    public boolean hasEffects() {
        return !chain.isAtStartOfBatch();
    }

    /** Encodes the batch's next effect. */
    public byte[] link(Effect effect) {
        return chain.extend(effect);
    }
}
