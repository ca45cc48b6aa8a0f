package dev.pando.applications;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.pando.testsupport.RealClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Waits for events that must happen. */
final class Await {
    private Await() {}

    static <T> T result(String what, Future<T> future) {
        return result(what, future, Duration.ZERO);
    }

    /** Waits for an event that follows slow work. Rethrows an unchecked failure as it is. */
    static <T> T result(String what, Future<T> future, Duration work) {
        long timeoutMs = RealClock.TIMEOUT.plus(work).toMillis();
        try {
            return future.get(timeoutMs, MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new AssertionError("Failed while waiting for " + what + ".", e.getCause());
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError("Waited up to " + timeoutMs + " ms for " + what + ".", e);
        }
    }

    /** Makes a blocking call on a thread of its own. */
    static <T> CompletableFuture<T> inBackground(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, task -> {
            Thread thread = new Thread(task, "caller");
            thread.setDaemon(true);
            thread.start();
        });
    }
}
