package dev.pando.service.calls;

import dev.pando.Queries;
import dev.pando.service.Query;
import dev.pando.service.declarations.EncodedOutcome;
import dev.pando.service.support.Futures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One call that waits until a query's result meets a condition. The condition cannot be sent to a member, so the member
 * waits until the outcome differs from the last one, and the caller tests each new outcome. One round is in flight at
 * a time, on any thread.
 */
public final class Wait<R> {
    public static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

    private final Queries<Query<?>, EncodedOutcome> queries;
    private final Query<R> query;
    private final Duration timeout;
    private final long startNanos = System.nanoTime();

    /** Returns the result of an outcome if it meets the condition. */
    private final Function<EncodedOutcome, Optional<R>> test;

    /** The latest round of an asynchronous wait. */
    private volatile CompletableFuture<?> round = new CompletableFuture<>();

    Wait(
            Queries<Query<?>, EncodedOutcome> queries,
            Query<R> query,
            Duration timeout,
            Function<EncodedOutcome, Optional<R>> test) {
        this.queries = queries;
        this.query = query;
        this.timeout = timeout;
        this.test = test;
    }

    Optional<R> block() {
        Query<?> next = query;
        while (true) {
            Optional<EncodedOutcome> outcome = queries.await(next, remaining());
            Optional<R> result = outcome.flatMap(test);
            if (isOver(outcome, result)) {
                return result;
            }
            next = after(outcome.orElseThrow());
        }
    }

    CompletableFuture<Optional<R>> start() {
        CompletableFuture<Optional<EncodedOutcome>> first = queries.awaitAsync(query, remaining());
        CompletableFuture<Optional<R>> end = first.newIncompleteFuture();
        Futures.onEnd(end, () -> round.cancel(false));
        follow(first, end);
        return end;
    }

    private void follow(CompletableFuture<Optional<EncodedOutcome>> call, CompletableFuture<Optional<R>> end) {
        round = call;
        if (end.isDone()) { // the caller has cancelled the previous round instead
            call.cancel(false);
            return;
        }
        Futures.onValue(call, end, outcome -> {
            Optional<R> result = outcome.flatMap(test);
            if (isOver(outcome, result)) {
                end.complete(result);
            } else {
                follow(queries.awaitAsync(after(outcome.orElseThrow()), remaining()), end);
            }
        });
    }

    private boolean isOver(Optional<EncodedOutcome> outcome, Optional<R> result) {
        return result.isPresent() || outcome.isEmpty() || remaining().isZero();
    }

    private Query<?> after(EncodedOutcome known) {
        return new QueryCodec.Changed(known.checksum(), query);
    }

    private Duration remaining() {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        return timeout.compareTo(elapsed) > 0 ? timeout.minus(elapsed) : Duration.ZERO;
    }
}
