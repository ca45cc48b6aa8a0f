package dev.pando.bench.service;

import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.http.HttpServer;
import dev.pando.service.Command;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.service.Table;
import dev.pando.service.Tables;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Offers a transactional service multiples of its capacity, through a client, a follower and that follower's HTTP
 * server. The argument is a scratch directory; the script {@code transactions} passes it.
 */
public final class OverloadBenchmark {
    private static final int SECONDS = Integer.getInteger("seconds", 10);
    private static final int HANDLER_MS = 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Table<String, Long> COUNTS = Table.of("counts", String.class, Long.class);
    private static final Service SERVICE = Service.named("app").command("work", Work.class);

    record Work(int ms) implements Command<Long> {}

    /** Starts a call with the timeout. */
    private interface Route extends Supplier<CompletableFuture<?>> {}

    /** The calls that have ended within one period. */
    private static final class Tally {
        final LongAdder succeeded = new LongAdder();
        final LongAdder failed = new LongAdder();
        final LongAdder failureNanos = new LongAdder();
    }

    private final double capacity;
    private volatile Tally tally = new Tally();

    private OverloadBenchmark(double capacity) {
        this.capacity = capacity;
    }

    public static void main(String[] args) throws Exception {
        var handlers = SERVICE.transactional(Tables.onHeap(COUNTS)).onCommand(Work.class, (tx, work) -> {
            Thread.sleep(work.ms());
            return tx.update(COUNTS, "all", 0L, count -> count + 1);
        });
        try (ThreeMembers members = new ThreeMembers(Path.of(args[0]), handlers.register(Raft.options()));
                PandoClient client = PandoClient.connect(members.leader().self().address());
                HttpServer server = HttpServer.start(members.follower(), "127.0.0.1:0", SERVICE)) {
            OverloadBenchmark benchmark = new OverloadBenchmark(measureCapacity(SERVICE.of(client)));
            System.out.printf(
                    Locale.ROOT,
                    "The service completes %.1f commands a second. Callers wait for %d s.%n",
                    benchmark.capacity,
                    TIMEOUT.toSeconds());
            System.out.println(
                    "route            load  successes/capacity  mean failure, ms  heap before and after, MB  a call 1 s later, ms");
            benchmark.run("client", through(SERVICE.of(client)));
            benchmark.run("member", through(SERVICE.of(members.follower())));
            benchmark.run("HTTP, timeoutMs", through(server.uri(), "?timeoutMs=" + TIMEOUT.toMillis()));
            benchmark.run("HTTP", through(server.uri(), ""));
        }
    }

    private static double measureCapacity(ServiceClient service) {
        submitAll(service, 1_000, 0); // warms up
        long startNanos = System.nanoTime();
        submitAll(service, 250, HANDLER_MS);
        return 250e9 / (System.nanoTime() - startNanos);
    }

    private static void submitAll(ServiceClient service, int count, int ms) {
        List<CompletableFuture<Long>> calls = new ArrayList<>();
        while (calls.size() < count) {
            calls.add(service.submitAsync(new Work(ms)));
        }
        calls.forEach(CompletableFuture::join);
    }

    private static Route through(ServiceClient service) {
        return () -> service.submitAsync(new Work(HANDLER_MS)).orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static Route through(URI server, String query) {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        HttpRequest request = HttpRequest.newBuilder(server.resolve("/services/app/commands/work" + query))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"ms\": " + HANDLER_MS + "}"))
                .build();
        return () -> http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .thenAccept(response -> {
                    if (response.statusCode() != 200) {
                        throw new IllegalStateException("The status is " + response.statusCode() + ".");
                    }
                });
    }

    /** Measures each load after it has lasted for two timeouts. */
    private void run(String name, Route route) throws InterruptedException {
        for (int load : List.of(1, 2, 10)) {
            offer(route, load, 2 * TIMEOUT.toSeconds());
            long heapBefore = liveHeapBytes();
            Tally measured = offer(route, load, SECONDS);
            long heapAfter = liveHeapBytes();
            Thread.sleep(1_000);
            long startNanos = System.nanoTime();
            route.get().join();
            System.out.printf(
                    Locale.ROOT,
                    "%-15s  %4d  %18.2f  %16.0f  %19.1f %5.1f  %20.0f%n",
                    name,
                    load,
                    measured.succeeded.sum() / (capacity * SECONDS),
                    measured.failureNanos.sum() / 1e6 / Math.max(1, measured.failed.sum()),
                    heapBefore / 1e6,
                    heapAfter / 1e6,
                    (System.nanoTime() - startNanos) / 1e6);
            Thread.sleep(TIMEOUT.toMillis());
        }
    }

    /** Starts calls at a fixed rate, whether or not the earlier ones have ended. */
    private Tally offer(Route route, int load, long seconds) {
        Tally period = new Tally();
        tally = period;
        long startNanos = System.nanoTime();
        for (long call = 1; call <= capacity * load * seconds; call++) {
            start(route);
            LockSupport.parkNanos(startNanos + (long) (call * 1e9 / (capacity * load)) - System.nanoTime());
        }
        tally = new Tally();
        return period;
    }

    private void start(Route route) {
        long startNanos = System.nanoTime();
        CompletableFuture<?> unused = route.get().whenComplete((result, failure) -> {
            Tally period = tally;
            if (failure == null) {
                period.succeeded.increment();
            } else {
                period.failed.increment();
                period.failureNanos.add(System.nanoTime() - startNanos);
            }
        });
    }

    static long liveHeapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
