package dev.pando.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.recipes.MapPage;
import dev.pando.recipes.MapTransaction;
import dev.pando.recipes.MapUpdate;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.MapWrite;
import dev.pando.recipes.ReplicatedMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The endpoints of the map, which are available if the member runs a replicated key-value map. */
final class MapEndpoints {
    static final String KEY_PATH = "/map/{key}";

    private static final Pattern VERSION = Pattern.compile("\"(0|[1-9][0-9]{0,17})\"");
    static final long MAX_TTL_MS = 100L * 365 * 24 * 60 * 60 * 1_000;

    private static final long DEFAULT_PAGE_KEYS = 1_000;
    private static final long MAX_PAGE_KEYS = 10_000;

    /** The version of a key that has no value. */
    private static final long NONE = 0;

    private final ServerContext service;
    private final Optional<MapChanges> changes;
    private final LogEventIds ids;

    MapEndpoints(ServerContext service, Optional<MapChanges> changes, LogEventIds ids) {
        this.service = service;
        this.changes = changes;
        this.ids = ids;
    }

    List<Route> routes() {
        return List.of(
                Route.guarded("GET", "/map", this::all, "prefix"),
                Route.guarded("GET", KEY_PATH, this::get, "consistency"),
                Route.guarded("PUT", KEY_PATH, this::put, "ttlMs"),
                Route.guarded("DELETE", KEY_PATH, this::delete),
                Route.guarded("GET", "/keys", this::list, "prefix", "after", "limit", "consistency"),
                Route.guarded("POST", "/transaction", this::transact));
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

    private void all(Exchange exchange) {
        ReplicatedMap map = map();
        if (exchange.wantsEvents()) {
            // A read first, so that a watch of a map that cannot be read fails instead of staying silent.
            exchange.then(service.within(map.sizeAsync(Consistency.LOCAL)), size -> watchPrefix(exchange));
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

    private void watchPrefix(Exchange exchange) {
        MapWatcher watcher = MapWatcher.ofPrefix(
                changes.orElseThrow(), exchange.query("prefix").orElse(""));
        watcher.begin(
                exchange.stream(Format.EVENTS, watcher, service.followers()),
                Resumption.lastEventId(exchange).orElse(null));
    }

    /** Watches a key. Its current value is sent first, unless the client is known to have it. */
    private void watchKey(Exchange exchange, String key) {
        ids.refresh();
        long known = Resumption.lastEventId(exchange)
                .map(ids::parse)
                .filter(LogEventIds.Position::isOwn) // another cluster may have the same version with another value
                .map(LogEventIds.Position::index)
                .orElse(MapWatcher.UNKNOWN);
        MapWatcher watcher = MapWatcher.ofKey(changes.orElseThrow(), key, known, ids);
        watcher.begin(exchange.stream(Format.EVENTS, watcher, service.followers()), null);
    }

    private void get(Exchange exchange) {
        ReplicatedMap map = map();
        String key = exchange.parameter();
        if (exchange.wantsEvents()) {
            // A linearizable read first, so that the watch starts no earlier than the last acknowledged write.
            exchange.then(service.within(map.getAsync(key, Consistency.LINEARIZABLE)), now -> watchKey(exchange, key));
            return;
        }
        Consistency consistency = consistency(exchange);
        exchange.then(service.within(map.getAsync(key, consistency)), found -> {
            MapValue value = found.orElseThrow(() -> noValue(key));
            exchange.header("ETag", tag(value.version()));
            if (!Preconditions.of(exchange).passesIfMatch(tag(value.version()))) {
                throw mismatch(key, value.version());
            }
            exchange.respond(200, Exchange.BYTES, value.bytes());
        });
    }

    /** Responds with a page of keys. The map limits the page's size in bytes. */
    private void list(Exchange exchange) {
        CompletableFuture<MapPage<MapValue>> listed = map().listAfterAsync(
                        exchange.query("prefix").orElse(""),
                        exchange.queryNumber("limit", 1, MAX_PAGE_KEYS)
                                .orElse(DEFAULT_PAGE_KEYS)
                                .intValue(),
                        exchange.query("after").orElse(""),
                        consistency(exchange));
        exchange.then(service.within(listed), page -> {
            ObjectNode json = Json.object();
            ArrayNode entries = json.putArray("entries");
            page.entries().forEach((key, value) -> entries.add(MapChanges.json(key, Optional.of(value))));
            exchange.respond(json.put("more", page.cursor().isPresent()));
        });
    }

    private static Consistency consistency(Exchange exchange) {
        String name = exchange.query("consistency").orElse("linearizable");
        for (Consistency consistency : Consistency.values()) {
            if (consistency.name().toLowerCase(Locale.ROOT).equals(name)) {
                return consistency;
            }
        }
        throw ProblemException.invalid(
                "'consistency' must be linearizable, lease or local, not '" + Exchange.brief(name) + "'.");
    }

    private void put(Exchange exchange) {
        String key = exchange.parameter();
        Function<MapWrite, CompletableFuture<MapUpdate>> writer = writer(exchange, Preconditions.of(exchange));
        Optional<Long> ttlMs = exchange.queryNumber("ttlMs", 1, MAX_TTL_MS);
        CompletableFuture<MapUpdate> update = exchange.withBody(
                service.member().log().maxEntryBytes(),
                service.bodies(),
                value -> writer.apply(
                        ttlMs.isPresent() ? MapWrite.put(key, value, ttlMs.get()) : MapWrite.put(key, value)));
        exchange.then(update, result -> {
            if (!result.done()) {
                throw mismatch(key, result.version());
            }
            exchange.header("ETag", tag(result.version()));
            exchange.respond(Json.object().put("key", key).put("version", result.version()));
        });
    }

    private void delete(Exchange exchange) {
        String key = exchange.parameter();
        Preconditions conditions = Preconditions.of(exchange);
        exchange.then(writer(exchange, conditions).apply(MapWrite.remove(key)), result -> {
            if (!result.done()) {
                throw result.version() == NONE && conditions.ifMatch() == null
                        ? noValue(key)
                        : mismatch(key, result.version());
            }
            exchange.respond(204);
        });
    }

    private void transact(Exchange exchange) {
        MapTransaction<byte[]> transaction = map().transaction();
        SessionEndpoints.Numbered numbered =
                SessionEndpoints.numbered(exchange, service.member()).orElse(null);
        int maxBytes = Json.maxBodyBytes(service.member().log().maxEntryBytes());
        CompletableFuture<MapTransaction.Result> committed = exchange.withBody(maxBytes, service.bodies(), body -> {
            TransactionJson.parse(body, transaction);
            return numbered == null
                    ? service.within(transaction.commitAsync())
                    : service.within(transaction.commitAsync(numbered.session(), numbered.number()))
                            .thenApply(result -> result.orElseThrow(numbered::reused));
        });
        exchange.then(committed, result -> {
            if (!result.done()) {
                String key = result.failedKey().orElseThrow();
                throw new ProblemException(
                                Problem.CONDITION_FAILED,
                                "A condition on the key '" + Exchange.brief(key) + "' failed, so nothing was changed.")
                        .with("key", key);
            }
            exchange.respond(Json.object().put("version", result.version()));
        });
    }

    /** Returns the function that submits a write with the request's conditions and {@code Idempotency-Key}. */
    private Function<MapWrite, CompletableFuture<MapUpdate>> writer(Exchange exchange, Preconditions conditions) {
        Member member = service.member();
        String name = served().name();
        SessionEndpoints.Numbered numbered =
                SessionEndpoints.numbered(exchange, member).orElse(null);
        if (numbered == null) {
            return write -> service.within(conditional(write, conditions).submit(member, name));
        }
        return write -> service.within(
                        conditional(write, conditions).submit(member, name, numbered.session(), numbered.number()))
                .thenApply(update -> update.orElseThrow(numbered::reused));
    }

    /** Adds the conditions to a write. {@code If-Match: "0"} matches an absent key, whose version a 412 reports as 0. */
    private static MapWrite conditional(MapWrite plain, Preconditions conditions) {
        MapWrite write = plain;
        Preconditions.Tags match = conditions.ifMatch();
        if (match != null) {
            write = match.isAny() ? write.ifVersionNotIn(List.of(NONE)) : write.ifVersionIn(versions(match));
        }
        Preconditions.Tags noneMatch = conditions.ifNoneMatch();
        if (noneMatch != null) {
            List<Long> excluded = versions(noneMatch).stream()
                    .filter(version -> version != NONE)
                    .toList();
            write = noneMatch.isAny() ? write.ifVersionIn(List.of(NONE)) : write.ifVersionNotIn(excluded);
        }
        return write;
    }

    /** Returns the versions among the tags. No other tag can match. */
    private static List<Long> versions(Preconditions.Tags tags) {
        return tags.tags().stream()
                .map(VERSION::matcher)
                .filter(Matcher::matches)
                .map(version -> Long.parseLong(version.group(1)))
                .toList();
    }

    private static ProblemException mismatch(String key, long version) {
        return new ProblemException(
                        Problem.VERSION_MISMATCH,
                        "The condition failed: the key '" + Exchange.brief(key) + "' "
                                + (version == NONE ? "has no value." : "has version " + version + "."))
                .with("version", version);
    }

    private static ProblemException noValue(String key) {
        return new ProblemException(Problem.NO_VALUE, "The key '" + Exchange.brief(key) + "' has no value.");
    }

    private static String tag(long version) {
        return "\"" + version + "\"";
    }
}
