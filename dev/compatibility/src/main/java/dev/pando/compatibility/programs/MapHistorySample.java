package dev.pando.compatibility.programs;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.MapEvent;
import dev.pando.recipes.MapSubscription;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Transactions on a map that has been watched, so that its snapshots include the history of changes. */
final class MapHistorySample implements RecipeSample {
    private static final String NAME = "watched";
    /** The key that is written before all transactions. The reader watches from this key's version. */
    private static final String FIRST_KEY = "first";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<String> changes = new ArrayList<>();

    @Override
    public RaftOptions register(RaftOptions options) {
        return ReplicatedMap.register(options, NAME);
    }

    @Override
    public void write(Member member, int round) {
        ReplicatedMap map = ReplicatedMap.of(member, NAME);
        if (round == 0) {
            persistHistory(map);
            map.put(FIRST_KEY, new byte[0]);
        }
        String key = "key-" + round;
        byte[] value = StoredData.payload(round);
        long version = map.transaction().ifAbsent(key).put(key, value).commit().version();
        changes.add(line(version, key, value));
    }

    /** Watches the map briefly, because snapshots include only the changes after a map's first watch. */
    private static void persistHistory(ReplicatedMap map) {
        long version = map.put(FIRST_KEY, new byte[0]);
        try (MapSubscription<MapValue> watch = map.watch(FIRST_KEY, version)) {
            for (int i = 0; i < 2; i++) { // the watch has asked for persistence before it fetches a second time
                map.put(FIRST_KEY, new byte[0]);
                var unused = watch.next(TIMEOUT).orElseThrow();
            }
        }
    }

    @Override
    public List<String> acknowledged() {
        return changes;
    }

    @Override
    public List<String> read(Member member) {
        ReplicatedMap map = ReplicatedMap.of(member, NAME);
        List<String> lines = new ArrayList<>();
        long startVersion = map.get(FIRST_KEY).orElseThrow().version();
        try (MapSubscription<MapValue> watch = map.watchPrefix("", startVersion)) {
            long transactions = map.size() - 1; // each added one key beside FIRST_KEY
            for (long i = 0; i < transactions; i++) {
                MapEvent<MapValue> event = watch.next(TIMEOUT).orElseThrow();
                for (MapEvent.Change<MapValue> change : event.changes()) {
                    byte[] value = change.value().orElseThrow().bytes();
                    lines.add(line(event.version(), change.key(), value));
                }
            }
        }
        return lines;
    }

    private static String line(long version, String key, byte[] value) {
        return "change " + version + " of " + key + ": " + StoredData.digest(value);
    }
}
