package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CompactedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches and listings of a map whose history has 64 KiB. */
final class MapHistoryTest {
    private final HistoryBudget budget = new HistoryBudget(64 << 10);
    private final DirectMap direct = new DirectMap(budget);
    private final ReplicatedMap map = direct.map;

    private static void churn(ReplicatedMap target) {
        for (int i = 0; i < 200; i++) {
            target.put("cache/" + i, new byte[1000]);
            target.remove("cache/" + i);
        }
    }

    private static List<String> drain(MapSubscription<MapValue> watch) {
        return Stream.generate(() -> watch.next(Duration.ZERO))
                .takeWhile(Optional::isPresent)
                .map(Optional::get)
                .flatMap(event -> event.changes().stream().map(change -> event.version() + " " + change.key()))
                .toList();
    }

    @Test
    void listingAndItsLaterWatchKeepTheirOwnChangesThroughOtherTraffic() {
        direct.put("user/a", "1");
        direct.put("user/b", "2");
        MapPage<MapValue> first = map.list("user/", 1);
        map.remove("user/b");
        churn(map);

        assertThat(map.list("user/", 9, first.cursor().orElseThrow()).entries()).containsOnlyKeys("user/b");
        assertThat(drain(map.watchPrefix("user/", first.version()))).containsExactly("3 user/b");
    }

    @Test
    void memberThatNeverServedAWatchContinuesItAfterOtherTrafficAndARestart() {
        direct.submit(new MapCommand.PersistHistory());
        long version = direct.put("user/a", "1");
        churn(map);
        map.remove("user/a");
        direct.restore(direct.snapshot());

        assertThat(drain(map.watchPrefix("user/", version))).containsExactly(direct.index + " user/a");
        assertThatThrownBy(() -> drain(map.watchPrefix("cache/", version))).isInstanceOf(CompactedException.class);
    }

