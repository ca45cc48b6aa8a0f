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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Watches and listings of a map that may keep only 64 KiB of changes. A reader must get the exact result, or {@link
 * CompactedException} if changes that it needs were evicted. Each command takes the next version, from 1.
 */
@Tag("extended")
final class MapHistoryTest {
    /** A page size that no listing here reaches. */
    private static final int ALL_KEYS = 999;

    /** So many ranges that even their empty logs exceed the budget. */
    private static final int TOO_MANY_RANGES = 300;

    private final HistoryBudget budget = new HistoryBudget(64 << 10);
    private final DirectMap direct = new DirectMap(budget);
    private final ReplicatedMap map = direct.map;

    /** Changes keys under {@code cache/} by several times the budget, which evicts the older changes of all keys. */
    private static void churn(ReplicatedMap target) {
        for (int i = 0; i < 200; i++) {
            target.put("cache/" + i, new byte[1000]);
            target.remove("cache/" + i);
        }
    }

    /** Returns the changes that a watch has ready, each as its version and key: {@code "3 user/b"}. */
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

        assertThat(map.list("user/", ALL_KEYS, first.cursor().orElseThrow()).entries())
                .containsOnlyKeys("user/b");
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

        passUntil(readAtSecond + 299); // one second short of five minutes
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
        IntStream.range(0, TOO_MANY_RANGES)
                .forEach(i -> direct.read(changesQuery(new KeyRange(KeyRange.Kind.KEY_WATCH, "other " + i), 0)));

        long version = direct.put("a", "x");

        assertThat(next.getNow(null).version()).isEqualTo(version);
    }

    @Test
    void currentWatchesGetChangesLargerThanAnEqualShareOfTheBudget() {
        int keys = 40;
        int valueBytes = 4_000; // an equal share is about 1,600 bytes
        List<MapSubscription<MapValue>> watches =
                IntStream.range(0, keys).mapToObj(i -> map.watch("key " + i, 0)).toList();
        watches.forEach(MapHistoryTest::drain);

        for (int i = 0; i < 10 * keys; i++) {
            String key = "key " + i % keys;
            long version = map.put(key, new byte[valueBytes]);

            assertThat(drain(watches.get(i % keys))).containsExactly(version + " " + key);
        }
    }

    @Test
    void watchKeepsItsNextChangeThroughListingsOfManyOtherPrefixes() {
        MapSubscription<MapValue> watch = map.watch("a", 0);
        drain(watch);
        long first = direct.put("a", "x");
        long second = map.put("a", new byte[1_000]);

        IntStream.range(0, TOO_MANY_RANGES).forEach(i -> map.list("other " + i, 1));

        assertThat(drain(watch)).containsExactly(first + " a", second + " a");
    }

    @Test
    void readerFromAnyVersionGetsTheExactResultOrFails() {
        SplittableRandom random = new SplittableRandom(1);
        Model model = new Model();
        int steps = 3_000;
        int exactReads = 0;
        int failedReads = 0;
        direct.submit(new MapCommand.PersistHistory());

        for (int step = 0; step < steps; step++) {
            writeRandomKey(random, model);
            boolean restarts = random.nextInt(100) == 0;
            if (restarts) {
                direct.restore(direct.snapshot());
            }
            List<KeyRange.Kind> kinds = List.of(KeyRange.Kind.values());
            KeyRange.Kind kind = kinds.get(random.nextInt(kinds.size()));
            KeyRange range = new KeyRange(kind, keyOf(random.nextInt(80)));
            int versionsBehind = random.nextInt(150);
            long version = Math.max(0, direct.index - versionsBehind);
            try {
                assertReadMatches(model, range, version);
                exactReads++;
            } catch (CompactedException e) {
                failedReads++;
            }
        }

        assertThat(exactReads).isGreaterThan(steps / 10);
        assertThat(failedReads).isGreaterThan(steps / 10);
    }

    /** Writes a number in base 4, so that many keys are prefixes of others. */
    private static String keyOf(int number) {
        return Integer.toString(number, 4);
    }

    private void writeRandomKey(SplittableRandom random, Model model) {
        int bound = 1 + random.nextInt(200); // a random bound makes low keys busy, and leaves high keys quiet
        String key = keyOf(random.nextInt(bound));
        boolean isRemoval = random.nextBoolean();
        boolean hasChanged = true;
        if (isRemoval) {
            hasChanged = map.remove(key);
        } else {
            map.put(key, new byte[random.nextInt(500)]);
        }
        if (hasChanged) {
            model.add(direct.index, key, map.get(key));
        }
    }

    private void assertReadMatches(Model model, KeyRange range, long version) {
        if (range.kind() == KeyRange.Kind.LISTING) {
            MapCommand.Page query = new MapCommand.Page(range.key(), range.key(), ALL_KEYS, version);
            assertThat(map.reader().page(query).entries()).isEqualTo(model.entriesAt(range, version));
        } else {
            MapBatch batch = direct.read(changesQuery(range, version)).batch();
            List<Long> versions =
                    batch.items().stream().map(MapBatch.Item::version).toList();
            assertThat(versions).isEqualTo(model.versionsAfter(range, version));
        }
    }

    private static MapCommand changesQuery(KeyRange range, long after) {
        boolean isPrefix = range.kind() == KeyRange.Kind.PREFIX_WATCH;
        return new MapCommand.Changes(range.key(), isPrefix, after, /* skip= */ 0, /* isWaiting= */ false);
    }

    /** The complete history of a map: for each version, the key that changed and the resulting state. */
    private static final class Model {
        private final NavigableMap<Long, String> changedKeys = new TreeMap<>();
        private final NavigableMap<Long, Map<String, MapValue>> states = new TreeMap<>(Map.of(0L, Map.of()));

        void add(long version, String key, Optional<MapValue> value) {
            changedKeys.put(version, key);
            Map<String, MapValue> state = new TreeMap<>(states.lastEntry().getValue());
            if (value.isPresent()) {
                state.put(key, value.get());
            } else {
                state.remove(key);
            }
            states.put(version, state);
        }

        Map<String, MapValue> entriesAt(KeyRange range, long version) {
            Map<String, MapValue> entries =
                    new TreeMap<>(states.floorEntry(version).getValue());
            entries.keySet().removeIf(key -> !range.contains(key));
            return entries;
        }

        List<Long> versionsAfter(KeyRange range, long after) {
            return changedKeys.tailMap(after + 1).keySet().stream()
                    .filter(version -> range.contains(changedKeys.get(version)))
                    .toList();
        }
    }

    @Test
    void slowLocalWatchGetsOneReplacementInsteadOfABacklog() {
        List<String> calls = new ArrayList<>();
        List<Runnable> tasks = new ArrayList<>();
        long budgetBytes = 1_000; // too small for four queued calls, of about 320 bytes each
        AtomicLong freeBytes = new AtomicLong(budgetBytes);
        MapWatch recorder = new MapWatch() {
            @Override
            public void changed(String key, Optional<MapValue> value) {
                calls.add(key);
            }

            @Override
            public void replaced() {
                calls.add("replaced");
            }
        };
        MapWatch watch = new WatchOnExecutor("m", recorder, tasks::add, freeBytes);

        List.of("a", "b", "c", "d").forEach(key -> watch.changed(key, Optional.empty()));
        tasks.forEach(Runnable::run);
        watch.changed("e", Optional.empty());
        tasks.get(tasks.size() - 1).run();

        assertThat(calls).containsExactly("a", "b", "replaced", "e");
        assertThat(freeBytes).hasValue(budgetBytes);
    }
}
