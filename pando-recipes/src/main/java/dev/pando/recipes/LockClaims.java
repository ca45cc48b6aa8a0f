package dev.pando.recipes;

import dev.pando.ClosedException;
import dev.pando.MachineHaltedException;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.thread.LeaseTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one caller's attempts to acquire a lock until each has failed or its lock is released. Only retries use the
 * timer, so a release works while a listener blocks the timer thread. Thread-safe.
 */
final class LockClaims {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long MAX_RETRY_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ReplicatedLock locks;
    private final String name;
    private final long retryPeriodNanos;
    private final LeaseTimer timer;
    private final Consumer<Throwable> onFailure;

    // Guarded by this.
    private final List<Claim> unsettled = new ArrayList<>();
    private boolean isClosed;

    /** @param onFailure receives the error of a release that is not retried */
    LockClaims(ReplicatedLock locks, String name, long leaseNanos, LeaseTimer timer, Consumer<Throwable> onFailure) {
        this.locks = locks;
        this.name = name;
        this.retryPeriodNanos = Math.min(leaseNanos, MAX_RETRY_PERIOD_NANOS);
        this.timer = timer;
        this.onFailure = onFailure;
    }

    /** Registers an attempt that is about to be sent. Returns null after {@link #releaseAll}. */
    synchronized @Nullable Claim open() {
        if (isClosed) {
            return null;
        }
        Claim claim = new Claim();
        unsettled.add(claim);
        return claim;
    }

    /** Releases all claims and allows no more. The future completes when all are settled. */
    CompletableFuture<Void> releaseAll() {
        List<Claim> claims;
        synchronized (this) {
            isClosed = true;
            claims = List.copyOf(unsettled);
        }
        claims.forEach(Claim::release);
        return CompletableFuture.allOf(
                claims.stream().map(claim -> claim.settled).toArray(CompletableFuture<?>[]::new));
    }

    private synchronized void forget(Claim claim) {
        unsettled.remove(claim);
    }

    /** One attempt, and the lock or the place in the queue that it obtains. */
    final class Claim {
        private static final long NO_TOKEN = 0;

        private final CompletableFuture<Long> token = new CompletableFuture<>();
        private final CompletableFuture<Void> settled = new CompletableFuture<>();
        private final AtomicBoolean isReleasing = new AtomicBoolean();

        private Claim() {}

        /** @param obtained has the attempt's token, or is null if the attempt obtained nothing or failed */
        void onResponse(@Nullable LockHolder obtained) {
            token.complete(obtained == null ? NO_TOKEN : obtained.token());
        }

        /**
         * Releases the lock if the attempt acquires it. An attempt in flight is awaited rather than cancelled: if it
         * was already sent, cancelling would lose the token.
         */
        void release() {
            if (!isReleasing.getAndSet(true)) {
                CompletableFuture<?> unused = token.thenAccept(acquired -> {
                    if (acquired == NO_TOKEN) {
                        settle();
                    } else {
                        unlock(acquired, timer.nanoTime());
                    }
                });
            }
        }

        /** Ends a claim whose place is gone. It sends no release, because the next attempt may get the same token. */
        void lapse() {
            if (!isReleasing.getAndSet(true)) {
                settle();
            }
        }

        private void unlock(long acquired, long beginNanos) {
            CompletableFuture<?> unused = Calls.start(() -> locks.unlockAsync(name, acquired))
                    .whenComplete((wasHeld, failure) -> {
                        if (failure == null) {
                            settle();
                        } else if (isRetried(Calls.cause(failure), beginNanos)) {
                            timer.after(RETRY_NANOS, () -> unlock(acquired, beginNanos));
                        } else {
                            onFailure.accept(Calls.cause(failure));
                            settle();
                        }
                    });
        }

        /** A command for a halted state machine is already in the log, so it needs no retry. */
        private boolean isRetried(Throwable failure, long beginNanos) {
            return !(failure instanceof ClosedException
                            || failure instanceof MachineHaltedException
                            || Calls.isShutOut(failure))
                    && timer.nanoTime() - beginNanos < retryPeriodNanos;
        }

        private void settle() {
            forget(this);
            settled.complete(null);
        }
    }
}
