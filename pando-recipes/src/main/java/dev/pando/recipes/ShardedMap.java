package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;

import dev.pando.Consistency;
import dev.pando.Host;
import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.UnknownGroupException;
import dev.pando.recipes.call.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * A key-value map whose keys are spread over a fixed number of groups on {@linkplain Host hosts}. Each group, or shard,
 * holds a {@link ReplicatedMap}. An operation on one key has that class's guarantees, and needs only that key's shard.
 * Shards are independent: their versions are unrelated, and nothing is atomic or ordered across them. This class is
 * thread-safe.
 *
 * <p>Shard 3 of the map {@code data} with 16 shards is the group {@code data-3-of-16}. A key's shard is the first eight
 * bytes of the SHA-256 hash of its UTF-8 encoding, as an unsigned big-endian number, modulo the number of shards. That
 * number cannot change, so choose one that exceeds the number of hosts that the map may ever need.
 *
 * @apiNote Application API.
 */
public final class ShardedMap implements AutoCloseable {
    private final Sharding sharding;
    private final List<PandoClient> clients;
    private final List<ReplicatedMap> shards;

    private ShardedMap(Sharding sharding, List<PandoClient> clients, List<ReplicatedMap> shards) {
        this.sharding = sharding;
        this.clients = clients;
        this.shards = shards;
    }

    /** Returns the options for the map's groups, to pass to {@link RaftOptions#host}. Each has a map with this name. */
    public static RaftOptions register(RaftOptions options, String name) {
        return ReplicatedMap.register(options, new Sharding(name, 1).name());
    }

    /**
     * Returns the names of the map's groups, by shard. Start each on one host, and let others join it.
     *
     * @param name a valid group name with at most 50 characters
     * @param shards 1 to 10,000
     */
    public static List<String> groups(String name, int shards) {
        return new Sharding(name, shards).groups();
    }

    /** Returns the name of the group that holds a key. */
    public static String groupOf(String name, int shards, String key) {
        Sharding sharding = new Sharding(name, shards);
        return sharding.group(sharding.shardOf(key));
    }

    /**
     * Checks a key that is about to be written directly to a group.
     *
     * @return the key's group if the given one is another shard of the named map, otherwise empty
     */
    public static Optional<String> redirect(String name, String group, String key) {
        required(key, "key");
        return Sharding.of(name, group)
                .map(sharding -> sharding.group(sharding.shardOf(key)))
                .filter(right -> !right.equals(group));
    }

    /**
     * Opens the map through a client of hosts. Returns as soon as one shard responds; the others may be unavailable.
     *
     * @throws UnknownGroupException if no shard exists, for example because the number of shards is wrong
     * @throws NoLeaderException if no shard responds within 10 s
     */
    public static ShardedMap of(PandoClient hosts, String name, int shards) {
        return of(hosts, name, shards, Duration.ofSeconds(10));
    }

    /** Like {@link #of(PandoClient, String, int)}, with the given timeout for opening, of at least 1 ms. */
    public static ShardedMap of(PandoClient hosts, String name, int shards, Duration timeout) {
        required(hosts, "hosts");
        Sharding sharding = new Sharding(name, shards);
        long timeoutMs = Durations.toMs(timeout, "timeout", 1);
        List<PandoClient> clients = new ArrayList<>();
        try {
            sharding.groups().forEach(group -> clients.add(hosts.lazyGroup(group)));
            List<ReplicatedMap> maps = IntStream.range(0, shards)
                    .mapToObj(shard -> ReplicatedMap.of(clients.get(shard), name)
                            .withKeyCheck(key -> sharding.requireIn(shard, key)))
                    .toList();
            ShardQueries.awaitAny(sharding, maps, timeoutMs);
            return new ShardedMap(sharding, clients, maps);
        } catch (Throwable failure) {
            clients.forEach(PandoClient::close);
            throw failure;
        }
    }

    /** Like {@link ReplicatedMap#withTimeout}. The timeout applies per shard. Closing either handle closes both. */
    public ShardedMap withTimeout(Duration timeout) {
        return new ShardedMap(
                sharding,
                clients,
                shards.stream().map(shard -> shard.withTimeout(timeout)).toList());
    }

    /**
     * Returns the shard that holds a key, for its transactions, watches and typed view. It rejects the keys of other
     * shards with {@link IllegalArgumentException}. {@link #groupOf} tells whether two keys share a shard.
     */
    public ReplicatedMap shardOf(String key) {
        return shards.get(sharding.shardOf(key));
    }

