package dev.pando.bench.groups;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Host;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.bench.load.Children;
import dev.pando.recipes.ShardedMap;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Measures the heap of a host whose shards are all busy but hold one key each. The host has its own JVM, which exits if
 * it runs out of memory. Two clients in this JVM overwrite the keys. Arguments: an empty directory, the number of shards,
 * the host's heap in MiB, and the writes per shard.
 */
public final class ShardHeap {
    private static final String MAP = "data";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final byte[] VALUE = new byte[256];
    private static final int CLIENTS = 2;

    /** Each client's writes in flight per shard. */
    private static final int BURST = 16;

    private static final int ROUNDS_PER_SAMPLE = 4;

    private ShardHeap() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        int shards = Integer.parseInt(arguments[1]);
        int rounds = Integer.parseInt(arguments[3]) / (CLIENTS * BURST);
        Process host = Children.launch(
                List.of("-Xmx" + arguments[2] + "m", "-XX:+ExitOnOutOfMemoryError"), Server.class, arguments[0]);

        try {
            List<String> via = List.of(Children.readLine(host));
            try (PandoClient first = PandoClient.connect(via, TIMEOUT);
                    PandoClient second = PandoClient.connect(via, TIMEOUT)) {
                first.groups().create(ShardedMap.groups(MAP, shards), 1);
                double idle = heapMebibytes(host);
                List<ShardedMap> maps = Stream.of(first, second)
                        .map(client -> ShardedMap.of(client, MAP, shards, TIMEOUT))
                        .toList();
                double peak = peakMebibytes(host, maps, keyOfEachShard(shards), rounds);
                long writes = (long) CLIENTS * BURST * rounds * shards;
                System.out.printf(
                        Locale.ROOT,
                        "%d shards, %d writes: %.1f MiB before, at most %.1f MiB under load%n",
                        shards,
                        writes,
                        idle,
                        peak);
            }
        } finally {
            host.destroyForcibly().waitFor();
        }
    }

    private static Collection<String> keyOfEachShard(int shards) {
        Map<String, String> keysByGroup = new TreeMap<>();
        for (int number = 0; keysByGroup.size() < shards; number++) {
            String key = "key" + number;
            keysByGroup.putIfAbsent(ShardedMap.groupOf(MAP, shards, key), key);
        }
        return keysByGroup.values();
    }

    private static double peakMebibytes(Process host, List<ShardedMap> maps, Collection<String> keys, int rounds)
            throws IOException {
        double peak = 0;
        for (int left = rounds - 1; left >= 0; left--) {
            List<CompletableFuture<?>> writes = new ArrayList<>();
            maps.forEach(map -> keys.forEach(key -> {
                for (int i = 0; i < BURST; i++) {
                    writes.add(map.putAsync(key, VALUE));
                }
            }));
            if (left % ROUNDS_PER_SAMPLE == 0) {
                peak = Math.max(peak, heapMebibytes(host));
            }
            writes.forEach(CompletableFuture::join);
        }
        return peak;
    }

    private static double heapMebibytes(Process host) throws IOException {
        return Double.parseDouble(Children.ask(host, "heap")) / (1 << 20);
    }

    /** The host. Prints its address, and then its heap after a garbage collection for each line of input. */
    public static final class Server {
        private Server() {}

        public static void main(String[] arguments) {
            try (Host host =
                    Hosts.start(Path.of(arguments[0]), Hosts.LOOPBACK, ShardedMap.register(Raft.options(), MAP))) {
                System.out.println(host.address());
                BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
                requests.lines().forEach(request -> System.out.println(IdleGroups.retainedBytes()));
            }
        }
    }
}
