package dev.pando.runtime.local;

import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.call.GuardedFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A future that all callers share and that only its source completes. A copy per caller would stay attached to the
 * source, so a health check that polls {@code closed().isDone()} would leak memory. Thread-safe.
 */
public final class ReadOnlyFuture<T> extends GuardedFuture<T> {
    private final BlockingGuard guard;

    private ReadOnlyFuture(BlockingGuard guard) {
        this.guard = guard;
    }

    @Override
    protected BlockingGuard guard() {
        return guard;
    }

    /** Returns a future with the source's outcome. Unlike {@link #copy}, it does not wrap a failure. */
    public static <T> CompletableFuture<T> of(CompletableFuture<T> source, BlockingGuard guard) {
        ReadOnlyFuture<T> future = new ReadOnlyFuture<>(guard);
        CompletableFuture<T> unused = source.whenComplete(future::settle);
        return future;
    }

    private void settle(T value, @Nullable Throwable failure) {
        if (failure == null) {
            super.complete(value);
        } else {
            super.completeExceptionally(failure);
        }
    }

    @Override
    public boolean complete(@Nullable T value) {
        return false;
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return false;
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        return false;
    }

    @Override
    public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
        return copy().completeAsync(supplier, executor);
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        return copy().orTimeout(timeout, unit);
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        return copy().completeOnTimeout(value, timeout, unit);
    }

    @Override
    public void obtrudeValue(T value) {
        throw readOnly();
    }

    @Override
    public void obtrudeException(Throwable failure) {
        throw readOnly();
    }

    private static UnsupportedOperationException readOnly() {
        return new UnsupportedOperationException(
                "This future is shared with other callers and can't be changed. Change a copy() instead.");
    }
}
