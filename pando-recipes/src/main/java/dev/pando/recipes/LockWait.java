package dev.pando.recipes;

import dev.pando.InterruptedOperationException;
import dev.pando.Machine;
import dev.pando.OutcomeUnknownException;
import dev.pando.recipes.call.Calls;
import dev.pando.recipes.call.Durations;
import dev.pando.recipes.thread.LeaseTimer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call that waits for a lock. A subclass decides what the caller receives once the lock is granted.
 *
 * <p>The call joins the lock's queue with a command. That gives it a <i>place</i>, which is identified by its future
 * fencing token. It then waits for its turn with a query. The command that frees the lock also grants it to the next
 * waiter, so that waiter usually needs no further commit. A call that loses its place joins again.
 *
 * <p>If the call times out, fails or is cancelled, {@link LockRelease} gives up whatever place or lock it has obtained.
 * Each step runs on the thread that completes the previous one.
 *
 * @param <T> what the caller receives with the lock
 */
abstract class LockWait<T> {
    private static final Logger LOG = LoggerFactory.getLogger(LockWait.class);

    /** Passed instead of the token of a former place, to join at the end of the queue. */
    static final long NO_FORMER_PLACE = 0;

    final ReplicatedLock locks;
    private final Machine<LockCommand, LockCommand.Result> machine;
    final LockCommand.Acquire request;
    final LeaseTimer timer;
    private final LockClaims claims;
    final LockRelease release;
    private final long deadlineNanos;

    /** The outcome of the call, which is empty if the timeout ends first. */
    private final CompletableFuture<Optional<T>> result;

    /**
     * A command that was sent to join the queue.
     *
     * @param claim tracks the place or lock that the command obtains, so that it can be released
     * @param sentNanos a time before the command was sent, on the timer's clock
     */
    record Attempt(LockClaims.Claim claim, long sentNanos, CompletableFuture<LockCommand.Result> response) {}

    /**
     * Starts the call. It may reach {@link #onGranted} before the subclass is initialized, so a subclass must have no
     * fields.
     */
    LockWait(ReplicatedLock locks, LockCommand.Acquire request, LeaseTimer timer) {
        timer.begin();
        this.locks = locks;
        this.machine = locks.machine();
        this.request = request;
        this.timer = timer;
        String name = request.name();
        Consumer<Throwable> onFailure = e -> LOG.debug("Could not release the lock '{}'.", name, e);
        claims = new LockClaims(locks, name, Durations.toNanos(request.leaseMs()), timer, onFailure);
        release = new LockRelease(releaseWording(name), claims, timer, onFailure);
        deadlineNanos = timer.nanoTime() + Durations.toNanos(request.timeoutMs());

        LockClaims.Claim claim = Objects.requireNonNull(claims.open());
        Attempt first = send(claim, request.timeoutMs(), NO_FORMER_PLACE);
        result = first.response.newIncompleteFuture(); // inherits the guard against blocking Pando's threads
        CompletableFuture<?> unused = result.whenComplete((handle, failure) -> {
            if (failure != null || handle.isEmpty()) {
                release.begin();
            }
        });
        timer.after(remainingNanos() + TimeUnit.SECONDS.toNanos(Calls.GRACE_SECONDS), this::onNoResponse);
        awaitJoinResponse(first);
    }

    private static LockRelease.Wording releaseWording(String name) {
        return new LockRelease.Wording(
                "the release of lock '" + name + "'",
                "holder",
                "LockHandle.close() cannot wait on one of Pando's own threads. The lock '" + name
                        + "' is being released. Use closeAsync() here.");
    }

    CompletableFuture<Optional<T>> result() {
        return result;
    }

    /** Waits for the result. After an interrupt, also waits until the caller has left the queue. */
    Optional<T> await() {
        try {
            return Calls.await(result, "lock '" + request.name() + "'");
        } catch (InterruptedOperationException e) {
            release.await();
            throw e;
        }
    }

    /** Returns the lease to request when joining the queue. */
    long firstLeaseMs() {
        return request.leaseMs();
    }

    private long remainingNanos() {
        return deadlineNanos - timer.nanoTime();
    }

