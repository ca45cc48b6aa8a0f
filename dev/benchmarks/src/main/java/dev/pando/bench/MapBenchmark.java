package dev.pando.bench;

import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.MapPage;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedMap;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/**
 * Measures a replicated map on three members in one process: put throughput, the state machine threads' CPU time per
 * put, the heap, and the latency of listing 100 keys.
 *
 * <p>Arguments: an empty scratch directory, the number of keys, and {@code put} or {@code all}. With {@code put}, the
 * class also runs against versions of Pando that cannot list.
 */
public final class MapBenchmark {
    private static final String NAME = "map";
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final byte[] VALUE = new byte[32];
    private static final int WINDOW = 4_096;
    private static final int ROUNDS = 3;
    private static final int MAX_PUTS_PER_ROUND = 300_000;
    private static final int LISTINGS = 2_000;
    private static final int PAGE_KEYS = 100;

    private MapBenchmark() {}

    public static void main(String[] args) {
        int keys = Integer.parseInt(args[1]);
        List<Member> members = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                RaftOptions options =
                        ReplicatedMap.register(Raft.options(), NAME).dataDir(Path.of(args[0], "member" + i));
                members.add(i == 0 ? options.start(ANY_PORT) : options.join(ANY_PORT, addressOf(members.get(0))));
            }
            ReplicatedMap map = ReplicatedMap.of(members.get(0), NAME);
            int[] next = {0};
            measurePuts("load", map, keys, () -> (int) (next[0]++ * 7_919L % keys));
            SplittableRandom random = new SplittableRandom(1);
            for (int round = 0; round < ROUNDS; round++) {
                measurePuts("overwrite", map, Math.min(keys, MAX_PUTS_PER_ROUND), () -> random.nextInt(keys));
            }
            members.forEach(member -> ReplicatedMap.of(member, NAME).size()); // waits for the followers
            System.gc();
            long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
            System.out.printf("heap: %d MiB per member, %,d keys%n", (heap / members.size()) >> 20, map.size());
            if (args[2].equals("all")) {
                measureListings("member", map, keys);
                try (PandoClient client = PandoClient.connect(addressOf(members.get(0)))) {
                    measureListings("client", ReplicatedMap.of(client, NAME), keys);
                }
            }
        } finally {
            members.forEach(Member::close);
        }
    }

    private static List<String> addressOf(Member member) {
        return List.of(member.self().address());
    }

    /** Keys have equal lengths, so that 100 consecutive numbers share a prefix. */
    private static String key(int number) {
        return "user/" + (100_000_000 + number);
    }

    private static void measurePuts(String label, ReplicatedMap map, int count, IntSupplier numbers) {
        Deque<CompletableFuture<Long>> inFlight = new ArrayDeque<>();
        long cpuBefore = stateMachineCpuNanos();
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            inFlight.add(map.putAsync(key(numbers.getAsInt()), VALUE));
            if (inFlight.size() == WINDOW) {
                inFlight.remove().join();
            }
        }
        inFlight.forEach(CompletableFuture::join);
        System.out.printf(
                "%s: %,.0f puts/s, %,d ns of state machine CPU per put and member%n",
                label, count * 1e9 / (System.nanoTime() - start), (stateMachineCpuNanos() - cpuBefore) / 3 / count);
    }

    private static long stateMachineCpuNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long nanos = 0;
        for (ThreadInfo thread : threads.dumpAllThreads(false, false, 0)) {
            if (thread.getThreadName().contains("machines")) {
                nanos += threads.getThreadCpuTime(thread.getThreadId());
            }
        }
        return nanos;
    }

    /** The first half of the listings is warm-up. */
    private static void measureListings(String label, ReplicatedMap map, int keys) {
        SplittableRandom random = new SplittableRandom(2);
        long[] nanos = new long[LISTINGS];
        for (int i = 0; i < 2 * LISTINGS; i++) {
            String first = key(random.nextInt(keys / PAGE_KEYS) * PAGE_KEYS);
            long start = System.nanoTime();
            MapPage<MapValue> page = map.list(first.substring(0, first.length() - 2), PAGE_KEYS);
            nanos[i % LISTINGS] = System.nanoTime() - start;
            if (page.entries().size() != PAGE_KEYS) {
                throw new IllegalStateException("Expected " + PAGE_KEYS + " keys, but got " + page + ".");
            }
        }
        Arrays.sort(nanos);
        System.out.printf(
                "list %d keys through a %s: p50 %.2f ms, p99 %.2f ms%n",
                PAGE_KEYS, label, nanos[LISTINGS / 2] / 1e6, nanos[LISTINGS * 99 / 100] / 1e6);
    }
}
