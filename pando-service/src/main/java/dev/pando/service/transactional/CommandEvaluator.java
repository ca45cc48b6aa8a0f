package dev.pando.service.transactional;

import dev.pando.CommandRejectedException;
import dev.pando.HandlerFailedException;
import dev.pando.NotDoneException;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.internal.service.Evaluator;
import dev.pando.service.Command;
import dev.pando.service.calls.CommandCodec;
import dev.pando.service.calls.CommandCodec.Keyed;
import dev.pando.service.calls.ServiceDefinition;
import dev.pando.service.declarations.Declarations;
import dev.pando.service.declarations.OutcomeJson;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.effects.Effect;
import dev.pando.service.effects.HandlerRun;
import dev.pando.service.effects.TransactionBatch;
import dev.pando.service.handlers.HandlerSet;
import dev.pando.service.handlers.RequestStats;
import dev.pando.service.keys.KeyTable;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.keys.UsedKey;
import dev.pando.service.store.EffectStore;
import dev.pando.service.store.SharedStore;
import dev.pando.service.support.Causes;
import dev.pando.service.tools.Frame;
import dev.pando.service.tools.LockedOut;
import dev.pando.service.values.MeteredOutput;
import java.nio.BufferUnderflowException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns a transactional service's commands into effects, whatever their handlers do. Runs on the state machine thread.
 */
final class CommandEvaluator<W> {
    private static final byte[] NO_CHANGES = {};

    private final HandlerSet<W, ?> handlers;
    private final ServiceDefinition service;
    private final EffectStore<W, ?> store;
    private final KeyTable keys;
    private final long timeoutNanos;
    private final Function<RequestType, RequestStats> stats;

    private record Request(
            RequestType type, Command<?> command, @Nullable RequestKey key, int requiredVersion) {}

    CommandEvaluator(
            HandlerSet<W, ?> handlers,
            EffectStore<W, ?> store,
            KeyTable keys,
            long timeoutNanos,
            Function<RequestType, RequestStats> stats) {
        this.stats = stats;
        this.handlers = handlers;
        this.service = handlers.service();
        this.store = store;
        this.keys = keys;
        this.timeoutNanos = timeoutNanos;
    }

    /** See {@link Evaluator#evaluate}. */
    Effect evaluate(TransactionBatch batch, byte[] encoded, long session) {
        HandlerRun run = batch.startRun(timeoutNanos, session);
        boolean needsTurn = service.hasWriteLock() && !typeOf(encoded).isOfStore();
        long waitMs = needsTurn ? batch.requestTurn(store, session) : 0;
        if (waitMs > 0) {
            run.setOutcome(LockedOut.encode(waitMs));
            return run.toEffect(Effect.LOCK, null, NO_CHANGES);
        }
        RequestKey key = Frame.keyOf(encoded);
        UsedKey used = key == null ? null : findUse(batch, key);
        if (key != null && used != null) {
            return duplicate(run, Frame.nameOf(encoded), key, used);
        }
        RequestType type = typeOf(encoded);
        if (!type.isOfStore() && !store.hasDiskSpace()) {
            throw new NotDoneException(EffectStore.DISK_FULL);
        }
        run.admit(stats.apply(type).handler());
        batch.onAbandoned = () -> fault(batch, run, type, run.timedOut(), /* isLimit= */ true);
        Request request = decode(run, encoded);
        if (request.requiredVersion > batch.version) {
            throw new NotDoneException("The " + request.type + RejectionMarks.NEEDS_VERSION + request.requiredVersion
                    + " of "
                    + service + ", but version " + batch.version + " is active, so it was not run. The status names"
                    + " any member that is not upgraded, and any migration that has failed.");
        }
        return key == null ? handle(batch, run, request) : handleWithNewKey(batch, run, request, key);
    }

    private @Nullable UsedKey findUse(TransactionBatch batch, RequestKey key) {
        UsedKey inBatch = batch.newKeys.get(key.id());
        return inBatch != null ? inBatch : keys.find(key.id());
    }

    private RequestType typeOf(byte[] encoded) {
        try {
            return CommandCodec.typeIn(service, encoded);
        } catch (BufferUnderflowException e) {
            throw undecodable(Frame.malformed());
        } catch (RuntimeException e) {
            throw undecodable(e);
        }
    }

    /** Decoding runs the command's constructor, which may never return either. */
    private Request decode(HandlerRun run, byte[] encoded) {
        try {
            Command<?> decoded = run.call(() -> {
                new CommandCodec(service).checkNew(encoded, ProtocolLevel.HIGHEST);
                return service.type().commands().decode(encoded);
            });
            Command<?> command = Keyed.withoutKey(decoded);
            RequestType type = service.declarations().request(command.getClass());
            return new Request(type, command, Keyed.keyOf(decoded), type.requiredVersion(command));
        } catch (Throwable thrown) {
            throw undecodable(run.causeOf(thrown));
        }
    }

