package dev.pando.http.endpoints;

import dev.pando.http.context.ServerContext;
import dev.pando.http.request.Exchange;
import dev.pando.recipes.NumberedRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * A request can wait to acquire a lock or to take an item from a queue. Either way, it obtains something for a limited
 * time (a lease), which a token identifies. This interface hides the difference from {@link WaitingRequest} and
 * {@link NumberedWait}, which run the wait.
 *
 * @param <T> what the request obtains: a lock's holder, or an item
 */
interface LeaseWait<T> {
    /** Starts to wait. The result is empty after the request's timeout. A cancelled call holds nothing. */
    CompletableFuture<Optional<T>> obtain(Duration lease);

    /**
     * Records the wait's outcome under the request's sequence number. Returns the first outcome that was recorded
     * there, which may be that of an earlier attempt.
     *
     * @param lease the lease that the client requested, which replaces the short one used during the wait
     * @param token the token of what was obtained; empty if the wait obtained nothing
     */
    CompletableFuture<Optional<T>> confirm(NumberedRequest request, Duration lease, OptionalLong token);

    /** Releases a lock or an item that no client will receive. */
    CompletableFuture<?> undo(T obtained);

    long token(T obtained);

    /** Starts the wait for a request whose body has been read, with or without an {@code Idempotency-Key}. */
    default CompletableFuture<Optional<T>> start(Exchange exchange, ServerContext service, Duration lease) {
        Optional<SessionEndpoints.Numbered> key = SessionEndpoints.numbered(exchange, service.member());
        if (key.isPresent()) {
            return new NumberedWait<>(service, key.get(), this, lease).start(exchange);
        }
        return WaitingRequest.start(exchange, service, () -> obtain(lease), this::undo);
    }
}
