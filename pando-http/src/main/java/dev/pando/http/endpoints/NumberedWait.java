package dev.pando.http.endpoints;

import dev.pando.http.context.ServerContext;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a wait for a lock or a queue's item so that the client can safely retry it. The request's
 * {@code Idempotency-Key} names a session and a sequence number. The cluster applies only one command under each
 * number, and gives every retry that command's result. A wait, however, takes several commands.
 *
 * <p>The request therefore first waits without its number, and asks only for a short lease. It then sends one numbered
 * command, the <em>confirmation</em>, which starts the requested lease or records that the wait timed out. If another
 * attempt has confirmed first, this attempt releases what it obtained.
 *
 * <p>If the client disconnects or this member fails before the confirmation, the number stays unused, and a retry waits
 * again. The steps run on the server's pool or on the thread that completes the previous step, and never block.
 */
final class NumberedWait<T> {
    private static final Duration UNCONFIRMED_LEASE = Duration.ofSeconds(5);
    private static final int TICKS_PER_RENEWAL = 60;

    private final ServerContext service;
    private final SessionEndpoints.Numbered key;
    private final LeaseWait<T> calls;
    private final Duration lease;

    // Used only by the server's timer thread.

    private long ticks;
    private CompletableFuture<?> numberCheck = CompletableFuture.completedFuture(false);

    NumberedWait(ServerContext service, SessionEndpoints.Numbered key, LeaseWait<T> calls, Duration lease) {
        this.service = service;
        this.key = key;
        this.calls = calls;
        this.lease = lease;
    }

    CompletableFuture<Optional<T>> start(Exchange exchange) {
        return isNumberUsed().thenComposeAsync(isRetry -> replayOrAwait(exchange, isRetry), service.executor());
    }

    private CompletableFuture<Optional<T>> replayOrAwait(Exchange exchange, boolean isRetry) {
        if (isRetry) {
            return confirmNothing();
        }
        return await(exchange);
    }

    /**
     * Returns whether a command is recorded under the number. A session can only tell whether a number was used for a
     * different payload, so this asks about the empty payload, which differs from every command.
     */
    private CompletableFuture<Boolean> isNumberUsed() {
        return service.within(key.session().isReused(key.number(), List.of(new byte[0])));
    }

    private CompletableFuture<Optional<T>> await(Exchange exchange) {
        CompletableFuture<Optional<T>> wait = WaitingRequest.start(
                exchange, service, () -> calls.obtain(UNCONFIRMED_LEASE), calls::undo, this::onTick);
        return wait.handle(this::confirmOutcome).thenCompose(Function.identity());
    }

    private CompletableFuture<Optional<T>> confirmOutcome(Optional<T> obtained, @Nullable Throwable failure) {
        if (failure != null) {
            return onFailure(failure);
        }
        if (obtained.isEmpty()) {
            return confirmNothing();
        }
        return confirm(obtained.get());
    }

    /** Keeps the session open, and ends the wait once another attempt, at any member, has used the number. */
    private void onTick(CompletableFuture<Optional<T>> wait) {
        boolean isRenewalDue = ticks % TICKS_PER_RENEWAL == 1; // at the second tick, and then once a minute
        if (isRenewalDue) {
            CompletableFuture<?> unused = key.session().renew(); // the numbered command reports a lost session
        }
        ticks++;
        if (numberCheck.isDone()) {
            numberCheck = isNumberUsed().thenAccept(isUsed -> {
                if (isUsed) {
                    wait.complete(Optional.empty());
                }
            });
        }
    }

    /** A wait that exceeds the quota uses its number, like any other write. */
    private CompletableFuture<Optional<T>> onFailure(Throwable failure) {
        ProblemException why = ProblemException.of(failure);
        if (why.problem() != Problem.QUOTA_EXCEEDED) {
            throw why;
        }
        return confirmNothing().thenApply(recorded -> {
            if (recorded.isEmpty()) {
                throw why;
            }
            return recorded; // another attempt succeeded first
        });
    }

    /** Records that the wait obtained nothing. If the number is already used, returns the recorded outcome instead. */
    private CompletableFuture<Optional<T>> confirmNothing() {
        return service.within(calls.confirm(key.request(), lease, OptionalLong.empty()));
    }

    /** Starts the requested lease, and releases what was obtained if no client will receive it. */
    private CompletableFuture<Optional<T>> confirm(T obtained) {
        long token = calls.token(obtained);
        CompletableFuture<Optional<T>> confirmation = calls.confirm(key.request(), lease, OptionalLong.of(token));
        return service.within(confirmation).whenComplete((recorded, failure) -> {
            if (isSurplus(token, recorded, failure)) {
                CompletableFuture<?> unused = calls.undo(obtained); // if this fails, the lease expires
            }
        });
    }

    /**
     * Returns whether the token was certainly not confirmed. After an unknown outcome the lease is left to expire,
     * because a retry may already have returned its token.
     */
    private boolean isSurplus(long token, Optional<T> recorded, @Nullable Throwable failure) {
        if (failure != null) {
            return hadNoEffect(failure);
        }
        return recorded.isEmpty() || calls.token(recorded.get()) != token;
    }

    private static boolean hadNoEffect(Throwable failure) {
        Problem problem = ProblemException.of(failure).problem();
        return problem == Problem.KEY_REUSED || problem == Problem.NOT_DONE;
    }
}
