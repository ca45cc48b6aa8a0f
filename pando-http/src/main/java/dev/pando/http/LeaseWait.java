package dev.pando.http;

import dev.pando.recipes.NumberedRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The calls with which a request waits for a lock or an item, of type {@code T}. */
interface LeaseWait<T> {
    /** Starts a call that has its own timeout, and that holds nothing once it is cancelled. */
    CompletableFuture<Optional<T>> obtain(Duration lease);

    /** Records the wait's outcome under a sequence number, and returns the first outcome that was recorded there. */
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
