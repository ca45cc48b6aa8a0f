package dev.pando.http;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A wait for a lock or an item that has an {@code Idempotency-Key}. A wait takes several commands, but a key covers only
 * one. The request therefore waits without its key, for a short lease. One numbered command then starts the requested
 * lease, or records that the wait timed out. Every retry gets that command's result.
 *
 * <p>If the client disconnects or this member fails before that command, the number stays unused, and a retry waits
 * again. Each step runs on the thread that completes the previous one.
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
    private CompletableFuture<?> check = CompletableFuture.completedFuture(false);

    NumberedWait(ServerContext service, SessionEndpoints.Numbered key, LeaseWait<T> calls, Duration lease) {
        this.service = service;
        this.key = key;
        this.calls = calls;
        this.lease = lease;
    }

    CompletableFuture<Optional<T>> start(Exchange exchange) {
        return isUsed().thenComposeAsync(isRetry -> isRetry ? confirmNothing() : await(exchange), service.executor());
    }

    /** Compares the number's entry, if it has one, with a payload that is no command. */
    private CompletableFuture<Boolean> isUsed() {
        return service.within(key.session().isReused(key.number(), List.of(new byte[0])));
    }

    private CompletableFuture<Optional<T>> await(Exchange exchange) {
        return WaitingRequest.start(exchange, service, () -> calls.obtain(UNCONFIRMED_LEASE), calls::undo, this::onTick)
                .handle((obtained, failure) -> failure != null
                        ? onFailure(failure)
                        : obtained.map(this::confirm).orElseGet(this::confirmNothing))
                .thenCompose(Function.identity());
    }

    /** Keeps the session open, and ends the wait once another attempt, at any member, has used the number. */
    private void onTick(CompletableFuture<Optional<T>> wait) {
        if (ticks % TICKS_PER_RENEWAL == 1) {
            CompletableFuture<?> unused = key.session().renew(); // the numbered command reports a lost session
        }
        ticks++;
        if (check.isDone()) {
            check = isUsed().thenAccept(isUsed -> {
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
        return confirmNothing().thenApply(recorded -> Optional.of(recorded.orElseThrow(() -> why)));
    }

    private CompletableFuture<Optional<T>> confirmNothing() {
        return service.within(calls.confirm(key.request(), lease, OptionalLong.empty()));
    }

    /** After an unknown outcome the lease is left to expire, because a retry may already have returned its token. */
    private CompletableFuture<Optional<T>> confirm(T obtained) {
        long token = calls.token(obtained);
        return service.within(calls.confirm(key.request(), lease, OptionalLong.of(token)))
                .whenComplete((recorded, failure) -> {
                    boolean isSurplus = failure != null
                            ? hadNoEffect(failure)
                            : !recorded.map(calls::token).equals(Optional.of(token));
                    if (isSurplus) {
                        CompletableFuture<?> unused = calls.undo(obtained); // if this fails, the lease expires
                    }
                });
    }

    private static boolean hadNoEffect(Throwable failure) {
        Problem problem = ProblemException.of(failure).problem();
        return problem == Problem.KEY_REUSED || problem == Problem.NOT_DONE;
    }
}
