package dev.pando.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.recipes.MapUpdate;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The {@code /map} endpoints, which are available if the member runs a replicated key-value map. */
final class MapEndpoints {
    private static final Pattern VERSION = Pattern.compile("\"([0-9]{1,18})\"");
    private static final long MAX_TTL_MS = 100L * 365 * 24 * 60 * 60 * 1_000;
    private static final long ANY = -1;
    private static final long NONE = 0;

    private final ServerContext service;
    private final Optional<MapChanges> changes;

    MapEndpoints(ServerContext service, Optional<MapChanges> changes) {
        this.service = service;
        this.changes = changes;
    }

    List<Route> routes() {
        return List.of(
                Route.guarded("GET", "/map", this::all, "prefix"),
                Route.guarded("GET", "/map/{key}", this::get, "consistency"),
                Route.guarded("PUT", "/map/{key}", this::put, "ttlMs"),
                Route.guarded("DELETE", "/map/{key}", this::delete));
    }

    private ServedMap served() {
        return service.map()
                .orElseThrow(() -> new ProblemException(
                        Problem.NOT_SERVED,
                        "This server does not serve a replicated key-value map. Use /log, or start every member of a"
                                + " new cluster with --map NAME (in Java, HttpOptions.map)."));
    }

    private ReplicatedMap map() {
        return ReplicatedMap.of(service.member(), served().name());
    }

    /** Returns the map for a write, bound to the request's session if it has an {@code Idempotency-Key}. */
    private ReplicatedMap map(Exchange exchange) {
        return SessionEndpoints.numbered(exchange, service.member())
                .map(numbered -> ReplicatedMap.of(numbered.session(), numbered.number(), served().name()))
                .orElseGet(this::map);
    }

    private void all(Exchange exchange) {
        ReplicatedMap map = map();
        if (exchange.wantsEvents()) {
            // A read first, so that a watch of a map that cannot be read fails instead of staying silent.
            exchange.then(
                    service.within(map.sizeAsync(Consistency.LOCAL)),
                    size -> watch(exchange, exchange.query("prefix").orElse(""), true));
            return;
        }
        if (exchange.query("prefix").isPresent()) {
            throw ProblemException.invalid(
                    "'prefix' applies only to watch requests, which need Accept: " + Exchange.EVENTS + ".");
        }
        String name = served().name();
        exchange.then(
                service.within(map.sizeAsync(Consistency.LINEARIZABLE)),
                size -> exchange.respond(Json.object().put("name", name).put("size", size)));
    }

    private void watch(Exchange exchange, String watched, boolean isPrefix) {
        long known = exchange.header("Last-Event-ID")
                .map(id -> Exchange.number("Last-Event-ID", id, 0, Long.MAX_VALUE))
                .orElse(ANY);
        MapWatcher watcher = new MapWatcher(changes.orElseThrow(), watched, isPrefix, known);
        watcher.begin(exchange.stream(Format.EVENTS, watcher, service.followers()));
    }

    private void get(Exchange exchange) {
        ReplicatedMap map = map();
        String key = exchange.parameter();
        if (exchange.wantsEvents()) {
            // A linearizable read first, so that the watch starts no earlier than the last acknowledged write.
            exchange.then(
                    service.within(map.getAsync(key, Consistency.LINEARIZABLE)), now -> watch(exchange, key, false));
            return;
        }
        Consistency consistency = consistency(exchange.query("consistency").orElse("linearizable"));
        exchange.then(service.within(map.getAsync(key, consistency)), found -> {
            MapValue value = found.orElseThrow(() -> noValue(key));
            exchange.header("ETag", tag(value.version()));
            if (exchange.header("If-None-Match").equals(Optional.of(tag(value.version())))) {
                exchange.respond(304);
            } else {
                exchange.respond(200, Exchange.BYTES, value.bytes());
            }
        });
    }

    private static Consistency consistency(String name) {
        for (Consistency consistency : Consistency.values()) {
            if (consistency.name().toLowerCase(Locale.ROOT).equals(name)) {
                return consistency;
            }
        }
        throw ProblemException.invalid(
                "'consistency' must be linearizable, lease or local, not '" + Exchange.brief(name) + "'.");
    }

    private void put(Exchange exchange) {
        ReplicatedMap map = map(exchange);
        String key = exchange.parameter();
        long expected = expected(exchange);
        Optional<Long> ttlMs = exchange.queryNumber("ttlMs", 1, MAX_TTL_MS);
        CompletableFuture<MapUpdate> update = exchange.withBody(
                service.member().log().maxEntryBytes(),
                service.bodies(),
                value -> service.within(put(map, key, expected, value, ttlMs)));
        exchange.then(update, done -> {
            long version = checked(key, done).version();
            exchange.header("ETag", tag(version));
            ObjectNode answer = Json.object();
            exchange.respond(answer.put("key", key).put("version", version));
        });
    }

    private static CompletableFuture<MapUpdate> put(
            ReplicatedMap map, String key, long expected, byte[] value, Optional<Long> ttlMs) {
        if (expected == ANY) {
            CompletableFuture<Long> version =
                    ttlMs.map(ttl -> map.putAsync(key, value, ttl)).orElseGet(() -> map.putAsync(key, value));
            return version.thenApply(set -> new MapUpdate(true, set));
        }
        return ttlMs.map(ttl -> map.compareAndSetAsync(key, expected, value, ttl))
                .orElseGet(() -> map.compareAndSetAsync(key, expected, value));
    }

    private void delete(Exchange exchange) {
        ReplicatedMap map = map(exchange);
        String key = exchange.parameter();
        long expected = expected(exchange);
        if (expected == ANY) {
            exchange.then(service.within(map.removeAsync(key)), was -> {
                if (!was) {
                    throw noValue(key);
                }
                exchange.respond(204);
            });
            return;
        }
        exchange.then(service.within(map.removeAsync(key, expected)), done -> {
            checked(key, done);
            exchange.respond(204);
        });
    }

    private static MapUpdate checked(String key, MapUpdate update) {
        if (!update.done()) {
            throw new ProblemException(
                            Problem.VERSION_MISMATCH,
                            "The condition failed: the key '" + Exchange.brief(key) + "' "
                                    + (update.version() == NONE
                                            ? "has no value."
                                            : "has version " + update.version() + "."))
                    .with("version", update.version());
        }
        return update;
    }

    private static ProblemException noValue(String key) {
        return new ProblemException(Problem.NO_VALUE, "The key '" + Exchange.brief(key) + "' has no value.");
    }

    /** Returns the version that a conditional write expects, or {@link #ANY} or {@link #NONE}. */
    private static long expected(Exchange exchange) {
        Optional<String> match = exchange.header("If-Match");
        Optional<String> noneMatch = exchange.header("If-None-Match");
        if (noneMatch.isPresent()) {
            if (match.isPresent() || !noneMatch.get().equals("*")) {
                throw ProblemException.invalid(
                        "A conditional write takes either 'If-None-Match: *' or 'If-Match' with one version.");
            }
            return NONE;
        }
        return match.map(MapEndpoints::version).orElse(ANY);
    }

    private static long version(String tag) {
        Matcher matcher = VERSION.matcher(tag.strip());
        if (!matcher.matches()) {
            throw ProblemException.invalid("'If-Match' must be one quoted version from an ETag, such as \"4\", not "
                    + Exchange.brief(tag) + ".");
        }
        return Long.parseLong(matcher.group(1));
    }

    private static String tag(long version) {
        return "\"" + version + "\"";
    }
}
