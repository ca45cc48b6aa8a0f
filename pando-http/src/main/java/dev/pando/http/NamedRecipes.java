package dev.pando.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.AccessRole;
import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.recipes.NumberedRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The queues or the counters that a member serves, with the routes that read them. Thread-safe. */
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

    /** @throws IllegalArgumentException if a name is not registered */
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
                    "The " + noun + " '" + Exchange.brief(exchange.parameter())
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
        T plain = of(exchange);
        return service.within(call.apply(SessionEndpoints.numbered(exchange, service.member())
                .map(key -> numbered.apply(key.request(), exchange.parameter()))
                .orElse(plain)));
    }

    void get(Exchange exchange, Reader<T> reader) {
        exchange.thenRespond(
                reader.read(exchange, exchange.parameter(), of(exchange), KeyRequests.consistency(exchange)),
                exchange::respond);
    }

    /** Responds with the readable recipes. One that is halted, pending or retired is reported apart, and does not hide the others. */
    void list(Exchange exchange, Reader<T> reader) {
        Consistency consistency = KeyRequests.consistency(exchange);
        List<CompletableFuture<ObjectNode>> reads = new ArrayList<>();
        readable(exchange)
                .forEach((name, handle) -> reads.add(reader.read(exchange, name, handle, consistency)
                        .exceptionally(failure -> unavailable(name, failure))));
        exchange.then(CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new)), done -> {
            ObjectNode json = Json.object();
            ArrayNode available = json.putArray(noun + "s");
            ArrayNode unavailable = json.putArray("unavailable");
            reads.stream().map(CompletableFuture::join).forEach(each -> (each.has("trouble") ? unavailable : available)
                    .add(each));
            exchange.respond(json);
        });
    }

    private static ObjectNode unavailable(String name, Throwable failure) {
        ProblemException why = ProblemException.of(failure);
        if (why.problem() != Problem.HALTED && why.problem() != Problem.NOT_DONE) {
            throw why;
        }
        return Json.object().put("name", name).put("trouble", why.getMessage());
    }
}
