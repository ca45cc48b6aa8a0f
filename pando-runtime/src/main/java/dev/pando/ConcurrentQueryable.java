package dev.pando;

import org.jspecify.annotations.Nullable;

/**
 * Implemented by a {@link StateMachine} whose queries run on a thread pool, so that a slow one delays no command.
 *
 * @param <Q> the type of queries
 * @param <A> the type of their results
 * @apiNote Application API.
 */
public interface ConcurrentQueryable<Q, A> extends Queryable<Q, A> {

    /**
     * Pins the current version of the state for a query. Called on the state machine thread, so it must be fast. At
     * most 256 reads of a member are open at a time.
     */
    Read<A> beginRead(Q query);

    /** Runs a whole read on the state machine thread. Only {@link Queries#await} uses this method. */
    @Override
    default @Nullable A read(Q query) {
        try (Read<A> read = beginRead(query)) {
            return read.run();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new QueryFailedException("The query failed: " + e, e);
        }
    }

    /** A query on a pinned version of the state. */
    @FunctionalInterface
    interface Read<A> extends AutoCloseable {

        /**
         * Runs the query, concurrently with commands and other reads. Whatever it throws fails only this query. If
         * the caller has gone, or the state machine must be closed, Pando signals the read's {@link Cancellation}, and
         * {@linkplain StateMachine#mayInterruptQueries may interrupt} it. Closing waits for this method to return.
         */
        @Nullable A run() throws Exception;

        /** Unpins the version. Called once, on any thread, even if {@link #run} never was. */
        @Override
        default void close() {}
    }
}
