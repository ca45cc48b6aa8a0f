package dev.pando.recipes;

import java.util.Optional;

/**
 * One call of {@link ReplicatedLock#acquireUnmanagedAsync}. Once the lock is granted, one more command starts the whole
 * lease and detaches the lock from this process's session. Otherwise an external holder that let its lease expire would
 * cost the session's other waiters their places.
 */
final class UnmanagedAcquisition extends LockWait<LockHolder> {
    UnmanagedAcquisition(ReplicatedLock locks, LockCommand.Acquire request, LeaseTimer timer) {
        super(locks, request, timer);
    }

    /** The caller's lease may be shorter than a slow commit, and would then expire before it is detached. */
    @Override
    long firstLeaseMs() {
        return LockCommand.Acquire.MAX_GRANT_MS;
    }

    @Override
    void onGranted(Attempt attempt, LockHolder place, LockHolder granted) {
        LockCommand.Renew renewal = new LockCommand.Renew(request.name(), granted.token(), request.leaseMs());
        Calls.then(submitOrElse(new LockCommand.Detach(renewal), renewal), result(), renewed -> {
            if (!renewed.done()) {
                attempt.claim().lapse();
                rejoin(0);
            } else if (result().complete(Optional.ofNullable(renewed.holder()))) {
                timer.end();
            }
        });
    }
}
