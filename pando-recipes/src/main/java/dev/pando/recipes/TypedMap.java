package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;
import static dev.pando.recipes.call.Arguments.text;

import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.recipes.call.Calls;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * A view of a {@link ReplicatedMap} whose values a {@link Codec} encodes. Each method behaves like the map's method of
 * the same name. Members store only bytes, so they need no codec, and views with different codecs may use different
 * keys of one map. If the codec throws, only that call fails; for a stored value, with an {@link IllegalArgumentException}
 * that names the key. This class is thread-safe.
 *
 * @param <T> the type of the values
 * @apiNote Application API.
 */
public final class TypedMap<T> {
    private final ReplicatedMap map;
    private final Codec<T> codec;

    /** A decoded {@link MapValue}. */
    public record Value<T>(T value, long version, OptionalLong expiryMs) {
        @Override
        public String toString() {
            return value.getClass().getSimpleName() + ", version " + version
                    + (expiryMs.isPresent() ? ", until " + expiryMs.getAsLong() + " ms" : "");
        }
    }

    TypedMap(ReplicatedMap map, Codec<T> codec) {
        this.map = map;
        this.codec = codec;
    }

    public TypedMap<T> withTimeout(Duration timeout) {
        return new TypedMap<>(map.withTimeout(timeout), codec);
    }

    public long put(String key, T value) {
        return map.put(key, encode(value));
    }

    public long put(String key, T value, Duration ttl) {
        return map.put(key, encode(value), ttl);
    }

    public CompletableFuture<Long> putAsync(String key, T value) {
        return map.putAsync(key, encode(value));
    }

    public CompletableFuture<Long> putAsync(String key, T value, Duration ttl) {
        return map.putAsync(key, encode(value), ttl);
    }

    public MapUpdate putIfAbsent(String key, T value) {
        return map.putIfAbsent(key, encode(value));
    }

    public MapUpdate putIfAbsent(String key, T value, Duration ttl) {
        return map.putIfAbsent(key, encode(value), ttl);
    }

    public CompletableFuture<MapUpdate> putIfAbsentAsync(String key, T value) {
        return map.putIfAbsentAsync(key, encode(value));
    }

    public CompletableFuture<MapUpdate> putIfAbsentAsync(String key, T value, Duration ttl) {
        return map.putIfAbsentAsync(key, encode(value), ttl);
    }

    public MapUpdate compareAndSet(String key, long version, T value) {
        return map.compareAndSet(key, version, encode(value));
    }

    public MapUpdate compareAndSet(String key, long version, T value, Duration ttl) {
        return map.compareAndSet(key, version, encode(value), ttl);
    }

    public CompletableFuture<MapUpdate> compareAndSetAsync(String key, long version, T value) {
        return map.compareAndSetAsync(key, version, encode(value));
    }

    public CompletableFuture<MapUpdate> compareAndSetAsync(String key, long version, T value, Duration ttl) {
        return map.compareAndSetAsync(key, version, encode(value), ttl);
    }

    public boolean remove(String key) {
        return map.remove(key);
    }

    public MapUpdate remove(String key, long version) {
        return map.remove(key, version);
    }

    public CompletableFuture<Boolean> removeAsync(String key) {
        return map.removeAsync(key);
    }

    public CompletableFuture<MapUpdate> removeAsync(String key, long version) {
        return map.removeAsync(key, version);
    }

    public Optional<Value<T>> get(String key) {
        return map.get(key).map(value -> decode(key, value));
    }

    public Optional<Value<T>> get(String key, Consistency consistency) {
        return map.get(key, consistency).map(value -> decode(key, value));
    }

    public CompletableFuture<Optional<Value<T>>> getAsync(String key, Consistency consistency) {
        return Calls.map(map.getAsync(key, consistency), found -> found.map(value -> decode(key, value)));
    }

    public MapTransaction<T> transaction() {
        return map.transaction(codec);
    }

    public MapPage<Value<T>> list(String prefix, int limit) {
        return map.list(prefix, limit).convert(this::decode);
    }

    public MapPage<Value<T>> list(String prefix, int limit, String cursor) {
        return map.list(prefix, limit, cursor).convert(this::decode);
    }

    public CompletableFuture<MapPage<Value<T>>> listAsync(String prefix, int limit) {
        return Calls.map(map.listAsync(prefix, limit), page -> page.convert(this::decode));
    }

    public CompletableFuture<MapPage<Value<T>>> listAsync(String prefix, int limit, String cursor) {
        return Calls.map(map.listAsync(prefix, limit, cursor), page -> page.convert(this::decode));
    }

    public MapSubscription<Value<T>> watch(String key, long afterVersion) {
        return map.watch(map.checked(key), false, afterVersion, this::decode);
    }

    public MapSubscription<Value<T>> watchPrefix(String prefix, long afterVersion) {
        return map.watch(text(prefix, "prefix"), true, afterVersion, this::decode);
    }

    private byte[] encode(T value) {
        return codec.encode(required(value, "value"));
    }

    private Value<T> decode(String key, MapValue value) {
        try {
            return new Value<>(codec.decode(value.bytes()), value.version(), value.expiryMs());
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    "Cannot decode the value of key '" + key + "' at version " + value.version() + ": " + e, e);
        }
    }

    @Override
    public String toString() {
        return "TypedMap[" + map.describe() + "]";
    }
}
