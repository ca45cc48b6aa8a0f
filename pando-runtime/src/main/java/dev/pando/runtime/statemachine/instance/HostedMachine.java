package dev.pando.runtime.statemachine.instance;

import dev.pando.ClosedException;
import dev.pando.CommandRejectedException;
import dev.pando.CorruptStoreException;
import dev.pando.FileStateMachine;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.Queryable;
import dev.pando.RegisteredMachine;
import dev.pando.StateMachine;
import dev.pando.Usage;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.evolution.CatalogHistory;
import dev.pando.internal.evolution.EncodedResult;
import dev.pando.internal.evolution.MigrationProgress;
import dev.pando.internal.evolution.MigrationRecord;
import dev.pando.internal.evolution.ResultFormat;
import dev.pando.internal.loop.Async;
import dev.pando.internal.loop.TaskAbandoned;
import dev.pando.internal.service.Evaluator;
import dev.pando.internal.service.LevelAwareCodec;
import dev.pando.internal.service.Migratable;
import dev.pando.runtime.divergence.ChangedResultException;
import dev.pando.runtime.divergence.ResultChecksums;
import dev.pando.runtime.divergence.ResultRecorder;
import dev.pando.storage.snapshot.CleanStop;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Wraps an application's state machine with its codecs and command context. Runs on the state machine loop. */
public final class HostedMachine<C, R> {
    private final MachineType<C, R> type;
    private final ResultFormat<R> format;
    private final int id;
    private final StateMachine<C, R> machine;
    private final @Nullable Evaluator<R> evaluator;
    private final @Nullable StoreContext store;
    private final CallTracker calls;
    private final EntryContext context = new EntryContext();
    private final InstanceRecord record;
    private final boolean mayInterruptQueries;
    private ResultChecksums checksums;

    /** Null unless a replay runs the application's code. Set before other threads see this instance. */
    private @Nullable ResultRecorder recorder;

    /** The last entry that the instance had applied at the end of the last batch. Read by any thread. */
    private volatile long batchedIndex;

    private @Nullable PostponedDeadlines postponed;

    /** Whether the last entry made the deadline due. */
    private boolean wasDeadlineDue;

    /** Whether a {@link Migratable} is migrating. Stays set if the migration halts the state machine. */
    private boolean isMigrating;

    /** Whether the instance has state from an earlier use, which {@link #restore} has not replaced yet. */
    private boolean needsReset;

    /** The outcome of the last command. It is reused when consecutive commands return the same object. */
    private @Nullable CommandOutcome<R> last;

    /** The state machine's next deadline, as of its last change. Read by any thread. */
    private volatile long deadlineMs = StateMachine.NO_DEADLINE;

    /** The version whose activation makes a deadline due, as of the last change. Read by any thread. */
    private volatile OptionalInt migration = OptionalInt.empty();

    /** Null if the state machine has no checksum of its migrations. Read by any thread. */
    private volatile @Nullable MigrationProgress migrationProgress;

    /** Whether the state may differ from that of a new instance. Only then is it written to snapshots. */
    private boolean hasState;

    /** Read by any thread, like {@link #origin}. */
    private volatile boolean isRestored;

    private volatile Origin origin = Origin.UNKNOWN;

    /** The number of calls that may have changed the state. */
    private long changes;

    /** Read by any thread. */
    private volatile Optional<Usage> usage = Optional.empty();

    private volatile Optional<String> writeStall = Optional.empty();

    /** The value of {@link #changes} at the end of the last batch. */
    private long batchedChanges;

    private @Nullable Throwable batchFailure;

    /** The stop whose files the instance has opened; null if it has started from a checkpoint or from nothing. */
    private @Nullable CleanStop keptSince;

    @SuppressWarnings("unchecked") // an evaluator has the result type of its state machine
    private HostedMachine(
            MachineType<C, R> type, StateMachine<C, R> machine, @Nullable StoreContext store, CallTracker calls) {
        this.calls = calls;
        this.store = store;
        this.type = type;
        this.id = type.id();
        this.machine = machine;
        this.evaluator = machine instanceof Evaluator<?> ? (Evaluator<R>) machine : null;
        this.record = InstanceRecord.of(machine);
        this.needsReset = record.isUsed();
        this.format = new ResultFormat<>(type);
        this.checksums = new ResultChecksums(type.name(), format);
        this.mayInterruptQueries = callOptional(MachineCall.MAY_INTERRUPT_QUERIES, machine::mayInterruptQueries)
                .orElse(store == null);
    }

