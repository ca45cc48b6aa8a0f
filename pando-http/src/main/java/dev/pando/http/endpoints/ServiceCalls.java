package dev.pando.http.endpoints;

import dev.pando.Consistency;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.json.Utf8;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.DecodedBodies;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Preconditions;
import dev.pando.http.request.Route;
import dev.pando.http.request.Rule;
import dev.pando.internal.limit.CallMemory;
import dev.pando.service.tools.ExactJson;
import dev.pando.service.tools.JsonCalls;
import dev.pando.service.tools.JsonService;
import dev.pando.service.tools.Reply;
import dev.pando.service.values.DateTimeSeconds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The routes that run one service's commands and queries. Thread-safe. */
final class ServiceCalls {
    /** The parameter in which a command's caller says how long it waits. */
    static final String TIMEOUT = "timeoutMs";

    private static final long DEFAULT_WAIT_MS = 30_000;
    private static final long MAX_WAIT_MS = 3_600_000;

    private final ServerContext context;
    private final JsonService service;
    private final JsonCalls calls;
    private final Map<String, DateTimeSeconds> timesByName;

    ServiceCalls(ServerContext context, JsonService service, JsonCalls calls) {
        this.context = context;
        this.service = service;
        this.calls = calls;
        this.timesByName = service.timesByName();
    }

    List<Route> routes() {
        return service.requests().stream().map(this::routeOf).toList();
    }

    private Route routeOf(JsonService.Request request) {
        String path = ServicePaths.of(service, request);
        Rule rule = Rule.onService(request.role(), service.name());
        if (request.kind() == JsonService.Kind.COMMAND) {
            return new Route("POST", path, rule, List.of(TIMEOUT), exchange -> submit(exchange, request)).numbered();
        }
        // A query ignores the Idempotency-Key that some clients add to every POST.
        return new Route("POST", path, rule, ServiceEndpoints.QUERY_PARAMETERS, exchange -> read(exchange, request))
                .numbered();
    }

    private void submit(Exchange exchange, JsonService.Request command) {
        CompletableFuture<Reply> reply = start(exchange, command.name());
        exchange.then(
                ServiceProblems.ofCommand(reply),
                done -> respond(exchange, command.name(), command.hasResult(), done, Reply::encodeValue));
    }

    /** Responds to a keyed command that this release does not declare. Another release may have applied it. */
    void submitUndeclared(Exchange exchange, String command, ProblemException notFound) {
        CompletableFuture<Reply> reply = start(exchange, command).exceptionally(failure -> {
            ProblemException problem = ProblemException.of(failure);
            boolean isUndecided =
                    problem.problem() == Problem.OUTCOME_UNKNOWN || problem.problem() == Problem.OVERLOADED;
            throw isUndecided ? problem : notFound;
        });
        exchange.then(
                ServiceProblems.ofCommand(reply),
                done -> respond(exchange, command, !done.value().isNull(), done, Reply::encodeValue));
    }

    private CompletableFuture<Reply> start(Exchange exchange, String command) {
        String key = exchange.header(SessionEndpoints.HEADER)
                .map(Utf8::ofHeader)
                .map(ServiceCalls::unquote)
                .orElse(null);
        long waitMs = exchange.queryNumber(TIMEOUT, 1, Long.MAX_VALUE).orElse(Long.MAX_VALUE);
        String principal = exchange.rights().isControlled() ? exchange.rights().principal() : null;
        return withJson(
                exchange,
                command,
                json -> context.command(exchange, calls.submit(command, json, key, principal), waitMs));
    }

    /** Removes the quotes around an entity tag, or around an Idempotency-Key in the form that its specification has. */
    private static String unquote(String text) {
        boolean isQuoted = text.length() >= 2 && text.startsWith("\"") && text.endsWith("\"");
        return isQuoted ? text.substring(1, text.length() - 1) : text;
    }

