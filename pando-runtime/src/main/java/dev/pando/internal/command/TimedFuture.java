package dev.pando.internal.command;

import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.call.GuardedFuture;
import dev.pando.internal.service.TimedCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The future of a command submitted to a service. When the caller sets a timeout or cancels, this future also records
 * that in the command's {@link CallTimes}, so that load shedding can skip a command that its caller no longer awaits.
 * A future from {@link #newResult}, which holds the converted result, shares that record. Thread-safe.
 */
public final class TimedFuture<T extends @Nullable Object> extends GuardedFuture<T>
        implements TimedCall, TimedCall.Source {
    /** Rejects a blocking wait on a thread that the command needs in order to complete. */
    private final BlockingGuard guard;

    private final CallTimes times;

    public TimedFuture(BlockingGuard guard, CallTimes times) {
        this.guard = guard;
        this.times = times;
    }

    @Override
    protected BlockingGuard guard() {
        return guard;
    }

    @Override
    public void limitTo(long timeoutNanos) {
        times.limitTo(timeoutNanos);
    }

    @Override
    public void giveUp() {
        times.giveUp();
    }

    @Override
    public void allowReordering() {
        times.allowReordering();
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> newResult() {
        return new TimedFuture<>(guard, times);
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        times.limitTo(unit.toNanos(timeout));
        return super.orTimeout(timeout, unit);
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        times.limitTo(unit.toNanos(timeout));
        return super.completeOnTimeout(value, timeout, unit);
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        if (!isDone()) {
            times.giveUp();
        }
        return super.cancel(mayInterrupt);
    }
}
