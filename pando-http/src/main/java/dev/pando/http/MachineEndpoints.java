package dev.pando.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * The endpoints that skip a command, postpone a deadline and retire a state machine. A name is sent in the body, because clients and proxies
 * rewrite some valid names in a path, such as {@code ..}.
 */
final class MachineEndpoints {
    private static final long MAX_DELAY_MS = Duration.ofDays(365).toMillis();

    private final ServerContext service;
    private final Member member;

    MachineEndpoints(ServerContext service) {
        this.service = service;
        this.member = service.member();
    }

    List<Route> routes() {
        return List.of(
                Route.guarded("POST", "/skip", this::skip),
                Route.guarded("POST", "/postponement", this::postpone),
                Route.guarded("POST", "/retirement", this::retire));
    }

    private void skip(Exchange exchange) {
        CompletableFuture<Void> skipped = exchange.jsonBody("index", "force").thenCompose(body -> {
            JsonNode force = body.path("force");
            if (!force.isMissingNode() && !force.isBoolean()) {
                throw ProblemException.invalid("'force' must be true or false.");
            }
            return endHalt(body.path("index"), force.booleanValue() ? member::forceSkipAsync : member::skipAsync);
        });
        exchange.then(skipped, done -> exchange.respond(204));
    }

    private void postpone(Exchange exchange) {
        CompletableFuture<Void> postponed = exchange.jsonBody("index", "delayMs")
                .thenCompose(body -> {
                    JsonNode delayMs = body.path("delayMs");
                    if (!Json.isLongAtLeast(delayMs, 1) || delayMs.longValue() > MAX_DELAY_MS) {
                        throw ProblemException.invalid("'delayMs' must be an integer from 1 to " + MAX_DELAY_MS + ".");
                    }
                    Duration delay = Duration.ofMillis(delayMs.longValue());
                    return endHalt(body.path("index"), index -> member.postponeDeadlineAsync(index, delay));
                });
        exchange.then(postponed, done -> exchange.respond(204));
    }

    private CompletableFuture<Void> endHalt(JsonNode index, LongFunction<CompletableFuture<Void>> request) {
        if (!Json.isLongAtLeast(index, 1)) {
            throw ProblemException.invalid("'index' must be an integer from 1 to 2^63 - 1; see `machines` in /status.");
        }
        try {
            return service.within(request.apply(index.longValue()));
        } catch (IllegalArgumentException e) { // the request is valid, but this member is not halted at that index
            throw new ProblemException(Problem.NOT_DONE, String.valueOf(e.getMessage()));
        }
    }

    private void retire(Exchange exchange) {
        CompletableFuture<Void> retired = exchange.jsonBody("machine").thenCompose(body -> {
            JsonNode name = body.path("machine");
            if (!name.isTextual()) {
                throw ProblemException.invalid("'machine' must be a state machine's name; see `machines` in /status.");
            }
            return member.retireAsync(name.textValue());
        });
        exchange.then(retired, done -> exchange.respond(204));
    }
}
