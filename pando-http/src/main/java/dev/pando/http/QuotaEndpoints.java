package dev.pando.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Usage;
import dev.pando.recipes.Quota;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The endpoints that read and change the map's quota. Each responds with the map's usage. */
final class QuotaEndpoints {
    private static final String LIMIT = "quotaBytes";

    private final ServerContext service;
    private final Function<Exchange, Quota> quota;

    QuotaEndpoints(ServerContext service, Function<Exchange, Quota> quota) {
        this.service = service;
        this.quota = quota;
    }

    void get(Exchange exchange) {
        respond(exchange, service.read(exchange, quota.apply(exchange).usageAsync(KeyRequests.consistency(exchange))));
    }

    void set(Exchange exchange) {
        Quota ofMap = quota.apply(exchange);
        respond(exchange, exchange.jsonBody(LIMIT).thenCompose(body -> service.within(ofMap.setAsync(bytes(body)))));
    }

    void reset(Exchange exchange) {
        respond(exchange, service.within(quota.apply(exchange).resetAsync()));
    }

    private static long bytes(ObjectNode body) {
        return body.path(LIMIT).isNull() ? Usage.UNLIMITED : new RequestFields(body).number(LIMIT, 1, Long.MAX_VALUE);
    }

    private static void respond(Exchange exchange, CompletableFuture<Usage> call) {
        exchange.then(
                call,
                usage -> exchange.respond(Json.object()
                        .put("bytes", usage.bytes())
                        .put(LIMIT, usage.quotaBytes() == Usage.UNLIMITED ? null : Long.valueOf(usage.quotaBytes()))
                        .put("default", usage.isDefaultQuota())));
    }
}