    /** @param context null unless the state machine is registered with a directory */
    @SuppressWarnings("unchecked") // a registered factory has the types of its state machine
    public static <C, R> HostedMachine<C, R> create(
            RegisteredMachine<C, R> spec, @Nullable StoreContext context, CallTracker calls) {
        StateMachine<C, R> machine = calls.call(
                spec.type().name(),
                MachineCall.FACTORY,
                () -> Failures.callApplication(() -> context == null
                        ? spec.factory().get()
                        : ((DirectoryFactory<C, R>) spec.factory()).function().apply(context)));
        if (context != null) {
            context.forgetCheckpoint();
        }
        Objects.requireNonNull(machine, "The factory of " + spec.type() + " returned null instead of a state machine.");
        HostedMachine<C, R> hosted = new HostedMachine<>(spec.type(), machine, context, calls);
        try {
            if (context == null && machine instanceof FileStateMachine) {
                throw new IllegalArgumentException(
                        "State " + spec.type()
                                + " is a FileStateMachine. Register it with machineInDirectory(), and keep its files in the directory that the factory receives.");
            }
            if (!hosted.needsReset) {
                hosted.refreshDeadline();
            }
            return hosted;
        } catch (RuntimeException | Error e) {
            hosted.closeAfter(e);
            throw e;
        }
    }

    /** Closes an instance that cannot be put into service. */
    public void closeAfter(Throwable failure) {
        try {
            close();
        } catch (Exception | Error another) {
            Failures.report(another, failure::addSuppressed);
        }
    }

    /** Calls the application's code on behalf of this state machine. Calls do not nest. */
    public <T extends @Nullable Object, E extends Exception> T call(MachineCall call, CallTracker.Code<T, E> code)
            throws E {
        try {
            T result = calls.call(type.name(), call, code);
            checkStore();
            return result;
        } catch (Throwable thrown) {
            throw Failures.rethrowContained(explain(thrown));
        }
    }

    /** Like {@link #call}, without a result. */
    public <E extends Exception> void run(MachineCall call, CallTracker.Action<E> action) throws E {
        call(call, () -> {
            action.run();
            return true;
        });
    }

    /** Returns the corruption that the store has found, or null. Called by any thread, like the next two methods. */
    public @Nullable CorruptStoreException corruption() {
        return store == null ? null : store.corruption();
    }

    /** Keeps a result from being used if the state machine may have computed it from corrupt data. */
    void checkStore() {
        CorruptStoreException corruption = corruption();
        if (corruption != null) {
            throw corruption;
        }
    }

    /** See {@link StoreContext#explain}. */
    Throwable explain(Throwable failure) {
        return store == null || failure instanceof TaskAbandoned ? failure : store.explain(failure);
    }

    /** Calls a hook on which no result depends, so that any failure counts as an empty result. */
    public <T> Optional<T> callOptional(MachineCall call, CallTracker.Code<Optional<T>, RuntimeException> hook) {
        try {
            return Objects.requireNonNull(call(call, hook));
        } catch (Exception | Error e) {
            return Optional.empty();
        }
    }

    /** Returns the call that has just thrown. */
    public MachineCall lastCall() {
        return calls.lastCall();
    }

    /** Returns whether the call that has just thrown belongs to a deadline, which would stay due after a skip. */
    public boolean hasDeadlineFailed() {
        return lastCall() == MachineCall.ON_DEADLINE || (lastCall() == MachineCall.NEXT_DEADLINE && wasDeadlineDue);
    }

    /** Returns whether the call that has just thrown was the migration of a {@link Migratable}. */
    public boolean hasMigrationFailed() {
        return isMigrating;
    }

    /** Called before the instance is used. */
    public void setPostponed(PostponedDeadlines deadlines) {
        postponed = deadlines;
    }

    /** Records the results from now on, and checks the replay from a snapshot. Called before the instance is used. */
    public void recordWith(ResultRecorder results, long snapshotIndex) {
        recorder = results;
        results.startFrom(snapshotIndex);
    }

    /** Returns whether a replay of this state machine runs code that the application's next release may change. */
    public boolean replaysApplicationCode() {
        return evaluator == null && format.kind() != ResultFormat.Kind.RECIPE;
    }