    /** Returns all shards in the order of {@link #groups}. Each accepts only its own keys. */
    public List<ReplicatedMap> shards() {
        return shards;
    }

    /** See {@link ReplicatedMap#put(String, byte[])}. */
    public long put(String key, byte[] value) {
        return shardOf(key).put(key, value);
    }

    /** See {@link ReplicatedMap#putAsync(String, byte[])}. */
    public CompletableFuture<Long> putAsync(String key, byte[] value) {
        return shardOf(key).putAsync(key, value);
    }

    /** See {@link ReplicatedMap#put(String, byte[], Duration)}. */
    public long put(String key, byte[] value, Duration ttl) {
        return shardOf(key).put(key, value, ttl);
    }

    /** See {@link ReplicatedMap#putAsync(String, byte[], Duration)}. */
    public CompletableFuture<Long> putAsync(String key, byte[] value, Duration ttl) {
        return shardOf(key).putAsync(key, value, ttl);
    }

    /** See {@link ReplicatedMap#putIfAbsent(String, byte[])}. */
    public MapUpdate putIfAbsent(String key, byte[] value) {
        return shardOf(key).putIfAbsent(key, value);
    }

    /** See {@link ReplicatedMap#putIfAbsentAsync(String, byte[])}. */
    public CompletableFuture<MapUpdate> putIfAbsentAsync(String key, byte[] value) {
        return shardOf(key).putIfAbsentAsync(key, value);
    }

    /** See {@link ReplicatedMap#putIfAbsent(String, byte[], Duration)}. */
    public MapUpdate putIfAbsent(String key, byte[] value, Duration ttl) {
        return shardOf(key).putIfAbsent(key, value, ttl);
    }

    /** See {@link ReplicatedMap#putIfAbsentAsync(String, byte[], Duration)}. */
    public CompletableFuture<MapUpdate> putIfAbsentAsync(String key, byte[] value, Duration ttl) {
        return shardOf(key).putIfAbsentAsync(key, value, ttl);
    }

    /** See {@link ReplicatedMap#compareAndSet(String, long, byte[])}. */
    public MapUpdate compareAndSet(String key, long version, byte[] value) {
        return shardOf(key).compareAndSet(key, version, value);
    }

    /** See {@link ReplicatedMap#compareAndSetAsync(String, long, byte[])}. */
    public CompletableFuture<MapUpdate> compareAndSetAsync(String key, long version, byte[] value) {
        return shardOf(key).compareAndSetAsync(key, version, value);
    }

    /** See {@link ReplicatedMap#compareAndSet(String, long, byte[], Duration)}. */
    public MapUpdate compareAndSet(String key, long version, byte[] value, Duration ttl) {
        return shardOf(key).compareAndSet(key, version, value, ttl);
    }

    /** See {@link ReplicatedMap#compareAndSetAsync(String, long, byte[], Duration)}. */
    public CompletableFuture<MapUpdate> compareAndSetAsync(String key, long version, byte[] value, Duration ttl) {
        return shardOf(key).compareAndSetAsync(key, version, value, ttl);
    }

    /** See {@link ReplicatedMap#remove(String)}. */
    public boolean remove(String key) {
        return shardOf(key).remove(key);
    }

    /** See {@link ReplicatedMap#removeAsync(String)}. */
    public CompletableFuture<Boolean> removeAsync(String key) {
        return shardOf(key).removeAsync(key);
    }

    /** See {@link ReplicatedMap#remove(String, long)}. */
    public MapUpdate remove(String key, long version) {
        return shardOf(key).remove(key, version);
    }

    /** See {@link ReplicatedMap#removeAsync(String, long)}. */
    public CompletableFuture<MapUpdate> removeAsync(String key, long version) {
        return shardOf(key).removeAsync(key, version);
    }

    /** See {@link ReplicatedMap#get(String)}. */
    public Optional<MapValue> get(String key) {
        return shardOf(key).get(key);
    }

    /** See {@link ReplicatedMap#get(String, Consistency)}. */
    public Optional<MapValue> get(String key, Consistency consistency) {
        return shardOf(key).get(key, consistency);
    }

    /** See {@link ReplicatedMap#getAsync(String, Consistency)}. */
    public CompletableFuture<Optional<MapValue>> getAsync(String key, Consistency consistency) {
        return shardOf(key).getAsync(key, consistency);
    }

