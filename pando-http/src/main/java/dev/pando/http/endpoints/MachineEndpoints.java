package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Member;
import dev.pando.http.context.ServerContext;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.RequestFields;
import dev.pando.http.request.Route;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * The endpoints that skip a command, postpone a deadline, retire a state machine and settle an alarm. A name is sent in
 * the body, because clients and proxies rewrite some valid names in a path, such as {@code ..}.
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
                Route.guarded("POST", "/retirement", this::retire),
                Route.guarded("POST", "/replace-state", this::replaceState),
                Route.guarded("POST", "/dismiss-alarm", this::dismissAlarm));
    }

    private void skip(Exchange exchange) {
        CompletableFuture<Void> skipped = exchange.jsonBody("index", "force").thenCompose(body -> {
            RequestFields fields = new RequestFields(body);
            return endHalt(fields, fields.flag("force") ? member::forceSkipAsync : member::skipAsync);
        });
        exchange.then(skipped, done -> exchange.respond(204));
    }

    private void postpone(Exchange exchange) {
        CompletableFuture<Void> postponed = exchange.jsonBody("index", "delayMs")
                .thenCompose(body -> {
                    RequestFields fields = new RequestFields(body);
                    Duration delay = Duration.ofMillis(fields.number("delayMs", 1, MAX_DELAY_MS));
                    return endHalt(fields, index -> member.postponeDeadlineAsync(index, delay));
                });
        exchange.then(postponed, done -> exchange.respond(204));
    }

    private CompletableFuture<Void> endHalt(RequestFields fields, LongFunction<CompletableFuture<Void>> request) {
        long index = fields.number("index", 1, Long.MAX_VALUE);
        try {
            return service.within(request.apply(index));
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

    private void replaceState(Exchange exchange) {
        CompletableFuture<Void> replaced = exchange.jsonBody("member")
                .thenCompose(body -> member.replaceStateAsync(
                        MemberEndpoints.id(body.path("member").asText())));
        exchange.then(replaced, done -> exchange.respond(204));
    }

    private void dismissAlarm(Exchange exchange) {
        CompletableFuture<Void> dismissed = exchange.jsonBody().thenCompose(body -> member.dismissAlarmAsync());
        exchange.then(dismissed, done -> exchange.respond(204));
    }
}
