package dev.pando;

import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.call.Reads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A handle for reading from a replicated state machine through one member. A {@link Machine} is such a handle for
 * queries of its command type; {@link Machine#queries} returns one for a separate {@link QueryType}. All methods are
 * thread-safe.
 *
 * @param <Q> the type of queries
 * @param <A> the type of their results
 * @apiNote Application API.
 */
public interface Queries<Q, A> {

    /**
     * Performs a linearizable read and waits for the result, which is null if the state machine returned null. An
     * unchecked exception from the query, such as {@link CommandRejectedException}, is rethrown.
     *
     * @throws QueryFailedException if the query threw an {@link Error} or a checked exception
     * @throws NullPointerException if an argument is null
     * @throws NoLeaderException if, within {@link RaftOptions#appendTimeout}, no leader confirmed the latest commit
     *     index or this member did not apply the log up to it
     * @throws NotDoneException if that timeout ended while this query, or another ahead of it, was still running
     * @throws MachineHaltedException if the state machine halted on this member before the index that the read must see
     * @throws InterruptedOperationException if the thread is interrupted
     * @throws ClosedException if the member is closed
     */
    A read(Q query);

    /** Reads at the given consistency level and waits for the result. Throws like {@link #read(Object)}. */
    A read(Q query, Consistency consistency);

    /** Like {@link #read(Object)}, with the given timeout. */
    default A read(Q query, Duration timeout) {
        return read(query, Consistency.LINEARIZABLE, timeout);
    }

    /** Like {@link #read(Object, Consistency)}, with the given timeout. */
    default A read(Q query, Consistency consistency, Duration timeout) {
        long timeoutMs = Timeouts.toMillis(timeout);
        return Reads.await(readAsync(query, consistency), timeoutMs);
    }

    /**
     * Reads asynchronously, with no timeout. The future completes on one of this member's threads, and fails like
     * {@link #read(Object)}. Only a null argument makes this method throw.
     */
    CompletableFuture<A> readAsync(Q query, Consistency consistency);

    /**
     * Waits until a query returns a result other than null, without writing to the log. The query runs as a
     * linearizable read, and again whenever the state has changed or, if it has a {@linkplain StateMachine#waitKey
     * key}, when that is woken. It may not see every
     * intermediate state. Waiting continues through elections and client failover. Throws like {@link #read(Object)},
     * except that having no leader is a reason to keep waiting.
     *
     * <p>A member holds up to 32,768 waiting queries for one client. More than that take turns of one second each.
     *
     * @param timeout how long to wait. The first run of the query gets at least one second, so zero means "once"
     * @return the result, or empty if there was none within the timeout
     */
    default Optional<A> await(Q query, Duration timeout) {
        return Reads.await(awaitAsync(query, timeout), Long.MAX_VALUE);
    }

    /**
     * Asynchronous form of {@link #await}. The future completes on one of this member's threads, so dependent actions
     * must not block. Cancelling the future ends the wait.
     */
    default CompletableFuture<Optional<A>> awaitAsync(Q query, Duration timeout) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement awaitAsync().");
    }
}