    /**
     * Returns the sum of the shards' sizes, which it reads one after another. Each read is linearizable, but under
     * concurrent writes the map may never have had this size. Needs all shards.
     */
    public long size() {
        return size(Consistency.LINEARIZABLE);
    }

    public long size(Consistency consistency) {
        return shards.stream().mapToLong(shard -> shard.size(consistency)).sum();
    }

    /** Asynchronous form of {@link #size(Consistency)}, with no timeout. It reads all shards at once. */
    public CompletableFuture<Long> sizeAsync(Consistency consistency) {
        return ShardQueries.readAll(
                shards,
                shard -> shard.sizeAsync(consistency),
                sizes -> sizes.stream().mapToLong(Long::longValue).sum());
    }

    /**
     * Returns the first page of the keys that start with a prefix, in {@link String#compareTo} order. A page may end
     * before the limit, or be empty; only a missing cursor marks the last. Needs all shards, which it reads one after
     * another.
     *
     * <p>A listing is not a snapshot, so the version of its pages is 0. It contains each key that exists throughout the
     * listing exactly once, with a value that was current while its page was read. It may show the later of two
     * concurrent writes without the earlier one.
     *
     * @param limit the most keys in the page, 1 to 10,000
     */
    public MapPage<MapValue> list(String prefix, int limit) {
        return list(MapCursor.firstPage(prefix, limit));
    }

    /**
     * Returns a later page of a listing.
     *
     * @param cursor the previous page's {@link MapPage#cursor}, which never expires
     * @throws IllegalArgumentException if the cursor is not from a listing of this prefix
     */
    public MapPage<MapValue> list(String prefix, int limit, String cursor) {
        return list(MapCursor.nextPage(prefix, limit, cursor));
    }

    /** Asynchronous form of {@link #list(String, int)}, with no timeout. It reads all shards at once. */
    public CompletableFuture<MapPage<MapValue>> listAsync(String prefix, int limit) {
        return listAsync(MapCursor.firstPage(prefix, limit));
    }

    /** Asynchronous form of {@link #list(String, int, String)}, with no timeout. It reads all shards at once. */
    public CompletableFuture<MapPage<MapValue>> listAsync(String prefix, int limit, String cursor) {
        return listAsync(MapCursor.nextPage(prefix, limit, cursor));
    }

    private MapPage<MapValue> list(MapCommand.Page page) {
        MapCommand.Page part = ShardQueries.partOf(page, shards.size());
        return ShardQueries.merge(
                sharding,
                shards.stream().map(shard -> shard.reader().page(part)).toList(),
                page.limit());
    }

    private CompletableFuture<MapPage<MapValue>> listAsync(MapCommand.Page page) {
        MapCommand.Page part = ShardQueries.partOf(page, shards.size());
        return ShardQueries.readAll(
                shards,
                shard -> shard.reader().pageAsync(part, Consistency.LINEARIZABLE),
                parts -> ShardQueries.merge(sharding, parts, page.limit()));
    }

    /**
     * Returns the changes from now on of the keys that start with a prefix, in order within each shard. Needs all shards,
     * whose versions it reads one after another. To keep a copy of the keys, list them after this call, and ignore each
     * change whose version is not above that of the key's listed value.
     */
    public ShardedSubscription watchPrefix(String prefix) {
        return watchPrefix(
                prefix,
                shards.stream().map(shard -> shard.list(prefix, 1).version()).toList());
    }

    /**
     * Like {@link #watchPrefix(String)}, for the changes after the given versions. Nothing is sent until the first event
     * is requested.
     *
     * @param afterVersions one for each shard, as returned by {@link ShardedSubscription#versions}
     */
    public ShardedSubscription watchPrefix(String prefix, List<Long> afterVersions) {
        List<Long> versions = List.copyOf(required(afterVersions, "afterVersions"));
        if (versions.size() != shards.size()) {
            throw new IllegalArgumentException("A watch of this map needs one version for each of its " + shards.size()
                    + " shards, but was given " + versions.size() + ".");
        }
        return new ShardedSubscription(
                prefix,
                IntStream.range(0, shards.size())
                        .mapToObj(shard -> shards.get(shard)
                                .watchPrefix(prefix, versions.get(shard))
                                .only(key -> sharding.shardOf(key) == shard))
                        .toList());
    }

    /** Closes the shards' clients, as closing the client of the hosts also does. Idempotent. */
    @Override
    public void close() {
        clients.forEach(PandoClient::close);
    }

    @Override
    public String toString() {
        return "ShardedMap[" + shards.get(0).describe() + ", " + shards.size() + " shards]";
    }
}
