package dev.pando.service.store;

import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.StoreMetrics;
import dev.pando.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * The open store of a transactional service. The state machine thread uses it in two kinds of batches, which never
 * overlap. Reads and checkpoints begin only between batches.
 *
 * <ul>
 *   <li>The leader <i>evaluates</i> handlers to learn their changes, and then calls {@link #rollBack}. It may read
 *       {@link #records} meanwhile.
 *   <li>Every member {@linkplain #apply applies} committed changes and writes records, and then calls {@link #endBatch}.
 * </ul>
 *
 * @param <W> what the handler of a command receives
 * @param <V> what the handler of a query receives
 */
public interface EffectStore<W, V> extends AutoCloseable {
    /** Application code that may change the state. */
    @FunctionalInterface
    interface Update<W> {
        void run(W state) throws Exception;
    }

    /** Application code that reads the state. */
    @FunctionalInterface
    interface Lookup<V, T> {
        T run(V state) throws Exception;
    }

    /**
     * Runs a handler on the applied state and the changes of the batch so far. Whatever this method throws, an
     * {@link Error} included, fails only this handler: its changes are undone, and the earlier ones remain.
     *
     * @return changes that {@link #apply} is certain to accept on the same state; empty if there are none
     */
    byte[] evaluate(Attempt attempt, Update<W> handler) throws Exception;

    /** Reads the state that the next {@link #evaluate} would see, and changes nothing. */
    <T> T inspect(Attempt attempt, Lookup<V, T> lookup) throws Exception;

    /** Returns the version of the last migration that was applied, or 0. It may be one that only a later release has. */
    default int migratedVersion() {
        return 0;
    }

    /** Returns the version of the first declared migration that was not applied; 0 stands for the schema. */
    default OptionalInt nextMigration() {
        return OptionalInt.empty();
    }

    /**
     * Like {@link #evaluate}, for the {@link #nextMigration}. Nothing else is evaluated in its batch.
     *
     * @param targetVersion the version up to which further migrations follow, before any command unless one fails
     */
    default byte[] evaluateMigration(Attempt attempt, int targetVersion) throws Exception {
        throw new IllegalStateException("The store has no migrations.");
    }

    /** @throws dev.pando.QuotaExceededException if the store has no capacity for another request key */
    default void checkNewKey() {}

    /**
     * Undoes all evaluations of the batch, if there were any. If the store itself has failed during the batch, this
     * method throws. The batch's results are then discarded, and the service halts on this member.
     */
    void rollBack();

    /** Applies changes that are not empty. Runs no application code. An exception halts the service on this member. */
    void apply(byte[] changes, long dateMs);

    /** Returns whether queries must wait for the rows of a new store's first migrations. Never throws. */
    default boolean holdsReads() {
        return false;
    }

    /** Like {@link #apply}, for a migration that has failed on the leader. Queries no longer wait for it. */
    default void applyFailedMigration() {}

    Records records();

    /** Makes the applied changes and the written records visible to reads and checkpoints. */
    void endBatch();

    /** See {@link ConcurrentQueryable#beginRead}. */
    <T> ConcurrentQueryable.Read<T> beginRead(Lookup<V, T> query);

    /** See {@link FileStateMachine#checkpoint}. */
    Callable<Set<Path>> checkpoint(Path empty) throws IOException;

    /** See {@link FileStateMachine#mayInterruptQueries}. */
    default Optional<Boolean> mayInterruptQueries() {
        return Optional.empty();
    }

    /** See {@link FileStateMachine#usage}. */
    default Optional<Usage> usage() {
        return Optional.empty();
    }

    /** See {@link FileStateMachine#writeStall}. */
    default Optional<String> writeStall() {
        return Optional.empty();
    }

    /** See {@link FileStateMachine#storeMetrics}. */
    default Optional<StoreMetrics> storeMetrics() {
        return Optional.empty();
    }

    /** Closes the store. Any further call of this method does nothing. */
    @Override
    void close();
}
