package dev.pando.recipes;

import dev.pando.Machine;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One call of {@link ReplicatedLock#acquire}, which ends with a handle that renews the lock.
 *
 * <p>The waiter cannot see when the grant's lease began on its own clock. It therefore treats the whole span of
 * replicated time from joining to the grant's expiry as one lease, which began no earlier than it sent its command. The
 * safety margin grows with that span, so after a long wait the lease must be renewed before it can be used.
 */
final class LockAcquisition extends LockWait<LockHandle> {
    /** A grant is extended to the whole lease after this long, so that a brief hold needs no renewal and no thread. */
    private static final long EXTENSION_DELAY_NANOS = 50_000_000;

    LockAcquisition(Machine<LockCommand, LockCommand.Result> machine, LockCommand.Acquire request, LeaseTimer timer) {
        super(machine, request, timer);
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
        if (spareNanos < 0) {
            // A renewal cannot overtake what the application has submitted from the same thread.
            timer.after(0, () -> renewFirst(attempt, granted.token()));
        } else if (request.leaseMs() > request.grantMs()) {
            hold(granted.token(), untilNanos, Math.min(spareNanos, EXTENSION_DELAY_NANOS));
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
                rejoin(0);
            }
        });
    }

    private void hold(long token, long untilNanos, long firstRenewalNanos) {
        LockHandle handle = new LockHandle(new ReplicatedLock(machine), request, token, untilNanos, timer, release);
        handle.start(firstRenewalNanos);
        if (!result().complete(Optional.of(handle))) {
            CompletableFuture<?> unused = handle.closeAsync();
        }
    }
}
