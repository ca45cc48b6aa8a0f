package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.AccessRole;
import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.recipes.NumberedRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Queues and counters are both recipes (built-in state machines) that a request names in its path, as in
 * {@code /queues/jobs}. This class does what their endpoints have in common: it finds the named recipe, writes to it,
 * and responds with the state of one recipe or of all. Thread-safe.
 *
 * @param <T> the handle through which a queue or a counter is called
 */
final class NamedRecipes<T> {
    private final ServerContext service;
    private final String noun;
    private final Map<String, T> handles = new TreeMap<>();
    private final BiFunction<NumberedRequest, String, T> numbered;

    /** Reads a recipe's state as JSON. */
    @FunctionalInterface
    interface Reader<T> {
        CompletableFuture<ObjectNode> read(Exchange exchange, String name, T recipe, Consistency consistency);
    }

    /**
     * Looks up the served recipes.
     *
     * @param noun "queue" or "counter", for messages and JSON fields
     * @param plain returns the ordinary handle for a name
     * @param numbered returns a handle for one write that has an {@code Idempotency-Key}
     * @throws IllegalArgumentException if a name is not registered
     */
    NamedRecipes(
            ServerContext service,
            String noun,
            List<String> names,
            BiFunction<Member, String, T> plain,
            BiFunction<NumberedRequest, String, T> numbered) {
        this.service = service;
        this.noun = noun;
        this.numbered = numbered;
        names.forEach(name -> handles.put(name, plain.apply(service.member(), name)));
    }

    /** Returns the recipe that the request's path names. */
    T of(Exchange exchange) {
        T handle = handles.get(exchange.parameter());
        if (handle == null) {
            Map<String, T> readable = readable(exchange);
            throw new ProblemException(
                    Problem.NOT_SERVED,
                    "The " + noun + " '" + ClientText.brief(exchange.parameter())
                            + "' is not served here. Served " + noun + "s: "
                            + (readable.isEmpty() ? "none" : String.join(", ", readable.keySet()))
                            + ". To add one, start every member or host with --" + noun
                            + " NAME (in Java, HttpOptions." + noun + "s).");
        }
        return handle;
    }

    private Map<String, T> readable(Exchange exchange) {
        Map<String, T> readable = new TreeMap<>(handles);
        readable.keySet().removeIf(name -> !exchange.rights().hasOnMachine(AccessRole.READ, name));
        return readable;
    }

    /** Makes one write, with the server's timeout and the request's {@code Idempotency-Key}. */
    <R> CompletableFuture<R> write(Exchange exchange, Function<T, CompletableFuture<R>> call) {
        T handle = of(exchange);
        Optional<SessionEndpoints.Numbered> key = SessionEndpoints.numbered(exchange, service.member());
        if (key.isPresent()) {
            handle = numbered.apply(key.get().request(), exchange.parameter());
        }
        CompletableFuture<R> result = call.apply(handle);
        return service.within(result);
    }

    void get(Exchange exchange, Reader<T> reader) {
        CompletableFuture<ObjectNode> state =
                reader.read(exchange, exchange.parameter(), of(exchange), KeyRequests.consistency(exchange));
        exchange.thenRespond(state, exchange::respond);
    }

    /**
     * Responds with the recipes that the caller may read. A recipe whose state machine is halted, pending or retired is
     * listed as unavailable, so that it does not fail the whole request.
     */
    void list(Exchange exchange, Reader<T> reader) {
        Consistency consistency = KeyRequests.consistency(exchange);
        List<CompletableFuture<ObjectNode>> reads = new ArrayList<>();
        for (Map.Entry<String, T> recipe : readable(exchange).entrySet()) {
            String name = recipe.getKey();
            CompletableFuture<ObjectNode> state = reader.read(exchange, name, recipe.getValue(), consistency);
            reads.add(state.exceptionally(failure -> unavailable(name, failure)));
        }
        CompletableFuture<Void> allRead = CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new));
        exchange.then(allRead, done -> exchange.respond(listJson(reads)));
    }

    private ObjectNode listJson(List<CompletableFuture<ObjectNode>> completedReads) {
        ObjectNode json = Json.object();
        ArrayNode available = json.putArray(noun + "s");
        ArrayNode unavailable = json.putArray("unavailable");
        for (CompletableFuture<ObjectNode> read : completedReads) {
            ObjectNode state = read.join();
            if (state.has("trouble")) {
                unavailable.add(state);
            } else {
                available.add(state);
            }
        }
        return json;
    }

    private static ObjectNode unavailable(String name, Throwable failure) {
        ProblemException why = ProblemException.of(failure);
        if (why.problem() != Problem.HALTED && why.problem() != Problem.NOT_DONE) {
            throw why;
        }
        return Json.object().put("name", name).put("trouble", why.getMessage());
    }
}
