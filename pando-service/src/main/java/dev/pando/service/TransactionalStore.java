package dev.pando.service;

/**
 * Declares where a transactional service keeps its state, in {@link Tables} or a {@code Sqlite} database. Only Pando's
 * own modules implement this interface.
 *
 * @param <W> what the handler of a command receives to read and write
 * @param <V> what the handler of a query receives to read
 * @apiNote Application API.
 */
public interface TransactionalStore<W, V> {
    /** Returns the internal object with which a member opens the store. Applications have no use for it. */
    Object provider();
}
