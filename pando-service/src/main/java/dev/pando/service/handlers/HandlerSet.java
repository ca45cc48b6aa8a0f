package dev.pando.service.handlers;

import dev.pando.CommandContext;
import dev.pando.service.calls.ServiceDefinition;
import dev.pando.service.declarations.RequestType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The application's code for a service, as its state machine runs it. Immutable.
 *
 * @param <W> the state as the handlers of commands receive it
 * @param <V> the state as the handlers of queries receive it
 * @param deadlines null if the service has none
 */
public record HandlerSet<W, V>(
        ServiceDefinition service,
        Map<Class<?>, CommandHandler<W>> commands,
        Map<Class<?>, QueryHandler<V>> queries,
        @Nullable Deadlines<W, V> deadlines,
        List<Job> jobs,
        List<OutboxRoute<?>> outboxes) {

    public interface CommandHandler<W> {
        @Nullable Object handle(W state, Object command, CommandContext context) throws Exception;
    }

    public interface QueryHandler<V> {
        @Nullable Object handle(V state, Object query) throws Exception;
    }

    public static <W, V> HandlerSet<W, V> empty(ServiceDefinition service) {
        return new HandlerSet<>(service, Map.of(), Map.of(), /* deadlines= */ null, List.of(), List.of());
    }

    public CommandHandler<W> ofCommand(RequestType command) {
        return Objects.requireNonNull(commands.get(command.type()));
    }

    QueryHandler<V> ofQuery(RequestType query) {
        return Objects.requireNonNull(queries.get(query.type()));
    }

    public boolean handles(RequestType request) {
        return commands.containsKey(request.type()) || queries.containsKey(request.type());
    }

    public HandlerSet<W, V> withCommand(Class<?> type, CommandHandler<W> handler) {
        return new HandlerSet<>(service, adding(commands, type, handler), queries, deadlines, jobs, outboxes);
    }

    public HandlerSet<W, V> withQuery(Class<?> type, QueryHandler<V> handler) {
        return new HandlerSet<>(service, commands, adding(queries, type, handler), deadlines, jobs, outboxes);
    }

    private <H> Map<Class<?>, H> adding(Map<Class<?>, H> handlers, Class<?> type, H handler) {
        RequestType declared = service.declarations().request(type);
        if (handlers.containsKey(type)) {
            throw new IllegalArgumentException("The " + declared + " already has a handler.");
        }
        Map<Class<?>, H> more = new HashMap<>(handlers);
        more.put(type, handler);
        return more;
    }

    public HandlerSet<W, V> withDeadlines(Deadlines<W, V> added) {
        if (deadlines != null) {
            throw new IllegalArgumentException("Service '" + service.name() + "' already has a handler for deadlines."
                    + " Handle all kinds of deadlines in that one.");
        }
        return new HandlerSet<>(service, commands, queries, added, jobs, outboxes);
    }

    public HandlerSet<W, V> withJob(Job added) {
        RequestType _ = service.declarations().request(added.command().getClass());
        if (jobs.stream().anyMatch(job -> job.id().equals(added.id()))) {
            throw new IllegalArgumentException("The job '" + added.id() + "' needs an id of its own.");
        }
        List<Job> more = new ArrayList<>(jobs);
        more.add(added);
        return new HandlerSet<>(service, commands, queries, deadlines, more, outboxes);
    }

    public HandlerSet<W, V> withOutbox(OutboxRoute<?> added) {
        List<OutboxRoute<?>> more = new ArrayList<>(outboxes);
        more.add(added);
        return new HandlerSet<>(service, commands, queries, deadlines, jobs, more);
    }
}