    private NotDoneException undecodable(Throwable cause) {
        return new NotDoneException("The leader " + RejectionMarks.UNDECODABLE + " for " + service
                + ", so it was not run: " + Causes.describe(cause));
    }

    /** Responds to a retry without decoding it, because only the release that ran the command may be able to. */
    private Effect duplicate(HandlerRun run, String name, RequestKey key, UsedKey used) {
        if (!Declarations.isName(name)) {
            throw undecodable(Frame.malformed());
        }
        if (used.fingerprint != key.fingerprint()) {
            return run.toRejection(name, Effect.Ending.REJECTED, RequestKey.REUSED);
        }
        run.setOutcome(used.outcome);
        return run.toEffect(name, null, NO_CHANGES);
    }

    private Effect handleWithNewKey(TransactionBatch batch, HandlerRun run, Request request, RequestKey key) {
        try {
            key.check(null, keys.size() + batch.newKeys.size(), service.name());
            store.checkNewKey();
        } catch (CommandRejectedException e) {
            return rejection(run, request, e);
        }
        Effect effect = handle(batch, run, request);
        if (effect.key() != null) {
            batch.newKeys.put(key.id(), key.usedAt(run.timeMs(), effect.outcome()));
        }
        return effect;
    }

    private Effect handle(TransactionBatch batch, HandlerRun run, Request request) {
        byte[] changes;
        try {
            changes = changesOf(batch, run, request);
        } catch (Throwable thrown) { // the store has undone the handler, so even an Error fails only this command
            return failure(batch, run, request, thrown);
        }
        return run.toEffect(request.type.name(), request.key, changes);
    }

    private byte[] changesOfOwn(SharedStore shared, HandlerRun run, Request request) {
        SharedStore.Evaluated evaluated = shared.evaluateOwn(run, request.command, run.timeMs());
        ServiceOutcome result = new ServiceOutcome.Result(request.type.name(), evaluated.result(), null);
        run.setOutcome(OutcomeJson.encode(service.declarations(), result, MeteredOutput.UNLIMITED));
        return evaluated.changes();
    }

    private byte[] changesOf(TransactionBatch batch, HandlerRun run, Request request) throws Exception {
        if (request.type.isOfStore() && store instanceof SharedStore shared) {
            return changesOfOwn(shared, run, request);
        }
        try {
            return store.evaluate(run, run.abandonable(batch.agendaOf(run), state -> {
                Object value = stats.apply(request.type)
                        .time(() -> handlers.ofCommand(request.type).handle(state, request.command, run));
                ServiceOutcome result = new ServiceOutcome.Result(request.type.name(), value, null);
                run.setOutcome(encode(run, result, request.type.result().isImmutable()));
                request.type.resultTrip().check(value);
            }));
        } catch (RuntimeException e) {
            ServiceOutcome declared = service.declarations().exactFailureOf(e).orElseThrow(() -> e);
            run.undo();
            run.setOutcome(run.call(() -> encode(run, declared, /* isKnownToDecode= */ false)));
            run.checkLimits(0);
            return NO_CHANGES;
        }
    }

    /** Also decodes the outcome, so that one which no caller could read fails its command before anything changes. */
    private byte[] encode(HandlerRun run, ServiceOutcome outcome, boolean isKnownToDecode) {
        byte[] json = OutcomeJson.encode(service.declarations(), outcome, run::checkLimits);
        if (!isKnownToDecode) {
            ServiceOutcome unused = service.type().results().decode(json);
        }
        return json;
    }

    private Effect failure(TransactionBatch batch, HandlerRun run, Request request, Throwable thrown) {
        Throwable cause = run.causeOf(thrown);
        if (request.type.isOfStore() && cause instanceof NotDoneException notDone) {
            throw notDone;
        }
        boolean isFault = run.hasExceededLimit() || cause instanceof HandlerFailedException;
        if (cause instanceof CommandRejectedException rejected && !isFault) {
            return rejection(run, request, rejected);
        }
        return fault(batch, run, request.type, cause, run.hasExceededLimit());
    }

    private Effect fault(TransactionBatch batch, HandlerRun run, RequestType type, Throwable cause, boolean isLimit) {
        String summary = "The " + type + " of " + service + " failed, and changed nothing.";
        String reason = isLimit ? cause.getMessage() : "Cause: " + Causes.describe(cause, type.type());
        batch.leader.logError(summary, cause);
        return run.toRejection(type.name(), Effect.Ending.FAILED, summary + " " + reason);
    }

    private static Effect rejection(HandlerRun run, Request request, CommandRejectedException rejected) {
        String message = Objects.requireNonNullElse(rejected.getMessage(), "The command was rejected.");
        return run.toRejection(request.type.name(), Effect.Ending.REJECTED, message);
    }
}
