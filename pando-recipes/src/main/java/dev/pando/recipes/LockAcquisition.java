package dev.pando.recipes;

import dev.pando.InterruptedOperationException;
import dev.pando.Machine;
import dev.pando.NotDoneException;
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
 * One call of {@link ReplicatedLock#acquire}. It joins the lock's line with one command and waits for its turn with a
 * query. The command that frees the lock also grants it to the next waiter, so that waiter usually needs no further
 * commit. However the call ends without a handle, its place or lock is released.
 *
 * <p>The waiter cannot see when the grant's lease began on its own clock. It therefore treats the whole span of
 * replicated time from joining to the grant's expiry as one lease, which began no earlier than it sent its command. The
 * safety margin grows with that span, so after a long wait the lease must be renewed before it can be used.
 *
 * <p>Each step runs on the thread that completes the previous one.
 */
final class LockAcquisition {
    private static final Logger LOG = LoggerFactory.getLogger(LockAcquisition.class);

    private final Machine<LockCommand, LockCommand.Result> machine;
    private final LockCommand.Acquire request;
    private final LeaseTimer timer;
    private final LockClaims claims;
    private final LockRelease release;
    private final long deadlineNanos;
    private final CompletableFuture<Optional<LockHandle>> result;

    /**
     * A command that was sent to join the line.
     *
     * @param sentNanos a time before the command was sent, on the timer's clock
     */
    private record Attempt(LockClaims.Claim claim, long sentNanos, CompletableFuture<LockCommand.Result> response) {}

    /** Starts the call. */
    LockAcquisition(Machine<LockCommand, LockCommand.Result> machine, LockCommand.Acquire request, LeaseTimer timer) {
        this.machine = machine;
        this.request = request;
        this.timer = timer;
        String name = request.name();
        Consumer<Throwable> onFailure = e -> LOG.debug("Could not release the lock '{}'.", name, e);
        claims = new LockClaims(
                new ReplicatedLock(machine), name, Durations.toNanos(request.leaseMs()), timer, onFailure);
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

        Attempt first = send(Objects.requireNonNull(claims.open()), request, 0);
        result = first.response.newIncompleteFuture();
        CompletableFuture<?> unused = result.whenComplete((handle, failure) -> {
            if (failure != null || handle.isEmpty()) {
                release.begin();
            }
        });
        timer.after(remainingNanos() + TimeUnit.SECONDS.toNanos(Calls.GRACE_SECONDS), this::onNoResponse);
        follow(first);
    }

    CompletableFuture<Optional<LockHandle>> result() {
        return result;
    }

    /** Waits for the result. After an interrupt, also waits until the caller has left the line. */
    Optional<LockHandle> await() {
        try {
            return Calls.await(result, "lock '" + request.name() + "'");
        } catch (InterruptedOperationException e) {
            release.await();
            throw e;
        }
    }

    private long remainingNanos() {
        return deadlineNanos - timer.nanoTime();
    }

    /** Falls back on a place without a session, for a cluster that cannot reach protocol level 3. */
    private Attempt send(LockClaims.Claim claim, LockCommand.Acquire command, long formerToken) {
        long sentNanos = timer.nanoTime();
        CompletableFuture<LockCommand.Result> response = submit(new LockCommand.SessionAcquire(command, formerToken))
                .exceptionallyCompose(failure -> Calls.cause(failure) instanceof NotDoneException
                        ? submit(command)
                        : CompletableFuture.failedFuture(failure));
        release.onRequest(response);
        CompletableFuture<?> unused =
                response.whenComplete((joined, failure) -> claim.onResponse(joined == null ? null : joined.holder()));
        return new Attempt(claim, sentNanos, response);
    }

    private CompletableFuture<LockCommand.Result> submit(LockCommand command) {
        return Calls.start(() -> machine.submitAsync(command));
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
    private void onGranted(Attempt attempt, LockHolder place, LockHolder granted) {
        long grantNanos = Durations.toNanos(request.grantMs());
        long waitedNanos = Durations.toNanos(granted.expiresAtMs() - place.expiresAtMs());
        long untilNanos = attempt.sentNanos + LeaseRenewer.usableNanos(waitedNanos + grantNanos);
        // Half of the usable time is about what a holder has left when it sends a regular renewal.
        long spareNanos = untilNanos - timer.nanoTime() - LeaseRenewer.usableNanos(grantNanos) / 2;
        if (spareNanos < 0) {
            // A renewal cannot overtake what the application has submitted from the same thread.
            timer.after(0, () -> renewFirst(attempt, granted.token()));
        } else if (request.leaseMs() > request.grantMs()) {
            hold(granted.token(), untilNanos, 0);
        } else {
            hold(granted.token(), untilNanos, Math.min(spareNanos, LeaseRenewer.intervalNanos(grantNanos)));
        }
    }

    private void renewFirst(Attempt attempt, long token) {
        long leaseNanos = Durations.toNanos(request.leaseMs());
        long sentNanos = timer.nanoTime();
        Calls.then(submit(new LockCommand.Renew(request.name(), token, request.leaseMs())), result, renewed -> {
            long elapsedNanos = timer.nanoTime() - sentNanos;
            long usableNanos = LeaseRenewer.usableNanos(leaseNanos);
            if (renewed.done() && elapsedNanos < usableNanos) {
                hold(token, sentNanos + usableNanos, LeaseRenewer.intervalNanos(leaseNanos) - elapsedNanos);
            } else {
                attempt.claim.release();
                rejoin(0);
            }
        });
    }

    /** Joins the line again after losing a place or missing a turn, for example during a pause. */
    private void rejoin(long formerToken) {
        long remainingMs = TimeUnit.NANOSECONDS.toMillis(remainingNanos());
        LockClaims.Claim claim = remainingMs > 0 ? claims.open() : null;
        if (claim == null) {
            result.complete(Optional.empty());
        } else {
            follow(send(
                    claim,
                    new LockCommand.Acquire(request.name(), request.owner(), request.leaseMs(), remainingMs),
                    formerToken));
        }
    }

    private void hold(long token, long untilNanos, long firstRenewalNanos) {
        LockHandle handle = new LockHandle(new ReplicatedLock(machine), request, token, untilNanos, timer, release);
        handle.start(firstRenewalNanos);
        if (!result.complete(Optional.of(handle))) {
            CompletableFuture<?> unused = handle.closeAsync();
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
