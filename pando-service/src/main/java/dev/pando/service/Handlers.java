package dev.pando.service;

import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.MachineHaltedException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.RegisteredMachine;
import dev.pando.StateMachine;
import dev.pando.service.agenda.StoredAgenda;
import dev.pando.service.declarations.RequestType;
import dev.pando.service.handlers.Deadlines;
import dev.pando.service.handlers.HandlerSet;
import dev.pando.service.handlers.Job;
import dev.pando.service.handlers.OutboxRoute;
import dev.pando.service.handlers.Placement;
import dev.pando.service.handlers.Recurrence;
import dev.pando.service.rows.TableCodec;
import dev.pando.service.tables.DueRows;
import dev.pando.service.transactional.TransactionalPlacement;
import dev.pando.service.values.RowJson;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of a {@link Service}: where it keeps its state, and a handler for each command and query.
 * Immutable: each method that adds a handler returns a copy.
 *
 * <p>The handlers of commands run one at a time. In a {@linkplain Service#transactional transactional} service, only
 * the leader runs them, and any exception fails only its command. The log holds that command's name, result and
 * changes, but not its components.
 *
 * <p>In other services, every member runs them in the same order. Such a handler must depend only on the state, the
 * command and the {@link CommandContext}. It may throw a {@linkplain Service#error declared error} or a
 * {@link CommandRejectedException}. Any other exception {@linkplain MachineHaltedException halts} the service.
 *
 * <p>A query's handler must not change the state, and whatever it throws fails only that query.
 *
 * @param <W> the state as the handlers of commands receive it
 * @param <V> the state as the handlers of queries receive it; on the heap, the same type
 * @apiNote Application API.
 */
public final class Handlers<W, V> {
    private final Service service;
    private final Placement<W, V> placement;
    private final HandlerSet<W, V> set;

    /** Handles a command or a query. */
    @FunctionalInterface
    public interface Handler<S, M, R extends @Nullable Object> {
        R handle(S state, M request) throws Exception;
    }

    /** Handles a command that needs replicated time, random numbers or the active version. */
    @FunctionalInterface
    public interface ContextHandler<S, C, R extends @Nullable Object> {
        R handle(S state, C command, CommandContext context) throws Exception;
    }

    /** Like {@link Handler}, without a result. */
    @FunctionalInterface
    public interface VoidHandler<S, C> {
        void handle(S state, C command) throws Exception;
    }

    /** Like {@link ContextHandler}, without a result. */
    @FunctionalInterface
    public interface VoidContextHandler<S, C> {
        void handle(S state, C command, CommandContext context) throws Exception;
    }

    Handlers(Service service, Placement<W, V> placement) {
        this(service, placement, HandlerSet.empty(service.definition()));
    }

    private Handlers(Service service, Placement<W, V> placement, HandlerSet<W, V> set) {
        this.service = service;
        this.placement = placement;
        this.set = set;
    }

    private Handlers<W, V> with(HandlerSet<W, V> changed) {
        return new Handlers<>(service, placement, changed);
    }

    public Service service() {
        return service;
    }

    /** @throws IllegalArgumentException if the command is not declared, or already has a handler */
    public <C extends Command<R>, R extends @Nullable Object> Handlers<W, V> onCommand(
            Class<C> type, Handler<W, C, R> handler) {
        Objects.requireNonNull(handler, "handler");
        return withCommand(type, (state, command, context) -> handler.handle(state, type.cast(command)));
    }

    public <C extends Command<R>, R extends @Nullable Object> Handlers<W, V> onCommand(
            Class<C> type, ContextHandler<W, C, R> handler) {
        Objects.requireNonNull(handler, "handler");
        return withCommand(type, (state, command, context) -> handler.handle(state, type.cast(command), context));
    }

    public <C extends Command<Void>> Handlers<W, V> onVoidCommand(Class<C> type, VoidHandler<W, C> handler) {
        Objects.requireNonNull(handler, "handler");
        return onVoidCommand(type, (state, command, context) -> handler.handle(state, command));
    }

    public <C extends Command<Void>> Handlers<W, V> onVoidCommand(Class<C> type, VoidContextHandler<W, C> handler) {
        Objects.requireNonNull(handler, "handler");
        return withCommand(type, (state, command, context) -> {
            handler.handle(state, type.cast(command), context);
            return null;
        });
    }

    private Handlers<W, V> withCommand(Class<?> type, HandlerSet.CommandHandler<W> handler) {
        return with(set.withCommand(type, handler));
    }

    /** @throws IllegalArgumentException if the query is not declared, or already has a handler */
    public <Q extends Query<R>, R extends @Nullable Object> Handlers<W, V> onQuery(
            Class<Q> type, Handler<V, Q, R> handler) {
        Objects.requireNonNull(handler, "handler");
        return with(set.withQuery(type, (state, query) -> handler.handle(state, type.cast(query))));
    }

    /**
     * Declares a job that runs a command at each multiple of an interval since the epoch, so a daily one runs at midnight
     * UTC. It runs once in the cluster, and only once after an outage. See {@link Agenda#schedule} for failures.
     *
     * @param id identifies the job across releases
     * @throws IllegalArgumentException if the id is invalid or in use, or the command is not declared
     * @throws IllegalStateException unless the service is transactional
     */
    public Handlers<W, V> every(String id, Duration interval, Command<?> command) {
        requireTransactional("every()");
        if (interval.toMillis() < 1) {
            throw new IllegalArgumentException("The job '" + id + "' needs an interval of at least 1 ms.");
        }
        return withJob(id, new Recurrence.Every(interval.toMillis()), command);
    }

    /**
     * Like {@link #every}, for a job that runs once a day at a local time. If daylight saving skips that time, the job runs
     * as much later as the clocks were set forward. If the time occurs twice, the job runs at the first. After an outage, the
     * job makes up for its last missed run, unless today's run is nearer.
     */
    public Handlers<W, V> everyDay(String id, LocalTime time, ZoneId zone, Command<?> command) {
        requireTransactional("everyDay()");
        Objects.requireNonNull(time, "time");
        Objects.requireNonNull(zone, "zone");
        return withJob(id, new Recurrence.Daily(time, zone), command);
    }

    private Handlers<W, V> withJob(String id, Recurrence times, Command<?> command) {
        StoredAgenda.checkId(Objects.requireNonNull(id, "id"));
        return with(set.withJob(new Job(id, times, command)));
    }

    /**
     * Delivers an outbox's messages on the leader, after their commit and at least once. They arrive one at a time, in
     * the order of their commits. If the delivery throws, the leader retries that message. Later ones continue, unless
     * the outbox is {@linkplain Outbox#strictlyOrdered strictly ordered}.
     *
     * @throws IllegalArgumentException if the outbox already has a delivery, or the mapper cannot handle its type
     * @throws IllegalStateException unless the service is transactional
     */
    public <M> Handlers<W, V> onOutbox(Outbox<M> outbox, Outbox.Delivery<M> delivery) {
        Objects.requireNonNull(delivery, "delivery");
        return onOutbox(outbox, (id, message, attempt) -> delivery.deliver(id, message));
    }

    public <M> Handlers<W, V> onOutbox(Outbox<M> outbox, Outbox.NumberedDelivery<M> delivery) {
        requireTransactional("onOutbox()");
        Objects.requireNonNull(delivery, "delivery");
        if (set.outboxes().stream().anyMatch(route -> route.name().equals(outbox.name))) {
            throw new IllegalArgumentException("The " + outbox + " already has a delivery.");
        }
        RowJson<M> json =
                new RowJson<>(outbox.type, set.service().declarations().mapper());
        return with(set.withOutbox(
                new OutboxRoute<>(outbox, outbox.name, outbox.maxMessages, outbox.isStrictlyOrdered, json, delivery)));
    }

    private void requireTransactional(String method) {
        if (!(placement instanceof TransactionalPlacement)) {
            throw new IllegalStateException(
                    method + " needs a service that is implemented with Service.transactional().");
        }
    }

    /**
     * Makes each row of a table a deadline. When the leader's clock reaches a row's instant, one transaction removes
     * the row and runs the handler. A row whose instant has passed during an outage is due as soon as there is a
     * leader. If the handler throws, the row remains and the leader retries it, while commands and later rows continue.
     *
     * @param table one of the service's {@link Tables}, whose key is an {@code Instant}, or a record that starts with
     *     one
     * @throws IllegalArgumentException if the table is not such a table
     */
    public <K, T> Handlers<W, V> onDue(Table<K, T> table, VoidHandler<W, Map.Entry<K, T>> handler) {
        Objects.requireNonNull(handler, "handler");
        return onDue(table, (state, row, context) -> handler.handle(state, row));
    }

    public <K, T> Handlers<W, V> onDue(Table<K, T> table, VoidContextHandler<W, Map.Entry<K, T>> handler) {
        Objects.requireNonNull(table, "table");
        Objects.requireNonNull(handler, "handler");
        if (!hasTable(table)) {
            throw TableCodec.notDeclared(table);
        }
        if (!table.keys().startsWithInstant()) {
            throw new IllegalArgumentException("The rows of " + table + " cannot be deadlines. Its key must be an"
                    + " Instant, or a record that starts with one, such as record Due(Instant time, String id).");
        }
        return withDeadlines(new DueRows<>(table, table.keys(), handler::handle));
    }

    private boolean hasTable(Table<?, ?> table) {
        return placement instanceof TransactionalPlacement<W, V> current
                && current.provider() instanceof Tables.Provider tables
                && tables.has(table);
    }

    /**
     * Like {@link #onDue(Table, VoidHandler)}, for deadlines that your code finds, as in a SQLite database. If either
     * function throws, commands continue, but later deadlines wait until a retry succeeds.
     *
     * @param next returns the earliest deadline in the state. It runs after each command, so it must be fast
     * @param handler receives the current time, and handles and removes deadlines up to and including that time. If any
     *     remain, it runs again
     * @throws IllegalStateException unless the service is transactional
     */
    public Handlers<W, V> onDue(Store.Work<V, Optional<Instant>> next, VoidHandler<W, Instant> handler) {
        Objects.requireNonNull(handler, "handler");
        return onDue(next, (state, now, context) -> handler.handle(state, now));
    }

    public Handlers<W, V> onDue(Store.Work<V, Optional<Instant>> next, VoidContextHandler<W, Instant> handler) {
        Objects.requireNonNull(next, "next");
        Objects.requireNonNull(handler, "handler");
        if (!(placement instanceof TransactionalPlacement)) {
            throw new IllegalStateException(
                    "Every member runs the handlers of " + service + ", so they cannot depend on"
                            + " a clock. Use onDeadline(), or implement it with Service.transactional().");
        }
        return withDeadlines(new Deadlines.Computed<>(
                state -> next.run(state).map(StoredAgenda::epochMsOf).orElse(StateMachine.NO_DEADLINE),
                (state, nowMs, context) -> handler.handle(state, Instant.ofEpochMilli(nowMs), context),
                /* areDates= */ true));
    }

    /**
     * Like {@link #onDue(Store.Work, VoidHandler)}, for any service, in {@linkplain CommandContext#timeMs replicated
     * time}. That time stops while the cluster has no leader.
     *
     * @param nextMs returns the earliest deadline in the state, or {@link StateMachine#NO_DEADLINE}. It runs after each
     *     command, so it must be fast
     * @param handler handles and removes the deadlines up to {@code context.timeMs()}. After an exception, a
     *     transactional service retries the deadline, and any other service halts
     */
    public Handlers<W, V> onDeadline(Store.Work<V, Long> nextMs, VoidHandler<W, CommandContext> handler) {
        Objects.requireNonNull(nextMs, "nextMs");
        Objects.requireNonNull(handler, "handler");
        return withDeadlines(new Deadlines.Computed<>(
                nextMs, (state, nowMs, context) -> handler.handle(state, context), /* areDates= */ false));
    }

    private Handlers<W, V> withDeadlines(Deadlines<W, V> added) {
        return with(set.withDeadlines(added));
    }

    /**
     * Sets how long the handler of a transactional service's command, deadline or waiting query may run. Default: 10 s.
     * After that, its thread is interrupted, each use of the store throws, and its call fails. A handler that does not
     * return then is abandoned, and may overlap later ones. Other queries run for as long as their callers wait, and
     * migrations have no timeout.
     *
     * @throws IllegalStateException unless the service is {@linkplain Service#transactional transactional}
     */
    public Handlers<W, V> handlerTimeout(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException("A handler's timeout must be at least 1 ms, but was " + timeout + ".");
        }
        if (!(placement instanceof TransactionalPlacement<W, V> current)) {
            throw new IllegalStateException("Every member runs the handlers of " + service + " to their end. For a"
                    + " timeout, implement it with Service.transactional().");
        }
        Placement<W, V> changed = new TransactionalPlacement<>(current.provider(), timeout);
        return new Handlers<>(service, changed, set);
    }

    /**
     * Returns a copy of the options with which a member runs this service.
     *
     * @throws IllegalStateException if a declared command or query has no handler
     */
    public RaftOptions register(RaftOptions options) {
        boolean isShared = placement instanceof TransactionalPlacement<W, V> current
                && current.provider().isShared();
        List<String> missing = set.service().declarations().requests().stream()
                .filter(request -> !(isShared && request.isOfStore()))
                .filter(request -> !set.handles(request))
                .map(RequestType::toString)
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalStateException("Service '" + service.name() + "' has no handler for "
                    + String.join(", ", missing) + ". Add each with onCommand() or onQuery().");
        }
        return placement.register(Objects.requireNonNull(options, "options"), set);
    }

    /** Returns the state machine that {@link #register} adds, for the testkit's {@code MachineSimulation.of}. */
    @SuppressWarnings("unchecked") // the only registered state machine is this service's
    public RegisteredMachine<Command<?>, ?> machine() {
        return (RegisteredMachine<Command<?>, ?>)
                register(Raft.options()).machines().get(0);
    }

    HandlerSet<W, V> set() {
        return set;
    }
}
