package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A watch that is far behind receives its changes in several responses, because a response has a size limit. That limit
 * may fall between two transactions or within one. Either way, the watch must return each transaction as one event.
 */
final class MapBacklogTest {
    private static final int VALUES_PER_RESPONSE = 4;

    /** One more value would fit in a response only if keys took no space. */
    private static final byte[] VALUE = new byte[MapQueries.MAX_BATCH_BYTES / (VALUES_PER_RESPONSE + 1)];

    private static final int KEYS = 18;

    private final DirectMap direct = new DirectMap();
    private final ReplicatedMap map = direct.map;

    private record Event(long version, List<String> keys) {}

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 9})
    void watchReturnsEachTransactionOnceAndWhole(int keysPerTransaction) {
        List<Event> written = writeBacklog(keysPerTransaction);

        try (MapSubscription<MapValue> watch = map.watchPrefix("watched/", 0)) {
            List<Event> received = Stream.generate(() -> next(watch))
                    .limit(written.size() + 1) // one more, to detect a surplus event
                    .flatMap(Optional::stream)
                    .toList();

            assertThat(received).containsExactlyElementsOf(written);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 9})
    void newWatchContinuesAfterAnyEvent(int keysPerTransaction) {
        long version = 0;
        for (Event expected : writeBacklog(keysPerTransaction)) {
            try (MapSubscription<MapValue> watch = map.watchPrefix("watched/", version)) {
                assertThat(next(watch)).contains(expected);
                version = watch.version();
            }
        }
    }

    @Test
    void laggingMemberKeepsThePositionWithinATransaction() {
        List<String> keys = writeBacklog(KEYS).get(0).keys();

        MapBatch first = changes(direct, 0, 0);
        // The watch fails over to a member that has applied nothing, and then returns.
        MapBatch lagging = changes(new DirectMap(), first.version(), first.more());
        MapBatch second = changes(direct, lagging.version(), lagging.more());

        assertThat(Stream.of(first, lagging, second)
                        .flatMap(batch -> batch.items().stream())
                        .map(MapBatch.Item::key))
                .containsExactlyElementsOf(keys.subList(0, 2 * VALUES_PER_RESPONSE));
    }

    /** Writes watched keys between other keys, and returns the events that a watch must return. */
    private List<Event> writeBacklog(int keysPerTransaction) {
        List<Event> events = new ArrayList<>();
        for (int first = 0; first < KEYS; first += keysPerTransaction) {
            MapTransaction<byte[]> transaction = map.transaction();
            List<String> keys = new ArrayList<>();
            for (int i = first; i < first + keysPerTransaction; i++) {
                transaction.put("other/" + i, new byte[1]).put("watched/" + i, VALUE);
                keys.add("watched/" + i);
            }
            long version = transaction.commit().version();
            events.add(new Event(version, keys));
        }
        return events;
    }

    private static Optional<Event> next(MapSubscription<MapValue> watch) {
        return watch.next(Duration.ZERO)
                .map(event -> new Event(
                        event.version(),
                        event.changes().stream().map(MapEvent.Change::key).toList()));
    }

    /** Reads one response. Its position is a version, and how many changes after that version were already covered. */
    private static MapBatch changes(DirectMap member, long after, long skip) {
        return member.read(
                        new MapCommand.Changes("watched/", /* isPrefix= */ true, after, skip, /* isWaiting= */ false))
                .batch();
    }
}
