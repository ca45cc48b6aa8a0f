package dev.pando.http.request;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.http.json.Json;
import dev.pando.http.problem.ProblemException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The fields of a JSON request body. Each accessor throws {@link ProblemException} for a missing or invalid value.
 *
 * <p>A JSON null is invalid, except that it means no limit for {@code quotaBytes}, and 0 for {@code waitMs} and a
 * queue's {@code delayMs}.
 */
public record RequestFields(ObjectNode body) {
    /** A write whose arguments are the fields of its body. Like an endpoint, it must not block. */
    @FunctionalInterface
    public interface Action {
        void run(Exchange exchange, RequestFields fields);
    }

    /** Returns a POST route that accepts an {@code Idempotency-Key}, and whose body may have only the given fields. */
    public static Route post(String path, Action action, String... allowed) {
        Route.Endpoint endpoint = exchange -> {
            CompletableFuture<ObjectNode> parsed = exchange.jsonBody(allowed);
            exchange.thenInline(parsed, body -> action.run(exchange, new RequestFields(body)));
        };
        return Route.guarded("POST", path, endpoint).numbered();
    }

    public String text(String name) {
        if (!required(name).isTextual()) {
            throw ProblemException.invalid("'" + name + "' must be a string.");
        }
        return body.path(name).asText();
    }

    /** See {@link Json#integer}. */
    public long number(String name, long min, long max) {
        JsonNode value = required(name);
        String text = value.isTextual() ? value.asText() : value.toString();
        return Json.integer("'" + name + "'", text, value.isNumber(), min, max);
    }

    /** Returns false if the field is missing. */
    public boolean flag(String name) {
        if (body.has(name) && !body.path(name).isBoolean()) {
            throw ProblemException.invalid("'" + name + "' must be true or false.");
        }
        return body.path(name).booleanValue();
    }

    public long number(String name) {
        return number(name, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    public Duration duration(String name, long minMs) {
        return Duration.ofMillis(number(name, minMs, Long.MAX_VALUE));
    }

    public Duration durationOrZero(String name) {
        return body.hasNonNull(name) ? duration(name, 0) : Duration.ZERO;
    }

    private JsonNode required(String name) {
        if (!body.has(name)) {
            throw ProblemException.invalid("The request body needs the field '" + name + "'.");
        }
        return body.path(name);
    }
}
