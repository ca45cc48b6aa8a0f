package dev.pando.rocksdb;

import dev.pando.CommandContext;
import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.QueryType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;

/**
 * A state machine that keeps its state in RocksDB. A subclass implements commands and queries. This class opens the
 * database, batches writes, pins a version for each query, and takes checkpoints. RocksDB's write-ahead log is off,
 * because the Raft log replaces it. Register the subclass with {@link dev.pando.RaftOptions#machineInDirectory}.
 *
 * <p>Keep all state in the database. Fields are not part of a checkpoint, are not rolled back with a rejected command,
 * and are not safe to use in queries.
 *
 * @param <C> the type of commands
 * @param <R> the type of their results
 * @param <Q> the type of queries
 * @param <A> the type of their results
 * @apiNote Application API.
 * @since 0.3
 */
public abstract class RocksStateMachine<C, R, Q, A>
        implements FileStateMachine<C, R>, ConcurrentQueryable<Q, A>, AutoCloseable {
    private final QueryType<Q, A> queryType;
    private final Database database;

    /** The writes of completed commands that the database does not have yet. */
    private final WriteSet buffered = new WriteSet();

    /**
     * Opens the database. A subclass whose constructor fails afterwards must call {@link #close}.
     *
     * @param families the column families besides {@code "default"}; missing ones are created
     * @throws java.io.UncheckedIOException if the database cannot be opened
     */
    protected RocksStateMachine(MachineContext context, QueryType<Q, A> queryType, String... families) {
        this(context, queryType, (family, options) -> {}, families);
    }

    /**
     * Like the other constructor, with tuned options.
     *
     * @param tuning adjusts the options of each column family, given its name. Those of {@code "default"} also configure
     *     the database, and their write buffer size limits the memtables of all families together. Do not keep the
     *     options, or set any that change what reads return or where files are: comparators, compaction filters, FIFO
     *     compaction or paths
     * @throws IllegalArgumentException if the options have a write buffer manager, a comparator, paths or FIFO compaction
     */
    protected RocksStateMachine(
            MachineContext context, QueryType<Q, A> queryType, BiConsumer<String, Options> tuning, String... families) {
        Objects.requireNonNull(context, "The context is null. Register the state machine with machineInDirectory().");
        this.queryType = Objects.requireNonNull(queryType, "queryType");
        this.database = new Database(context.directory(), List.of(families), tuning);
    }

    /**
     * Applies a command, with the contract of {@link dev.pando.StateMachine#apply}, but it may be rejected after
     * it has written.
     */
    protected abstract R apply(CommandContext context, C command, RocksBatch batch);

    @Override
    public final R apply(CommandContext context, C command) {
        Transaction transaction = new Transaction(database, buffered);
        try {
            R result = apply(context, command, transaction.batch());
            transaction.commit();
            return result;
        } finally {
            transaction.close(); // a failure of RocksDB must replace a rejection, not be suppressed by it
        }
    }

    /** Runs a query on a fixed version of the state, concurrently with commands and other queries. */
    protected abstract @Nullable A read(Q query, RocksReader reader);

    /** Like {@link dev.pando.StateMachine#onDeadline}. Override {@link #nextDeadlineMs} too. */
    protected void onDeadline(CommandContext context, RocksBatch batch) {}

    @Override
    public final void onDeadline(CommandContext context) {
        update(batch -> onDeadline(context, batch));
    }

    /** Like {@link dev.pando.StateMachine#onIndexAdvanced}. */
    protected void onIndexAdvanced(long index, RocksBatch batch) {}

    @Override
    public final void onIndexAdvanced(long index) {
        update(batch -> onIndexAdvanced(index, batch));
    }

    /**
     * Imports a snapshot that an earlier version of the application wrote as a stream. The database is empty, and the
     * state need not fit in memory. By default, it fails.
     */
    protected void restore(InputStream in, RocksBatch batch) throws IOException {
        FileStateMachine.super.restore(in);
    }

    @Override
    public final void restore(InputStream in) throws IOException {
        try (Transaction transaction = new Transaction(database, buffered)) {
            transaction.disableRollback(); // Pando discards an instance whose restore fails
            for (String name : database.familyNames()) {
                RocksBatch family = transaction.batch().family(name);
                family.scan(null, null).forEach(entry -> family.delete(entry.getKey()));
            }
            restore(in, transaction.batch());
            transaction.commit();
        }
    }

    /**
     * Reads the state of the completed commands where no reader is passed: in the constructor, {@link #nextDeadlineMs},
     * {@link #usage} or {@link #snapshot}. Commands and queries must use their own argument instead.
     *
     * @throws IllegalStateException if a command is being applied
     */
    protected final <T extends @Nullable Object> T inspect(Function<RocksReader, T> function) {
        try (Transaction transaction = new Transaction(database, buffered)) {
            return function.apply(transaction.reader());
        }
    }

    private void update(Consumer<RocksBatch> change) {
        try (Transaction transaction = new Transaction(database, buffered)) {
            change.accept(transaction.batch());
            transaction.commit();
        }
    }

    @Override
    public final void endBatch() {
        if (!buffered.isEmpty()) {
            try (Transaction transaction = new Transaction(database, buffered)) {
                transaction.writeBuffered();
            }
        }
    }

    @Override
    public final QueryType<Q, A> queryType() {
        return queryType;
    }

    @Override
    public final Read<A> beginRead(Q query) {
        endBatch();
        PinnedRead pinned = new PinnedRead(database);
        return new Read<>() {
            @Override
            public @Nullable A run() {
                return read(query, pinned.reader());
            }

            @Override
            public void close() {
                pinned.close();
            }
        };
    }

    @Override
    public final Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        endBatch();
        return database.checkpoint(empty);
    }

    /** Closes the database, discarding what no checkpoint holds. Pando calls this method; an override must call it too. */
    @Override
    public void close() {
        database.close();
    }
}
