package dev.pando.internal.loop;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.internal.Failures;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Helpers for asynchronous procedures whose state belongs to one event loop: timeouts, retries and sequences of
 * futures. Unless stated otherwise, each method is called on the loop. The futures that it receives must complete there
 * too; {@link #onLoop} converts any other future.
 */
public record Async(EventLoop loop) {
    private static final long FIRST_BACK_OFF_MS = 10;
    private static final long MAX_BACK_OFF_MS = 320;

    /** Returns a future that completes on the loop, with the source's outcome. Any thread may call this method. */
    public <T extends @Nullable Object> CompletableFuture<T> onLoop(CompletableFuture<T> source) {
        CompletableFuture<T> result = new CompletableFuture<>();
        source.whenComplete((value, failure) -> loop.execute(() -> forward(() -> source, result)));
        return result;
    }

    /** Like {@link #onLoop}, but after a timeout cancels the source and fails with the supplied exception. */
    public <T extends @Nullable Object> CompletableFuture<T> within(
            long timeoutNanos, CompletableFuture<T> source, Supplier<RuntimeException> onTimeout) {
        CompletableFuture<T> result = onLoop(source);
        EventLoop.Timer timer = loop.schedule(timeoutNanos, () -> {
            boolean isCancelled = source.cancel(/* mayInterruptIfRunning= */ false);
            if (isCancelled) {
                result.completeExceptionally(onTimeout.get());
            }
        });
        result.whenComplete((value, failure) -> timer.cancel());
        return result;
    }

    /** Returns a future that completes after a delay. */
    public CompletableFuture<Void> after(long delayNanos) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        loop.schedule(delayNanos, () -> elapsed.complete(null));
        return elapsed;
    }

    /** Repeats an attempt, with a back-off of 10 to 320 ms, for as long as it fails and {@code mayRetry} agrees. */
    public <T> CompletableFuture<T> retry(
            Supplier<CompletableFuture<T>> attempt, Predicate<RuntimeException> mayRetry) {
        CompletableFuture<T> result = new CompletableFuture<>();
        retry(attempt, mayRetry, FIRST_BACK_OFF_MS, result);
        return result;
    }

    private <T> void retry(
            Supplier<CompletableFuture<T>> attempt,
            Predicate<RuntimeException> mayRetry,
            long backOffMs,
            CompletableFuture<T> result) {
        CompletableFuture<T> tried = start(attempt);
        tried.whenComplete((value, failure) -> {
            if (failure != null && !result.isDone() && mayRetry.test(Failures.unchecked(failure))) {
                long backOffNanos = TimeUnit.MILLISECONDS.toNanos(backOffMs);
                long nextBackOffMs = Math.min(2 * backOffMs, MAX_BACK_OFF_MS);
                loop.schedule(backOffNanos, () -> retry(attempt, mayRetry, nextBackOffMs, result));
            } else {
                forward(() -> tried, result);
            }
        });
    }

    /** Completes a future with the outcome of an action, or with the exception that the action throws. */
    public static <T extends @Nullable Object> void forward(
            Supplier<? extends CompletableFuture<? extends T>> action, CompletableFuture<T> result) {
        try {
            action.get().whenComplete((value, failure) -> {
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(Failures.unchecked(failure));
                }
            });
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    /** Starts an action. If the action throws, the returned future fails instead. */
    public static <T extends @Nullable Object> CompletableFuture<T> start(
            Supplier<? extends CompletableFuture<? extends T>> action) {
        CompletableFuture<T> result = new CompletableFuture<>();
        forward(action, result);
        return result;
    }

    /** Returns whether a future succeeds. */
    public static CompletableFuture<Boolean> succeeds(CompletableFuture<?> future) {
        return future.handle((value, failure) -> failure == null);
    }

    /** Completes normally when a future has succeeded or failed. */
    public static CompletableFuture<Void> settled(CompletableFuture<?> future) {
        return succeeds(future).thenRun(() -> {});
    }

    /** Starts an action for each item at once, and completes when all have ended. */
    public static <I, T> CompletableFuture<List<T>> forAll(
            Collection<I> items, Function<I, CompletableFuture<T>> action) {
        List<CompletableFuture<T>> started = items.stream().map(action).toList();
        return CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> started.stream().map(CompletableFuture::join).toList());
    }

    /** Runs an action for one item after another, until one fails. The future then fails too. */
    public static <I> CompletableFuture<Void> inOrder(Collection<I> items, Function<I, CompletableFuture<?>> action) {
        CompletableFuture<Void> last = completedFuture(null);
        for (I item : items) {
            last = last.thenCompose(done -> action.apply(item)).thenRun(() -> {});
        }
        return last;
    }
}
