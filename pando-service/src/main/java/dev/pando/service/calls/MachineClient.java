package dev.pando.service.calls;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.CommandRejectedException;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.Queries;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.ServiceClient;
import dev.pando.service.declarations.EncodedOutcome;
import dev.pando.service.declarations.ErrorType;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.declarations.ServiceOutcome;
import dev.pando.service.keys.RequestKey;
import dev.pando.service.support.Futures;
import dev.pando.service.tools.Inexact;
import dev.pando.service.tools.Reply;
import dev.pando.service.values.Nulls;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Calls a service through the handle of its state machine, and turns outcomes into results and errors. Immutable. */
public final class MachineClient implements ServiceClient {
    private final ServiceDefinition service;
    private final Machine<Command<?>, ServiceOutcome> machine;
    private final Queries<Query<?>, EncodedOutcome> queries;
    private final LockWaits commands;
    private final KeyedRetries retries;
    private final @Nullable RequestKeying key;

    public MachineClient(ServiceDefinition service, Machine<Command<?>, ServiceOutcome> machine) {
        this(service, machine, null);
    }

    private MachineClient(
            ServiceDefinition service, Machine<Command<?>, ServiceOutcome> machine, @Nullable RequestKeying key) {
        this.service = service;
        this.machine = machine;
        this.queries = machine.queries(service.queries());
        this.commands = new LockWaits(service, machine, queries);
        this.retries = new KeyedRetries(service, queries);
        this.key = key;
    }

    @Override
    public ServiceClient withKey(String text) {
        return new MachineClient(service, machine, RequestKeying.of(text));
    }

    @Override
    public ServiceClient withKey(String text, String request) {
        Objects.requireNonNull(request, "request");
        return new MachineClient(service, machine, new RequestKeying(RequestKey.idOf(text), request));
    }

    @Override
    public <R extends @Nullable Object> R submit(Command<R> command) {
        return resultOf(command, outcomeOf(prepare(command), null));
    }

    @Override
    public <R extends @Nullable Object> R submit(Command<R> command, Duration timeout) {
        Objects.requireNonNull(timeout, "timeout");
        return resultOf(command, outcomeOf(prepare(command), timeout));
    }

    /** @param timeout null for the default */
    private ServiceOutcome outcomeOf(Command<?> prepared, @Nullable Duration timeout) {
        try {
            return commands.submit(prepared, timeout);
        } catch (NotDoneException e) {
            return retries.recover(prepared, e, timeout);
        } catch (OutcomeUnknownException e) { // the handle warns against a retry, because it does not know of the key
            if (key == null) {
                throw e;
            }
            throw new OutcomeUnknownException(
                    "The command may have been applied, but its result has not arrived. Retrying it with the same request key is safe.",
                    e);
        }
    }

    @Override
    public <R extends @Nullable Object> CompletableFuture<R> submitAsync(Command<R> command) {
        return Futures.convert(() -> start(prepare(command)), outcome -> resultOf(command, outcome));
    }

    private CompletableFuture<ServiceOutcome> start(Command<?> prepared) {
        return retries.recover(prepared, commands.submitAsync(prepared));
    }

    private Command<?> prepare(Command<?> command) {
        RequestType type = check(command);
        return key == null ? command : key.apply(service, type, command);
    }

    private RequestType check(Object request) {
        RequestType type = service.declarations()
                .request(Objects.requireNonNull(request, "request").getClass());
        type.requireExactKeys();
        Nulls.check(request);
        return type;
    }

    private <R extends @Nullable Object> Query<R> checked(Query<R> query) {
        check(query);
        return query;
    }

    @Override
    public <R extends @Nullable Object> R read(Query<R> query, Consistency consistency) {
        return resultOf(query, queries.read(checked(query), consistency));
    }

    @Override
    public <R extends @Nullable Object> R read(Query<R> query, Consistency consistency, Duration timeout) {
        return resultOf(query, queries.read(checked(query), consistency, timeout));
    }

    @Override
    public <R extends @Nullable Object> CompletableFuture<R> readAsync(Query<R> query, Consistency consistency) {
        return Futures.convert(
                () -> queries.readAsync(checked(query), consistency), outcome -> resultOf(query, outcome));
    }

    @Override
    public <R> Optional<R> await(Query<R> query, Predicate<? super R> condition, Duration timeout) {
        return newWait(query, condition, timeout).block();
    }

    @Override
    public <R> CompletableFuture<Optional<R>> awaitAsync(
            Query<R> query, Predicate<? super R> condition, Duration timeout) {
        try {
            return newWait(query, condition, timeout).start();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public <R> CompletableFuture<R> awaitAsync(Query<R> query, Predicate<? super R> condition) {
        return Futures.convert(() -> awaitAsync(query, condition, Wait.FOREVER), Optional::orElseThrow);
    }

    private <R> Wait<R> newWait(Query<R> query, Predicate<? super R> condition, Duration timeout) {
        Objects.requireNonNull(condition, "condition");
        Objects.requireNonNull(timeout, "timeout");
        return new Wait<>(
                queries,
                checked(query),
                timeout,
                outcome -> Optional.ofNullable(resultOf(query, outcome)).filter(condition));
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // the handler has returned an R, which may be a nullable type
    private <R extends @Nullable Object> R resultOf(Command<R> command, ServiceOutcome outcome) {
        return (R) valueOf(command, outcome);
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // the handler has returned an R, which may be a nullable type
    private <R extends @Nullable Object> R resultOf(Query<R> query, EncodedOutcome outcome) {
        return (R) valueOf(query, outcome.decode());
    }

    private @Nullable Object valueOf(Object request, ServiceOutcome outcome) {
        if (outcome instanceof ServiceOutcome.Evaluated evaluated) {
            return valueOf(request, decode(evaluated.json()));
        }
        if (outcome instanceof ServiceOutcome.Stored stored) {
            return valueOf(request, decode(stored));
        }
        if (outcome instanceof ServiceOutcome.Failure failure) {
            Inexact.check(failure.message());
            throw exceptionOf(failure);
        }
        ServiceOutcome.Result result = (ServiceOutcome.Result) outcome;
        Inexact.check(result.warning);
        if (result.frozen == null) {
            return result.value;
        }
        try {
            return service.declarations().request(request.getClass()).result().decode(result.frozen);
        } catch (IllegalArgumentException e) {
            throw ServiceOutcome.undecodable(e);
        }
    }

    private ServiceOutcome decode(ServiceOutcome.Stored stored) {
        String json = stored.json();
        if (json == null) {
            throw Reply.resultNotKept();
        }
        return decode(json.getBytes(UTF_8));
    }

    private ServiceOutcome decode(byte[] json) {
        try {
            return service.type().results().decode(json);
        } catch (IllegalArgumentException e) {
            throw ServiceOutcome.undecodable(e);
        }
    }

    private RuntimeException exceptionOf(ServiceOutcome.Failure failure) {
        if (service.declarations().named(failure.name()) instanceof ErrorType error) {
            return error.toException(failure);
        }
        return new CommandRejectedException("Service '" + service.name() + "' responded with the error '"
                + failure.name() + "', which this caller does not declare: " + failure.message());
    }

    @Override
    public String toString() {
        return "client of " + service;
    }
}
