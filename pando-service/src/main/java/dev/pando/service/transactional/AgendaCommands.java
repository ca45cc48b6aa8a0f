package dev.pando.service.transactional;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.NotDoneException;
import dev.pando.service.agenda.AgendaListing;
import dev.pando.service.agenda.AgendaRows;
import dev.pando.service.agenda.StoredAgenda;
import dev.pando.service.agenda.StoredOutboxes;
import dev.pando.service.declarations.OutcomeJson;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.HandlerRun;
import dev.pando.service.effects.TransactionBatch;
import dev.pando.service.store.EffectStore;
import dev.pando.service.support.Causes;
import dev.pando.service.timers.DeadlineKinds;
import dev.pando.service.tools.AgendaRequests;
import dev.pando.service.tools.BuiltIn;
import dev.pando.service.tools.Frame;
import dev.pando.service.tools.LockedOut;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns {@linkplain AgendaRequests retry and drop requests} into {@link Effect}s, on the state machine thread. */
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
                case AgendaRequests.DROP -> drop(batch, run, command.arguments());
                default -> throw Frame.malformed();
            };
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw new NotDoneException("The operator's command was not run: " + Causes.describe(e));
        }
    }

    private Effect retry(HandlerRun run) {
        agenda.retryNow();
        deadlines.retryNow();
        setResult(run, 1);
        return run.toEffect(AgendaRequests.OUTCOME, null, NO_CHANGES);
    }

    private Effect drop(TransactionBatch batch, HandlerRun run, JsonNode arguments) {
        String command = arguments.path("command").textValue();
        List<AgendaListing.Key> keys = new ArrayList<>();
        arguments.path("keys").forEach(key -> keys.add(AgendaListing.parse(key.asText())));
        long waitMs = batch.requestTurn(store, run.session());
        if (waitMs > 0) {
            run.setOutcome(LockedOut.encode(waitMs));
            return run.toEffect(Effect.LOCK, null, NO_CHANGES);
        }
        List<AgendaListing.Key> dropped = new ArrayList<>();
        byte[] changes;
        try {
            changes = store.evaluate(run, state -> {
                for (AgendaListing.Key key : keys) {
                    boolean wasWaiting = remove(store.agendaOf(state), key, command);
                    if (wasWaiting) {
                        dropped.add(key);
                    }
                }
                setResult(run, dropped.size());
            });
        } catch (Exception e) {
            throw new NotDoneException("Nothing was dropped. Cause: " + Causes.describe(e));
        }
        dropped.forEach(agenda::onDropped);
        return run.toEffect(AgendaRequests.OUTCOME, null, changes);
    }

    private static boolean remove(AgendaRows rows, AgendaListing.Key key, @Nullable String command) {
        return switch (key) {
            case AgendaListing.Key.OfTimer(String id) -> {
                StoredAgenda stored = new StoredAgenda(rows);
                StoredAgenda.Timer timer = stored.find(id);
                boolean matches = timer != null && (command == null || command.equals(timer.command()));
                if (matches) {
                    stored.remove(id);
                }
                yield matches;
            }
            case AgendaListing.Key.OfMessage(String outbox, long number) -> {
                StoredOutboxes stored = new StoredOutboxes(rows);
                List<StoredOutboxes.Waiting> found = stored.waiting(outbox, number - 1, number, 1);
                stored.remove(outbox, found);
                yield !found.isEmpty();
            }
        };
    }

    private static void setResult(HandlerRun run, int result) {
        run.setOutcome(OutcomeJson.ofEncodedResult(
                AgendaRequests.OUTCOME, Integer.toString(result).getBytes(US_ASCII)));
    }
}
