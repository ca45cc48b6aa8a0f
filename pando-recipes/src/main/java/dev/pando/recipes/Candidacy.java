package dev.pando.recipes;

import dev.pando.AccessDeniedException;
import dev.pando.ClosedException;
import dev.pando.Consistency;
import dev.pando.EntryTooLargeException;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.thread.LeaseTimer;
import dev.pando.recipes.thread.ListenerQueue;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A candidate in a {@link LeaderElection}. The candidate tries to acquire the election's lock and renews it after each
 * third of the lease, and at least once a minute. It considers itself deposed once 80% of the lease has passed since it
 * sent the last successful renewal.
 *
 * <p>Leases are measured in replicated time ({@link dev.pando.CommandContext#timeMs}), which follows the monotonic
 * clock of the cluster's leader. Rounding shortens a lease by less than a millisecond, and a leader change only
 * extends it. Other candidates therefore wait longer than this one leads, provided that no clock runs more than
 * 10% faster than another. A suspended host's clock may stop; only fencing tokens protect against what such a leader
 * does when it wakes up.
 *
 * <p>The candidacy ends automatically when its member stops. If its client's cluster is deleted or replaced, or denies
 * access, a leader is deposed at its next renewal, and {@link #trouble} has the cause. This class is thread-safe.
 *
 * @apiNote Application API.
 */
public final class Candidacy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

    /**
     * The longest lease that an attempt asks for; the winner extends it before it leads. An attempt with an unknown
     * outcome cannot be released, because its token is unknown and other candidates may use the same label. This limits
     * how long such an attempt blocks the election.
     */
    private static final long MAX_ATTEMPT_LEASE_MS = 10_000;

    private static final long MAX_POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ReplicatedLock locks;
    private final String election;
    private final String candidate;
    private final long leaseMs;
    private final long leaseNanos;
    private final long renewalIntervalNanos;

    /** How often a waiting candidate checks whether the lock is free. */
    private final long pollIntervalNanos;

    private final ElectionListener listener;
    private final ListenerQueue calls;
    private final LockClaims claims;
    private final CandidacyShutdown shutdown;
    private final LeaseTimer timer;

    /** Guards writes to the next two fields, so that the listener's calls are queued in the order of the changes. */
    private final Object lock = new Object();

    private volatile @Nullable Lead lead;
    private volatile boolean isClosed;

    private volatile @Nullable Throwable trouble;

    // Used only on the timer thread.

    /**
     * Whether the last request failed or was too slow. Acquiring the lock in this state could block other candidates
     * without this one learning that it won.
     */
    private boolean isInDoubt;

    /** Why the last attempt was denied access; null if it was not. */
    private @Nullable Throwable denial;

    /** When to attempt even if reads show a holder. Below protocol level 2, only a command expires a lease. */
    private long nextAttemptNanos;

    /** One period of leadership. */
    private final class Lead implements LeaseRenewer.Holder {
        private final LockClaims.Claim claim;
        private final long token;
        private final LeaseRenewer renewer;

        /** @param sentNanos when the request that began the lease was sent */
        Lead(long sentNanos, LockClaims.Claim claim, long token) {
            this.claim = claim;
            this.token = token;
            LockCommand.Renew renewal = new LockCommand.Renew(election, token, leaseMs);
            long untilNanos = sentNanos + LeaseRenewer.usableNanos(leaseNanos);
            this.renewer = new LeaseRenewer(renewal, untilNanos, locks.rounds(), timer, this);
        }

        @Override
        public void onOutcome(@Nullable Throwable failure) {
            handleOnTimer(failure, () -> recordOutcome(failure));
        }

        @Override
        public void onLost(boolean wasTooSlow) {
            isInDoubt = wasTooSlow;
            depose(claim);
        }
    }

    /** Receives either a response or a failure. */
    private interface ResponseHandler<T> {
        void handle(@Nullable T response, @Nullable Throwable failure);
    }

    Candidacy(
            ReplicatedLock locks,
            LockCommand.TryLock attempt,
            ElectionListener listener,
            Executor executor,
            LeaseTimer timer) {
        this.locks = locks;
        this.election = attempt.name();
        this.candidate = attempt.owner();
        this.leaseMs = attempt.leaseMs();
        this.leaseNanos = Durations.toNanos(leaseMs);
        this.renewalIntervalNanos = LeaseRenewer.intervalNanos(leaseNanos);
        this.pollIntervalNanos = Math.min(leaseNanos / 3, MAX_POLL_INTERVAL_NANOS);
        this.listener = listener;
        this.timer = timer;
        this.nextAttemptNanos = timer.nanoTime();
        this.calls = new ListenerQueue("the listener of election '" + election + "'", executor, e -> trouble = e);
        this.claims = new LockClaims(locks, election, leaseNanos, timer, e -> trouble = e);
        this.shutdown = new CandidacyShutdown(election, calls, claims, timer, e -> trouble = e);
    }

    /** Sends the first attempt on the caller's thread, so that names that are too long fail the call. */
    void begin() {
        timer.begin();
        CompletableFuture<LockAttempt> first = attempt();
        try {
            first.getNow(null);
        } catch (CompletionException e) {
            if (e.getCause() instanceof EntryTooLargeException tooLarge) {
                throw tooLarge; // the candidacy ends when the timer thread handles this failure
            }
        }
    }

    /** Returns whether this candidate is the leader now. Returns false before another candidate can be elected. */
    public boolean isElected() {
        return token().isPresent();
    }

    /** Returns the fencing token if this candidate is the leader now. Returns empty before another can be elected. */
    public OptionalLong token() {
        synchronized (lock) {
            Lead current = lead;
            return current != null && current.renewer.isValid() ? OptionalLong.of(current.token) : OptionalLong.empty();
        }
    }

    /**
     * Returns the error of the last request or listener call, or empty if it succeeded. The candidate retries requests
     * automatically.
     */
    public Optional<Throwable> trouble() {
        return Optional.ofNullable(trouble);
    }

    /**
     * Withdraws the candidacy and releases its lock before returning, so that the next leader need not wait for the
     * lease to expire. This method is idempotent. It works on an interrupted thread, and preserves the interrupt
     * status.
     *
     * <p>A leader first waits up to 10 s for {@link ElectionListener#deposed} to return. If the listener itself calls
     * this method, the lock is released at once, and {@code deposed} follows the current call. An
     * {@link ElectionListener#elected} call that has not started is dropped, together with its {@code deposed}.
     *
     * <p>This method then waits up to 5 s for the cluster. If the release is not confirmed by then, {@link #trouble}
     * says so, and the release continues while the member or client is open. A lock acquired by an attempt with an
     * unknown outcome cannot be released, but expires within 10 s.
     *
     * @throws IllegalStateException if this method would have to wait on one of Pando's own threads. The candidacy
     *     still ends, as with {@link #closeAsync}
     */
    @Override
    public void close() {
        withdraw();
        shutdown.await();
    }

    /** Asynchronous form of {@link #close}. Cancelling the future does not stop the release. */
    public CompletableFuture<Void> closeAsync() {
        withdraw();
        return shutdown.whenReleased();
    }

    private void withdraw() {
        ListenerQueue.Call deposed;
        CompletableFuture<Void> last;
        synchronized (lock) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            deposed = stepDown();
            last = calls.dropFromFirstOpening();
        }
        shutdown.begin(last);
        if (deposed != null) {
            calls.dispatch(deposed);
        }
    }

    /** Handles a request's response on the timer thread, unless the candidacy has ended by then. */
    private <T> void onResponse(CompletableFuture<T> request, ResponseHandler<T> handler) {
        shutdown.onRequest(request);
        CompletableFuture<?> unused = request.whenComplete((response, failure) -> {
            Throwable cause = failure == null ? null : Calls.cause(failure);
            handleOnTimer(cause, () -> handler.handle(response, cause));
        });
    }

    private void handleOnTimer(@Nullable Throwable cause, Runnable handler) {
        timer.after(0, () -> {
            if (isClosed) {
                return;
            }
            if (cause instanceof ClosedException || cause instanceof EntryTooLargeException) {
                trouble = cause; // no retry can succeed
                withdraw();
            } else {
                handler.run();
            }
        });
    }

    private <T> void send(Supplier<CompletableFuture<T>> request, ResponseHandler<T> handler) {
        onResponse(Calls.start(request), handler);
    }

    private void recordOutcome(@Nullable Throwable failure) {
        if (Calls.isShutOut(failure) && !Calls.isShutOut(trouble)) {
            LOG.warn("Candidate '{}' cannot take part in election '{}'.", candidate, election, failure);
        }
        trouble = failure;
        isInDoubt = failure != null;
    }

    private void campaign() {
        if (isClosed) {
            return;
        }
        if (isInDoubt || !isAttemptDue()) {
            probe();
        } else {
            CompletableFuture<?> unused = attempt();
        }
    }

    private boolean isAttemptDue() {
        return timer.nanoTime() - nextAttemptNanos >= 0;
    }

    /** Reads the lock's holder, which has no side effects, and attempts only if the read completes in time. */
    private void probe() {
        long begin = timer.nanoTime();
        send(() -> locks.holderAsync(election, Consistency.LINEARIZABLE), (holder, failure) -> {
            recordOutcome(failure);
            if (failure == null) {
                trouble = denial; // the right to read says nothing about the right to attempt
            }
            isInDoubt |= timer.nanoTime() - begin > leaseNanos / 3;
            if (!isInDoubt && holder != null && (holder.isEmpty() || isAttemptDue())) {
                CompletableFuture<?> unused = attempt();
            } else {
                timer.after(pollIntervalNanos, this::campaign);
            }
        });
    }

    private CompletableFuture<LockAttempt> attempt() {
        LockClaims.Claim claim = claims.open();
        if (claim == null) {
            return CompletableFuture.failedFuture(new ClosedException("The candidacy is closed."));
        }
        long begin = timer.nanoTime();
        CompletableFuture<LockAttempt> request =
                Calls.start(() -> locks.tryLockAsync(election, candidate, Math.min(leaseMs, MAX_ATTEMPT_LEASE_MS)));
        CompletableFuture<?> unused = request.whenComplete((attempt, failure) ->
                claim.onResponse(attempt != null && attempt.acquired() ? attempt.holder() : null));
        onResponse(request, (attempt, failure) -> {
            recordOutcome(failure);
            denial = failure instanceof AccessDeniedException ? failure : null;
            if (attempt == null || !attempt.acquired()) {
                tryAgainLater(claim);
            } else if (leaseMs > MAX_ATTEMPT_LEASE_MS) {
                extend(claim, attempt.holder().token());
            } else {
                takeLead(new Lead(begin, claim, attempt.holder().token()));
            }
        });
        return request;
    }

    /** Extends a newly acquired lock to the whole lease. */
    private void extend(LockClaims.Claim claim, long token) {
        long begin = timer.nanoTime();
        send(() -> locks.renewAsync(election, token, leaseMs), (isHeld, failure) -> {
            recordOutcome(failure);
            if (isHeld != null && isHeld) {
                takeLead(new Lead(begin, claim, token));
            } else {
                tryAgainLater(claim);
            }
        });
    }

    private void tryAgainLater(LockClaims.Claim claim) {
        claim.release();
        nextAttemptNanos = timer.nanoTime() + renewalIntervalNanos;
        timer.after(pollIntervalNanos, this::campaign);
    }

    private void takeLead(Lead won) {
        if (!won.renewer.isValid()) {
            isInDoubt = true; // the response arrived too late
            tryAgainLater(won.claim);
            return;
        }
        ListenerQueue.Call elected;
        synchronized (lock) {
            if (isClosed) {
                return;
            }
            lead = won;
            elected = calls.addOpening(() -> listener.elected(won.token));
        }
        won.renewer.start(renewalIntervalNanos);
        calls.dispatch(elected);
    }

    /** Stops leading, releases the lock once the listener has been notified, and campaigns again. */
    private void depose(LockClaims.Claim claim) {
        ListenerQueue.Call deposed = stepDown();
        if (deposed != null) {
            CompletableFuture<?> unused = deposed.done().thenRun(claim::release);
            calls.dispatch(deposed);
            campaign();
        }
    }

    /** Stops leading. Returns the listener call to dispatch, or null if this candidate was not the leader. */
    private ListenerQueue.@Nullable Call stepDown() {
        synchronized (lock) {
            Lead current = lead;
            if (current == null) {
                return null;
            }
            current.renewer.stop();
            lead = null;
            return calls.add(listener::deposed);
        }
    }

    @Override
    public String toString() {
        return "Candidacy[" + election + ", candidate=" + candidate + (isElected() ? ", elected]" : ", not elected]");
    }
}
