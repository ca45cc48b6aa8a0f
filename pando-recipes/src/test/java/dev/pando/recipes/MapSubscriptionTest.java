package dev.pando.recipes;

import static dev.pando.recipes.DirectMap.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ClosedException;
import dev.pando.ClusterReplacedException;
import dev.pando.Codec;
import dev.pando.CompactedException;
import dev.pando.InterruptedOperationException;
import dev.pando.OverloadedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class MapSubscriptionTest {
    private final DirectMap direct = new DirectMap();
    private final ReplicatedMap map = direct.map;

    private static List<String> drain(MapSubscription<?> watch) {
        List<String> events = new ArrayList<>();
        while (true) {
            Optional<? extends MapEvent<?>> event = watch.next(Duration.ZERO);
            if (event.isEmpty()) {
                return events;
            }
            events.add(event.get().version() + " " + event.get().changes());
        }
    }

    private void overflowTheHistory() {
        for (int i = 0; i < 10; i++) {
            map.put("large", new byte[1 << 20]);
        }
    }

    @Test
    void returnsPutsRemovalsExpiriesAndWholeTransactionsAfterAVersion() {
        long start = direct.put("a/0", "before");
        map.put("a/1", bytes("x"), Duration.ofMillis(10));
        direct.put("b", "other");
        map.transaction()
                .put("a/10", bytes("y"))
                .put("b", bytes("y"))
                .remove("a/0")
                .commit();
        map.putIfAbsent("a/1", bytes("not done"));
        direct.advanceTo(10);

        assertThat(drain(map.watchPrefix("a/", start)))
                .containsExactly("2 [a/1 set]", "4 [a/10 set, a/0 removed]", "6 [a/1 expired]");
        assertThat(drain(map.watch("a/1", 0))).containsExactly("2 [a/1 set]", "6 [a/1 expired]");
    }

    @Test
    void failureBetweenTwoPollsIsThrownOnceByTheNextPoll() {
        MapSubscription<MapValue> watch = map.watch("a", 0);
        assertThat(drain(watch)).isEmpty();
        direct.failure = new ClusterReplacedException("The cluster was replaced.");
        direct.wake();
        direct.failure = null;
        direct.put("a", "x");

        assertThatExceptionOfType(ClusterReplacedException.class).isThrownBy(() -> watch.next(Duration.ZERO));
        assertThat(drain(watch)).containsExactly("2 [a set]");
    }

    @Test
    void onlyTheFirstWatchOfAMapWritesToTheLog() {
        assertThat(drain(map.watchPrefix("", 0))).isEmpty();
        assertThat(direct.index).isEqualTo(1);
        CompletableFuture<MapEvent<MapValue>> next = map.watch("a", 0).nextAsync();
        assertThat(next).isNotDone();

        assertThat(direct.put("a", "x")).isEqualTo(2);

        assertThat(next)
                .isCompletedWithValue(new MapEvent<>(2, List.of(new MapEvent.Change<>("a", map.get("a"), false))));
    }

    @Test
    void aVersionThatExceedsOneResponseIsOneEvent() {
        MapSubscription<MapValue> watch = map.watchPrefix("a", direct.put("a", "x"));
        MapTransaction<byte[]> transaction = map.transaction();
        for (int i = 0; i < 3; i++) {
            transaction = transaction.put("a" + i, new byte[600 << 10]).put("b" + i, new byte[1]);
        }
        transaction.commit();
        map.remove("a");

        assertThat(drain(watch)).containsExactly("2 [a0 set, a1 set, a2 set]", "3 [a removed]");
    }

    @Test
    void aWatchThatFallsBehindFailsUnlessItsKeyIsUnchanged() {
        long version = direct.put("a", "x");
        direct.put("b", "x");
        overflowTheHistory();

        for (MapSubscription<MapValue> watch : List.of(map.watchPrefix("b", version), map.watch("b", version))) {
            assertThatExceptionOfType(CompactedException.class)
                    .isThrownBy(() -> drain(watch))
                    .withMessageStartingWith("The watch needs the changes after version 1, but");
        }
        MapSubscription<MapValue> unchanged = map.watch("a", version);
        assertThat(drain(unchanged)).isEmpty();
        assertThat(List.of(direct.put("a", "y") + " [a set]")).isEqualTo(drain(unchanged));
    }

    @Test
    void aQuietWatchKeepsUpWithOtherKeysAndSurvivesSnapshots() {
        direct.put("b", "x");
        MapSubscription<MapValue> watch = map.watchPrefix("a", 0);
        CompletableFuture<MapEvent<MapValue>> next = watch.nextAsync();
        direct.restore(direct.snapshot());
        overflowTheHistory();
        direct.put("b", "y");
        direct.restore(direct.snapshot());

        long version = direct.put("a", "x");

        assertThat(next.getNow(null).version()).isEqualTo(version);
    }

    @Test
    void aSnapshotCarriesTheLatestChangesOnly() {
        drain(map.watch("a", 0));
        overflowTheHistory();
        long version = direct.index;
        direct.put("a", "x");
        map.remove("a");

        direct.restore(direct.snapshot());

        assertThat(drain(map.watchPrefix("", version))).containsExactly("12 [a set]", "13 [a removed]");
        assertThatExceptionOfType(CompactedException.class).isThrownBy(() -> drain(map.watchPrefix("", version - 1)));
    }

    @Test
    void aSnapshotWithoutHistoryEndsEarlierWatches() {
        long version = direct.put("a", "x");
        map.remove("a");

        direct.restore(direct.snapshot());

        assertThatExceptionOfType(CompactedException.class).isThrownBy(() -> drain(map.watch("a", version)));
    }

    @Test
    void timeoutsInterruptsAndFailuresLoseNoEvent() {
        MapSubscription<MapValue> watch = map.watch("a", 0);
        watch.nextAsync().complete(null);
        Thread.currentThread().interrupt();
        assertThatExceptionOfType(InterruptedOperationException.class).isThrownBy(() -> watch.next(Duration.ofDays(1)));
        assertThat(Thread.interrupted()).isTrue();
        CompletableFuture<?> failing = watch.nextAsync();
        assertThatIllegalStateException().isThrownBy(watch::nextAsync);
        direct.failure = new OverloadedException("Busy.");
        direct.put("a", "x");
        direct.put("a", "y");
        assertThatThrownBy(() -> failing.getNow(null)).hasCause(direct.failure);
        direct.failure = null;

        assertThat(watch.next(Duration.ZERO).orElseThrow().version()).isEqualTo(2);
        assertThat(watch.version()).isEqualTo(2);
        assertThat(drain(watch)).containsExactly("3 [a set]");
    }

    @Test
    void closingEndsTheWait() {
        MapSubscription<MapValue> watch = map.watch("a", 0);
        CompletableFuture<?> next = watch.nextAsync();
        assertThat(direct.wake()).isEqualTo(1);

        watch.close();

        assertThat(direct.wake()).isZero();
        assertThatThrownBy(() -> next.getNow(null)).hasCauseInstanceOf(ClosedException.class);
        assertThatExceptionOfType(ClosedException.class)
                .isThrownBy(() -> drain(watch))
                .withMessage("The watch of key 'a' is closed.");
    }

    @Test
    void aTypedWatchStopsAtAValueThatItCannotDecode() {
        TypedMap<Long> numbers = map.typed(Codec.longs());
        numbers.put("a", 7L);
        direct.put("a", "no number");
        numbers.put("a", 8L);
        MapSubscription<TypedMap.Value<Long>> watch = numbers.watch("a", 0);

        assertThat(watch.next(Duration.ZERO)
                        .orElseThrow()
                        .changes()
                        .get(0)
                        .value()
                        .map(TypedMap.Value::value))
                .contains(7L);
        assertThatIllegalArgumentException().isThrownBy(() -> drain(watch));
        assertThatIllegalArgumentException().isThrownBy(() -> drain(watch));
        assertThat(drain(numbers.watch("a", watch.version() + 1))).containsExactly("3 [a set]");
    }
}
