package dev.pando.service;

import org.jspecify.annotations.Nullable;

/**
 * A request that changes a service's state. Implement this interface with a record, and declare the record with
 * {@link Service#command}.
 *
 * @param <R> the type of the command's result; {@code Void} if it has none
 * @apiNote Application API.
 */
public interface Command<R extends @Nullable Object> {}
