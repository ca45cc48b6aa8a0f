package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.CompactedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class MapListingTest {
    private final DirectMap direct = new DirectMap();
    private final ReplicatedMap map = direct.map;

    private MapPage<MapValue> after(MapPage<MapValue> page, String prefix, int limit) {
        return map.list(prefix, limit, page.cursor().orElseThrow());
    }

    @Test
    void listsTheKeysOfAPrefixInOrder() {
        assertThat(map.list("", 1)).isEqualTo(new MapPage<>(new TreeMap<>(), 0, Optional.empty()));
        List.of("b/é", "a", "b/", "b0", "b/\0", "", "b/1", "b").forEach(key -> direct.put(key, key));

        MapPage<MapValue> first = map.list("b/", 1);
        MapPage<MapValue> second = after(first, "b/", 3);

        assertThat(first.entries()).isEqualTo(Map.of("b/", map.get("b/").orElseThrow()));
        assertThat(first).hasToString("MapPage[1 keys, version 8, more follow]");
        assertThat(second.entries().keySet()).containsExactly("b/\0", "b/1", "b/é");
        assertThat(second.cursor()).isEmpty();
        assertThat(map.listAsync("", 100).join().entries().keySet())
                .containsExactly("", "a", "b", "b/", "b/\0", "b/1", "b/é", "b0");
    }

    @Test
    void allPagesShowTheFirstPagesVersionWhileKeysChangeAndExpire() {
        Random random = new Random(1);
        for (int listing = 0; listing < 50; listing++) {
            change(random, 100);
            TreeMap<String, MapValue> expected = new TreeMap<>();
            for (int i = 0; i < 300; i++) {
                String key = "b/" + i;
                map.get(key).ifPresent(value -> expected.put(key, value));
            }
            long version = direct.index;
            int limit = 1 + random.nextInt(30);
            MapPage<MapValue> page = map.list("b/", limit);
            List<Map.Entry<String, MapValue>> listed =
                    new ArrayList<>(page.entries().entrySet());
            while (page.cursor().isPresent()) {
                assertThat(page.entries()).hasSize(limit);
                change(random, 30);
                page = after(page, "b/", limit);
                assertThat(page.version()).isEqualTo(version);
                listed.addAll(page.entries().entrySet());
            }
            assertThat(listed).isEqualTo(List.copyOf(expected.entrySet()));
        }
    }

    private void change(Random random, int count) {
        for (int i = 0; i < count; i++) {
            String key = "abc".charAt(random.nextInt(3)) + "/" + random.nextInt(300);
            direct.timeMs++;
            switch (random.nextInt(3)) {
                case 0 -> map.remove(key);
                case 1 -> map.put(key, new byte[1], Duration.ofMillis(1 + random.nextInt(500)));
                default -> direct.put(key, "value " + i);
            }
        }
    }

    @Test
    void aPageStaysWithinOneMebibyteUnlessOneValueIsLarger() {
        map.put("a", new byte[400 << 10]);
        map.put("b", new byte[400 << 10]);
        map.put("c", new byte[2 << 20]);
        map.put("d", new byte[1]);

        MapPage<MapValue> first = map.list("", 100);
        MapPage<MapValue> second = after(first, "", 100);

        assertThat(first.entries().keySet()).containsExactly("a", "b");
        assertThat(second.entries().keySet()).containsExactly("c");
        assertThat(after(second, "", 100).entries().keySet()).containsExactly("d");
    }

    @Test
    void aListingThatFallsBehindTheHistoryFails() {
        direct.put("a", "1");
        direct.put("b", "2");
        MapPage<MapValue> first = map.list("", 1);
        for (int i = 0; i < 16; i++) {
            map.put("large " + i, new byte[1 << 20]);
        }
        assertThat(after(first, "", 5).entries().keySet()).containsExactly("b");

        direct.put("c", "3");

        assertThatExceptionOfType(CompactedException.class)
                .isThrownBy(() -> after(first, "", 5))
                .withMessage("The listing shows version 2, but this member's history of the map starts after version 3."
                        + " Start the listing again.");
    }

    /** Such a snapshot does not show that "b" was removed after the first page. */
    @Test
    void aSnapshotWithoutHistoryEndsEarlierListingsAndAllowsNewOnes() {
        direct.put("a", "1");
        direct.put("b", "2");
        MapPage<MapValue> first = map.list("", 1);
        map.remove("b");
        byte[] snapshot = direct.snapshot();

        direct.restore(snapshot);
        assertThatExceptionOfType(CompactedException.class).isThrownBy(() -> after(first, "", 5));
        direct.restore(snapshot);
        MapPage<MapValue> again = map.listAsync("", 5).join();

        assertThat(again.entries().keySet()).containsExactly("a");
        assertThat(again.version()).isEqualTo(5);
        assertThat(direct.snapshot()).isEqualTo(snapshot);
    }

    @Test
    void badLimitsAndCursorsAreRejected() {
        direct.put("a", "1");
        for (int limit : new int[] {0, -1, 10_001}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> map.list("", limit))
                    .withMessageContaining("1 to 10000");
        }
        for (String cursor : List.of("", ".", "1", "x.YQ", "-1.YQ", "1.?", "1._w", "1.Yg")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> map.listAsync("a", 1, cursor))
                    .withMessageContaining("is not from a listing of the prefix 'a'");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> map.list("a", 1, "2.YQ"))
                .withMessageContaining("for version 2, but the map is at version 1");
    }
}
