package dev.pando.service;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pando.NotDoneException;
import dev.pando.service.agenda.AgendaListing;
import dev.pando.service.agenda.AgendaRows;
import dev.pando.service.agenda.StoredAgenda;
import dev.pando.service.agenda.StoredOutboxes;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.HandlerRun;
import dev.pando.service.effects.TransactionBatch;
import dev.pando.service.store.EffectStore;
import dev.pando.service.tools.AgendaRequests;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.Frame;
import dev.pando.service.tools.LockedOut;
import java.nio.BufferUnderflowException;
import java.util.List;

/** Turns an operator's {@linkplain AgendaRequests commands} into effects. Runs on the state machine thread. */
record AgendaCommands<W, V>(
        EffectStore<W, V> store, LeaderAgenda<W, V> agenda, DeadlineKinds<W, V> deadlines, long timeoutNanos) {
    private static final byte[] NO_CHANGES = {};

    /** See {@link dev.pando.internal.service.Evaluator#evaluate}. */
    Effect evaluate(TransactionBatch batch, byte[] frame, long session) {
        HandlerRun run = batch.startRun(timeoutNanos, session);
        try {
            BuiltIn command = Frame.builtInOf(frame);
            return switch (command.name()) {
                case AgendaRequests.RETRY -> retry(run);
                case AgendaRequests.DROP ->
                    drop(
                            batch,
                            run,
                            AgendaListing.parse(command.arguments().path("key").asText()));
                default -> throw Frame.malformed();
            };
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw new NotDoneException("The operator's command was not run: " + Causes.describe(e));
        }
    }

    private Effect retry(HandlerRun run) {
        agenda.retryNow();
        deadlines.retryNow();
        setResult(run, true);
        return run.toEffect(AgendaRequests.OUTCOME, null, NO_CHANGES);
    }

    private Effect drop(TransactionBatch batch, HandlerRun run, AgendaListing.Key key) {
        long waitMs = batch.requestTurn(store, run.session());
        if (waitMs > 0) {
            run.setOutcome(LockedOut.encode(waitMs));
            return run.toEffect(Effect.LOCK, null, NO_CHANGES);
        }
        byte[] changes;
        try {
            changes = store.evaluate(run, state -> setResult(run, remove(store.agendaOf(state), key)));
        } catch (Exception e) {
            throw new NotDoneException("Nothing was dropped. Cause: " + Causes.describe(e));
        }
        if (changes.length > 0) {
            agenda.onDropped(key);
        }
        return run.toEffect(AgendaRequests.OUTCOME, null, changes);
    }

    private static boolean remove(AgendaRows rows, AgendaListing.Key key) {
        return switch (key) {
            case AgendaListing.Key.OfTimer(String id) -> new StoredAgenda(rows).remove(id) != null;
            case AgendaListing.Key.OfMessage(String outbox, long number) -> {
                StoredOutboxes stored = new StoredOutboxes(rows);
                List<StoredOutboxes.Waiting> found = stored.waiting(outbox, number - 1, number, 1);
                stored.remove(outbox, found);
                yield !found.isEmpty();
            }
        };
    }

    private static void setResult(HandlerRun run, boolean result) {
        run.setOutcome(OutcomeJson.ofEncodedResult(
                AgendaRequests.OUTCOME, Boolean.toString(result).getBytes(US_ASCII)));
    }
}
