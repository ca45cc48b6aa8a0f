package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.http.json.Json;
import dev.pando.http.request.Exchange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Responds with one page of a listing of locks or dead letters. The response tells whether more elements follow, but a
 * short page does not prove that none do. This class therefore reads once more, after the page's last element.
 * Stateless.
 */
final class Pages {
    private Pages() {}

    /**
     * Responds once both reads have completed.
     *
     * @param field the name of the JSON array
     * @param following reads the elements after the given one
     */
    static <T> void respond(
            Exchange exchange,
            String field,
            CompletableFuture<List<T>> read,
            Function<T, CompletableFuture<List<T>>> following,
            Function<T, ObjectNode> toJson) {
        exchange.then(read, page -> {
            ObjectNode json = Json.object();
            ArrayNode elements = json.putArray(field);
            for (T element : page) {
                elements.add(toJson.apply(element));
            }
            CompletableFuture<List<T>> remainder = readAfter(page, following);
            exchange.then(remainder, rest -> {
                json.put("more", !rest.isEmpty());
                exchange.respond(json);
            });
        });
    }

    private static <T> CompletableFuture<List<T>> readAfter(
            List<T> page, Function<T, CompletableFuture<List<T>>> following) {
        if (page.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        T last = page.get(page.size() - 1);
        return following.apply(last);
    }
}
