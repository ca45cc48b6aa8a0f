package dev.pando.service;

import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.StoreMetrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * An open database that holds a service's state on one member, such as a {@link RocksStore}. It follows the rules of a
 * {@link FileStateMachine}, and the methods of the same names have the same contracts and threads.
 *
 * <p>Beside the application's data, a store keeps the service's own <i>records</i>, which hold the request keys.
 * Records have ASCII names, and are part of each checkpoint.
 *
 * @param <W> what the handler of a command receives to read and write
 * @param <V> what the handler of a query receives to read
 * @apiNote Extension point.
 */
public interface Store<W, V> extends AutoCloseable {
    /** A function of the state. */
    @FunctionalInterface
    interface Work<S, T> {
        T run(S state) throws Exception;
    }

    /**
     * Runs a command or a deadline. If the work throws, the store undoes its changes and rethrows the exception.
     *
     * @throws CommandRejectedException if the store rejects the changes, as it would on every member. If its cause is a
     *     declared error, the caller receives that instead
     */
    <T> T update(CommandContext context, Work<W, T> work) throws Exception;

    /** Reads the state of all completed updates, also in the middle of a batch. */
    <T> T inspect(Work<V, T> work) throws Exception;

    /** Pins the state for a query, like {@link ConcurrentQueryable#beginRead}. */
    <T> ConcurrentQueryable.Read<T> beginRead(Work<V, T> work);

    /** Returns a record, or null if there is none. Records are never used during an {@link #update}. */
    byte @Nullable [] readRecord(String name);

    /** Returns the first names of records that are not less than {@code from}, in ascending order. */
    List<String> listRecords(String from, int limit);

    /** Creates or replaces some records, and deletes others. */
    void writeRecords(Map<String, byte[]> written, List<String> deleted);

    /** Returns the version of the first migration that has not run, or empty (the default) if there is none. */
    default OptionalInt nextMigration() {
        return OptionalInt.empty();
    }

    /** Returns the version of the last migration, which the service must have reached; 0 by default. */
    default int lastMigration() {
        return 0;
    }

    /** Runs the migrations whose version is active. The service calls this method before each command and deadline. */
    default void migrate(CommandContext context) {}

    /** Returns a checksum of the migrations that have run, which members compare with each result; 0 for none. */
    default int schemaChecksum() {
        return 0;
    }

    /**
     * See {@link FileStateMachine#migrationChecksum}. Unlike {@link #schemaChecksum}, it must not change at a version
     * without a migration.
     */
    default OptionalLong migrationChecksum() {
        return OptionalLong.empty();
    }

    void endBatch();

    Callable<Set<Path>> checkpoint(Path empty) throws IOException;

    default Optional<Boolean> hasInitialState() {
        return Optional.empty();
    }

    default Optional<Boolean> mayInterruptQueries() {
        return Optional.empty();
    }

    default Optional<String> writeStall() {
        return Optional.empty();
    }

    default Optional<StoreMetrics> storeMetrics() {
        return Optional.empty();
    }

    /** Closes the database. Any further call of this method does nothing. */
    @Override
    void close();
}
