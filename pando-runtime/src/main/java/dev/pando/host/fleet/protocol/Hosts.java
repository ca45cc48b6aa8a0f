package dev.pando.host.fleet.protocol;

import dev.pando.AccessDeniedException;
import dev.pando.ClosedException;
import dev.pando.NoLeaderException;
import dev.pando.OutcomeUnknownException;
import dev.pando.OverloadedException;
import dev.pando.StaleRosterException;
import dev.pando.internal.loop.Async;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests to hosts by address. Clients and hosts each have an implementation, so both can query a fleet's
 * hosts with the same code. The futures complete on the caller's event loop. If the host throws an exception, the
 * future fails with it.
 */
public interface Hosts {

    /**
     * Sends a request. The future fails with {@link NoLeaderException} if the host does not respond, or with
     * {@link OutcomeUnknownException} if the request may nevertheless have taken effect.
     */
    <T> CompletableFuture<T> call(String address, Request<T> request);

    /** Returns a view that fails each request after a timeout. Only for queries, on the given loop. */
    default Hosts within(Async async, long timeoutNanos) {
        Hosts unbounded = this;
        return new Hosts() {
            @Override
            public <T> CompletableFuture<T> call(String address, Request<T> request) {
                CompletableFuture<T> response = unbounded.call(address, request);
                return async.within(
                        timeoutNanos, response, () -> new NoLeaderException("Host " + address + " did not respond."));
            }
        };
    }

    /** Returns whether a request that has failed like this may succeed later without any repair. */
    static boolean isTransient(RuntimeException failure) {
        return failure instanceof NoLeaderException
                || failure instanceof OutcomeUnknownException
                || failure instanceof OverloadedException
                || failure instanceof StaleRosterException
                || failure instanceof ClosedException;
    }

    /** Returns the failure of a change whose retry was denied, after an attempt that may have been accepted. */
    static OutcomeUnknownException deniedRetry(AccessDeniedException denial) {
        return new OutcomeUnknownException(
                denial.getMessage() + " An earlier attempt may have taken effect, or still may.", denial);
    }
}
