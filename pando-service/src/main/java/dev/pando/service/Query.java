package dev.pando.service;

import dev.pando.CommandContext;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request that reads a service's state. Implement this interface with a record, and declare the record with
 * {@link Service#query}.
 *
 * @param <R> the type of the query's result
 * @apiNote Application API.
 */
public interface Query<R extends @Nullable Object> {
    /**
     * Returns the key for which this query {@linkplain ServiceClient#await waits}. A waiting query with a key runs
     * again only when a handler passes that key to {@link CommandContext#wake}. Override this method if thousands of
     * callers wait at once.
     *
     * @return empty (the default) to run a waiting query again after every change
     */
    default Optional<String> waitKey() {
        return Optional.empty();
    }
}
