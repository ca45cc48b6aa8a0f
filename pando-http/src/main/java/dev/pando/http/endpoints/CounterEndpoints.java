package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.RequestFields;
import dev.pando.http.request.Route;
import dev.pando.recipes.NumberedRequest;
import dev.pando.recipes.ReplicatedCounter;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The {@code /counters} endpoints, which read and change a member's {@link ReplicatedCounter}s. Thread-safe. */
final class CounterEndpoints {
    private final ServerContext service;
    private final NamedRecipes<ReplicatedCounter> counters;

    CounterEndpoints(ServerContext service) {
        this.service = service;
        this.counters = new NamedRecipes<>(
                service, "counter", service.recipes().counters(), ReplicatedCounter::of, NumberedRequest::counter);
    }

    List<Route> routes() {
        return List.of(
                Route.guarded("GET", "/counters", exchange -> counters.list(exchange, this::read), "consistency"),
                Route.guarded("GET", "/counters/{name}", exchange -> counters.get(exchange, this::read), "consistency"),
                RequestFields.post("/counters/{name}/add", this::add, "delta"),
                RequestFields.post("/counters/{name}/compare-and-set", this::compareAndSet, "expected", "value"));
    }

    private CompletableFuture<ObjectNode> read(
            Exchange exchange, String name, ReplicatedCounter counter, Consistency consistency) {
        return service.read(exchange, counter.getAsync(consistency)).thenApply(value -> json(name, value));
    }

    private void add(Exchange exchange, RequestFields fields) {
        CompletableFuture<Long> sum = counters.write(exchange, counter -> counter.addAsync(fields.number("delta")));
        exchange.thenRespond(sum, value -> exchange.respond(json(exchange.parameter(), value)));
    }

    private void compareAndSet(Exchange exchange, RequestFields fields) {
        long expected = fields.number("expected");
        CompletableFuture<Boolean> wasSet =
                counters.write(exchange, counter -> counter.compareAndSetAsync(expected, fields.number("value")));
        exchange.confirm(
                wasSet,
                () -> new ProblemException(
                        Problem.VALUE_MISMATCH, "The counter's value is not " + expected + ", so it was not changed."));
    }

    /** JavaScript rounds numbers beyond 53 bits, so the value is also sent as text. */
    private static ObjectNode json(String name, long value) {
        return Json.object().put("name", name).put("value", value).put("valueText", Long.toString(value));
    }
}
