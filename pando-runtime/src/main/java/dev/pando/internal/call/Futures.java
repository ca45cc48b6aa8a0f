package dev.pando.internal.call;

import dev.pando.RaftException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Completes and awaits futures. A failed wait throws the exceptions that the API documents. */
public final class Futures {
    private Futures() {}

    /** @param onInterrupt creates the exception to throw on an interrupt; the interrupt flag stays set */
    public static <T> T await(
            CompletableFuture<T> future,
            long timeoutMs,
            Supplier<RaftException> onTimeout,
            Function<InterruptedException, RaftException> onInterrupt) {
        try {
            return future.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw onInterrupt.apply(e);
        } catch (TimeoutException e) {
            throw onTimeout.get();
        } catch (ExecutionException e) {
            throw unwrap(e.getCause());
        }
    }

    /** Like {@link #await}, but returns normally after the timeout. */
    public static void awaitAtMost(
            CompletableFuture<?> future, long timeoutMs, Function<InterruptedException, RaftException> onInterrupt) {
        try {
            future.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw onInterrupt.apply(e);
        } catch (TimeoutException e) {
            // The caller continues without the result.
        } catch (ExecutionException e) {
            throw unwrap(e.getCause());
        }
    }

    /** Completes a future with the failure, or with the value if there is no failure. */
    public static <T extends @Nullable Object> void complete(
            CompletableFuture<T> future, @Nullable T value, @Nullable Throwable failure) {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }

    /** Returns the exception to throw for a failed future, with the waiting thread's stack attached. */
    private static RuntimeException unwrap(@Nullable Throwable cause) {
        if (cause instanceof RuntimeException unchecked) {
            unchecked.addSuppressed(new Waited());
            return unchecked;
        }
        return new IllegalStateException(cause);
    }

    /** Records the waiting thread's stack, as a suppressed exception. */
    private static final class Waited extends Exception {
        private static final long serialVersionUID = 1L;

        Waited() {
            super("awaited here");
        }
    }
}
