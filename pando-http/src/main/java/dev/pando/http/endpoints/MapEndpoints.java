package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.http.context.ServedRecipes;
import dev.pando.http.context.ServerContext;
import dev.pando.http.json.Json;
import dev.pando.http.json.TransactionJson;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Format;
import dev.pando.http.request.Resumption;
import dev.pando.http.request.Route;
import dev.pando.http.streams.LogEventIds;
import dev.pando.http.streams.MapChanges;
import dev.pando.http.streams.MapWatcher;
import dev.pando.http.streams.StreamingResponse;
import dev.pando.http.streams.WatchedMap;
import dev.pando.recipes.MapPage;
import dev.pando.recipes.MapTransaction;
import dev.pando.recipes.MapUpdate;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.MapWrite;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The endpoints of the map, which are available if the member runs a replicated key-value map. */
public record MapEndpoints(ServerContext service, Map<WatchedMap, MapChanges> changes, LogEventIds ids) {
    public static final String KEY_PATH = "/map/{key}";

    List<Route> routes() {
        QuotaEndpoints quota =
                new QuotaEndpoints(service, exchange -> map(exchange).quota());
        return List.of(
                Route.guarded("GET", "/map", this::all, "prefix"),
                Route.guarded("GET", KEY_PATH, this::get, "consistency"),
                Route.guarded("PUT", KEY_PATH, this::put, "ttlMs").numbered(),
                Route.guarded("DELETE", KEY_PATH, this::delete).numbered(),
                Route.guarded("GET", "/keys", this::list, "prefix", "after", "limit", "consistency"),
                Route.guarded("POST", "/transaction", this::transact).numbered(),
                Route.guarded("GET", "/quota", quota::get, "consistency"),
                Route.guarded("PUT", "/quota", quota::set),
                Route.guarded("DELETE", "/quota", quota::reset));
    }

    private WatchedMap served(Exchange exchange) {
        String name = exchange.admission().machine();
        for (WatchedMap map : service.maps()) {
            if (map.name().equals(name)) {
                return map;
            }
        }
        if (!service.maps().isEmpty()) {
            throw ServedRecipes.notServed("map", "map", name);
        }
        throw new ProblemException(
                Problem.NOT_SERVED,
                service.group()
                        .map(group -> "This server does not serve a replicated key-value map for group '"
                                + group + "'. Use /groups/" + group + "/log, or start new hosts with --map"
                                + " NAME (in Java, HttpOptions.map).")
                        .orElse("This server does not serve a replicated key-value map. Use /log, or start"
                                + " every member of a new cluster with --map NAME (in Java,"
                                + " HttpOptions.map)."));
    }

    private MapChanges changes(Exchange exchange) {
        return Objects.requireNonNull(changes.get(served(exchange)));
    }

    private ReplicatedMap map(Exchange exchange) {
        return ReplicatedMap.of(service.member(), served(exchange).name());
    }

    private void all(Exchange exchange) {
        ReplicatedMap map = map(exchange);
        if (exchange.wantsEvents()) {
            // A read first, so that a watch of a map that cannot be read fails instead of staying silent.
            exchange.then(service.read(exchange, map.sizeAsync(Consistency.LOCAL)), size -> watchPrefix(exchange));
            return;
        }
        if (exchange.query("prefix").isPresent()) {
            throw ProblemException.invalid(
                    "'prefix' applies only to watch requests, which need Accept: " + Exchange.EVENTS + ".");
        }
        String name = served(exchange).name();
        exchange.then(
                service.read(exchange, map.sizeAsync(Consistency.LINEARIZABLE)),
                size -> exchange.respond(Json.object().put("name", name).put("size", size)));
    }

    private void watchPrefix(Exchange exchange) {
        MapWatcher watcher =
                MapWatcher.ofPrefix(changes(exchange), exchange.query("prefix").orElse(""));
        watcher.begin(
                StreamingResponse.of(exchange, Format.EVENTS, watcher, service.followers()),
                Resumption.lastEventId(exchange).orElse(null));
    }

