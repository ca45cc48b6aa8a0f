package dev.pando.internal.loop;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs an action on request, once at a time. Requests that arrive during a run share the next. Runs on one event loop. */
public final class SingleFlight {
    private final Supplier<CompletableFuture<?>> action;
    private boolean isRunning;
    private @Nullable CompletableFuture<Boolean> next;

    public SingleFlight(Supplier<CompletableFuture<?>> action) {
        this.action = action;
    }

    /** Returns whether a run that starts after this call succeeds. */
    public CompletableFuture<Boolean> run() {
        CompletableFuture<Boolean> result = Objects.requireNonNullElseGet(next, CompletableFuture::new);
        next = isRunning ? result : null;
        if (!isRunning) {
            isRunning = true;
            Async.start(() -> Async.succeeds(action.get())).whenComplete((hasSucceeded, failure) -> {
                isRunning = false;
                if (next != null) {
                    run();
                }
                result.complete(failure == null && hasSucceeded);
            });
        }
        return result;
    }
}
