package dev.pando.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ClosedException;
import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.Host;
import dev.pando.InterruptedOperationException;
import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.UnknownGroupException;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A map with four shards on a real host. */
@Tag("real-clock")
@Tag("slow")
final class ShardedMapTest {
    private static final int SHARDS = 4;
    private static final List<String> GROUPS = ShardedMap.groups("data", SHARDS);
    private static final byte[] VALUE = "value".getBytes(UTF_8);
    private static final Duration HOUR = Duration.ofHours(1);

    private Host host;
    private PandoClient client;

    @BeforeEach
    void start(@TempDir Path dir) {
        RaftOptions shard = ShardedMap.register(Raft.options(), "data");
        host = Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .dataDir(dir)
                .host("127.0.0.1:0", group -> shard);
        GROUPS.forEach(host::start);
        client = PandoClient.connect(host.address());
    }

    @AfterEach
    void stop() {
        client.close();
        host.close();
    }

    private static Stream<String> keysOf(int shard) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "key/" + i)
                .filter(key -> ShardedMap.groupOf("data", SHARDS, key).equals(GROUPS.get(shard)));
    }

    private static void putAll(ShardedMap map, List<String> keys) {
        keys.stream().map(key -> map.putAsync(key, VALUE)).toList().forEach(CompletableFuture::join);
    }

    private static List<String> keysOf(MapPage<MapValue> first, Function<String, MapPage<MapValue>> next, int limit) {
        List<String> keys = new ArrayList<>();
        for (MapPage<MapValue> page = first;
                page != null;
                page = page.cursor().map(next).orElse(null)) {
            assertThat(page.entries()).hasSizeBetween(1, limit);
            keys.addAll(page.entries().keySet());
        }
        return keys;
    }

    @Test
    void eachKeyIsStoredInItsGroupAlone() {
        ShardedMap map = ShardedMap.of(client, "data", SHARDS);
        for (int shard = 0; shard < SHARDS; shard++) {
            List<String> keys = keysOf(shard).limit(shard + 1L).toList();
            putAll(map, keys);

            ReplicatedMap stored =
                    ReplicatedMap.of(host.member(GROUPS.get(shard)).orElseThrow(), "data");
            assertThat(stored.list("", 100).entries().keySet()).containsExactlyInAnyOrderElementsOf(keys);
            assertThat(map.shardOf(keys.get(0))).isSameAs(map.shards().get(shard));
        }
        assertThat(map.size()).isEqualTo(10);
        assertThat(map.sizeAsync(Consistency.LINEARIZABLE).join()).isEqualTo(10);
    }

    @Test
    void conditionalOperationsWorkAsInAReplicatedMap() {
        ShardedMap map = ShardedMap.of(client, "data", SHARDS);
        long first = map.put("a", VALUE, HOUR);

        assertThat(map.putIfAbsent("a", VALUE)).isEqualTo(new MapUpdate(false, first));
        assertThat(map.compareAndSetAsync("a", first + 1, VALUE).join()).isEqualTo(new MapUpdate(false, first));
        long second = map.compareAndSet("a", first, "other".getBytes(UTF_8)).version();
        assertThat(map.get("a").orElseThrow().version()).isEqualTo(second).isGreaterThan(first);
        assertThat(map.remove("a", first)).isEqualTo(new MapUpdate(false, second));
        assertThat(map.removeAsync("a").join()).isTrue();
        assertThat(map.getAsync("a", Consistency.LINEARIZABLE).join()).isEmpty();

        map.close();
        assertThatThrownBy(() -> map.get("a")).isInstanceOf(ClosedException.class);
    }

    @Test
    void aListingHasEachKeyOnceAndInOrderHoweverUnevenTheShardsAre() {
        ShardedMap map = ShardedMap.of(client, "data", SHARDS);
        List<String> keys = Stream.of(keysOf(0).limit(300), keysOf(1).limit(10), Stream.of("", "z"))
                .flatMap(Function.identity())
                .sorted()
                .toList();
        putAll(map, keys);

        for (int limit : List.of(1, 100, 10_000)) {
            assertThat(keysOf(map.list("", limit), cursor -> map.list("", limit, cursor), limit))
                    .isEqualTo(keys);
        }
        assertThat(keysOf(
                        map.listAsync("key/", 100).join(),
                        cursor -> map.listAsync("key/", 100, cursor).join(),
                        100))
                .isEqualTo(keys.subList(1, keys.size() - 1));
        assertThat(map.list("absent", 10).cursor()).isEmpty();
    }

    @Test
    void aShardRejectsTheKeysOfOtherShardsAndChangesNothing() {
        ShardedMap map = ShardedMap.of(client, "data", SHARDS);
        String own = keysOf(0).findFirst().orElseThrow();
        String foreign = keysOf(1).findFirst().orElseThrow();
        ReplicatedMap shard = map.withTimeout(HOUR).shardOf(own);
        TypedMap<String> typed = shard.typed(Codec.strings());

        List<Runnable> calls = List.of(
                () -> shard.transaction().put(own, VALUE).put(foreign, VALUE).commit(),
                () -> shard.transaction().ifAbsent(foreign).put(own, VALUE).commit(),
                () -> shard.transaction().remove(foreign).commit(),
                () -> shard.put(foreign, VALUE),
                () -> shard.putIfAbsentAsync(foreign, VALUE).join(),
                () -> shard.remove(foreign),
                () -> shard.get(foreign),
                () -> shard.watch(foreign, 0),
                () -> typed.put(foreign, "value"),
                () -> typed.watch(foreign, 0));

        assertThat(calls)
                .allSatisfy(call -> assertThatThrownBy(call::run)
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContainingAll(foreign, GROUPS.get(0), GROUPS.get(1)));
        assertThat(map.size()).isZero();
    }

    @Test
    void listingsAndWatchesIgnoreMisplacedKeys() {
        ShardedMap map = ShardedMap.of(client, "data", SHARDS);
        List<String> misplaced = keysOf(0).limit(60).toList();
        List<String> real = List.of(misplaced.get(9), keysOf(3).findFirst().orElseThrow());
        ReplicatedMap wrong = ReplicatedMap.of(client.group(GROUPS.get(3)), "data");
        ShardedSubscription changes = map.watchPrefix("");
        map.put(real.get(0), VALUE);
        misplaced.stream().map(key -> wrong.putAsync(key, new byte[1])).toList().forEach(CompletableFuture::join);
        wrong.transaction().remove(misplaced.get(0)).put(real.get(1), VALUE).commit();

        for (int limit : List.of(1, 100)) {
            List<String> listed = new ArrayList<>();
            for (MapPage<MapValue> page = map.list("", limit);
                    page != null;
                    page = page.cursor()
                            .map(next -> map.listAsync("", limit, next).join())
                            .orElse(null)) {
                page.entries().forEach((key, value) -> listed.add(key + "=" + new String(value.bytes(), UTF_8)));
            }
            assertThat(listed)
                    .isEqualTo(real.stream().sorted().map(key -> key + "=value").toList());
        }
        assertThat(Stream.generate(
                                () -> changes.next(HOUR).orElseThrow().changes().toString())
                        .limit(2))
                .containsExactlyInAnyOrder("[" + real.get(0) + " set]", "[" + real.get(1) + " set]");
        assertThat(changes.next(Duration.ZERO)).isEmpty();
    }

    @Test
    void theWrongNumberOfShardsIsAnError() {
        assertThatThrownBy(() -> ShardedMap.of(client, "data", SHARDS + 1))
                .isInstanceOf(UnknownGroupException.class)
                .hasMessageStartingWith(
                        "No shard of map 'data' with 5 shards was found. Check the name and the number");
    }

    @Test
    void anUnavailableShardAffectsOnlyItsOwnKeys() {
        host.member(GROUPS.get(0)).orElseThrow().close();
        host.delete(GROUPS.get(1));
        ShardedMap map = ShardedMap.of(client, "data", SHARDS);
        String stopped = keysOf(0).findFirst().orElseThrow();

        CompletableFuture<Long> waiting = map.putAsync(stopped, VALUE);
        putAll(map, keysOf(2).limit(3).toList());
        assertThatThrownBy(() -> map.get(keysOf(1).findFirst().orElseThrow()))
                .isInstanceOf(UnknownGroupException.class);
        assertThatThrownBy(map.sizeAsync(Consistency.LOCAL)::join).hasCauseInstanceOf(UnknownGroupException.class);
        assertThat(waiting).isNotDone();

        host.resume(GROUPS.get(0));
        assertThat(waiting.join()).isEqualTo(map.get(stopped).orElseThrow().version());
    }

    private static List<String> nextKeys(ShardedSubscription changes, int events) {
        return Stream.generate(
                        () -> changes.next(HOUR).orElseThrow().changes().get(0).key())
                .limit(events)
                .toList();
    }

    @Test
    void aWatchAndItsContinuationsReturnEachChangeOnceAndInTheOrderOfItsShard() {
        ShardedMap map = ShardedMap.of(client, "data", SHARDS);
        map.put("key/before", VALUE);
        ShardedSubscription changes = map.watchPrefix("key/");
        map.put("other", VALUE);
        IntStream.range(0, SHARDS)
                .forEach(shard -> putAll(map, keysOf(shard).limit(10).toList()));

        List<String> seen = new ArrayList<>();
        for (int part = 0; part < 8; part++) {
            seen.addAll(nextKeys(changes, 5));
            changes.close();
            changes = map.watchPrefix("key/", changes.versions());
        }

        for (int shard = 0; shard < SHARDS; shard++) {
            String group = GROUPS.get(shard);
            assertThat(seen)
                    .filteredOn(key -> ShardedMap.groupOf("data", SHARDS, key).equals(group))
                    .isEqualTo(keysOf(shard).limit(10).toList());
        }
        assertThat(changes.next(Duration.ZERO)).isEmpty();
        map.put("key/last", VALUE);
        assertThat(nextKeys(changes, 1)).containsExactly("key/last");
    }

    @Test
    void anUnavailableShardDelaysOnlyItsOwnChanges() {
        ShardedMap map = ShardedMap.of(client, "data", SHARDS);
        ShardedSubscription changes = map.watchPrefix("");
        List<String> delayed = keysOf(0).limit(2).toList();
        List<String> others = keysOf(1).limit(2).toList();
        putAll(map, delayed);
        host.member(GROUPS.get(0)).orElseThrow().close();
        putAll(map, others);

        assertThat(nextKeys(changes, 2)).isEqualTo(others);
        host.resume(GROUPS.get(0));
        assertThat(nextKeys(changes, 2)).isEqualTo(delayed);
    }

    @Test
    void aWatchReportsFailuresAndMistakes() {
        ShardedMap map = ShardedMap.of(client, "data", SHARDS);
        ShardedSubscription changes = map.watchPrefix("");

        assertThatThrownBy(() -> map.watchPrefix("", List.of(0L)))
                .hasMessage("A watch of this map needs one version for each of its 4 shards, but was given 1.");
        assertThatThrownBy(() -> changes.next(HOUR.negated())).isInstanceOf(IllegalArgumentException.class);
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> changes.next(HOUR)).isInstanceOf(InterruptedOperationException.class);
        assertThat(Thread.interrupted()).isTrue();
        host.delete(GROUPS.get(1));
        assertThatThrownBy(() -> changes.next(HOUR)).isInstanceOf(UnknownGroupException.class);
        changes.close();
        assertThatThrownBy(() -> changes.next(HOUR)).isInstanceOf(ClosedException.class);
    }

    @Test
    void closingAWatchEndsTheCallThatWaits() {
        ShardedSubscription changes = ShardedMap.of(client, "data", SHARDS).watchPrefix("");
        CompletableFuture<?> one =
                CompletableFuture.runAsync(() -> changes.next(HOUR), task -> new Thread(task).start());
        CompletableFuture<?> other =
                CompletableFuture.runAsync(() -> changes.next(HOUR), task -> new Thread(task).start());

        assertThatThrownBy(CompletableFuture.anyOf(one, other)::join).hasCauseInstanceOf(IllegalStateException.class);
        CompletableFuture<?> waiting = one.isDone() ? other : one;
        changes.close();
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(ClosedException.class);
    }

    @Test
    void openingTimesOutIfNoShardRuns() {
        GROUPS.forEach(group -> host.member(group).orElseThrow().close());

        assertThatThrownBy(() -> ShardedMap.of(client, "data", SHARDS, Duration.ofMillis(100)))
                .isInstanceOf(NoLeaderException.class);
    }
}
