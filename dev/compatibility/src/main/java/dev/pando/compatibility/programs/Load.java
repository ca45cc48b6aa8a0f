package dev.pando.compatibility.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pando.Appended;
import dev.pando.PandoClient;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Writes to a cluster until standard input ends. Arguments: {@code log}, {@code map} or {@code shards}, the number of
 * the first write, and the addresses of the members or hosts.
 *
 * <p>Prints "index payload" for each acknowledged write, in the order of submission. In a map, the payload is both key
 * and value, and the index is the value's version. A write that fails ends the process with exit code 1.
 */
public final class Load {
    public static final String MAP_NAME = "load";
    public static final int SHARDS = 2;

    private static final int WRITES_IN_FLIGHT = 4;

    /** Between two batches. Leaves CPU time for the members that are starting. */
    private static final long DELAY_MS = 25;

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Function<String, CompletableFuture<Long>> write;
    private long written;

    private Load(Function<String, CompletableFuture<Long>> write, long first) {
        this.write = write;
        this.written = first;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        try (PandoClient client = PandoClient.connect(List.of(args).subList(2, args.length), TIMEOUT)) {
            run(writer(args[0], client), Long.parseLong(args[1]));
        }
    }

    static void run(Function<String, CompletableFuture<Long>> write, long first)
            throws IOException, InterruptedException {
        Load load = new Load(write, first);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        timer.scheduleWithFixedDelay(load::writeBatch, 0, DELAY_MS, TimeUnit.MILLISECONDS);
        System.in.transferTo(OutputStream.nullOutputStream());
        timer.shutdown();
        if (!timer.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("The last writes were not acknowledged within " + TIMEOUT + ".");
        }
    }

    /** The payload of a write; numbers count from 0. */
    public static String payload(long number) {
        return "write-" + number;
    }

    static Function<String, CompletableFuture<Long>> writer(String target, PandoClient client) {
        if (target.equals("shards")) {
            return Shards.writer(client);
        }
        if (target.equals("map")) {
            ReplicatedMap map = ReplicatedMap.of(client, MAP_NAME);
            return payload -> map.putAsync(payload, payload.getBytes(UTF_8));
        }
        return payload -> client.appendAsync(payload.getBytes(UTF_8)).thenApply(Appended::index);
    }

    /** A separate class, so that a release without sharded maps can load {@link Load}. */
    private static final class Shards {
        static Function<String, CompletableFuture<Long>> writer(PandoClient hosts) {
            ShardedMap map = ShardedMap.of(hosts, MAP_NAME, SHARDS, TIMEOUT);
            return payload -> map.putAsync(payload, payload.getBytes(UTF_8));
        }
    }

    private void writeBatch() {
        try {
            List<CompletableFuture<String>> batch = new ArrayList<>();
            for (int i = 0; i < WRITES_IN_FLIGHT; i++) {
                String payload = payload(written++);
                batch.add(write.apply(payload).thenApply(index -> index + " " + payload));
            }
            batch.forEach(acknowledgement -> System.out.println(acknowledgement.join()));
        } catch (RuntimeException e) {
            System.err.println("A write failed: " + e);
            System.exit(1);
        }
    }
}
