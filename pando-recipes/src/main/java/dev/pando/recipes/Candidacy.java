package dev.pando.recipes;

import dev.pando.ClosedException;
import dev.pando.Consistency;
import dev.pando.RaftException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A candidate in a {@link LeaderElection}. The candidate tries to acquire the election's lock and renews it after each
 * third of the lease. It considers itself deposed once 80% of the lease has passed since it sent the last successful
 * renewal.
 *
 * <p>Leases are measured in replicated time ({@link dev.pando.CommandContext#timeMs}), which advances in steps. It runs
 * ahead of real time by at most one step, which is at most 5% of the lease if the lease is no shorter than the members'
 * election timeout. Other candidates therefore wait longer than this one leads, provided that no clock runs more than
 * 10% faster than another. A suspended host's clock may stop; only fencing tokens protect against what such a leader
 * does when it wakes up.
 *
 * <p>The candidacy ends automatically when its member stops. This class is thread-safe.
 */
public final class Candidacy implements AutoCloseable {
    private final ReplicatedLock locks;
    private final String election;
    private final String candidate;
    private final long leaseMs;
    private final long leaseNanos;
    private final ElectionListener listener;
    private final Executor executor;
    private final CandidacyTimer timer;

    /** Guards checking and extending the lease, so that a lease once reported as expired is never reported as valid. */
    private final Object lock = new Object();

    // Written only on the timer thread, except for isClosed.
    private volatile @Nullable Lead lead;
    private volatile @Nullable Throwable trouble;

    /** Whether an attempt to acquire the lock is in flight. */
    private boolean isAttempting;

    /**
     * Whether the last request failed or was too slow. Acquiring the lock in this state could block other candidates
     * without this one learning that it won.
     */
    private boolean isInDoubt;

    private volatile boolean isClosed;

    /**
     * One period of leadership.
     *
     * @param untilNanos when the period expires unless it is renewed, on the timer's clock
     */
    private record Lead(long token, long untilNanos) {}

    Candidacy(
            ReplicatedLock locks,
            LockCommand.TryLock attempt,
            ElectionListener listener,
            Executor executor,
            CandidacyTimer timer) {
        this.locks = locks;
        this.election = attempt.name();
        this.candidate = attempt.owner();
        this.leaseMs = attempt.leaseMs();
        this.leaseNanos = leaseMs > Long.MAX_VALUE / 1_000_000 ? Long.MAX_VALUE / 2 : leaseMs * 1_000_000;
        this.listener = listener;
        this.executor = executor;
        this.timer = timer;
    }

    void begin() {
        timer.after(0, this::campaign);
    }

    /** Returns whether this candidate is the leader now. Returns false before another candidate can be elected. */
    public boolean isElected() {
        return token().isPresent();
    }

    /** Returns the fencing token if this candidate is the leader now. Returns empty before another can be elected. */
    public OptionalLong token() {
        synchronized (lock) {
            Lead current = lead;
            return isClosed || current == null || hasEnded(current)
                    ? OptionalLong.empty()
                    : OptionalLong.of(current.token);
        }
    }

    /** Returns the error of the last request, or empty if it succeeded. The candidate retries automatically. */
    public Optional<Throwable> trouble() {
        return Optional.ofNullable(trouble);
    }

    /**
     * Withdraws the candidacy. A leader is deposed, and releases the lock once its listener has been notified; if the
     * cluster is reachable, the next candidate is then elected without waiting for the lease to expire. This method
     * returns immediately and is idempotent.
     */
    @Override
    public void close() {
        isClosed = true;
        timer.after(0, this::end);
    }

    private void end() {
        depose();
        if (!isAttempting) {
            timer.end();
        }
    }

    private boolean hasEnded(Lead current) {
        return timer.nanoTime() - current.untilNanos >= 0;
    }

    private void campaign() {
        if (isClosed) {
            return;
        }
        if (isInDoubt) {
            probe();
            return;
        }
        long begin = timer.nanoTime();
        isAttempting = true;
        send(() -> locks.tryLockAsync(election, candidate, leaseMs))
                .whenComplete((attempt, failure) -> timer.after(0, () -> onAttempted(begin, attempt, failure)));
    }

    /** Probes the cluster with a read, which has no side effects, until one completes in time. */
    private void probe() {
        long begin = timer.nanoTime();
        send(() -> locks.holderAsync(election, Consistency.LINEARIZABLE))
                .whenComplete((holder, failure) -> timer.after(0, () -> onProbed(begin, failure)));
    }

    private void onProbed(long begin, @Nullable Throwable failure) {
        if (hasEndedWith(failure)) {
            return;
        }
        isInDoubt = failure != null || timer.nanoTime() - begin > leaseNanos / 3;
        if (isInDoubt) {
            trouble = failure == null ? trouble : cause(failure);
            timer.after(leaseNanos / 3, this::campaign);
        } else {
            campaign();
        }
    }

    /** Ends the candidacy if the failure shows that the member has stopped. Returns whether it has ended. */
    private boolean hasEndedWith(@Nullable Throwable failure) {
        if (failure != null && cause(failure) instanceof ClosedException closed) {
            trouble = closed;
            isClosed = true;
            end();
        }
        return isClosed;
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private void giveBack(@Nullable LockAttempt attempt) {
        if (attempt != null && attempt.acquired()) {
            unlock(attempt.holder().token());
        }
    }

    /** Sends a request, turning an immediate exception (from a stopped member) into a failed future. */
    private static <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> request) {
        try {
            return request.get();
        } catch (RaftException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void onAttempted(long begin, @Nullable LockAttempt attempt, @Nullable Throwable failure) {
        isAttempting = false;
        if (isClosed) {
            giveBack(attempt);
            end();
            return;
        }
        if (hasEndedWith(failure)) {
            return;
        }
        trouble = failure == null ? null : cause(failure);
        isInDoubt = failure != null;
        if (attempt != null && attempt.acquired()) {
            Lead won = leadSince(begin, attempt.holder().token());
            if (!hasEnded(won)) {
                lead = won;
                timer.after(won.untilNanos - timer.nanoTime(), () -> endIfOver(won.token));
                timer.after(leaseNanos / 3, () -> renew(won.token));
                notifyListener(() -> listener.elected(won.token), () -> {});
                return;
            }
            isInDoubt = true; // the response arrived too late
            giveBack(attempt);
        }
        timer.after(leaseNanos / 3, this::campaign);
    }

    private Lead leadSince(long begin, long token) {
        return new Lead(token, begin + leaseNanos / 10 * 8);
    }

    private boolean leadsUnder(long token) {
        Lead current = lead;
        return current != null && current.token == token;
    }

    private void renew(long token) {
        if (!leadsUnder(token)) {
            return;
        }
        long begin = timer.nanoTime();
        send(() -> locks.renewAsync(election, token, leaseMs))
                .whenComplete((held, failure) -> timer.after(0, () -> renewed(token, begin, held, failure)));
    }

    private void renewed(long token, long begin, @Nullable Boolean isHeld, @Nullable Throwable failure) {
        if (!leadsUnder(token) || hasEndedWith(failure)) {
            return; // deposed in the meantime, which releases the lock
        }
        trouble = failure == null ? null : cause(failure);
        isInDoubt = failure != null;
        if (isHeld == null) {
            timer.after(leaseNanos / 10, () -> renew(token));
        } else if (isHeld && isProlonged(leadSince(begin, token))) {
            timer.after(leaseNanos / 3, () -> renew(token));
        } else {
            isInDoubt = isHeld; // if the lock is still held, the response arrived too late
            depose();
            campaign();
        }
    }

    /** Extends the lease, unless it expired before this thread handled the renewal. */
    private boolean isProlonged(Lead longer) {
        synchronized (lock) {
            Lead current = lead;
            if (current == null || hasEnded(current)) {
                return false;
            }
            lead = longer;
            return true;
        }
    }

    /** Deposes the leader if its lease has expired; otherwise checks again when the renewed lease ends. */
    private void endIfOver(long token) {
        Lead current = lead;
        if (current == null || current.token != token) {
            return;
        }
        if (hasEnded(current)) {
            isInDoubt = true;
            depose();
            campaign();
        } else {
            timer.after(current.untilNanos - timer.nanoTime(), () -> endIfOver(token));
        }
    }

    private void depose() {
        Lead last = lead;
        if (last != null) {
            lead = null;
            notifyListener(listener::deposed, () -> unlock(last.token));
        }
    }

    private void unlock(long token) {
        send(() -> locks.unlockAsync(election, token));
    }

    /**
     * Notifies the listener on the executor. The candidacy continues even if the executor throws, or runs the listener
     * inline and propagates its exception.
     *
     * @param then runs once, after the listener was notified or the executor rejected the task
     */
    private void notifyListener(Runnable notification, Runnable then) {
        AtomicBoolean isToBeDone = new AtomicBoolean(true);
        Runnable once = () -> {
            if (isToBeDone.getAndSet(false)) {
                then.run();
            }
        };
        try {
            executor.execute(() -> {
                try {
                    notification.run();
                } finally {
                    once.run();
                }
            });
        } catch (RuntimeException | Error e) {
            trouble = e;
            once.run();
        }
    }
}
