package dev.pando.bench.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Makes calls at a fixed interval from its own thread, until it is stopped. A call's latency counts from when it was
 * due, so a stall cannot hide the calls behind it.
 */
public final class SteadyLoad {
    private final List<CompletableFuture<Long>> latencies = new ArrayList<>();
    private final Thread thread;
    private volatile boolean isStopped;

    /** Percentiles of the calls' latency. */
    public record Latency(double p50Ms, double p99Ms) {}

    public SteadyLoad(Duration interval, Supplier<CompletableFuture<?>> call) {
        thread = new Thread(() -> run(interval.toNanos(), call));
        thread.setDaemon(true);
        thread.start();
    }

    private void run(long intervalNanos, Supplier<CompletableFuture<?>> call) {
        long nextNanos = System.nanoTime();
        do {
            long dueNanos = nextNanos;
            LockSupport.parkNanos(dueNanos - System.nanoTime());
            latencies.add(call.get().thenApply(result -> System.nanoTime() - dueNanos));
            nextNanos += intervalNanos;
        } while (!isStopped);
    }

    /** Waits for the calls in flight, and throws if any call has failed. */
    public Latency stop() throws InterruptedException {
        isStopped = true;
        thread.join();
        long[] sorted =
                latencies.stream().mapToLong(CompletableFuture::join).sorted().toArray();
        return new Latency(sorted[sorted.length / 2] / 1e6, sorted[sorted.length * 99 / 100] / 1e6);
    }
}
