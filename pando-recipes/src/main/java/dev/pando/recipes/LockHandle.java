package dev.pando.recipes;

import dev.pando.AccessDeniedException;
import dev.pando.recipes.thread.LeaseTimer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock obtained from {@link ReplicatedLock#acquire}. The handle renews the lease on a shared daemon thread until it is
 * closed. If renewal fails, the handle reports the loss before another holder can begin, under the same assumptions
 * about clocks as a {@link Candidacy}, and with an election timeout of at most 10 s. A lost lock is not acquired again.
 *
 * <p>This class is thread-safe. Any thread may close the handle.
 *
 * @apiNote Application API.
 */
public final class LockHandle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LockHandle.class);

    private final String name;
    private final long token;
    private final LeaseTimer timer;
    private final LockRelease release;
    private final LeaseRenewer renewer;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();

    /** Why the last renewal failed, or null if it did not. */
    private volatile @Nullable Throwable trouble;

    /** @param untilNanos when the lock is lost unless it is renewed, on the timer's clock */
    LockHandle(
            RenewalRounds rounds,
            LockCommand.Acquire request,
            long token,
            long untilNanos,
            LeaseTimer timer,
            LockRelease release) {
        this.name = request.name();
        this.token = token;
        this.timer = timer;
        this.release = release;
        LockCommand.Renew renewal = new LockCommand.Renew(name, token, request.leaseMs());
        this.renewer = new LeaseRenewer(renewal, untilNanos, rounds, timer, new Renewals());
    }

    void start(long firstRenewalNanos) {
        renewer.start(firstRenewalNanos);
    }

    /** Returns the fencing token, which is higher than that of every earlier holder of this lock. */
    public long token() {
        return token;
    }

    /** Returns whether the lock is held now. Returns false before another holder can begin, and from then on. */
    public boolean isHeld() {
        return renewer.isValid();
    }

    /**
     * Returns a future that completes when the lock is lost; stop the work that the lock protects. The future never
     * completes if the handle is closed first. Dependent actions may block without holding up other locks. What remains of the
     * lease is released when they have returned.
     */
    public CompletableFuture<Void> lost() {
        return release.derive(lost);
    }

    /**
     * Returns why the last renewal failed, such as an {@link AccessDeniedException}; empty if it did not fail. A lock
     * can also be lost without a failure: if it was unlocked, or if no response arrived in time.
     */
    public Optional<Throwable> renewalFailure() {
        return Optional.ofNullable(trouble);
    }

    /**
     * Releases the lock, and waits up to 5 s for the cluster to confirm that. After that, a warning is logged and the
     * release continues while the member or client is open. This method is idempotent. It works on an interrupted
     * thread, and preserves the interrupt status.
     *
     * @throws IllegalStateException if this method would have to wait on one of Pando's own threads. The lock is still
     *     released, as with {@link #closeAsync}
     */
    @Override
    public void close() {
        renewer.stop();
        release.await();
    }

    /** Asynchronous form of {@link #close}. Cancelling the future does not stop the release. */
    public CompletableFuture<Void> closeAsync() {
        renewer.stop();
        release.begin();
        return release.whenReleased();
    }

    /** Reports the lock as lost, on this thread, and starts its release. Does nothing if it is closed or lost. */
    void revoke() {
        if (renewer.stop()) {
            lost.complete(null);
            release.begin();
        }
    }

    @Override
    public String toString() {
        return "lock '" + name + "', token " + token + (isHeld() ? ", held" : ", no longer held");
    }

    private final class Renewals implements LeaseRenewer.Holder {
        @Override
        public void onOutcome(@Nullable Throwable failure) {
            trouble = failure;
        }

        @Override
        public void onLost(boolean isInDoubt) {
            // If many locks are lost at once, all their reports run before this slower task.
            timer.after(0, () -> logAndRelease(isInDoubt));
            lost.complete(null);
        }

        private void logAndRelease(boolean isInDoubt) {
            timer.log(() -> logLoss(isInDoubt));
            release.begin();
        }

        private void logLoss(boolean isInDoubt) {
            if (trouble instanceof AccessDeniedException denial) {
                LOG.warn("Lost the lock '{}' with token {}. {}", name, token, denial.getMessage());
                return;
            }
            LOG.warn(
                    "Lost the lock '{}' with token {}: {}.",
                    name,
                    token,
                    isInDoubt || trouble != null
                            ? "no renewal succeeded in time"
                            : "its lease expired, or another caller unlocked it",
                    trouble);
        }
    }
}
