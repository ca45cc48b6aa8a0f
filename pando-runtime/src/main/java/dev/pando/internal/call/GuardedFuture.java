package dev.pando.internal.call;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A future that applies a {@link BlockingGuard} before it lets a thread wait. Derived futures inherit the guard. The
 * class has no field, so that a subclass that is allocated per entry does not grow.
 */
public abstract class GuardedFuture<T extends @Nullable Object> extends CompletableFuture<T> {

    protected abstract BlockingGuard guard();

    @Override
    public final T join() {
        checkMayWait();
        return super.join();
    }

    @Override
    public final T get() throws InterruptedException, ExecutionException {
        checkMayWait();
        return super.get();
    }

    @Override
    public final T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (timeout > 0) {
            checkMayWait();
        }
        return super.get(timeout, unit);
    }

    @Override
    public final <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
        return guard().newFuture();
    }

    @Override
    public boolean complete(T value) {
        try {
            return super.complete(value);
        } catch (RuntimeException e) {
            runRemainingContinuations();
            return true;
        }
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return completeWithFailure(Objects.requireNonNull(failure, "failure"));
    }

    private boolean completeWithFailure(Throwable failure) {
        try {
            return super.completeExceptionally(failure);
        } catch (RuntimeException e) {
            runRemainingContinuations();
            return true;
        }
    }

    /**
     * The JDK calls {@code toString} on a continuation's exception. If that throws too, the exception reaches the
     * completing thread, which may have other futures to complete. Completing again keeps the result, and continues.
     */
    private void runRemainingContinuations() {
        LoggerFactory.getLogger(GuardedFuture.class)
                .warn("A continuation threw an exception that cannot be printed. Its future will not complete.");
        completeWithFailure(new IllegalStateException("The future is already complete."));
    }

    private void checkMayWait() {
        if (!isDone()) {
            guard().check();
        }
    }
}
