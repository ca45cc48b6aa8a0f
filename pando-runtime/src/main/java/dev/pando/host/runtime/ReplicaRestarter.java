package dev.pando.host.runtime;

import dev.pando.internal.FailureCause;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.StorageFullException;
import org.jspecify.annotations.Nullable;

/**
 * Restarts a replica after a failure that a restart can repair, with exponential back-off. A failed write or fsync is
 * no such failure, because an operator must check the disk first. Runs on the replica's loop.
 */
final class ReplicaRestarter {
    /** The longest back-off, in election timeouts. A member that has run for this long resets it. */
    private static final long MAX_BACKOFF_ELECTIONS = 64;

    private final EventLoop loop;
    private final long electionNanos;
    private final Runnable restart;
    private EventLoop.Timer timer = () -> {};
    private long backoffNanos;

    ReplicaRestarter(EventLoop loop, int electionTimeoutMs, Runnable restart) {
        this.loop = loop;
        this.electionNanos = electionTimeoutMs * 1_000_000L;
        this.restart = restart;
    }

    /**
     * Restarts a member that has stopped on corruption, if there is another member to repair it from. A start repairs
     * more kinds of corruption than a running member does.
     */
    void onStopped(LocalMember stopped, Throwable cause, long ranNanos) {
        if (ranNanos > MAX_BACKOFF_ELECTIONS * electionNanos) {
            backoffNanos = 0;
        }
        if (isCausedBy(cause, CorruptLogException.class)
                && stopped.briefStatus().members().size() > 1) {
            schedule();
        }
    }

    /**
     * Retries a start that may succeed later.
     *
     * @param stopped null if no member was started
     */
    void onLaunchFailed(@Nullable LocalMember stopped, Throwable cause) {
        if (FailureCause.is(cause, FailureCause.Kind.REPAIR_TIMEOUT) || isCausedBy(cause, StorageFullException.class)) {
            backoffNanos = Math.max(backoffNanos, electionNanos); // the peers or the space will not be back at once
            schedule();
        } else if (stopped != null) {
            onStopped(stopped, cause, /* ranNanos= */ 0);
        }
    }

    void cancel() {
        timer.cancel();
    }

    private void schedule() {
        timer.cancel();
        timer = loop.schedule(backoffNanos, restart);
        backoffNanos = Math.min(Math.max(electionNanos, 2 * backoffNanos), MAX_BACKOFF_ELECTIONS * electionNanos);
    }

    private static boolean isCausedBy(Throwable failure, Class<? extends Throwable> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }
}
