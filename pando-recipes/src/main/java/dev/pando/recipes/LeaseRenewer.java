package dev.pando.recipes;

import dev.pando.ClosedException;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.thread.LeaseTimer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Renews one acquisition of a lock after each third of the lease, and at least once a minute. The lock counts as lost
 * once 80% of the lease has passed since the last successful renewal was sent; {@link Candidacy} explains the margin.
 * Thread-safe; renewals and expiry run as {@linkplain LeaseTimer#promptlyAfter prompt} tasks.
 */
final class LeaseRenewer {
    /** With a shorter lease, thread and disk delays would exceed the time allowed for each request. */
    static final long MIN_LEASE_MS = 100;

    private static final long MAX_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The user of the lock. */
    interface Holder {
        /** Receives a renewal's failure, or null if the cluster responded. Must not block. */
        void onOutcome(@Nullable Throwable failure);

        /**
         * Called on the timer thread.
         *
         * @param isInDoubt whether the cluster was too slow, as opposed to denying the renewal
         */
        void onLost(boolean isInDoubt);
    }

    private final LockCommand.Renew renewal;
    private final RenewalRounds rounds;
    private final long leaseNanos;
    private final LeaseTimer timer;
    private final Holder holder;

    // Guarded by this, so that a lease once reported as expired is never reported as valid.

    /** When the lock is lost unless it is renewed, on the timer's clock. */
    private long untilNanos;

    private boolean isStopped;

    LeaseRenewer(LockCommand.Renew renewal, long untilNanos, RenewalRounds rounds, LeaseTimer timer, Holder holder) {
        this.renewal = renewal;
        this.rounds = rounds;
        this.leaseNanos = Durations.toNanos(renewal.leaseMs());
        this.untilNanos = untilNanos;
        this.timer = timer;
        this.holder = holder;
    }

    /** Returns for how long a holder may rely on a lease, counted from when it sent the request. */
    static long usableNanos(long leaseNanos) {
        return leaseNanos / 10 * 8;
    }

    static long intervalNanos(long leaseNanos) {
        return Math.min(leaseNanos / 3, MAX_INTERVAL_NANOS);
    }

    void start(long firstRenewalNanos) {
        timer.promptlyAfter(remainingNanos(), this::checkExpiry);
        renewWithin(firstRenewalNanos);
    }

    /** Stops renewing. Returns false if the renewer had already stopped. */
    synchronized boolean stop() {
        boolean wasRunning = !isStopped;
        isStopped = true;
        rounds.leave(this);
        return wasRunning;
    }

    private synchronized boolean isStopped() {
        return isStopped;
    }

    synchronized boolean isValid() {
        return !isStopped && remainingNanos() > 0;
    }

    private synchronized long remainingNanos() {
        return untilNanos - timer.nanoTime();
    }

    private synchronized void renewWithin(long delayNanos) {
        if (!isStopped) {
            rounds.join(this, delayNanos, timer);
        }
    }

    LockCommand.Renew renewal() {
        return renewal;
    }

    /** @param sentNanos a time before the renewal was sent */
    void onSent(long sentNanos, CompletableFuture<Boolean> response) {
        CompletableFuture<?> unused = response.whenComplete((isHeld, failure) -> timer.promptlyAfter(0, () -> {
            if (isStopped()) {
                return;
            }
            holder.onOutcome(failure);
            if (failure == null) {
                onResponse(isHeld, sentNanos + usableNanos(leaseNanos));
            } else {
                onFailure(failure);
            }
        }));
    }

    private void onFailure(Throwable failure) {
        // A cluster's successor may know nothing of this lease, and grant the lock to another caller.
        if (Calls.isShutOut(failure) || failure instanceof ClosedException) {
            lose(false);
        } else {
            renewWithin(Math.min(leaseNanos / 10, MAX_RETRY_NANOS));
        }
    }

    private void onResponse(boolean isHeld, long renewedUntilNanos) {
        if (!isHeld) {
            lose(false);
            return;
        }
        boolean isInTime = prolong(renewedUntilNanos);
        if (isInTime) {
            renewWithin(intervalNanos(leaseNanos));
        } else {
            lose(true);
        }
    }

    /** Queues the report under the monitor, so that a concurrent close cannot end the timer in between. */
    private synchronized void lose(boolean isInDoubt) {
        boolean wasRunning = stop();
        if (wasRunning) {
            timer.after(0, () -> holder.onLost(isInDoubt));
        }
    }

    /** Extends the lease, unless it expired before this thread handled the renewal. */
    private synchronized boolean prolong(long renewedUntilNanos) {
        if (!isValid()) {
            return false;
        }
        untilNanos = renewedUntilNanos;
        return true;
    }

    private void checkExpiry() {
        if (isValid()) {
            timer.promptlyAfter(remainingNanos(), this::checkExpiry);
        } else {
            lose(true);
        }
    }
}
