package dev.pando.service.values;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A fingerprint ignores the order of sets and maps, and nothing else. */
final class FingerprintTest {
    sealed interface Item {}

    record Tea(int count) implements Item {}

    record Rum(int count) implements Item {}

    record Words(Collection<String> all) {}

    record Items(Collection<Item> all) {}

    record Counts(Map<String, Integer> all) {}

    @SuppressWarnings("ArrayRecordComponent")
    record Scalars(UUID id, byte[] bytes, double ratio) {}

    private static long of(Object command) {
        return new RequestJson(command.getClass(), JsonType.newMapper()).fingerprint(command);
    }

    private static <T> Set<T> ordered(T first, T second) {
        return new LinkedHashSet<>(List.of(first, second));
    }

    @Test
    void orderOfSetsAndMapsIsIgnored() {
        TreeMap<String, Integer> counts = new TreeMap<>(Map.of("a", 1, "b", 2));
        assertThat(of(new Counts(counts))).isEqualTo(of(new Counts(counts.descendingMap())));
        assertThat(of(new Words(ordered("a", "b")))).isEqualTo(of(new Words(ordered("b", "a"))));
        assertThat(of(new Items(ordered(new Tea(1), new Rum(2)))))
                .isEqualTo(of(new Items(ordered(new Rum(2), new Tea(1)))));
    }

    @Test
    void otherDifferencesCount() {
        List<Object> commands = List.of(
                new Words(List.of("a", "b")),
                new Words(List.of("b", "a")),
                new Words(List.of("ab")),
                new Items(ordered(new Tea(1), new Rum(2))),
                new Items(ordered(new Tea(2), new Rum(1))),
                new Counts(Map.of("a", 1, "b", 2)),
                new Counts(Map.of("a", 2, "b", 1)),
                new Scalars(new UUID(0, 0), new byte[1], 0),
                new Scalars(new UUID(0, 1), new byte[1], 0),
                new Scalars(new UUID(0, 0), new byte[2], 0),
                new Scalars(new UUID(0, 0), new byte[1], 0.5));
        assertThat(commands).map(FingerprintTest::of).doesNotHaveDuplicates();
    }
}
