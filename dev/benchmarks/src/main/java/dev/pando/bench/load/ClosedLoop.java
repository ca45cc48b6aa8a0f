package dev.pando.bench.load;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Keeps a number of calls in flight, and returns their rate per second. Stateless. */
public final class ClosedLoop {
    private ClosedLoop() {}

    /** @param call makes the call with the given number, counted from 0 */
    public static double forSeconds(int inFlight, double seconds, LongFunction<CompletableFuture<?>> call) {
        return run(inFlight, seconds, Long.MAX_VALUE, call);
    }

    public static double forCalls(int inFlight, long calls, LongFunction<CompletableFuture<?>> call) {
        return run(inFlight, Double.POSITIVE_INFINITY, calls, call);
    }

    /** Makes blocking calls, with one thread for each call in flight. */
    public static double onThreads(int inFlight, double seconds, Callable<?> call) throws Exception {
        long startNanos = System.nanoTime();
        Callable<Long> caller = () -> {
            long count = 0;
            while ((System.nanoTime() - startNanos) / 1e9 < seconds) {
                call.call();
                count++;
            }
            return count;
        };
        ExecutorService threads = Executors.newFixedThreadPool(inFlight);
        try {
            long total = 0;
            for (Future<Long> count : threads.invokeAll(Collections.nCopies(inFlight, caller))) {
                total += count.get();
            }
            return total * 1e9 / (System.nanoTime() - startNanos);
        } finally {
            threads.shutdown();
        }
    }

    private static double run(int inFlight, double seconds, long calls, LongFunction<CompletableFuture<?>> call) {
        Semaphore free = new Semaphore(inFlight);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        long startNanos = System.nanoTime();
        long count = 0;
        while (count < calls && (System.nanoTime() - startNanos) / 1e9 < seconds) {
            free.acquireUninterruptibly();
            CompletableFuture<?> unused = call.apply(count).whenComplete((result, cause) -> {
                if (cause != null) {
                    failure.set(cause);
                }
                free.release();
            });
            count++;
        }
        free.acquireUninterruptibly(inFlight);
        if (failure.get() != null) {
            throw new IllegalStateException("A call failed.", failure.get());
        }
        return count * 1e9 / (System.nanoTime() - startNanos);
    }
}