    /** Returns whether the results are recorded. Called by any thread. */
    public boolean isRecorded() {
        return recorder != null;
    }

    /** Returns whether a replay from a snapshot would run such code. Called by any thread. */
    public boolean hasCommandsAfter(long snapshotIndex) {
        return recorder != null && batchedIndex > snapshotIndex;
    }

    /** Notes that a snapshot of the current state is being taken. */
    public void onSnapshot(long index) {
        if (recorder != null) {
            recorder.onSnapshot(checksums, index);
        }
    }

    /** Returns when the next deadline is due for the entry at an index, after any postponement. Called by any thread. */
    public long dueMs(long index, IntSupplier activeVersion) {
        OptionalInt next = migration;
        long setMs = next.isPresent() && next.getAsInt() <= activeVersion.getAsInt() ? 0 : deadlineMs;
        return postponed == null ? setMs : postponed.dueMs(id, index, setMs);
    }

    public InstanceRecord record() {
        return record;
    }

    public boolean isStateless() {
        return store == null && SnapshotProbe.isEmpty(machine, type.name(), calls);
    }

    /** Accepts a used instance that no snapshot has reset, if it has no state to reset. */
    public void acceptIfStateless() {
        if (needsReset && isStateless()) {
            Optional<Long> deadline =
                    callOptional(MachineCall.NEXT_DEADLINE, () -> Optional.of(machine.nextDeadlineMs()));
            deadlineMs = deadline.orElse(StateMachine.NO_DEADLINE); // a failure recurs at the next command
            needsReset = false;
        }
    }

    public boolean needsReset() {
        return needsReset;
    }

    public @Nullable Path directory() {
        return store == null ? null : store.directory();
    }

    /** Returns the size of the instance's files; 0 if it has no directory, or that cannot be read. */
    public long directoryBytes() {
        try {
            return store == null ? 0 : LocalFiles.totalBytes(store.directory());
        } catch (IOException | UncheckedIOException e) {
            return 0; // a checkpoint reports a failure that persists
        }
    }

    public boolean takesCheckpointsAt(int level) {
        return level >= FeatureLevel.CHECKPOINTS && machine instanceof FileStateMachine;
    }

    /** Called by any thread. */
    public boolean mayInterruptQueries() {
        return mayInterruptQueries;
    }

    public boolean holdsResources() {
        return store != null || machine instanceof AutoCloseable;
    }

    public void close() throws Exception {
        try {
            closeInstance();
        } finally {
            if (store != null) {
                LocalFiles.delete(store.directory());
            }
        }
    }

    /** Like {@link #close}, but leaves the directory. */
    public void closeInstance() throws Exception {
        if (machine instanceof AutoCloseable closeable) {
            calls.run(type.name(), MachineCall.CLOSE, closeable::close);
        }
    }

    /** Notes that the instance's files already hold the entries up to a stop, so that a replay must pass over them. */
    public void continueFrom(CleanStop stop) {
        keptSince = stop;
    }

    public @Nullable CleanStop keptSince() {
        return keptSince;
    }

    /** Returns whether the instance's files already held the entry at an index when it opened them. */
    public boolean holds(long index) {
        return keptSince != null && index <= keptSince.index();
    }

    /** See {@link Evaluator#allowsEarlyResults}. */
    public boolean allowsEarlyResults() {
        return evaluator != null && evaluator.allowsEarlyResults();
    }

    /** See {@link Evaluator#progress}. Called by any thread. */
    public long progress() {
        return evaluator == null ? 0 : evaluator.progress();
    }

    /** See {@link Evaluator#takeBackgroundNanos}. */
    public long takeBackgroundNanos() {
        return evaluator == null ? 0 : evaluator.takeBackgroundNanos();
    }

    /** See {@link Evaluator#hasCostlyReplay}. */
    public boolean hasCostlyReplay() {
        return evaluator != null && evaluator.hasCostlyReplay();
    }

    /** See {@link Evaluator#replayCode}. */
    public String replayCode() {
        return evaluator == null ? "" : evaluator.replayCode();
    }

    /** See {@link Evaluator#takeCheckpointRequest}. */
    public boolean takeCheckpointRequest() {
        return evaluator != null && evaluator.takeCheckpointRequest();
    }

