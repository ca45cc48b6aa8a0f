package dev.pando.service.support;

import dev.pando.internal.service.TimedCall;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Derives a caller's future from a call of the state machine. */
public final class Futures {
    private Futures() {}

    /**
     * Starts a call, and converts its value. The result fails with the exception of either step, which is not wrapped.
     * If the caller ends the result first, the call is cancelled. Like the call's own future, the result rejects a wait
     * on one of Pando's threads.
     */
    public static <T, R extends @Nullable Object> CompletableFuture<R> convert(
            Supplier<CompletableFuture<T>> start, Function<T, R> conversion) {
        try {
            CompletableFuture<T> call = start.get();
            CompletableFuture<R> result = newResultOf(call);
            onValue(call, result, value -> result.complete(conversion.apply(value)));
            onEnd(result, () -> cancelIfPending(call));
            return result;
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Returns a future that ends as the call does, except that a failure is replaced by the call that a fallback starts
     * for it. Cancellation and waiting are as with {@link #convert}.
     */
    public static <T> CompletableFuture<T> recover(
            CompletableFuture<T> call, Function<Throwable, CompletableFuture<T>> fallback) {
        CompletableFuture<T> result = newResultOf(call);
        onEnd(result, () -> cancelIfPending(call));
        CompletableFuture<?> unused = call.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
                return;
            }
            CompletableFuture<T> next = convert(() -> fallback.apply(failure), Function.identity());
            onValue(next, result, result::complete);
            onEnd(result, () -> cancelIfPending(next));
        });
        return result;
    }

    /** Like {@link #convert}, for a conversion that makes another call. */
    public static <T, R> CompletableFuture<R> compose(
            CompletableFuture<T> call, Function<T, CompletableFuture<R>> nextCall) {
        CompletableFuture<R> result = newResultOf(call);
        onEnd(result, () -> cancelIfPending(call));
        onValue(call, result, value -> {
            CompletableFuture<R> next = nextCall.apply(value);
            onValue(next, result, result::complete);
            onEnd(result, () -> cancelIfPending(next));
        });
        return result;
    }

    /** A timeout that the caller sets on a command's result must reach the leader. */
    private static <R extends @Nullable Object> CompletableFuture<R> newResultOf(CompletableFuture<?> call) {
        return call instanceof TimedCall.Source command ? command.newResult() : call.newIncompleteFuture();
    }

    private static void cancelIfPending(CompletableFuture<?> call) {
        if (!call.isDone()) {
            call.cancel(false);
        }
    }

    /** Passes a call's value to a step, and fails the result if the call or the step fails. */
    public static <T> void onValue(CompletableFuture<T> call, CompletableFuture<?> result, Consumer<T> step) {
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

    public static void onEnd(CompletableFuture<?> future, Runnable action) {
        CompletableFuture<?> unused = future.whenComplete((value, failure) -> action.run());
    }
}
