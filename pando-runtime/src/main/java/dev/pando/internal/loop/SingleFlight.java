package dev.pando.internal.loop;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs an asynchronous action on request, but never twice at the same time. A run that is in flight may have started
 * too early for a new request, so all requests that arrive during a run share one further run. Used on one event loop.
 */
public final class SingleFlight {
    private final Supplier<CompletableFuture<?>> action;
    private boolean isRunning;

    /** The result of the next run; null if no request is waiting for one. */
    private @Nullable CompletableFuture<Boolean> next;

    public SingleFlight(Supplier<CompletableFuture<?>> action) {
        this.action = action;
    }

    /** Returns whether a run that starts after this call succeeds. */
    public CompletableFuture<Boolean> run() {
        if (next == null) {
            next = new CompletableFuture<>();
        }
        CompletableFuture<Boolean> result = next;
        if (!isRunning) {
            startRun(result);
        }
        return result;
    }

    private void startRun(CompletableFuture<Boolean> result) {
        next = null;
        isRunning = true;
        CompletableFuture<Boolean> outcome = Async.start(() -> Async.succeeds(action.get()));
        outcome.whenComplete((hasSucceeded, failure) -> finishRun(result, failure == null && hasSucceeded));
    }

    private void finishRun(CompletableFuture<Boolean> result, boolean hasSucceeded) {
        isRunning = false;
        if (next != null) {
            startRun(next);
        }
        result.complete(hasSucceeded);
    }
}