    /**
     * Sends the command that joins the queue. The place belongs to the caller's session, so that all places of a lost
     * process can be removed together. A cluster that cannot reach protocol level 3 gets a command without a session.
     */
    private Attempt send(LockClaims.Claim claim, long timeoutMs, long formerToken) {
        LockCommand.Acquire command =
                new LockCommand.Acquire(request.name(), request.owner(), firstLeaseMs(), timeoutMs);
        long sentNanos = timer.nanoTime();
        CompletableFuture<LockCommand.Result> response =
                submitOrElse(new LockCommand.SessionAcquire(command, formerToken), command);
        release.onRequest(response);
        CompletableFuture<?> unused =
                response.whenComplete((joined, failure) -> claim.onResponse(joined == null ? null : joined.holder()));
        return new Attempt(claim, sentNanos, response);
    }

    CompletableFuture<LockCommand.Result> submit(LockCommand command) {
        return Calls.start(() -> machine.submitAsync(command));
    }

    /** Submits a command of protocol level 3, and the fallback if the cluster rejects it. */
    CompletableFuture<LockCommand.Result> submitOrElse(LockCommand command, LockCommand fallback) {
        return submit(command).exceptionallyCompose(failure -> {
            if (Calls.allowsFallback(failure)) {
                return submit(fallback);
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    private void awaitJoinResponse(Attempt attempt) {
        Calls.then(attempt.response, result, joined -> onJoinResponse(attempt, joined));
    }

    private void onJoinResponse(Attempt attempt, LockCommand.Result joined) {
        LockHolder place = joined.holder();
        if (place == null) { // the caller did not join the queue
            result.complete(Optional.empty());
        } else if (joined.done()) { // the lock was free
            onGranted(attempt, place, place);
        } else if (remainingNanos() > 0) {
            awaitTurn(attempt, place);
        } else {
            result.complete(Optional.empty());
        }
    }

    private void awaitTurn(Attempt attempt, LockHolder place) {
        CompletableFuture<Optional<LockCommand.Result>> wait = machine.awaitAsync(
                new LockCommand.Turn(request.name(), place.token()), Duration.ofNanos(Math.max(1, remainingNanos())));
        CompletableFuture<?> unused = result.whenComplete((handle, failure) -> wait.cancel(false));
        Calls.then(wait, result, turn -> onWaitEnded(attempt, place, turn));
    }

    private void onWaitEnded(Attempt attempt, LockHolder place, Optional<LockCommand.Result> turn) {
        if (turn.isEmpty()) { // timed out
            result.complete(Optional.empty());
            return;
        }
        LockHolder granted = turn.get().holder();
        if (granted == null) { // the caller is neither queued nor the holder
            attempt.claim.lapse();
            rejoin(place.token());
        } else {
            onGranted(attempt, place, granted);
        }
    }

    /**
     * Called when the caller has become the holder. The subclass completes {@link #result()}, or calls {@link #rejoin}.
     *
     * @param place the caller's place in the queue, with the expiry that it would have had if granted on joining
     * @param granted the actual grant, which expires later than {@code place} by the time spent in the queue
     */
    abstract void onGranted(Attempt attempt, LockHolder place, LockHolder granted);

    /**
     * Joins the queue again after losing a place or missing a turn, for example during a pause.
     *
     * @param formerToken the place to take again if no later one has been served, or {@link #NO_FORMER_PLACE}
     */
    void rejoin(long formerToken) {
        long remainingMs = TimeUnit.NANOSECONDS.toMillis(remainingNanos());
        if (remainingMs <= 0) {
            result.complete(Optional.empty());
            return;
        }
        LockClaims.Claim claim = claims.open();
        if (claim == null) { // the release has already begun
            result.complete(Optional.empty());
            return;
        }
        Attempt attempt = send(claim, remainingMs, formerToken);
        awaitJoinResponse(attempt);
    }

    private void onNoResponse() {
        if (!result.isDone()) {
            result.completeExceptionally(
                    new OutcomeUnknownException(
                            "The cluster did not respond to a request for lock '"
                                    + request.name() + "' within " + Calls.GRACE_SECONDS
                                    + " s after the timeout. If the request takes"
                                    + " effect, the lock is released again. Check that a majority of the voters is reachable."));
        }
    }
}