    /**
     * Ends the batch if it has changed anything. This must precede the release of the batch's results.
     *
     * @return what the state machine threw, now or at an earlier call
     */
    public @Nullable Throwable endBatch() {
        if (recorder != null && batchedChanges != changes) {
            recorder.record(checksums);
            batchedIndex = context.index();
        }
        if (batchedChanges != changes && batchFailure == null) {
            batchedChanges = changes;
            try {
                run(MachineCall.END_BATCH, machine::endBatch);
            } catch (Exception | Error e) {
                batchFailure = e;
            }
        }
        return batchFailure;
    }

    /** Records that the store has failed while evaluating a batch. The next {@link #endBatch} returns the cause. */
    public void failBatch(Throwable cause) {
        if (batchFailure == null) {
            batchFailure = cause;
        }
    }

    public int id() {
        return id;
    }

    public MachineType<C, R> type() {
        return type;
    }

    public StateMachine<C, R> machine() {
        return machine;
    }

    /**
     * Decodes and applies the command in an entry. Any exception comes from the state machine or its codec.
     *
     * @param first the first entry of the command's run, which has the same term and timestamp
     * @param payload the payload of the entry at {@code index}
     */
    public CommandOutcome<R> apply(long index, LogEntry first, ByteBuffer payload, CatalogHistory catalogs) {
        calls.enter(type.name(), MachineCall.DECODE_COMMAND);
        try {
            CommandOutcome<R> outcome = decodeAndApply(index, first, payload, catalogs);
            if (calls.wasInterrupted()) { // the state machine may have returned another result than on other members
                throw new ClosedException("The command was interrupted, because the member has stopped.");
            }
            checkStore();
            return outcome;
        } catch (Throwable thrown) {
            throw Failures.rethrowContained(explain(thrown));
        } finally {
            calls.exit();
        }
    }

    private CommandOutcome<R> decodeAndApply(long index, LogEntry first, ByteBuffer payload, CatalogHistory catalogs) {
        context.moveTo(index, first, catalogs);
        if (evaluator != null) {
            return applyEffect(evaluator, payload);
        }
        // Looking up the level allocates, so only a codec that needs it pays for that.
        C command = type.commands() instanceof LevelAwareCodec<C> codec
                ? codec.decode(payload, context.protocolLevel())
                : type.commands().decode(payload);
        handleDeadline();
        calls.moveTo(MachineCall.APPLY);
        CommandOutcome<R> outcome;
        try {
            migrateIfDue();
            outcome = outcome(machine.apply(context, command));
        } catch (CommandRejectedException e) {
            isMigrating = false;
            outcome = CommandOutcome.rejected(e);
        }
        if (outcome.value() != null) {
            calls.moveTo(MachineCall.CHECK_VERSION);
            context.checkVersionGuard(type, command);
        }
        updateDeadline();
        return outcome;
    }

    private CommandOutcome<R> applyEffect(Evaluator<R> target, ByteBuffer effect) {
        boolean isHeld = holds(context.index());
        if (isHeld) {
            markUsed();
        } else {
            handleDeadline();
        }
        calls.moveTo(MachineCall.APPLY);
        CommandOutcome<R> applied;
        try {
            applied = outcome(isHeld ? target.resultOf(effect) : target.applyEffect(context, effect));
        } catch (CommandRejectedException rejection) {
            applied = CommandOutcome.rejected(rejection);
        }
        updateDeadline();
        return applied;
    }

    /**
     * Encodes a command's outcome and adds it to the {@link #checksums}. Any other exception comes from the codec.
     *
     * @throws ChangedResultException if this is a replay, and an earlier run of the member had other results
     */
    public byte[] recordOutcome(long index, long term, CommandOutcome<R> outcome) {
        byte[] encoded = addToChecksums(index, outcome);
        if (recorder != null) {
            recorder.check(checksums, term);
        }
        return encoded;
    }

    private byte[] addToChecksums(long index, CommandOutcome<R> outcome) {
        R value = outcome.value();
        if (value == null) {
            checksums.addRejection(index);
            return outcome.encode(type.results());
        }
        if (evaluator != null) {
            checksums.addRejection(index); // the result comes from the log, so there is nothing to compare either
            return outcome.encodeWith(evaluator.encodeResult(value));
        }
        calls.enter(type.name(), MachineCall.ENCODE_RESULT);
        try {
            EncodedResult result = format.encode(value);
            calls.moveTo(MachineCall.RESULT_CHECKSUM);
            checksums.add(index, result);
            return outcome.encodeWith(result.bytes());
        } catch (Throwable thrown) {
            throw Failures.rethrowContained(thrown);
        } finally {
            calls.exit();
        }
    }

