package dev.pando.recipes;

import dev.pando.recipes.call.Calls;
import dev.pando.recipes.thread.LeaseTimer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One call of {@link ReplicatedLock#acquireUnmanagedAsync}, which waits for a lock on behalf of an external caller,
 * such as an HTTP client. That caller renews and releases the lock by itself.
 *
 * <p>A lock is granted with a short lease, and belongs to this process's session. If the lease of such a lock expires,
 * the cluster takes the process for dead, and removes all its waiters from their queues. An external holder must not be
 * able to cause that. One more command therefore detaches the lock from the session, and starts the caller's lease.
 */
final class UnmanagedAcquisition extends LockWait<LockHolder> {
    UnmanagedAcquisition(ReplicatedLock locks, LockCommand.Acquire request, LeaseTimer timer) {
        super(locks, request, timer);
    }

    /** Ignores the caller's lease, which may be so short that it would expire before the lock is detached. */
    @Override
    long firstLeaseMs() {
        return LockCommand.Acquire.MAX_GRANT_MS;
    }

    @Override
    void onGranted(Attempt attempt, LockHolder place, LockHolder granted) {
        LockCommand.Renew renewal = new LockCommand.Renew(request.name(), granted.token(), request.leaseMs());
        CompletableFuture<LockCommand.Result> response = submitOrElse(new LockCommand.Detach(renewal), renewal);
        Calls.then(response, result(), renewed -> onDetachResponse(attempt, renewed));
    }

    private void onDetachResponse(Attempt attempt, LockCommand.Result renewed) {
        if (!renewed.done()) { // the lock was lost before the command was applied
            attempt.claim().lapse();
            rejoin(NO_FORMER_PLACE);
            return;
        }
        boolean isDelivered = result().complete(Optional.ofNullable(renewed.holder()));
        if (isDelivered) { // otherwise the call has ended, and the release of the lock still needs the timer
            timer.end();
        }
    }
}
