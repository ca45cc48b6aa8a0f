package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Usage;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.RequestFields;
import dev.pando.recipes.Quota;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The {@code /quota} endpoints, which read and change the limit on a map's size. Each responds with the map's usage. In
 * JSON, a null limit means unlimited. {@link MapEndpoints} declares the routes. Thread-safe.
 *
 * @param quota returns the quota of the map that a request selects
 */
record QuotaEndpoints(ServerContext service, Function<Exchange, Quota> quota) {
    private static final String LIMIT = "quotaBytes";

    void get(Exchange exchange) {
        Quota ofMap = quota.apply(exchange);
        CompletableFuture<Usage> usage = ofMap.usageAsync(KeyRequests.consistency(exchange));
        respond(exchange, service.read(exchange, usage));
    }

    void set(Exchange exchange) {
        Quota ofMap = quota.apply(exchange);
        CompletableFuture<Usage> usage = exchange.jsonBody(LIMIT).thenCompose(body -> setLimit(ofMap, body));
        respond(exchange, usage);
    }

    private CompletableFuture<Usage> setLimit(Quota ofMap, ObjectNode body) {
        CompletableFuture<Usage> usage = ofMap.setAsync(limitBytes(body));
        return service.within(usage);
    }

    void reset(Exchange exchange) {
        CompletableFuture<Usage> usage = quota.apply(exchange).resetAsync();
        respond(exchange, service.within(usage));
    }

    private static long limitBytes(ObjectNode body) {
        return body.path(LIMIT).isNull() ? Usage.UNLIMITED : new RequestFields(body).number(LIMIT, 1, Long.MAX_VALUE);
    }

    private static void respond(Exchange exchange, CompletableFuture<Usage> call) {
        exchange.then(call, usage -> exchange.respond(json(usage)));
    }

    private static ObjectNode json(Usage usage) {
        Long limit = usage.quotaBytes() == Usage.UNLIMITED ? null : Long.valueOf(usage.quotaBytes());
        return Json.object().put("bytes", usage.bytes()).put(LIMIT, limit).put("default", usage.isDefaultQuota());
    }
}
