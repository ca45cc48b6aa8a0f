package dev.pando.compare.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Puts random keys, in the leader's process. A failed put fails the next request. */
final class Puts implements Child.Handler {
    private static final int IN_FLIGHT = 256;

    private final long keys;
    private final Function<byte[], CompletableFuture<?>> submit;
    private volatile @Nullable Throwable failure;

    Puts(long keys, Function<byte[], CompletableFuture<?>> submit) {
        this.keys = keys;
        this.submit = submit;
    }

    @Override
    public Object handle(String request, String argument) throws InterruptedException {
        Object response = switch (request) {
            case "put" -> closedLoop(Long.parseLong(argument), Long.MAX_VALUE);
            case "put-for" -> closedLoop(Long.MAX_VALUE, TimeUnit.SECONDS.toNanos(Long.parseLong(argument)));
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
        while (puts < maxPuts && System.nanoTime() - startNanos < maxNanos) {
            permits.acquire();
            put(permits::release);
            puts++;
        }
        permits.acquire(IN_FLIGHT);
        return puts * 1_000_000_000 / (System.nanoTime() - startNanos);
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
