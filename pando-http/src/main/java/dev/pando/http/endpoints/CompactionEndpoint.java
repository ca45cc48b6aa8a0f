package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Compaction;
import dev.pando.Member;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.RequestFields;
import dev.pando.http.request.Route;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The endpoint that compacts the log of the member that serves the request. */
final class CompactionEndpoint {
    private final Member member;

    CompactionEndpoint(ServerContext service) {
        this.member = service.member();
    }

    List<Route> routes() {
        return List.of(Route.guarded("POST", "/compaction", this::compact));
    }

    /** Has no timeout, because a snapshot takes as long as its size demands. */
    private void compact(Exchange exchange) {
        exchange.then(
                exchange.jsonBody("upTo").thenCompose(body -> compact(body)),
                log -> exchange.respond(Json.object()
                        .put("firstIndex", log.firstIndex())
                        .put("snapshotIndex", log.snapshotIndex())
                        .put("logBytes", log.logBytes())));
    }

    private CompletableFuture<Compaction> compact(ObjectNode body) {
        if (!body.has("upTo")) {
            return member.compactAsync();
        }
        return member.compactAsync(new RequestFields(body).number("upTo", 1, Long.MAX_VALUE));
    }
}
