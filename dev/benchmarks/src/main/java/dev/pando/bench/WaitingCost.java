package dev.pando.bench;

import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import java.lang.management.CompilationMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.DoubleSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Measures what waiting callers cost a member and its clients, which share this JVM. Each round measures without and with
 * them. Arguments: an empty directory, and a factor for the numbers of callers.
 */
public final class WaitingCost {
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = 5;
    private static final int CLIENTS = 100;
    private static final int WRITES = 3_000;
    private static final int JOBS = 600;
    private static final Duration HOUR = Duration.ofHours(1);

    private final Member member;
    private final ReplicatedMap map;
    private List<PandoClient> clients = List.of();

    private WaitingCost(Member member) {
        this.member = member;
        this.map = ReplicatedMap.of(member, "map");
    }

    public static void main(String[] arguments) {
        RaftOptions options = ReplicatedMap.register(Raft.options().dataDir(Path.of(arguments[0])), "map");
        int watches = 10_000 * Integer.parseInt(arguments[1]);
        int workers = watches / 5;
        try (Member member = ReplicatedQueue.register(options, "queue").start("127.0.0.1:0")) {
            WaitingCost bench = new WaitingCost(member);
            report(
                    "CPU per write with " + watches + " idle watches, against none",
                    () -> bench.writeCpu(watches) / bench.writeCpu(0));
            report(
                    "CPU per job with " + workers + " waiting workers, against 2",
                    () -> bench.jobCpu(workers) / bench.jobCpu(2));
            report("Milliseconds to deliver one change to " + watches + " watches", () -> bench.deliveryMs(watches));
            bench.clients.forEach(PandoClient::close);
        }
    }

    private static void report(String what, DoubleSupplier round) {
        double[] results = IntStream.range(0, WARM_UP_ROUNDS + ROUNDS)
                .mapToDouble(i -> round.getAsDouble())
                .toArray();
        Arrays.sort(results, WARM_UP_ROUNDS, results.length);
        System.out.printf(
                "%s: %.2f (median; %.2f to %.2f)%n",
                what, results[WARM_UP_ROUNDS + ROUNDS / 2], results[WARM_UP_ROUNDS], results[results.length - 1]);
    }

    /** Replaces the clients, starts calls through them in turn, and returns once the member holds the calls. */
    private <T> List<T> start(int count, BiFunction<PandoClient, Integer, T> call) {
        clients.forEach(PandoClient::close);
        clients = IntStream.range(0, Math.min(count, CLIENTS))
                .mapToObj(i -> PandoClient.connect(member.self().address()))
                .toList();
        List<T> calls = IntStream.range(0, count)
                .mapToObj(i -> call.apply(clients.get(i % CLIENTS), i))
                .toList();
        for (int roundTrip = 0; roundTrip < 3; roundTrip++) {
            clients.forEach(client -> ReplicatedMap.of(client, "map")
                    .sizeAsync(Consistency.LINEARIZABLE)
                    .join());
        }
        System.gc();
        return calls;
    }

    private List<? extends CompletableFuture<?>> watch(int count, IntFunction<String> prefixes) {
        long version = map.put("start", new byte[0]);
        return start(count, (client, i) -> ReplicatedMap.of(client, "map")
                .watchPrefix(prefixes.apply(i), version)
                .nextAsync());
    }

    private double writeCpu(int watches) {
        List<? extends CompletableFuture<?>> events = watch(watches, i -> "user/" + i + "/");
        double cpu = cpuOf(WRITES, () -> map.put("user/5x", new byte[8]));
        if (events.stream().anyMatch(CompletableFuture::isDone)) {
            throw new IllegalStateException("An idle watch has ended.");
        }
        return cpu;
    }

    private double deliveryMs(int watches) {
        CompletableFuture<?> all =
                CompletableFuture.allOf(watch(watches, i -> "news").toArray(CompletableFuture<?>[]::new));
        long startNanos = System.nanoTime();
        map.put("news", new byte[8]);
        all.join();
        return (System.nanoTime() - startNanos) / 1e6;
    }

    private double jobCpu(int workers) {
        Semaphore done = new Semaphore(0);
        start(workers, (client, i) -> work(ReplicatedQueue.of(client, "queue"), done));
        ReplicatedQueue queue = ReplicatedQueue.of(member, "queue");
        return cpuOf(JOBS, () -> {
            queue.offer(new byte[8]);
            done.acquireUninterruptibly();
        });
    }

    private static CompletableFuture<?> work(ReplicatedQueue queue, Semaphore done) {
        return queue.takeAsync(HOUR, HOUR)
                .thenCompose(item -> queue.doneAsync(item.orElseThrow().token()))
                .thenRun(() -> {
                    work(queue, done);
                    done.release();
                });
    }

    /** Returns the CPU time of all Java threads, plus the garbage collector's pauses. */
    private static double cpuOf(int count, Runnable operation) {
        IntStream.range(0, count).forEach(i -> operation.run()); // opens the sessions
        awaitIdleCompiler();
        long[] threads = ManagementFactory.getThreadMXBean().getAllThreadIds();
        long[] before = cpuNanos(threads);
        long gcMs = gcMs();
        IntStream.range(0, count).forEach(i -> operation.run());
        long[] after = cpuNanos(threads);
        return 1e6 * (gcMs() - gcMs)
                + IntStream.range(0, threads.length)
                        .mapToLong(i -> Math.max(0, after[i] - before[i]))
                        .sum();
    }

    /** The code that started the calls is still being compiled, which would slow only the side with many of them. */
    private static void awaitIdleCompiler() {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        for (long beforeMs = 0; compiler.getTotalCompilationTime() - beforeMs > 10; ) {
            beforeMs = compiler.getTotalCompilationTime();
            LockSupport.parkNanos(300_000_000);
        }
    }

    private static long[] cpuNanos(long[] threads) {
        return Arrays.stream(threads)
                .map(ManagementFactory.getThreadMXBean()::getThreadCpuTime)
                .toArray();
    }

    private static long gcMs() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }
}