    @Test
    void busyMapTakesHistoryFromAnIdleOneThatHoldsMoreThanItsShare() {
        DirectMap small = new DirectMap(budget);
        small.put("a", "x");
        map.put("a", new byte[50_000]);

        churn(new DirectMap(budget).map);

        assertThatThrownBy(() -> drain(map.watch("a", 0))).isInstanceOf(CompactedException.class);
        assertThat(drain(small.map.watch("a", 0))).containsExactly("1 a");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 149, 299, 300})
    void rangeKeepsItsHistoryForFiveMinutesAfterItWasRead(int readAtSecond) {
        passUntil(readAtSecond);
        map.list("user/", 1);
        long version = direct.put("user/a", "1");

        passUntil(readAtSecond + 299);
        churn(map);

        assertThat(drain(map.watchPrefix("user/", version - 1))).containsExactly(version + " user/a");
    }

    /** Advances replicated time, with one write per second. */
    private void passUntil(int second) {
        while (direct.timeMs < second * 1_000L) {
            direct.timeMs += 1_000;
            direct.put("clock", "");
        }
    }

    @Test
    void rangeThatIsNotReadForTwoPeriodsKeepsNoHistory() {
        map.list("user/", 1);
        direct.put("user/a", "1");
        for (int period = 1; period <= 2; period++) {
            direct.timeMs = period * RangeLogs.EXPIRY_MS;
            churn(map);
        }

        assertThatThrownBy(() -> drain(map.watchPrefix("user/", 0))).isInstanceOf(CompactedException.class);
    }

    @Test
    void waitingWatchWhoseLogWasDroppedStillGetsItsChange() {
        CompletableFuture<MapEvent<MapValue>> next = map.watch("a", 0).nextAsync();
        IntStream.range(0, 300).forEach(i -> direct.read(new MapCommand.Changes("other " + i, false, 0, 0, false)));

        long version = direct.put("a", "x");

        assertThat(next.getNow(null).version()).isEqualTo(version);
    }

    @Test
    void currentWatchesGetChangesLargerThanAnEqualShareOfTheBudget() {
        List<MapSubscription<MapValue>> watches =
                IntStream.range(0, 40).mapToObj(i -> map.watch("key " + i, 0)).toList();
        watches.forEach(MapHistoryTest::drain);

        for (int i = 0; i < 400; i++) {
            String key = "key " + i % 40;
            long version = map.put(key, new byte[4_000]);

            assertThat(drain(watches.get(i % 40))).containsExactly(version + " " + key);
        }
    }

    @Test
    void watchKeepsItsNextChangeThroughListingsOfManyOtherPrefixes() {
        MapSubscription<MapValue> watch = map.watch("a", 0);
        drain(watch);
        long first = direct.put("a", "x");
        long second = map.put("a", new byte[1_000]);

        IntStream.range(0, 300).forEach(i -> map.list("other " + i, 1));

        assertThat(drain(watch)).containsExactly(first + " a", second + " a");
    }

    @Test
    void readerFromAnyVersionGetsTheExactResultOrFails() {
        SplittableRandom random = new SplittableRandom(1);
        NavigableMap<Long, String> changes = new TreeMap<>();
        NavigableMap<Long, Map<String, MapValue>> states = new TreeMap<>(Map.of(0L, Map.of()));
        int[] outcomes = new int[2];
        direct.submit(new MapCommand.PersistHistory());
        for (int step = 0; step < 3_000; step++) {
            String key = Integer.toString(random.nextInt(1 + random.nextInt(200)), 4);
            if (random.nextBoolean() ? map.remove(key) : map.put(key, new byte[random.nextInt(500)]) > 0) {
                changes.put(direct.index, key);
                Map<String, MapValue> state = new TreeMap<>(states.lastEntry().getValue());
                state.compute(key, (same, old) -> map.get(key).orElse(null));
                states.put(direct.index, state);
            }
            if (random.nextInt(100) == 0) {
                direct.restore(direct.snapshot());
            }
            KeyRange range = new KeyRange(
                    List.of(KeyRange.Kind.values()).get(random.nextInt(3)), Integer.toString(random.nextInt(80), 4));
            long after = Math.max(0, direct.index - random.nextInt(150));
            try {
                if (range.kind() == KeyRange.Kind.LISTING) {
                    Map<String, MapValue> expected =
                            new TreeMap<>(states.floorEntry(after).getValue());
                    expected.keySet().removeIf(each -> !range.contains(each));
                    assertThat(map.reader()
                                    .page(new MapCommand.Page(range.key(), range.key(), 999, after))
                                    .entries())
                            .isEqualTo(expected);
                } else {
                    MapCommand query = new MapCommand.Changes(
                            range.key(), range.kind() == KeyRange.Kind.PREFIX_WATCH, after, 0, false);
                    assertThat(direct.read(query).batch().items().stream()
                                    .map(MapBatch.Item::version)
                                    .toList())
                            .isEqualTo(changes.tailMap(after, false).keySet().stream()
                                    .filter(version -> range.contains(changes.get(version)))
                                    .toList());
                }
                outcomes[0]++;
            } catch (CompactedException e) {
                outcomes[1]++;
            }
        }
        assertThat(Math.min(outcomes[0], outcomes[1])).isGreaterThan(300);
    }

    @Test
    void slowLocalWatchGetsOneReplacementInsteadOfABacklog() {
        List<String> calls = new ArrayList<>();
        List<Runnable> tasks = new ArrayList<>();
        AtomicLong freeBytes = new AtomicLong(1_000);
        MapWatch watch = new WatchOnExecutor(
                "m",
                new MapWatch() {
                    @Override
                    public void changed(String key, Optional<MapValue> value) {
                        calls.add(key);
                    }

                    @Override
                    public void replaced() {
                        calls.add("replaced");
                    }
                },
                tasks::add,
                freeBytes);

        List.of("a", "b", "c", "d").forEach(key -> watch.changed(key, Optional.empty()));
        tasks.forEach(Runnable::run);
        watch.changed("e", Optional.empty());
        tasks.get(tasks.size() - 1).run();

        assertThat(calls).containsExactly("a", "b", "replaced", "e");
        assertThat(freeBytes).hasValue(1_000);
    }
}