    /** Watches a key. Its current value is sent first, unless the client is known to have it. */
    private void watchKey(Exchange exchange, String key) {
        long known = Resumption.lastEventId(exchange)
                .map(ids::parse)
                .filter(LogEventIds.Position::isOwn) // another cluster may have the same version with another value
                .map(LogEventIds.Position::index)
                .orElse(MapWatcher.UNKNOWN);
        MapWatcher watcher = MapWatcher.ofKey(changes(exchange), key, known, ids);
        watcher.begin(StreamingResponse.of(exchange, Format.EVENTS, watcher, service.followers()), null);
    }

    private void get(Exchange exchange) {
        ReplicatedMap map = map(exchange);
        String key = exchange.parameter();
        if (exchange.wantsEvents()) {
            // A linearizable read first, so that the watch starts no earlier than the last acknowledged write.
            exchange.then(
                    service.read(exchange, map.getAsync(key, Consistency.LINEARIZABLE)),
                    now -> watchKey(exchange, key));
            return;
        }
        KeyRequests.get(exchange, consistency -> service.read(exchange, map.getAsync(key, consistency)));
    }

    /** Responds with a page of keys. The map limits the page's size in bytes. */
    private void list(Exchange exchange) {
        CompletableFuture<MapPage<MapValue>> listed = map(exchange)
                .listAfterAsync(
                        exchange.query("prefix").orElse(""),
                        exchange.pageLimit(),
                        exchange.query("after").orElse(""),
                        KeyRequests.consistency(exchange));
        exchange.then(service.read(exchange, listed), page -> {
            ObjectNode json = Json.object();
            ArrayNode entries = json.putArray("entries");
            page.entries().forEach((key, value) -> entries.add(MapChanges.json(key, Optional.of(value))));
            exchange.respond(json.put("more", page.cursor().isPresent()));
        });
    }

    /** Rejects a key that the sharded map would look for in another group. */
    private void checkShard(Exchange exchange, String key) {
        String group = service.group().orElse(null);
        if (group == null) {
            return;
        }
        Optional<String> rightShard = ShardedMap.redirect(served(exchange).name(), group, key);
        if (rightShard.isPresent()) {
            throw ProblemException.invalid("The key '" + ClientText.brief(key) + "' belongs to shard '"
                    + rightShard.get() + "', not to '" + group + "', so nothing was changed. Write it under /groups/"
                    + rightShard.get() + ".");
        }
    }

    private void put(Exchange exchange) {
        checkShard(exchange, exchange.parameter());
        KeyRequests.put(exchange, service.member().log().maxEntryBytes(), service.bodies(), writer(exchange));
    }

    private void delete(Exchange exchange) {
        KeyRequests.delete(exchange, writer(exchange));
    }

    private void transact(Exchange exchange) {
        MapTransaction<byte[]> transaction = map(exchange).transaction();
        SessionEndpoints.Numbered numbered =
                SessionEndpoints.numbered(exchange, service.member()).orElse(null);
        int maxBytes = Json.maxBodyBytes(service.member().log().maxEntryBytes());
        CompletableFuture<MapTransaction.Result> committed = exchange.withJsonBody(maxBytes, service.bodies(), body -> {
            TransactionJson.parse(body, transaction, key -> checkShard(exchange, key));
            return numbered == null
                    ? service.within(transaction.commitAsync())
                    : service.within(transaction.commitAsync(numbered.session(), numbered.number()))
                            .thenApply(result -> result.orElseThrow(numbered::reused));
        });
        exchange.thenRespond(committed, result -> {
            if (!result.done()) {
                String key = result.failedKey().orElseThrow();
                throw new ProblemException(
                                Problem.CONDITION_FAILED,
                                "A condition on the key '" + ClientText.brief(key)
                                        + "' failed, so nothing was changed.")
                        .with("key", key);
            }
            exchange.respond(Json.object().put("version", result.version()));
        });
    }

    /** Returns the function that submits a write with the request's {@code Idempotency-Key}. */
    private Function<MapWrite, CompletableFuture<MapUpdate>> writer(Exchange exchange) {
        Member member = service.member();
        String name = served(exchange).name();
        SessionEndpoints.Numbered numbered =
                SessionEndpoints.numbered(exchange, member).orElse(null);
        if (numbered == null) {
            return write -> service.within(write.submit(member, name));
        }
        return write -> service.within(write.submit(member, name, numbered.session(), numbered.number()))
                .thenApply(update -> update.orElseThrow(numbered::reused));
    }
}
