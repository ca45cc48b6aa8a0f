package dev.pando.service.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.internal.evolution.EncodedResult;
import dev.pando.internal.evolution.ResultFormat;
import dev.pando.service.Command;
import dev.pando.service.Store;
import dev.pando.service.calls.CommandCodec.Keyed;
import dev.pando.service.calls.ServiceDefinition;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.handlers.Deadlines;
import dev.pando.service.handlers.HandlerSet;
import dev.pando.service.handlers.QueryableService;
import dev.pando.service.handlers.RequestStats;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.keys.UsedKey;
import dev.pando.service.support.Causes;
import dev.pando.service.support.Unchecked;
import dev.pando.service.tools.Inexact;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * The state machine of a service whose handlers every member runs. It applies a command once per request key, and a
 * subclass keeps the state. Runs on the state machine thread.
 */
public abstract class ServiceMachine<W, V> extends QueryableService<V> {
    private final transient HandlerSet<W, V> handlers;
    private final transient ServiceDefinition service;
    private final transient ResultFormat<ServiceOutcome> resultFormat;

    ServiceMachine(HandlerSet<W, V> handlers) {
        super(handlers);
        this.handlers = handlers;
        this.service = handlers.service();
        this.resultFormat = new ResultFormat<>(service.type());
    }

    /** See {@link Store#update}. */
    abstract <T> T update(CommandContext context, Store.Work<W, T> work) throws Exception;

    /** See {@link Store#inspect}. */
    public abstract <T> T inspect(Store.Work<V, T> work) throws Exception;

    /** See {@link Store#migrate}. */
    void migrate(CommandContext context) {}

    /** See {@link Store#schemaChecksum}. */
    int schemaChecksum() {
        return 0;
    }

    @Override
    public final ServiceOutcome apply(CommandContext context, Command<?> command) {
        migrate(context);
        Command<?> declared = Keyed.withoutKey(command);
        RequestKey key = Keyed.keyOf(command);
        RequestStats stats = statsOf(service.declarations().request(declared.getClass()));
        try {
            ServiceOutcome outcome = key == null ? handle(context, declared) : applyOnce(context, key, declared);
            stats.ended(outcome);
            return outcome;
        } catch (CommandRejectedException e) {
            stats.rejected();
            throw e;
        } catch (RuntimeException e) {
            stats.failed(Causes.describe(e));
            throw e;
        }
    }

    private ServiceOutcome applyOnce(CommandContext context, RequestKey key, Command<?> command) {
        UsedKey used = keys().find(key.id());
        key.check(used, keys().size(), service.name());
        if (used != null) {
            return new ServiceOutcome.Stored(used.hasOutcome() ? new String(used.outcome, UTF_8) : null);
        }
        ServiceOutcome outcome = handle(context, command);
        EncodedResult encoded = resultFormat.encode(outcome);
        if (outcome instanceof ServiceOutcome.Result result) {
            result.keepEncoded(encoded);
        }
        keys().add(key.usedAt(context.timeMs(), encoded.bytes()));
        return outcome;
    }

    private ServiceOutcome handle(CommandContext context, Command<?> command) {
        RequestType type = service.declarations().request(command.getClass());
        requireActiveVersion(type, command, context);
        Store.Work<W, ServiceOutcome> work = state -> {
            Object value = statsOf(type).time(() -> handlers.ofCommand(type).handle(state, command, context));
            byte[] frozen = type.result().freeze(value);
            String warning = Inexact.warningOf(() -> type.resultTrip().check(value));
            return new ServiceOutcome.Result(type.name(), value, frozen, schemaChecksum(), warning);
        };
        try {
            return update(context, work);
        } catch (CommandRejectedException e) { // a store may take a declared error for a rejection, by its cause
            return Optional.ofNullable(e.getCause())
                    .flatMap(service.declarations()::failureOf)
                    .orElseThrow(() -> e);
        } catch (Exception e) {
            return service.declarations().failureOf(e).orElseThrow(() -> unexpected(type, e));
        }
    }

    private static RuntimeException unexpected(RequestType type, Exception thrown) {
        if (thrown instanceof UncheckedIOException ofStore) {
            return ofStore; // declaring an error is no remedy for a full disk
        }
        return new IllegalStateException(
                "The " + type + " failed with [" + thrown + "]. If its caller should receive that, throw an error that"
                        + " Service.error() declares, or a CommandRejectedException.",
                thrown);
    }

    /**
     * A leader appends only commands that it can decode whole, and whose version is active. If the log holds a command
     * too early, an earlier release has therefore applied it. Rejecting it now would lose that change.
     */
    private static void requireActiveVersion(RequestType type, Command<?> command, CommandContext context) {
        int required = type.requiredVersion(command);
        if (required > 0 && required > context.version()) {
            throw new IllegalStateException("The " + type + " is declared since version " + required
                    + ", but the log holds it at version " + context.version() + ". Correct the call of since(). If"
                    + " only a component is new, pass it a condition that tests for that component.");
        }
    }

    @Override
    public final long nextDeadlineMs() {
        return Math.min(keys().earliestExpiryMs(), applicationDeadlineMs());
    }

    private long applicationDeadlineMs() {
        Deadlines<W, V> deadlines = handlers.deadlines();
        return deadlines == null
                ? NO_DEADLINE
                : Unchecked.call(
                        () -> inspect(state -> deadlines.next(state, null).timeMs()));
    }

    @Override
    public final void onDeadline(CommandContext context) {
        migrate(context);
        keys().expire(context.timeMs());
        Deadlines<W, V> deadlines = handlers.deadlines();
        if (deadlines == null || applicationDeadlineMs() > context.timeMs()) {
            return;
        }
        Unchecked.call(() -> update(context, state -> {
            deadlines.handle(state, Deadlines.Due.NEVER, context.timeMs(), context);
            return true;
        }));
    }
}
