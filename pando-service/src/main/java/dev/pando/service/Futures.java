package dev.pando.service;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Derives a caller's future from a call of the state machine. */
final class Futures {
    private Futures() {}

    /**
     * Starts a call, and passes its value to a step that completes the result. The result fails with the exception of
     * either, which is not wrapped. If the caller ends the result first, the call is cancelled.
     */
    static <T> void continueWith(CompletableFuture<?> result, Supplier<CompletableFuture<T>> start, Consumer<T> step) {
        try {
            CompletableFuture<T> call = start.get();
            onValue(call, result, step);
            onEnd(result, () -> call.cancel(false));
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    /** Passes a call's value to a step, and fails the result if the call or the step fails. */
    static <T> void onValue(CompletableFuture<T> call, CompletableFuture<?> result, Consumer<T> step) {
        CompletableFuture<?> unused = call.whenComplete((value, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
                return;
            }
            try {
                step.accept(value);
            } catch (Exception | Error e) {
                result.completeExceptionally(e);
            }
        });
    }

    static void onEnd(CompletableFuture<?> future, Runnable action) {
        CompletableFuture<?> unused = future.whenComplete((value, failure) -> action.run());
    }
}