    public ResultChecksums checksums() {
        return checksums;
    }

    public void restartChecksums() {
        checksums = checksums.restarted();
    }

    /** Applies a timer entry. Any exception comes from the state machine. */
    public void applyTimer(LogEntry entry, CatalogHistory catalogs) {
        if (holds(entry.index())) {
            markUsed();
            return;
        }
        context.moveTo(entry.index(), entry, catalogs);
        boolean hasRecords = context.protocolLevel() >= FeatureLevel.MIGRATION_RECORDS;
        run(MachineCall.ON_DEADLINE, () -> {
            handleDeadline();
            if (hasRecords) {
                // Migrate even if deadlines are postponed. Otherwise the next command would migrate before the record.
                migrateIfDue();
            }
            updateDeadline();
            if (hasRecords) {
                checkMigrations(entry);
            }
        });
    }

    /** Verifies any record in a timer entry, and publishes what a leader needs to write one. */
    private void checkMigrations(LogEntry timer) {
        MigrationProgress before = migrationProgress;
        if (before == null) {
            return;
        }
        calls.moveTo(MachineCall.CHECK_MIGRATIONS);
        long checksum = machine.migrationChecksum().orElseThrow();
        int version = context.activeVersion();
        int recordedVersion = before.recordedVersion();
        if (timer.payloadLength() > 0) {
            MigrationRecord.decode(timer.payload()).verify(checksum, version);
            recordedVersion = version;
        }
        boolean isPostponed = migration.stream().anyMatch(next -> next <= version);
        MigrationRecord completed = isPostponed ? null : new MigrationRecord(checksum);
        migrationProgress =
                new MigrationProgress(timer.term(), version, completed, recordedVersion, before.restoredVersion());
    }

    /** Returns null if the state machine has no checksum of its migrations. Called by any thread. */
    public @Nullable MigrationProgress migrationProgress() {
        return migrationProgress;
    }

    private void handleDeadline() {
        if (batchFailure != null) {
            calls.moveTo(MachineCall.END_BATCH);
            throw new IllegalStateException("endBatch() has failed: " + batchFailure, batchFailure);
        }
        markUsed();
        changes++;
        boolean mayBeDue = deadlineMs <= context.timeMs() || migration.isPresent();
        wasDeadlineDue = mayBeDue && dueMs(context.index(), context::activeVersion) <= context.timeMs();
        if (wasDeadlineDue) {
            calls.moveTo(MachineCall.ON_DEADLINE);
            migrateIfDue();
            machine.onDeadline(context);
        }
    }

    private void markUsed() {
        record.markUsed();
        hasState = true;
    }

    private void migrateIfDue() {
        OptionalInt next = migration;
        if (next.isPresent()
                && machine instanceof Migratable migratable
                && next.getAsInt() <= context.activeVersion()) {
            isMigrating = true;
            migratable.migrate(context);
            isMigrating = false;
        }
    }

    /** Asks the state machine for its next deadline. Any exception comes from the state machine. */
    private void refreshDeadline() {
        deadlineMs = call(MachineCall.NEXT_DEADLINE, () -> Failures.callApplication(machine::nextDeadlineMs));
        migration = call(MachineCall.NEXT_DEADLINE, () -> Failures.callApplication(this::askForMigration));
        boolean hasChecksum = call(
                MachineCall.CHECK_MIGRATIONS,
                () -> Failures.callApplication(() -> machine.migrationChecksum().isPresent()));
        int restoredVersion = isRestored ? migration.orElse(Integer.MAX_VALUE) - 1 : -1;
        migrationProgress = hasChecksum ? MigrationProgress.restoredUpTo(restoredVersion) : null;
    }

    private OptionalInt askForMigration() {
        return Objects.requireNonNull(machine.nextMigration(), "nextMigration() returned null.");
    }

    /** Like {@link #refreshDeadline}, within the call that has changed the state. */
    private void updateDeadline() {
        calls.moveTo(MachineCall.NEXT_DEADLINE);
        long next = machine.nextDeadlineMs();
        if (next != deadlineMs) {
            deadlineMs = next;
        }
        OptionalInt nextMigration = askForMigration();
        if (!nextMigration.equals(migration)) {
            migration = nextMigration;
            if (migrationProgress != null) {
                migrationProgress = MigrationProgress.NONE;
            }
        }
    }

