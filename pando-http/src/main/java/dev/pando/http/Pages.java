package dev.pando.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Responds with a page of a listing in which only an empty page marks the end. Stateless. */
final class Pages {
    private Pages() {}

    /** @param following reads past an element, which shows whether there are more */
    static <T> void respond(
            Exchange exchange,
            String field,
            CompletableFuture<List<T>> read,
            Function<T, CompletableFuture<List<T>>> following,
            Function<T, ObjectNode> toJson) {
        exchange.then(read, page -> {
            ObjectNode json = Json.object();
            page.stream().map(toJson).forEach(json.putArray(field)::add);
            exchange.then(
                    page.isEmpty() ? read : following.apply(page.get(page.size() - 1)),
                    rest -> exchange.respond(json.put("more", !rest.isEmpty())));
        });
    }
}
