package dev.pando.recipes;

import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Renews one acquisition of a lock after each third of the lease, and at least once a minute. The lock counts as lost
 * once 80% of the lease has passed since the last successful renewal was sent; {@link Candidacy} explains the margin.
 * Thread-safe; renewals run on the timer thread.
 */
final class LeaseRenewer {
    /** With a shorter lease, thread and disk delays would exceed the time allowed for each request. */
    static final long MIN_LEASE_MS = 100;

    private static final long MAX_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The user of the lock. Called on the timer thread. */
    interface Holder {
        /** Sends a renewal, and passes its response or failure on, on the timer thread. */
        void renew(BiConsumer<@Nullable Boolean, @Nullable Throwable> onResponse);

        /** @param isInDoubt whether the cluster was too slow, as opposed to denying the renewal */
        void onLost(boolean isInDoubt);
    }

    private final long leaseNanos;
    private final LeaseTimer timer;
    private final Holder holder;

    // Guarded by this, so that a lease once reported as expired is never reported as valid.

    /** When the lock is lost unless it is renewed, on the timer's clock. */
    private long untilNanos;

    private boolean isStopped;

    LeaseRenewer(long leaseNanos, long untilNanos, LeaseTimer timer, Holder holder) {
        this.leaseNanos = leaseNanos;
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
        timer.after(remainingNanos(), this::checkExpiry);
        timer.after(firstRenewalNanos, this::renew);
    }

    /** Stops renewing. Returns false if the renewer had already stopped. */
    synchronized boolean stop() {
        boolean wasRunning = !isStopped;
        isStopped = true;
        return wasRunning;
    }

    synchronized boolean isStopped() {
        return isStopped;
    }

    synchronized boolean isValid() {
        return !isStopped && remainingNanos() > 0;
    }

    private synchronized long remainingNanos() {
        return untilNanos - timer.nanoTime();
    }

    private void renew() {
        if (!isStopped()) {
            long renewedUntilNanos = timer.nanoTime() + usableNanos(leaseNanos);
            // A cluster's successor may know nothing of this lease, and grant the lock to another caller.
            holder.renew((isHeld, failure) ->
                    onResponse(Calls.isShutOut(failure) ? Boolean.FALSE : isHeld, renewedUntilNanos));
        }
    }

    private void onResponse(@Nullable Boolean isHeld, long renewedUntilNanos) {
        if (isHeld == null) {
            timer.after(Math.min(leaseNanos / 10, MAX_RETRY_NANOS), this::renew);
        } else if (isHeld && prolong(renewedUntilNanos)) {
            timer.after(intervalNanos(leaseNanos), this::renew);
        } else if (stop()) {
            holder.onLost(isHeld); // if the lock is still held, the response arrived too late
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
            timer.after(remainingNanos(), this::checkExpiry);
        } else if (stop()) {
            holder.onLost(true);
        }
    }
}
