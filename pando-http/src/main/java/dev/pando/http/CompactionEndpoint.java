package dev.pando.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Compaction;
import dev.pando.Member;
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
                exchange.jsonBody("upTo").thenCompose(body -> compact(body.path("upTo"))),
                log -> exchange.respond(Json.object()
                        .put("firstIndex", log.firstIndex())
                        .put("snapshotIndex", log.snapshotIndex())
                        .put("logBytes", log.logBytes())));
    }

    private CompletableFuture<Compaction> compact(JsonNode upTo) {
        if (upTo.isMissingNode()) {
            return member.compactAsync();
        }
        if (!Json.isLongAtLeast(upTo, 1)) {
            throw ProblemException.invalid("'upTo' must be an integer from 1 to 2^63 - 1: the last index to delete.");
        }
        return member.compactAsync(upTo.longValue());
    }
}
