package dev.pando.recipes;

import static dev.pando.recipes.call.Arguments.required;
import static dev.pando.recipes.call.Arguments.text;

import dev.pando.ClientSession;
import dev.pando.Codec;
import dev.pando.CompactedException;
import dev.pando.Consistency;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.call.TimedMachine;
import dev.pando.recipes.time.Deadlines;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * A replicated key-value map. Each value has a version, for conditional updates, and may have a time to live, after
 * which it expires. Values are copied on the way in and out. A key and its value must fit into
 * {@link RaftOptions#maxEntryBytes}, with a few bytes to spare. See {@link dev.pando.recipes} for exceptions. This
 * class is thread-safe.
 *
 * <p>Keys must not contain unpaired surrogates ({@link IllegalArgumentException}). A time to live is at least 1 ms, in
 * replicated time.
 *
 * <p>The map as a whole has a version too: the log index of its latest command or expiry. For each key or prefix
 * that is being listed or watched, a member keeps up to 16 MiB of its changes, within an eighth of the heap for the whole
 * process. A listing or watch that falls further behind fails with {@link CompactedException}.
 *
 * @apiNote Application API.
 */
public final class ReplicatedMap {
    private static final long NO_EXPIRY = 0;

    private static final MapWatch NO_WATCH = new MapWatch() {
        @Override
        public void changed(String key, Optional<MapValue> value) {}

        @Override
        public void replaced() {}
    };

    private final Machine<MapCommand, MapCommand.Result> machine;
    private final MapReader reader;

    /** Throws for a key that this map must not hold. Only the shards of a {@link ShardedMap} have such keys. */
    private final Consumer<String> keyCheck;

    ReplicatedMap(Machine<MapCommand, MapCommand.Result> machine) {
        this(machine, new MapReader(machine, true), _ -> {});
    }

    private ReplicatedMap(Machine<MapCommand, MapCommand.Result> machine, MapReader reader, Consumer<String> keyCheck) {
        this.machine = machine;
        this.reader = reader;
        this.keyCheck = keyCheck;
    }

    static MachineType<MapCommand, MapCommand.Result> type(String name) {
        return new MachineType<>(required(name, "name"), MapCommand.CODEC, MapCommand.Result.CODEC, "pando/map");
    }

    /**
     * Returns options that register a map.
     *
     * @param name the state machine name, which must be unique in the cluster and must never change
     */
    public static RaftOptions register(RaftOptions options, String name) {
        return required(options, "options").machine(type(name), () -> new MapMachine(NO_WATCH));
    }

    /**
     * Returns options that register a map, with a watch for the changes that this member applies.
     *
     * @param executor calls the watch, in order and one call at a time, even if it has several threads. Notifications
     *     queue up behind a slow watch (see {@link MapWatch#replaced}). If the executor rejects a task, one of Pando's
     *     threads makes that call. An executor that runs the watch inline, on the member's thread, blocks all of the
     *     member's state machines during the call
     */
    public static RaftOptions register(RaftOptions options, String name, MapWatch watch, Executor executor) {
        MapWatch dispatched = new WatchOnExecutor(name, required(watch, "watch"), required(executor, "executor"));
        return required(options, "options").machine(type(name), () -> new MapMachine(dispatched));
    }

    /**
     * Returns the map with that name, accessed through a member.
     *
     * @throws IllegalArgumentException if the name was not registered
     */
    public static ReplicatedMap of(Member member, String name) {
        return new ReplicatedMap(required(member, "member").machine(type(name)));
    }

    /** Returns the map with that name, accessed through a client. See {@link PandoClient#machine}. */
    public static ReplicatedMap of(PandoClient client, String name) {
        return new ReplicatedMap(required(client, "client").machine(type(name)));
    }

    /**
     * Returns the map with that name, accessed through a client session. The first update gets the sequence number
     * {@code number}, and each further update the next one. See {@link ClientSession#machine}.
     */
    public static ReplicatedMap of(ClientSession session, long number, String name) {
        Machine<MapCommand, MapCommand.Result> machine =
                required(session, "session").machine(type(name), number);
        return new ReplicatedMap(machine, new MapReader(machine, false), _ -> {});
    }

    /**
     * Returns a handle whose blocking commands and reads use this timeout instead of the member's or client's. Its
     * transactions and typed views use it too. This handle, {@code Async} methods and watches are unaffected.
     *
     * @param timeout at least 1 ms
     */
    public ReplicatedMap withTimeout(Duration timeout) {
        Machine<MapCommand, MapCommand.Result> timed = new TimedMachine<>(machine, timeout);
        return new ReplicatedMap(timed, reader.through(timed), keyCheck);
    }

    /** Returns a handle that passes each key to a check before it uses the key. */
    ReplicatedMap withKeyCheck(Consumer<String> check) {
        return new ReplicatedMap(machine, reader, check);
    }

    /** Returns a view of this map whose values a codec encodes. */
    public <T> TypedMap<T> typed(Codec<T> codec) {
        return new TypedMap<>(this, required(codec, "codec"));
    }

    /** Sets a key with no expiry, and returns its new version. */
    public long put(String key, byte[] value) {
        return machine.submit(put(key, value, MapCommand.ANY, NO_EXPIRY)).number();
    }

    /** Sets a key with a time to live, and returns its new version. */
    public long put(String key, byte[] value, Duration ttl) {
        return put(key, value, Durations.toMs(ttl, "ttl", 1));
    }

    /** Like {@link #put(String, byte[], Duration)}, in milliseconds. */
    public long put(String key, byte[] value, long ttlMs) {
        return machine.submit(put(key, value, MapCommand.ANY, Deadlines.duration(ttlMs)))
                .number();
    }

    /** Asynchronous form of {@link #put(String, byte[])}. */
    public CompletableFuture<Long> putAsync(String key, byte[] value) {
        return Calls.map(machine.submitAsync(put(key, value, MapCommand.ANY, NO_EXPIRY)), MapCommand.Result::number);
    }

    /** Asynchronous form of {@link #put(String, byte[], Duration)}. */
    public CompletableFuture<Long> putAsync(String key, byte[] value, Duration ttl) {
        return putAsync(key, value, Durations.toMs(ttl, "ttl", 1));
    }

    /** Like {@link #putAsync(String, byte[], Duration)}, in milliseconds. */
    public CompletableFuture<Long> putAsync(String key, byte[] value, long ttlMs) {
        return Calls.map(
                machine.submitAsync(put(key, value, MapCommand.ANY, Deadlines.duration(ttlMs))),
                MapCommand.Result::number);
    }

    /** Sets a key with no expiry, if the key is absent. */
    public MapUpdate putIfAbsent(String key, byte[] value) {
        return compareAndSet(key, MapCommand.ABSENT, value);
    }

    /** Sets a key with a time to live, if the key is absent. */
    public MapUpdate putIfAbsent(String key, byte[] value, Duration ttl) {
        return putIfAbsent(key, value, Durations.toMs(ttl, "ttl", 1));
    }

    /** Like {@link #putIfAbsent(String, byte[], Duration)}, in milliseconds. */
    public MapUpdate putIfAbsent(String key, byte[] value, long ttlMs) {
        return compareAndSet(key, MapCommand.ABSENT, value, ttlMs);
    }

    /** Asynchronous form of {@link #putIfAbsent(String, byte[])}. */
    public CompletableFuture<MapUpdate> putIfAbsentAsync(String key, byte[] value) {
        return compareAndSetAsync(key, MapCommand.ABSENT, value);
    }

    /** Asynchronous form of {@link #putIfAbsent(String, byte[], Duration)}. */
    public CompletableFuture<MapUpdate> putIfAbsentAsync(String key, byte[] value, Duration ttl) {
        return putIfAbsentAsync(key, value, Durations.toMs(ttl, "ttl", 1));
    }

    /** Like {@link #putIfAbsentAsync(String, byte[], Duration)}, in milliseconds. */
    public CompletableFuture<MapUpdate> putIfAbsentAsync(String key, byte[] value, long ttlMs) {
        return compareAndSetAsync(key, MapCommand.ABSENT, value, ttlMs);
    }

    /**
     * Sets a key with no expiry, if its current version matches. Retrying after an unknown outcome is safe, because the
     * update cannot be applied twice.
     *
     * @param version the expected {@link MapValue#version}, or 0 if the key must be absent
     */
    public MapUpdate compareAndSet(String key, long version, byte[] value) {
        return update(machine.submit(put(key, value, expected(version), NO_EXPIRY)));
    }

    /** Like {@link #compareAndSet(String, long, byte[])}, with a time to live. */
    public MapUpdate compareAndSet(String key, long version, byte[] value, Duration ttl) {
        return compareAndSet(key, version, value, Durations.toMs(ttl, "ttl", 1));
    }

    /** Like {@link #compareAndSet(String, long, byte[], Duration)}, in milliseconds. */
    public MapUpdate compareAndSet(String key, long version, byte[] value, long ttlMs) {
        return update(machine.submit(put(key, value, expected(version), Deadlines.duration(ttlMs))));
    }

    /** Asynchronous form of {@link #compareAndSet(String, long, byte[])}. */
    public CompletableFuture<MapUpdate> compareAndSetAsync(String key, long version, byte[] value) {
        return Calls.map(machine.submitAsync(put(key, value, expected(version), NO_EXPIRY)), ReplicatedMap::update);
    }

    /** Asynchronous form of {@link #compareAndSet(String, long, byte[], Duration)}. */
    public CompletableFuture<MapUpdate> compareAndSetAsync(String key, long version, byte[] value, Duration ttl) {
        return compareAndSetAsync(key, version, value, Durations.toMs(ttl, "ttl", 1));
    }

    /** Like {@link #compareAndSetAsync(String, long, byte[], Duration)}, in milliseconds. */
    public CompletableFuture<MapUpdate> compareAndSetAsync(String key, long version, byte[] value, long ttlMs) {
        return Calls.map(
                machine.submitAsync(put(key, value, expected(version), Deadlines.duration(ttlMs))),
                ReplicatedMap::update);
    }

    /**
     * Removes a key.
     *
     * @return whether the key was present
     */
    public boolean remove(String key) {
        return Calls.release(machine, new MapCommand.Remove(checked(key), MapCommand.ANY))
                .done();
    }

    /** Asynchronous form of {@link #remove(String)}. */
    public CompletableFuture<Boolean> removeAsync(String key) {
        return Calls.map(
                machine.submitAsync(new MapCommand.Remove(checked(key), MapCommand.ANY)), MapCommand.Result::done);
    }

    /** Removes a key if its current version matches. */
    public MapUpdate remove(String key, long version) {
        return update(Calls.release(machine, new MapCommand.Remove(checked(key), expected(version))));
    }

    /** Asynchronous form of {@link #remove(String, long)}. */
    public CompletableFuture<MapUpdate> removeAsync(String key, long version) {
        return Calls.map(
                machine.submitAsync(new MapCommand.Remove(checked(key), expected(version))), ReplicatedMap::update);
    }

    /** Returns a key's value, using a linearizable read. Returns empty if the key is absent or has expired. */
    public Optional<MapValue> get(String key) {
        return get(key, Consistency.LINEARIZABLE);
    }

    public Optional<MapValue> get(String key, Consistency consistency) {
        return value(machine.read(new MapCommand.Lookup(checked(key)), required(consistency, "consistency")));
    }

    /** Asynchronous form of {@link #get(String, Consistency)}, with no timeout. */
    public CompletableFuture<Optional<MapValue>> getAsync(String key, Consistency consistency) {
        return Calls.map(
                machine.readAsync(new MapCommand.Lookup(checked(key)), required(consistency, "consistency")),
                ReplicatedMap::value);
    }

    /** Returns the number of keys, using a linearizable read. */
    public long size() {
        return size(Consistency.LINEARIZABLE);
    }

    public long size(Consistency consistency) {
        return machine.read(new MapCommand.Size(), required(consistency, "consistency"))
                .number();
    }

    /** Asynchronous form of {@link #size(Consistency)}, with no timeout. */
    public CompletableFuture<Long> sizeAsync(Consistency consistency) {
        return Calls.map(
                machine.readAsync(new MapCommand.Size(), required(consistency, "consistency")),
                MapCommand.Result::number);
    }

    /** Returns an empty transaction, to which conditions and changes can be added. */
    public MapTransaction<byte[]> transaction() {
        return transaction(Codec.bytes());
    }

    <T> MapTransaction<T> transaction(Codec<T> codec) {
        return new MapTransaction<>(machine, codec, this::checked);
    }

    /**
     * Returns the first page of the keys that start with a prefix, in {@link String#compareTo} order, using a
     * linearizable read. A page ends early rather than exceed 1 MiB, but holds at least one key if there is any.
     *
     * @param limit the most keys in the page, 1 to 10,000
     */
    public MapPage<MapValue> list(String prefix, int limit) {
        return reader.page(MapCursor.firstPage(prefix, limit));
    }

    /**
     * Returns a later page of a listing. It shows the map at the same version as the first page, whatever was written
     * since, and may be requested through any member or client.
     *
     * @param cursor the previous page's {@link MapPage#cursor}
     * @throws CompactedException if the member's history no longer reaches back to that version; start the listing again
     * @throws IllegalArgumentException if the cursor is not from a listing of this prefix
     */
    public MapPage<MapValue> list(String prefix, int limit, String cursor) {
        return reader.page(MapCursor.nextPage(prefix, limit, cursor));
    }

    /** Asynchronous form of {@link #list(String, int)}, with no timeout. */
    public CompletableFuture<MapPage<MapValue>> listAsync(String prefix, int limit) {
        return reader.pageAsync(MapCursor.firstPage(prefix, limit), Consistency.LINEARIZABLE);
    }

    /** Asynchronous form of {@link #list(String, int, String)}, with no timeout. */
    public CompletableFuture<MapPage<MapValue>> listAsync(String prefix, int limit, String cursor) {
        return reader.pageAsync(MapCursor.nextPage(prefix, limit, cursor), Consistency.LINEARIZABLE);
    }

    /**
     * Like {@link #listAsync(String, int)}, but starts after a key. Unlike a cursor, a key never expires, and each page
     * shows the map as it is at that time. Never writes to the log, so the page's version is 0 if the member has
     * restored the map from a snapshot and does not know its version yet.
     *
     * @param afterKey need not be in the map; empty to start with the first key
     */
    public CompletableFuture<MapPage<MapValue>> listAfterAsync(
            String prefix, int limit, String afterKey, Consistency consistency) {
        return reader.pageAsync(MapCursor.pageAfter(prefix, limit, afterKey), required(consistency, "consistency"));
    }

    /**
     * Returns the changes of a key after a version. Nothing is sent until the first event is requested.
     *
     * @param afterVersion the version of a {@link MapValue}, {@link MapPage} or {@link MapEvent}, or 0 for all changes
     *     since the map was created. To watch from now on, pass the version of a listing with limit 1
     */
    public MapSubscription<MapValue> watch(String key, long afterVersion) {
        return watch(checked(key), false, afterVersion, (unused, value) -> value);
    }

    /** Like {@link #watch(String, long)}, for all keys that start with a prefix. */
    public MapSubscription<MapValue> watchPrefix(String prefix, long afterVersion) {
        return watch(text(prefix, "prefix"), true, afterVersion, (unused, value) -> value);
    }

    <V> MapSubscription<V> watch(
            String key, boolean isPrefix, long afterVersion, BiFunction<String, MapValue, V> decoder) {
        if (afterVersion < 0) {
            throw new IllegalArgumentException(
                    "The version after which a watch starts must be at least 0, but was " + afterVersion + ".");
        }
        return new MapSubscription<>(reader, key, isPrefix, afterVersion, decoder);
    }

    /** Returns a key, or throws {@link IllegalArgumentException} if this map cannot hold it. */
    String checked(String key) {
        keyCheck.accept(text(key, "key"));
        return key;
    }

    private MapCommand put(String key, byte[] value, long expected, long ttlMs) {
        // The command is encoded immediately, so the caller may modify the bytes afterwards.
        return new MapCommand.Put(checked(key), required(value, "value"), expected, ttlMs);
    }

    static long expected(long version) {
        if (version < 0) {
            throw new IllegalArgumentException(
                    "The expected version of a key must be at least 0, but was " + version + ".");
        }
        return version;
    }

    static MapUpdate update(MapCommand.Result result) {
        return new MapUpdate(result.done(), result.number());
    }

    private static Optional<MapValue> value(MapCommand.Result result) {
        return Optional.ofNullable(result.value());
    }

    MapReader reader() {
        return reader;
    }

    String describe() {
        return TimedMachine.describe(machine);
    }

    /** Returns this map's quota. A key counts 160 bytes, two bytes per character, and its value. */
    public Quota quota() {
        return new Quota(machine, MapCommand.SetQuota::new);
    }

    @Override
    public String toString() {
        return "ReplicatedMap[" + describe() + "]";
    }
}