    /** @param checkpoint null if the state is in the stream, and not in files that the factory has already opened */
    public void restore(InputStream in, @Nullable CheckpointHeader checkpoint) throws IOException {
        if (needsReset && store != null) {
            return; // the instance was closed, and its files are gone
        }
        record.markUsed();
        needsReset = false;
        isRestored = true;
        hasState = true;
        origin = checkpoint == null ? Origin.UNKNOWN : checkpoint.origin;
        if (checkpoint == null) {
            run(MachineCall.RESTORE, () -> machine.restore(in));
            changes++;
        } else if (store == null) {
            throw new IllegalStateException(
                    "The snapshot holds a checkpoint of files. Register the state machine with machineInDirectory(), as on the member that took it.");
        }
        refreshDeadline();
    }

    /** Called by any thread. */
    public long deadlineMs() {
        return deadlineMs;
    }

    /** Called by any thread. */
    public Optional<Usage> usage() {
        return usage;
    }

    /** Called by any thread. */
    public Optional<String> writeStall() {
        return writeStall;
    }

    public void publishUsage() {
        usage = callOptional(MachineCall.USAGE, machine::usage);
        publishWriteStall();
    }

    public void publishWriteStall() {
        writeStall = callOptional(MachineCall.WRITE_STALL, machine::writeStall);
    }

    /** Sets the queries that the state machine's commands wake. */
    public void setWaiters(WaitLines waiters) {
        context.setWaiters(waiters);
    }

    /** Returns what the caller of a waiting query leaves to be submitted, if anything. */
    @SuppressWarnings("unchecked") // a local query has the command type
    public Optional<Cleanup<C>> cleanupOf(Object query, boolean isEncoded) {
        Optional<C> cleanup = callOptional(
                MachineCall.COMMAND_IF_ABANDONED,
                () -> machine.commandIfAbandoned(isEncoded ? type.commands().decode((byte[]) query) : (C) query));
        return cleanup.map(command -> new Cleanup<>(type, command));
    }

    /** See {@link StateMachine#commandIfAbandoned}. */
    public record Cleanup<C>(MachineType<C, ?> type, C command) {
        public CompletableFuture<?> submitTo(CleanupSubmitter submitter) {
            return Async.start(() -> submitter.submitCleanup(type, command));
        }
    }

    public long changes() {
        return changes;
    }

    /** Makes snapshots include the state that the factory has created. */
    public void keepInitialState() {
        hasState = true;
    }

    /** Returns whether the state comes from a snapshot. */
    public boolean isRestored() {
        return isRestored;
    }

    public Origin origin() {
        return origin;
    }

    public void setOrigin(Origin initial) {
        origin = initial;
    }

    public boolean hasState() {
        return hasState;
    }

    @SuppressWarnings("ReferenceEquality")
    private CommandOutcome<R> outcome(R result) {
        CommandOutcome<R> previous = last;
        if (previous != null && previous.value() == result) {
            return previous;
        }
        CommandOutcome<R> outcome =
                new CommandOutcome<>(Objects.requireNonNull(result, "The state machine returned a null result."), null);
        last = outcome;
        return outcome;
    }

    /**
     * Returns what runs the queries of one type.
     *
     * @param isTyped whether that is the type of a {@link Queryable} state machine, and not the command type
     * @throws NotDoneException if the state machine has no such type
     */
    public QueryTarget<?, ?> queries(boolean isTyped) {
        if (!isTyped) {
            return new QueryTarget<>(type, type.commands(), type.results(), machine::query, machine::waitKey);
        }
        if (machine instanceof Queryable<?, ?> queryable) {
            return call(MachineCall.QUERY_TYPE, () -> QueryTarget.of(type, queryable));
        }
        throw new NotDoneException("State " + type + " has no separate query type: "
                + machine.getClass().getName() + " does not implement Queryable. Use Machine.read() instead.");
    }

    public static void rethrowFatal(Throwable failure) {
        if (isFatal(failure)) {
            throw (VirtualMachineError) failure;
        }
    }

    /** Returns whether a failure affects the whole JVM rather than one state machine. */
    public static boolean isFatal(Throwable failure) {
        return failure instanceof VirtualMachineError && !(failure instanceof StackOverflowError);
    }
}
