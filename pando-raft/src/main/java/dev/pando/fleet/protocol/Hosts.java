package dev.pando.fleet.protocol;

import dev.pando.ClosedException;
import dev.pando.NoLeaderException;
import dev.pando.OutcomeUnknownException;
import dev.pando.OverloadedException;
import dev.pando.StaleRosterException;
import java.util.concurrent.CompletableFuture;

/** Sends requests to hosts. The futures complete on the caller's loop, with the host's exception if it has thrown one. */
public interface Hosts {

    /**
     * Sends a request. The future fails with {@link NoLeaderException} if the host does not respond, or with
     * {@link OutcomeUnknownException} if the request may nevertheless have taken effect.
     */
    <T> CompletableFuture<T> call(String address, Request<T> request);

    /** Returns whether a request that has failed like this may succeed later without any repair. */
    static boolean isTransient(RuntimeException failure) {
        return failure instanceof NoLeaderException
                || failure instanceof OutcomeUnknownException
                || failure instanceof OverloadedException
                || failure instanceof StaleRosterException
                || failure instanceof ClosedException;
    }
}
