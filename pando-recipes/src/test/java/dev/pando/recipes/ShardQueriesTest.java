package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A page of a sharded map is merged from one page of each shard. A shard's page may end early because of its size. The
 * merged page must then end there too, or the next page would skip that shard's remaining keys.
 */
@Tag("extended")
final class ShardQueriesTest {
    private final Sharding sharding = new Sharding("m", /* shards= */ 3);
    private final List<DirectMap> shards =
            Stream.generate(DirectMap::new).limit(sharding.shards()).toList();

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 100})
    void listingSkipsNoKeyWhenSeveralShardsReachTheSizeLimit(int limit) {
        // All numbers have two digits, so the keys are in sorted order.
        List<String> keys = IntStream.range(10, 40).mapToObj(i -> "key/" + i).toList();
        byte[] value = new byte[MapQueries.MAX_BATCH_BYTES / 5]; // a shard's keys need several pages
        keys.forEach(key -> shards.get(sharding.shardOf(key)).map.put(key, value));

        MapPage<MapValue> page = read(MapCursor.firstPage("", limit));
        List<String> listed = new ArrayList<>(page.entries().keySet());
        while (page.cursor().isPresent() && listed.size() <= keys.size()) {
            page = read(MapCursor.nextPage("", limit, page.cursor().get()));
            listed.addAll(page.entries().keySet());
        }

        assertThat(listed).isEqualTo(keys);
    }

    private MapPage<MapValue> read(MapCommand.Page query) {
        MapCommand.Page part = ShardQueries.partOf(query, shards.size());
        List<MapPage<MapValue>> shardPages = shards.stream()
                .map(shard -> new MapReader(shard, /* maySubmit= */ true).page(part))
                .toList();
        return ShardQueries.merge(sharding, shardPages, query.limit());
    }
}
