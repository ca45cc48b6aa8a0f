package dev.pando.internal.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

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

    private void checkMayWait() {
        if (!isDone()) {
            guard().check();
        }
    }
}
