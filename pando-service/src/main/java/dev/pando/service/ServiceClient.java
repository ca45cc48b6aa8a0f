package dev.pando.service;

import dev.pando.CommandRejectedException;
import dev.pando.Consistency;
import dev.pando.InterruptedOperationException;
import dev.pando.Machine;
import dev.pando.service.calls.Wait;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A handle for calling a {@link Service}, which behaves alike on a member and on a client. It is thread-safe, cheap to
 * create, and need not be closed.
 *
 * <p>A call throws the {@linkplain Service#error declared error} that its handler threw, or else fails like the call
 * of the same name on a {@link Machine}. It throws {@link IllegalArgumentException} if the request is not declared, or
 * contains a null that is not marked {@code @Nullable}. An asynchronous call fails its future instead of throwing. The
 * future completes on one of Pando's threads, so dependent actions must not block.
 *
 * @apiNote Application API.
 */
public interface ServiceClient {
    /** Submits a command, and returns its result once a majority has stored it. The command takes effect once. */
    <R extends @Nullable Object> R submit(Command<R> command);

    <R extends @Nullable Object> R submit(Command<R> command, Duration timeout);

    /**
     * Like {@link #submit}, without blocking and without a timeout. To set one that the leader knows of, call {@link
     * CompletableFuture#orTimeout} on the result. A transactional service does not start a command after that timeout,
     * or after the result is cancelled.
     */
    <R extends @Nullable Object> CompletableFuture<R> submitAsync(Command<R> command);

    /**
     * Returns a handle that submits a command under the caller's own key, such as a UUID from an HTTP header. While
     * the key is {@linkplain Service#keepKeys kept}, submitting an equal command with it changes nothing, and returns
     * the first result or declared error. That holds through any member or client, and across restarts. A different
     * command with that key fails with {@link CommandRejectedException}.
     *
     * <p>If the first command with a key is rejected with {@link CommandRejectedException}, the key stays unused.
     *
     * @param key 1 to 256 characters. A service has one set of keys, and does not know on whose behalf the application
     *     calls. So prefix the key with that user's identity if users do not trust each other
     * @throws IllegalArgumentException if the key is null, blank or too long
     */
    ServiceClient withKey(String key);

    /**
     * Like {@link #withKey(String)}, for a command that differs between retries, for example in a timestamp.
     *
     * @param request what retries do have in common, such as the HTTP body. It is compared instead of the command's
     *     components
     */
    ServiceClient withKey(String key, String request);

    /** Runs a query, which sees every command that completed before this call. */
    default <R extends @Nullable Object> R read(Query<R> query) {
        return read(query, Consistency.LINEARIZABLE);
    }

    <R extends @Nullable Object> R read(Query<R> query, Consistency consistency);

    <R extends @Nullable Object> R read(Query<R> query, Consistency consistency, Duration timeout);

    default <R extends @Nullable Object> CompletableFuture<R> readAsync(Query<R> query) {
        return readAsync(query, Consistency.LINEARIZABLE);
    }

    <R extends @Nullable Object> CompletableFuture<R> readAsync(Query<R> query, Consistency consistency);

    /**
     * Waits until a query's result meets a condition, and returns that result. The condition is tested in the caller's
     * process, at first and whenever the result has changed. It may miss an intermediate result, and a null result
     * never meets it. Waiting writes nothing to the log, and continues through elections and client failover.
     *
     * @throws InterruptedOperationException if the thread is interrupted
     */
    default <R> R await(Query<R> query, Predicate<? super R> condition) {
        return await(query, condition, Wait.FOREVER).orElseThrow();
    }

    /** Like {@link #await(Query, Predicate)}, but returns empty after a timeout. */
    <R> Optional<R> await(Query<R> query, Predicate<? super R> condition, Duration timeout);

    /** Waits asynchronously. The condition must not block. Cancelling the future ends the wait. */
    <R> CompletableFuture<Optional<R>> awaitAsync(Query<R> query, Predicate<? super R> condition, Duration timeout);

    /** Waits asynchronously, without a timeout. */
    <R> CompletableFuture<R> awaitAsync(Query<R> query, Predicate<? super R> condition);
}