    /** Decoding runs the application's constructors, so it leaves the thread that serves all connections. */
    private <T> CompletableFuture<T> withJson(
            Exchange exchange, String request, Function<byte[], CompletableFuture<T>> use) {
        int maxBytes = Json.maxBodyBytes(context.member().log().maxEntryBytes());
        Function<byte[], CompletableFuture<T>> withinBudget = json -> {
            long bytes = service.decodedSizeOf(request).bytesOf(json) + DecodedBodies.buffersOf(json);
            return DecodedBodies.PROCESS.during(bytes, () -> use.apply(json));
        };
        return exchange.withBody(
                maxBytes,
                context.bodies(),
                json -> CompletableFuture.completedFuture(json).thenComposeAsync(withinBudget, context.executor()));
    }

    private void read(Exchange exchange, JsonService.Request query) {
        Consistency consistency = KeyRequests.consistency(exchange);
        Optional<Long> known = exchange.query("changedFrom").map(ServiceCalls::checksumOf);
        long waitMs = exchange.queryNumber("waitMs", 0, MAX_WAIT_MS).orElse(known.isPresent() ? DEFAULT_WAIT_MS : 0);
        CompletableFuture<Reply> reply = withJson(exchange, query.name(), json -> {
            CompletableFuture<Reply> present = context.read(exchange, calls.read(query.name(), json, consistency));
            return present.thenComposeAsync(
                    first -> {
                        boolean hasChanged = known.isPresent() && known.get() != first.checksum();
                        return waitMs == 0 || hasChanged
                                ? CompletableFuture.completedFuture(first)
                                : awaitChange(exchange, query, json, first, Duration.ofMillis(waitMs));
                    },
                    waitMs == 0 ? Runnable::run : context.executor());
        });
        exchange.then(ServiceProblems.ofQuery(reply), done -> {
            exchange.header("ETag", "\"" + Long.toHexString(done.checksum()) + "\"");
            respond(exchange, query.name(), query.hasResult(), done, ServiceCalls::encodeQueryResult);
        });
    }

    /** Returns the present reply again if it has not changed within the timeout. */
    private CompletableFuture<Reply> awaitChange(
            Exchange exchange, JsonService.Request query, byte[] json, Reply present, Duration timeout) {
        CompletableFuture<Optional<Reply>> changed = WaitingRequest.start(
                exchange,
                context,
                () -> calls.awaitChange(query.name(), json, present.checksum(), timeout),
                undelivered -> CompletableFuture.completedFuture(undelivered));
        return changed.thenApply(reply -> reply.orElse(present));
    }

    private static long checksumOf(String tag) {
        try {
            return Long.parseUnsignedLong(unquote(Preconditions.originalTag(tag)), 16);
        } catch (NumberFormatException e) {
            throw ProblemException.invalid(
                    "'changedFrom' must be the ETag of an earlier response, not '" + ClientText.brief(tag) + "'.");
        }
    }

    /** Unlike a command, a query has had no effect, so it can still fail for lack of memory. */
    private static byte[] encodeQueryResult(Reply reply) {
        try {
            return reply.encodeValue(CallMemory.PROCESS);
        } catch (IllegalStateException e) {
            throw new ProblemException(Problem.HANDLER_FAILED, "The query failed. Cause: " + e);
        }
    }

    private void respond(
            Exchange exchange, String request, boolean hasResult, Reply reply, Function<Reply, byte[]> encoder) {
        if (reply.error() != null) {
            throw ServiceProblems.declared(
                    reply.error(), reply, ExactJson.parse(withSeconds(reply.error(), reply.encodeValue())));
        }
        if (hasResult) {
            exchange.respond(200, Exchange.JSON, withSeconds(request, encoder.apply(reply)));
        } else {
            exchange.respond(204);
        }
    }

    /** @param name that of a request or an error, which only another release may declare */
    private byte[] withSeconds(String name, byte[] json) {
        DateTimeSeconds times = timesByName.get(name);
        return times == null ? json : times.addTo(json);
    }
}
