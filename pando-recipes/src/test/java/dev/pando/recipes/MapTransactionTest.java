package dev.pando.recipes;

import static dev.pando.recipes.DirectMap.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.Codec;
import dev.pando.Consistency;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions, and the typed view and durations with which they are written. */
@Tag("extended")
final class MapTransactionTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final DirectMap direct = new DirectMap();
    private final TypedMap<String> map = direct.map.typed(Codec.strings());

    private static TypedMap.Value<String> value(String text, long version) {
        return new TypedMap.Value<>(text, version, OptionalLong.empty());
    }

    @Test
    void appliesAllChangesAtOneVersionIfAllConditionsHold() {
        map.put("a", "1");
        map.put("b", "2");

        MapTransaction.Result result = map.transaction()
                .put("a", "3")
                .remove("b")
                .remove("absent")
                .put("c", "4", SECOND)
                .ifVersion("a", 1)
                .ifValue("b", "2")
                .ifPresent("b")
                .ifAbsent("c")
                .commit();

        assertThat(result).isEqualTo(new MapTransaction.Result(true, 3, Optional.empty()));
        assertThat(map.list("", 10).entries())
                .isEqualTo(Map.of("a", value("3", 3), "c", new TypedMap.Value<>("4", 3, OptionalLong.of(1_000))));
    }

    @Test
    void changesNothingIfAnyConditionFails() {
        map.put("a", "1");
        map.put("b", "2");
        map.put("expired", "3", SECOND);
        direct.timeMs = 1_000;
        Supplier<MapTransaction<String>> base =
                () -> map.transaction().ifPresent("a").remove("a").put("c", "3");

        assertThat(List.of(
                        base.get().ifVersion("b", 1),
                        base.get().ifAbsent("b"),
                        base.get().ifValue("b", "22"),
                        base.get().ifValue("c", ""),
                        base.get().ifPresent("expired").ifAbsent("a")))
                .map(transaction -> transaction.commitAsync().join())
                .isEqualTo(List.of("b", "b", "b", "c", "expired").stream()
                        .map(key -> new MapTransaction.Result(false, 0, Optional.of(key)))
                        .toList());
        assertThat(map.list("", 10).entries()).isEqualTo(Map.of("a", value("1", 1), "b", value("2", 2)));
    }

    @Test
    void valuesAreCopiedWhenTheyAreAdded() {
        byte[] value = bytes("1");
        MapTransaction<byte[]> transaction = direct.map.transaction().put("a", value);
        value[0] = '2';

        transaction.commit();

        assertThat(map.get("a")).contains(value("1", 1));
    }

    @Test
    void limitsAreCheckedBeforeAnythingIsSent() {
        MapTransaction<String> growing = map.transaction();
        for (int i = 0; i < 1_000; i++) {
            growing = growing.ifAbsent("key " + i).put("key " + i, "x");
        }
        MapTransaction<String> full = growing;

        assertThatIllegalArgumentException().isThrownBy(() -> full.remove("a")).withMessageContaining("1000 changes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> full.ifAbsent("a"))
                .withMessageContaining("1000 conditions");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> map.transaction().put("a", "1").remove("a"))
                .withMessageContaining("already changes the key 'a'");
        assertThatIllegalArgumentException().isThrownBy(() -> map.transaction().ifVersion("a", -1));
        assertThat(full.commit().version()).isEqualTo(1);
        assertThat(direct.map.size()).isEqualTo(1_000);
    }

    @Test
    void aTypedViewEncodesAndDecodesValues() {
        assertThat(map.putIfAbsent("a", "1")).isEqualTo(new MapUpdate(true, 1));
        assertThat(map.putIfAbsentAsync("a", "2").join()).isEqualTo(new MapUpdate(false, 1));
        assertThat(map.compareAndSet("a", 1, "é")).isEqualTo(new MapUpdate(true, 3));
        assertThat(map.getAsync("a", Consistency.LOCAL).join()).contains(value("é", 3));
        assertThat(direct.map.get("a").orElseThrow().bytes()).isEqualTo(bytes("é"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> direct.map.typed(Codec.longs()).get("a"));
        assertThat(map.remove("a", 1)).isEqualTo(new MapUpdate(false, 3));
        assertThat(map.remove("a")).isTrue();
        assertThat(map.get("a")).isEmpty();
    }

    @Test
    void aTransactionCollectsCallsWhoseResultsAreIgnored() {
        MapTransaction<String> transaction = map.transaction();
        for (String key : List.of("a", "b")) {
            transaction.put(key, "x");
        }
        assertThat(transaction.commit().done()).isTrue();
        assertThat(map.list("", 10).entries()).containsOnlyKeys("a", "b");

        transaction.ifAbsent("a");
        assertThat(transaction.commit().failedKey()).contains("a");
    }

    @Test
    void anUndecodableValueIsNamedAndAWatchCanContinueAfterIt() {
        TypedMap<Long> numbers = direct.map.typed(Codec.longs());
        long before = numbers.put("a", 1L);
        long bad = map.put("b", "bad");
        numbers.put("c", 3L);

        String problem = "Cannot decode the value of key 'b' at version " + bad;
        assertThatIllegalArgumentException()
                .isThrownBy(() -> numbers.list("", 10))
                .withMessageStartingWith(problem);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> numbers.watchPrefix("", before).next(Duration.ofMinutes(1)))
                .withMessageStartingWith(problem)
                .withMessageEndingWith("To skip this event, watch from version " + bad + ".");
        assertThat(numbers.watchPrefix("", bad)
                        .next(Duration.ofMinutes(1))
                        .orElseThrow()
                        .changes())
                .extracting(MapEvent.Change::key)
                .containsExactly("c");
    }

    @Test
    void everyWriteTakesADuration() {
        map.put("a", "x", SECOND);
        map.putAsync("b", "x", SECOND).join();
        map.putIfAbsent("c", "x", SECOND);
        map.putIfAbsentAsync("d", "x", SECOND).join();
        map.compareAndSet("e", 0, "x", SECOND);
        map.compareAndSetAsync("f", 0, "x", SECOND).join();

        assertThat(map.list("", 10).entries().values())
                .hasSize(6)
                .allSatisfy(value -> assertThat(value.expiryMs()).hasValue(1_000));
        long version = map.put("g", "x", ChronoUnit.FOREVER.getDuration());
        assertThat(map.get("g")).contains(value("x", version));
        assertThatIllegalArgumentException().isThrownBy(() -> map.put("a", "x", Duration.ZERO));
        assertThatIllegalArgumentException().isThrownBy(() -> MapWrite.put("a", new byte[1], Duration.ofMillis(-1)));
    }
}
