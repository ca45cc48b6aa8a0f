package dev.pando.http;

import com.fasterxml.jackson.databind.JsonNode;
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
        respond(
                exchange,
                exchange.jsonBody(LIMIT).thenCompose(body -> service.within(ofMap.setAsync(bytes(body.path(LIMIT))))));
    }

    void reset(Exchange exchange) {
        respond(exchange, service.within(quota.apply(exchange).resetAsync()));
    }

    private static long bytes(JsonNode limit) {
        if (limit.isNull()) {
            return Usage.UNLIMITED;
        }
        if (!Json.isLongAtLeast(limit, 1)) {
            throw ProblemException.invalid("'quotaBytes' must be an integer from 1 to 2^63 - 1, or null for no limit.");
        }
        return limit.longValue();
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
