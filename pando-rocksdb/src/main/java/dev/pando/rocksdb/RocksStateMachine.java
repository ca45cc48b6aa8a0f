package dev.pando.rocksdb;

import dev.pando.CommandContext;
import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.QueryType;
import dev.pando.StoreMetrics;
import dev.pando.internal.service.AbandonableRun;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
 * <p>A <i>column family</i> is a separate set of keys. Declare it in the constructor, and use it through
 * {@link RocksReader#family}. A family that is no longer declared keeps its keys. To delete it, stop submitting the
 * commands that use it, deploy a release without it (stopping each member gracefully, so that none replays those
 * commands), and then submit a command that calls {@link RocksBatch#dropFamily}.
 *
 * <p>A command uses bounded memory, however much it writes. But a rejection after a large change is slow, because the
 * old values are written back, so validate first. If RocksDB cannot read or write, the state machine halts on that
 * member, even if the command catches the exception. Unless the disk was only full, fix the cause and restart the
 * member.
 *
 * @param <C> the type of commands
 * @param <R> the type of their results
 * @param <Q> the type of queries
 * @param <A> the type of their results
 * @apiNote Application API.
 */
public abstract class RocksStateMachine<C, R, Q, A>
        implements FileStateMachine<C, R>, ConcurrentQueryable<Q, A>, AutoCloseable {
    private final QueryType<Q, A> queryType;
    private final MachineContext machineContext;
    private final OpenDatabase database;

    /** The writes of completed commands that the database does not have yet. */
    private final WriteSet buffered = new WriteSet();

    /**
     * Opens the database. Pando closes it again if the constructor of the subclass throws.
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
     * <p>The defaults are LZ4 compression, Bloom filters and 1,024 open files. Members may use different options. Never
     * lower {@code setNumLevels}, or an earlier checkpoint may not open; raise it to import a database with more than
     * seven levels. Pando overrides the options for flushes, creation and recovery, in-place updates, unordered writes
     * and two-phase commit.
     *
     * @param tuning adjusts the options of each column family, given its name. Those of {@code "default"} also configure
     *     the database, and their write buffer size limits the memtables of all families together. Do not keep the
     *     options
     * @throws IllegalArgumentException if an option would break replication, such as a comparator, a compaction filter,
     *     another path or disabled checksums. The message gives the reason and the remedy
     */
    protected RocksStateMachine(
            MachineContext context, QueryType<Q, A> queryType, BiConsumer<String, Options> tuning, String... families) {
        Objects.requireNonNull(context, "The context is null. Register the state machine with machineInDirectory().");
        this.queryType = Objects.requireNonNull(queryType, "queryType");
        this.machineContext = context;
        this.database = new OpenDatabase(context, List.of(families), Objects.requireNonNull(tuning, "tuning"));
        context.closeIfFactoryFails(database::close);
    }

    /**
     * Applies a command, with the contract of {@link dev.pando.StateMachine#apply}, but it may be rejected after
     * it has written.
     */
    protected abstract R apply(CommandContext context, C command, RocksBatch batch);

    @Override
    public final R apply(CommandContext context, C command) {
        CommandScope transaction = beginCommand();
        try {
            R result = apply(context, command, transaction.batch());
            commit(transaction);
            return result;
        } finally {
            transaction.finish();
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
        CommandScope transaction = beginCommand();
        try {
            transaction.clearPermanently(); // Pando discards an instance whose restore fails
            restore(in, transaction.batch());
            commit(transaction);
        } finally {
            transaction.finish();
        }
    }

    /**
     * Reads the state of the completed commands where no reader is passed: in the constructor, {@link #nextDeadlineMs},
     * {@link #usage} or {@link #snapshot}. Commands and queries must use their own argument instead.
     *
     * @throws IllegalStateException in a query, or if a command is being applied
     */
    protected final <T extends @Nullable Object> T inspect(Function<RocksReader, T> function) {
        CommandScope transaction = new CommandScope(database, buffered, /* isCommand= */ false);
        return AbandonableRun.current().withCleanup(() -> function.apply(transaction.reader()), transaction::finish);
    }

    private CommandScope beginCommand() {
        return new CommandScope(database, buffered, /* isCommand= */ true);
    }

    /**
     * Commits a transaction. Fails if the application's factory is writing to a restored checkpoint, because other
     * members would lack those writes. The context reports changes to a checkpoint only while the factory runs.
     */
    private void commit(CommandScope transaction) {
        transaction.commit();
        boolean hasWrites = !buffered.isEmpty() || database.versionNumber() > 0;
        if (hasWrites && machineContext.changesToCheckpoint().isPresent()) {
            throw ExistingFiles.changedByFactory("the keys");
        }
    }

    private void update(Consumer<RocksBatch> change) {
        CommandScope transaction = beginCommand();
        try {
            change.accept(transaction.batch());
            commit(transaction);
        } finally {
            transaction.finish();
        }
    }

    /** Writes the buffered writes of completed commands to the database, and then uses the database exclusively. */
    private <T> T betweenCommands(Scope.Access<T> access) {
        CommandScope transaction = new CommandScope(database, buffered, /* isCommand= */ false);
        try {
            return transaction.afterBuffered(access);
        } finally {
            transaction.finish();
        }
    }

    @Override
    public final void endBatch() {
        if (!buffered.isEmpty()) {
            betweenCommands(() -> true); // only for its first step, which writes the buffer
        }
    }

    /**
     * Returns whether any column family has a key. If your factory writes the same keys on every member, override this
     * method to return false.
     */
    @Override
    public Optional<Boolean> hasInitialState() {
        return Optional.of(betweenCommands(database::hasKeys));
    }

    /** Returns true: an interrupt only ends a scan, because RocksDB does its I/O in native code. */
    @Override
    public Optional<Boolean> mayInterruptQueries() {
        return Optional.of(true);
    }

    /** Reports a stall while RocksDB stops writes, limits them to 1 MiB/s, or delays them after a failed compaction. */
    @Override
    public Optional<String> writeStall() {
        return database.monitor.writeStall();
    }

    @Override
    public Optional<StoreMetrics> storeMetrics() {
        return database.monitor.metrics();
    }

    @Override
    public final QueryType<Q, A> queryType() {
        return queryType;
    }

    @Override
    public final Read<A> beginRead(Q query) {
        PinnedRead pinned = betweenCommands(() -> new PinnedRead(database));
        return new Read<>() {
            @Override
            public @Nullable A run() {
                return Scopes.<@Nullable A>runQuery(() -> read(query, pinned.reader()));
            }

            @Override
            public void close() {
                pinned.close();
            }
        };
    }

    @Override
    public final Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        return betweenCommands(() -> database.checkpoint(empty));
    }

    /** Closes the database, discarding what no checkpoint holds. Pando calls this method; an override must call it too. */
    @Override
    public void close() {
        database.close();
    }
}
