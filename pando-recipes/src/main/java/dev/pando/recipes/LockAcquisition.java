package dev.pando.recipes;

import dev.pando.recipes.call.Calls;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.thread.LeaseTimer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One call of {@link ReplicatedLock#acquire}, which ends with a handle that renews the lock.
 *
 * <p>The waiter cannot see when the grant's lease began on its own clock. It therefore treats the whole span of
 * replicated time from joining to the grant's expiry as one lease, which began no earlier than it sent its command. The
 * safety margin grows with that span, so after a long wait the lease must be renewed before it can be used.
 *
 * <p>A grant lasts at most 5 s, so that a dead caller blocks the lock only briefly. A longer lease is therefore renewed
 * first too: the caller must be able to rely on all of it, even if an outage begins at once.
 *
 * <p>Even a free lock takes both steps, because a request that is sent in an outage can commit after its caller has
 * gone.
 */
final class LockAcquisition extends LockWait<LockHandle> {
    LockAcquisition(ReplicatedLock locks, LockCommand.Acquire request, LeaseTimer timer) {
        super(locks, request, timer);
    }

    /**
     * Returns a future for the application, whose dependent actions may block. The threads that complete
     * {@link #result} also handle renewals, and the acquisition's own timer reports its loss.
     *
     * @param delivery a timer that has begun, completes the future, and is then ended
     */
    CompletableFuture<Optional<LockHandle>> resultOn(LeaseTimer delivery) {
        if (result().isDone()) {
            delivery.end();
            return result();
        }
        CompletableFuture<Optional<LockHandle>> delivered = result().newIncompleteFuture();
        CompletableFuture<?> unused = delivered.whenComplete((handle, failure) -> result().cancel(false));
        unused = result().whenComplete((handle, failure) -> delivery.after(0, () -> {
            delivery.end();
            if (failure != null) {
                delivered.completeExceptionally(failure);
                return;
            }
            boolean isWanted = delivered.complete(handle);
            if (!isWanted && handle.isPresent()) {
                CompletableFuture<?> unusedRelease = handle.get().closeAsync();
            }
        }));
        return delivered;
    }

    /** Waits for the result, and preserves the interrupt status. */
    Optional<LockHandle> awaitUninterruptibly() {
        try {
            return Calls.result(result());
        } catch (IllegalStateException e) { // this thread must not block
            revoke(e);
            throw e;
        }
    }

    /** Ends the call without a handle after a delay, even if a command is in flight. */
    void giveUpAfter(long delayMs) {
        timer.after(Durations.toNanos(delayMs), () -> result().complete(Optional.empty()));
    }

    /** Fails the call or, if it has acquired the lock, takes the lock away. */
    void revoke(RuntimeException failure) {
        result().completeExceptionally(failure);
        CompletableFuture<?> unused = result().thenAccept(handle -> handle.ifPresent(LockHandle::revoke));
    }

    void awaitRelease() {
        release.await();
    }

    @Override
    void onGranted(Attempt attempt, LockHolder place, LockHolder granted) {
        long grantNanos = Durations.toNanos(request.grantMs());
        long waitedNanos = Durations.toNanos(granted.expiresAtMs() - place.expiresAtMs());
        long untilNanos = attempt.sentNanos() + LeaseRenewer.usableNanos(waitedNanos + grantNanos);
        // Half of the usable time is about what a holder has left when it sends a regular renewal.
        long spareNanos = untilNanos - timer.nanoTime() - LeaseRenewer.usableNanos(grantNanos) / 2;
        if (spareNanos < 0 || request.leaseMs() > request.grantMs()) {
            // A renewal cannot overtake what the application has submitted from the same thread.
            timer.promptlyAfter(0, () -> renewFirst(attempt, granted.token()));
        } else {
            hold(granted.token(), untilNanos, Math.min(spareNanos, LeaseRenewer.intervalNanos(grantNanos)));
        }
    }

    private void renewFirst(Attempt attempt, long token) {
        long leaseNanos = Durations.toNanos(request.leaseMs());
        long sentNanos = timer.nanoTime();
        Calls.then(submit(new LockCommand.Renew(request.name(), token, request.leaseMs())), result(), renewed -> {
            long elapsedNanos = timer.nanoTime() - sentNanos;
            long usableNanos = LeaseRenewer.usableNanos(leaseNanos);
            if (renewed.done() && elapsedNanos < usableNanos) {
                hold(token, sentNanos + usableNanos, LeaseRenewer.intervalNanos(leaseNanos) - elapsedNanos);
            } else {
                attempt.claim().release();
                rejoin(NO_FORMER_PLACE);
            }
        });
    }

    private void hold(long token, long untilNanos, long firstRenewalNanos) {
        LockHandle handle = new LockHandle(locks.rounds(), request, token, untilNanos, timer, release);
        handle.start(firstRenewalNanos);
        if (!result().complete(Optional.of(handle))) {
            CompletableFuture<?> unused = handle.closeAsync();
        }
    }
}
