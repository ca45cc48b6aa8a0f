package dev.pando.compare.store;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Puts random keys, in the leader's process. A failed put fails the next request. */
final class Puts implements Child.Handler {
    private static final int IN_FLIGHT = 256;
    private static final long PACED_INTERVAL_NANOS = 200_000;

    private final long keys;
    private final Function<byte[], CompletableFuture<?>> submit;
    private final Map<String, Histogram> phases = new HashMap<>();

    /** Receives the latencies of the paced puts that start now; null ends them. */
    private volatile @Nullable Histogram phase;

    private volatile @Nullable Throwable failure;

    Puts(long keys, Function<byte[], CompletableFuture<?>> submit) {
        this.keys = keys;
        this.submit = submit;
    }

    @Override
    public Object handle(String request, String argument) throws InterruptedException {
        Object response =
                switch (request) {
                    case "put" -> closedLoop(Long.parseLong(argument), Long.MAX_VALUE);
                    case "put-for" -> closedLoop(Long.MAX_VALUE, TimeUnit.SECONDS.toNanos(Long.parseLong(argument)));
                    case "pace" -> pace(argument);
                    case "stop" -> {
                        phase = null;
                        yield "";
                    }
                    case "p99" -> histogram(argument).getValueAtPercentile(99) / 1e3;
                    default -> throw new IllegalArgumentException("Unknown request: " + request);
                };
        if (failure != null) {
            throw new IllegalStateException("A put failed.", failure);
        }
        return response;
    }

    /** Returns the puts per second. */
    private long closedLoop(long maxPuts, long maxNanos) throws InterruptedException {
        Semaphore permits = new Semaphore(IN_FLIGHT);
        long startNanos = System.nanoTime();
        long puts = 0;
        for (; puts < maxPuts && System.nanoTime() - startNanos < maxNanos; puts++) {
            permits.acquire();
            put(permits::release);
        }
        permits.acquire(IN_FLIGHT);
        return puts * 1_000_000_000 / (System.nanoTime() - startNanos);
    }

    private String pace(String name) {
        boolean isRunning = phase != null;
        phase = histogram(name);
        if (!isRunning) {
            new Thread(this::openLoop, "puts").start();
        }
        return name;
    }

    private Histogram histogram(String name) {
        return phases.computeIfAbsent(name, unused -> new ConcurrentHistogram(60_000_000, 3));
    }

    /** Measures from when each put was due, so that a stall counts against all that it delays. */
    private void openLoop() {
        for (long next = System.nanoTime(); ; next += PACED_INTERVAL_NANOS) {
            long dueNanos = next;
            while (System.nanoTime() < dueNanos) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            Histogram micros = phase;
            if (micros == null) {
                return;
            }
            put(() -> micros.recordValue((System.nanoTime() - dueNanos) / 1000));
        }
    }

    private void put(Runnable then) {
        submit.apply(KeyValues.command(ThreadLocalRandom.current().nextLong(keys)))
                .whenComplete((result, thrown) -> {
                    if (thrown != null) {
                        failure = thrown;
                    }
                    then.run();
                });
    }
}
