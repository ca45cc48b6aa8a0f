package dev.pando.http.endpoints;

import dev.pando.Consistency;
import dev.pando.http.json.Json;
import dev.pando.http.json.TransactionJson;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.BodyBudget;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Preconditions;
import dev.pando.recipes.MapUpdate;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.MapWrite;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Handles the reads and writes of one key, for a member's map and for a sharded map. Stateless. */
public final class KeyRequests {
    private static final Pattern VERSION = Pattern.compile("\"(0|[1-9][0-9]{0,17})\"");

    /** The version of a key that has no value. */
    private static final long NONE = 0;

    private KeyRequests() {}

    public static void get(Exchange exchange, Function<Consistency, CompletableFuture<Optional<MapValue>>> reader) {
        String key = exchange.parameter();
        exchange.thenRespond(reader.apply(consistency(exchange)), found -> {
            MapValue value = found.orElseThrow(() -> noValue(key));
            exchange.header("ETag", tag(value.version()));
            if (!Preconditions.of(exchange).passesIfMatch(tag(value.version()))) {
                throw mismatch(key, value.version());
            }
            sendValue(exchange, value.bytes());
        });
    }

    /** Leaves a large value to another thread, because sending it would delay the other responses of its batch. */
    private static void sendValue(Exchange exchange, byte[] value) {
        if (value.length <= Exchange.MAX_BATCHED_BODY_BYTES) {
            exchange.respond(200, Exchange.BYTES, value);
        } else {
            exchange.then(
                    CompletableFuture.completedFuture(value), large -> exchange.respond(200, Exchange.BYTES, large));
        }
    }

    static Consistency consistency(Exchange exchange) {
        String name = exchange.query("consistency").orElse("linearizable");
        for (Consistency consistency : Consistency.values()) {
            if (consistency.name().toLowerCase(Locale.ROOT).equals(name)) {
                return consistency;
            }
        }
        throw ProblemException.invalid(
                "'consistency' must be linearizable, lease or local, not '" + ClientText.brief(name) + "'.");
    }

    /** @param maxBytes the size limit of the value */
    public static void put(
            Exchange exchange,
            int maxBytes,
            BodyBudget bodies,
            Function<MapWrite, CompletableFuture<MapUpdate>> writer) {
        String key = exchange.parameter();
        Preconditions conditions = Preconditions.of(exchange);
        Optional<Long> ttlMs = exchange.queryNumber("ttlMs", 1, TransactionJson.MAX_TTL_MS);
        CompletableFuture<MapUpdate> update = exchange.withBody(maxBytes, bodies, value -> {
            MapWrite write = ttlMs.isPresent() ? MapWrite.put(key, value, ttlMs.get()) : MapWrite.put(key, value);
            return writer.apply(conditional(write, conditions));
        });
        exchange.thenRespond(update, result -> {
            if (!result.done()) {
                throw mismatch(key, result.version());
            }
            exchange.header("ETag", tag(result.version()));
            exchange.respond(Json.object().put("key", key).put("version", result.version()));
        });
    }

    public static void delete(Exchange exchange, Function<MapWrite, CompletableFuture<MapUpdate>> writer) {
        String key = exchange.parameter();
        Preconditions conditions = Preconditions.of(exchange);
        exchange.thenRespond(writer.apply(conditional(MapWrite.remove(key), conditions)), result -> {
            if (!result.done()) {
                throw result.version() == NONE && conditions.ifMatch() == null
                        ? noValue(key)
                        : mismatch(key, result.version());
            }
            exchange.respond(204);
        });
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
                        "The condition failed: the key '" + ClientText.brief(key) + "' "
                                + (version == NONE ? "has no value." : "has version " + version + "."))
                .with("version", version);
    }

    private static ProblemException noValue(String key) {
        return new ProblemException(Problem.NO_VALUE, "The key '" + ClientText.brief(key) + "' has no value.");
    }

    private static String tag(long version) {
        return "\"" + version + "\"";
    }
}
