package dev.pando.recipes;

import dev.pando.InterruptedOperationException;
import dev.pando.Machine;
import dev.pando.OutcomeUnknownException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call that waits for a lock. It joins the lock's queue with one command and waits for its turn with a
 * query. The command that frees the lock also grants it to the next waiter, so that waiter usually needs no further
 * commit. However the call ends without a result, its place or lock is released.
 *
 * <p>Each step runs on the thread that completes the previous one.
 */
abstract class LockWait<T> {
    private static final Logger LOG = LoggerFactory.getLogger(LockWait.class);

    final ReplicatedLock locks;
    private final Machine<LockCommand, LockCommand.Result> machine;
    final LockCommand.Acquire request;
    final LeaseTimer timer;
    private final LockClaims claims;
    final LockRelease release;
    private final long deadlineNanos;
    private final CompletableFuture<Optional<T>> result;

    /**
     * A command that was sent to join the queue.
     *
     * @param sentNanos a time before the command was sent, on the timer's clock
     */
    record Attempt(LockClaims.Claim claim, long sentNanos, CompletableFuture<LockCommand.Result> response) {}

    /** Starts the call, which may reach {@link #onGranted} at once. A subclass must therefore have no fields. */
    LockWait(ReplicatedLock locks, LockCommand.Acquire request, LeaseTimer timer) {
        timer.begin();
        this.locks = locks;
        this.machine = locks.machine();
        this.request = request;
        this.timer = timer;
        String name = request.name();
        Consumer<Throwable> onFailure = e -> LOG.debug("Could not release the lock '{}'.", name, e);
        claims = new LockClaims(locks, name, Durations.toNanos(request.leaseMs()), timer, onFailure);
        release = new LockRelease(
                new LockRelease.Wording(
                        "the release of lock '" + name + "'",
                        "holder",
                        "LockHandle.close() cannot wait on one of Pando's own threads. The lock '" + name
                                + "' is being released. Use closeAsync() here."),
                claims,
                timer,
                onFailure);
        deadlineNanos = timer.nanoTime() + Durations.toNanos(request.timeoutMs());

        Attempt first = send(Objects.requireNonNull(claims.open()), request.timeoutMs(), 0);
        result = first.response.newIncompleteFuture();
        CompletableFuture<?> unused = result.whenComplete((handle, failure) -> {
            if (failure != null || handle.isEmpty()) {
                release.begin();
            }
        });
        timer.after(remainingNanos() + TimeUnit.SECONDS.toNanos(Calls.GRACE_SECONDS), this::onNoResponse);
        follow(first);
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

    /** Falls back on a place without a session, for a cluster that cannot reach protocol level 3. */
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
        return submit(command)
                .exceptionallyCompose(failure ->
                        Calls.allowsFallback(failure) ? submit(fallback) : CompletableFuture.failedFuture(failure));
    }

    private void follow(Attempt attempt) {
        Calls.then(attempt.response, result, joined -> {
            LockHolder place = joined.holder();
            if (place != null && joined.done()) {
                onGranted(attempt, place, place);
            } else if (place != null && remainingNanos() > 0) {
                awaitTurn(attempt, place);
            } else {
                result.complete(Optional.empty());
            }
        });
    }

    private void awaitTurn(Attempt attempt, LockHolder place) {
        CompletableFuture<Optional<LockCommand.Result>> wait = machine.awaitAsync(
                new LockCommand.Turn(request.name(), place.token()), Duration.ofNanos(Math.max(1, remainingNanos())));
        CompletableFuture<?> unused = result.whenComplete((handle, failure) -> wait.cancel(false));
        Calls.then(wait, result, turn -> {
            LockHolder granted = turn.map(LockCommand.Result::holder).orElse(null);
            if (granted != null) {
                onGranted(attempt, place, granted);
            } else if (turn.isPresent()) {
                attempt.claim.lapse();
                rejoin(place.token());
            } else {
                result.complete(Optional.empty());
            }
        });
    }

    /** @param place the holder that the caller would have been had the lock been free when it joined */
    abstract void onGranted(Attempt attempt, LockHolder place, LockHolder granted);

    /** Joins the queue again after losing a place or missing a turn, for example during a pause. */
    void rejoin(long formerToken) {
        long remainingMs = TimeUnit.NANOSECONDS.toMillis(remainingNanos());
        LockClaims.Claim claim = remainingMs > 0 ? claims.open() : null;
        if (claim == null) {
            result.complete(Optional.empty());
        } else {
            follow(send(claim, remainingMs, formerToken));
        }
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
