package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Consistency;
import dev.pando.PandoClient;
import dev.pando.recipes.ReplicatedMap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Prints "version value" for each write of {@link Load}, from one member's own map. Argument: the member's address. */
public final class MapReader {
    private static final int READS_IN_FLIGHT = 100;

    private MapReader() {}

    public static void main(String[] args) {
        try (PandoClient client = PandoClient.connect(List.of(args[0]), Duration.ofSeconds(60))) {
            ReplicatedMap map = ReplicatedMap.of(client, Load.MAP_NAME);
            long size = map.size();
            for (long first = 0; first < size; first += READS_IN_FLIGHT) {
                List<CompletableFuture<String>> batch = LongStream.range(first, Math.min(size, first + READS_IN_FLIGHT))
                        .mapToObj(number -> read(map, Load.payload(number)))
                        .toList();
                batch.forEach(line -> System.out.println(line.join()));
            }
        }
    }

    private static CompletableFuture<String> read(ReplicatedMap map, String key) {
        return map.getAsync(key, Consistency.LOCAL)
                .thenApply(found -> found.map(value -> value.version() + " " + new String(value.bytes(), UTF_8))
                        .orElse("no value for " + key));
    }
}
