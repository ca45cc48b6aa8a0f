package dev.pando.service.store;

import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.internal.service.EffectMismatchException;
import dev.pando.internal.service.Evaluator;
import dev.pando.service.agenda.AgendaRows;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The open store of a transactional service. The state machine thread uses it in two kinds of batches, which never
 * overlap. Reads and checkpoints begin only between batches.
 *
 * <ul>
 *   <li>The leader <i>evaluates</i> handlers to learn their changes, and then calls {@link #rollBack}. It may read
 *       {@link #records} meanwhile.
 *   <li>Every member {@linkplain #apply applies} committed changes and writes records, and then calls
 *       {@link #endBatch}.
 * </ul>
 *
 * @param <W> what the handler of a command receives
 * @param <V> what the handler of a query receives
 */
public interface EffectStore<W, V> extends OpenStore {
    /** Why a leader rejects a command unless it {@link #hasDiskSpace}. */
    String DISK_FULL = "The leader's disk is full, so nothing was changed. Free some space, and try again.";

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

    /** Returns false if the disk is so full that this member probably could not apply another command. */
    default boolean hasDiskSpace() {
        return true;
    }

    /** Reads the state that the next {@link #evaluate} would see, and changes nothing. */
    <T> T inspect(Attempt attempt, Lookup<V, T> lookup) throws Exception;

    /**
     * Returns the version of the last migration that was applied, or 0. It may be one that only a later release has.
     */
    default int migratedVersion() {
        return 0;
    }

    /** Returns the version of the first declared migration that was not applied. The schema has version 0. */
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

    /**
     * Undoes all evaluations of the batch, if there were any. If the store itself has failed during the batch, this
     * method throws. The batch's results are then discarded, and the service halts on this member.
     */
    void rollBack();

    /**
     * Applies changes that are not empty. Runs no handler. An exception halts the service on this member.
     *
     * @throws EffectMismatchException if the changes give another result than on the leader
     */
    void apply(byte[] changes, long dateMs);

    /** Evaluates the changes that the store itself needs at the start of a batch, each within a size. */
    default List<byte[]> upkeep(int maxChangeBytes, int protocolLevel) {
        return List.of();
    }

    default boolean hasAgenda() {
        return false;
    }

    /** @param state what a handler or a lookup of this store has received */
    default AgendaRows agendaOf(Object state) {
        throw new IllegalStateException("The store has no agenda.");
    }

    /** See {@link Evaluator#objection}. */
    default @Nullable String objection() {
        return null;
    }

    /** See {@link Evaluator#progress}. Called by any thread. */
    default long progress() {
        return 0;
    }

    /** See {@link Evaluator#takeBackgroundNanos}. */
    default long takeBackgroundNanos() {
        return 0;
    }

    /** See {@link Evaluator#hasCostlyReplay}. */
    default boolean hasCostlyReplay() {
        return false;
    }

    /** See {@link Evaluator#allowsEarlyResults}. */
    default boolean allowsEarlyResults() {
        return false;
    }

    /** See {@link Evaluator#replayCode}. */
    default String replayCode() {
        return "";
    }

    /** See {@link Evaluator#takeCheckpointRequest}. */
    default boolean takeCheckpointRequest() {
        return false;
    }

    /** Returns whether queries must wait for the rows of a new store's first migrations. Never throws. */
    default boolean holdsReads() {
        return false;
    }

    /** Like {@link #apply}, for a migration that has failed on the leader. Queries no longer wait for it. */
    default void applyFailedMigration() {}

    /** See {@link ConcurrentQueryable#beginRead}. */
    <T> ConcurrentQueryable.Read<T> beginRead(Lookup<V, T> query);

    /** See {@link FileStateMachine#mayInterruptQueries}. */
    default Optional<Boolean> mayInterruptQueries() {
        return Optional.empty();
    }
}
