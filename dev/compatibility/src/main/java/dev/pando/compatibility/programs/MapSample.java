package dev.pando.compatibility.programs;

import static dev.pando.compatibility.programs.StoredData.digest;
import static dev.pando.compatibility.programs.StoredData.payload;

import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Values with and without a time to live. Each round also replaces and removes keys of the round before. */
final class MapSample implements RecipeSample {
    private static final String NAME = "map";
    private static final int KEYS_PER_ROUND = 30;
    private static final int MAX_KEYS = 200;

    private final Map<Integer, String> values = new TreeMap<>();

    @Override
    public RaftOptions register(RaftOptions options) {
        return ReplicatedMap.register(options, NAME);
    }

    @Override
    public void write(Member member, int round) {
        ReplicatedMap map = ReplicatedMap.of(member, NAME);
        int first = round * KEYS_PER_ROUND;
        for (int number = first; number < first + KEYS_PER_ROUND; number++) {
            String key = key(number);
            byte[] value = payload(number);
            long version = switch (number % 3) {
                case 0 -> map.put(key, value);
                case 1 -> map.putIfAbsent(key, value).version();
                default -> map.put(key, value, HOUR_MS);
            };
            values.put(number, line(number, version, map.get(key).orElseThrow().expiryMs(), value));
        }
        if (round > 0) {
            int replaced = first - 1;
            byte[] value = payload(MAX_KEYS + round);
            long version = map.compareAndSet(key(replaced), version(map, replaced), value)
                    .version();
            values.put(
                    replaced,
                    line(replaced, version, map.get(key(replaced)).orElseThrow().expiryMs(), value));
            map.remove(key(first - 2));
            values.remove(first - 2);
            map.remove(key(first - 3), version(map, first - 3));
            values.remove(first - 3);
        }
    }

    @Override
    public List<String> acknowledged() {
        List<String> lines = new ArrayList<>(values.values());
        lines.add("map size " + values.size());
        return lines;
    }

    @Override
    public List<String> read(Member member) {
        ReplicatedMap map = ReplicatedMap.of(member, NAME);
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < MAX_KEYS; i++) {
            int number = i;
            map.get(key(number))
                    .ifPresent(value -> lines.add(line(number, value.version(), value.expiryMs(), value.bytes())));
        }
        lines.add("map size " + map.size());
        return lines;
    }

    private static long version(ReplicatedMap map, int number) {
        return map.get(key(number)).orElseThrow().version();
    }

    /** Keys are not ASCII, so that a change of their encoding shows. */
    private static String key(int number) {
        return "clé/" + number;
    }

    private static String line(int number, long version, OptionalLong expiryMs, byte[] value) {
        return "map key " + number + ": version " + version + ", expiry " + expiryMs + ", " + digest(value);
    }
}
