package dev.pando.runtime.statemachine;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.Queryable;
import dev.pando.RegisteredMachine;
import dev.pando.StateMachine;
import dev.pando.Usage;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.divergence.ResultChecksums;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Wraps an application's state machine with its codecs and command context. Runs on the state machine loop. */
final class HostedMachine<C, R> {
    private final MachineType<C, R> type;
    private final int id;
    private final StateMachine<C, R> machine;
    private final @Nullable Path directory;
    private final Context context = new Context();
    private ResultChecksums checksums;

    /** The outcome of the last command. It is reused when consecutive commands return the same object. */
    private @Nullable CommandOutcome<R> last;

    /** The state machine's next deadline, as of its last change. Read by any thread. */
    private volatile long deadlineMs = StateMachine.NO_DEADLINE;

    /** Whether the state may differ from that of a new instance. Only then is it written to snapshots. */
    private boolean hasState;

    /** The number of calls that may have changed the state. */
    private long changes;

    /** Read by any thread. */
    private volatile Optional<Usage> usage = Optional.empty();

    /** The value of {@link #changes} at the end of the last batch. */
    private long batchedChanges;

    private @Nullable Throwable batchFailure;

    private HostedMachine(MachineType<C, R> type, StateMachine<C, R> machine, @Nullable Path directory) {
        this.directory = directory;
        this.type = type;
        this.id = type.id();
        this.machine = machine;
        this.checksums = new ResultChecksums(type.name());
    }

    /** @param context null unless the state machine is registered with a directory */
    @SuppressWarnings("unchecked") // a registered factory has the types of its state machine
    static <C, R> HostedMachine<C, R> create(RegisteredMachine<C, R> spec, @Nullable MachineContext context) {
        StateMachine<C, R> machine = Failures.callApplication(() -> context == null
                ? spec.factory().get()
                : ((DirectoryFactory<C, R>) spec.factory()).function().apply(context));
        Objects.requireNonNull(machine, "The factory of " + spec.type() + " returned null instead of a state machine.");
        HostedMachine<C, R> hosted =
                new HostedMachine<>(spec.type(), machine, context == null ? null : context.directory());
        try {
            if (context == null && machine instanceof FileStateMachine) {
                throw new IllegalArgumentException(
                        "State " + spec.type()
                                + " is a FileStateMachine. Register it with machineInDirectory(), and keep its files in the directory that the factory receives.");
            }
            hosted.updateDeadline();
            return hosted;
        } catch (RuntimeException e) {
            try {
                hosted.close();
            } catch (Exception another) {
                e.addSuppressed(another);
            }
            throw e;
        }
    }

    @Nullable Path directory() {
        return directory;
    }

    boolean takesCheckpointsAt(int level) {
        return level >= FeatureLevel.CHECKPOINTS && machine instanceof FileStateMachine;
    }

    boolean holdsResources() {
        return directory != null || machine instanceof AutoCloseable;
    }

    void close() throws Exception {
        try {
            if (machine instanceof AutoCloseable closeable) {
                closeable.close();
            }
        } finally {
            if (directory != null) {
                LocalFiles.delete(directory);
            }
        }
    }

    /** Ends the batch if it has changed anything. Returns what the state machine threw, now or at an earlier call. */
    @Nullable Throwable endBatch() {
        if (batchedChanges != changes && batchFailure == null) {
            batchedChanges = changes;
            try {
                machine.endBatch();
            } catch (Exception | Error e) {
                batchFailure = e;
            }
        }
        return batchFailure;
    }

    int id() {
        return id;
    }

    MachineType<C, R> type() {
        return type;
    }

    StateMachine<C, R> machine() {
        return machine;
    }

    /**
     * Decodes and applies the command in an entry. Any exception comes from the state machine or its codec.
     *
     * @param first the first entry of the command's run, which has the same term and timestamp
     * @param payload the payload of the entry at {@code index}
     */
    CommandOutcome<R> apply(long index, LogEntry first, ByteBuffer payload) {
        C command = type.commands().decode(payload);
        context.moveTo(index, first);
        handleDeadline();
        CommandOutcome<R> outcome;
        try {
            outcome = outcome(machine.apply(context, command));
        } catch (CommandRejectedException e) {
            outcome =
                    new CommandOutcome<>(null, Objects.requireNonNullElse(e.getMessage(), "The command was rejected."));
        }
        updateDeadline();
        return outcome;
    }

    /** Encodes a command's outcome and adds it to the {@link #checksums}. Any exception comes from the codec. */
    byte[] recordOutcome(long index, CommandOutcome<R> outcome) {
        Codec<R> codec = type.results();
        byte[] content = outcome.content(codec);
        checksums.add(index, outcome.value() == null ? ResultChecksums.REJECTED : codec.resultChecksum(content));
        return outcome.encodeWith(content);
    }

    ResultChecksums checksums() {
        return checksums;
    }

    void restartChecksums() {
        checksums = new ResultChecksums(type.name());
    }

    /** Applies a timer entry. Any exception comes from the state machine. */
    void applyTimer(LogEntry entry) {
        context.moveTo(entry.index(), entry);
        handleDeadline();
        updateDeadline();
    }

    private void handleDeadline() {
        if (batchFailure != null) {
            throw new IllegalStateException("endBatch() has failed: " + batchFailure, batchFailure);
        }
        hasState = true;
        changes++;
        if (deadlineMs <= context.timeMs) {
            machine.onDeadline(context);
        }
    }

    /** Asks the state machine for its next deadline. Any exception comes from the state machine. */
    void updateDeadline() {
        long next = machine.nextDeadlineMs();
        if (next != deadlineMs) {
            deadlineMs = next;
        }
    }

    /** @param isCheckpoint whether the state is in files, which the factory has already opened, and not in the stream */
    void restore(InputStream in, boolean isCheckpoint) throws IOException {
        hasState = true;
        if (!isCheckpoint) {
            machine.restore(in);
            changes++;
        } else if (directory == null) {
            throw new IllegalStateException(
                    "The snapshot holds a checkpoint of files. Register the state machine with machineInDirectory(), as on the member that took it.");
        }
        updateDeadline();
    }

    /** Called by any thread. */
    long deadlineMs() {
        return deadlineMs;
    }

    /** Called by any thread. */
    Optional<Usage> usage() {
        return usage;
    }

    void publishUsage() {
        try {
            usage = Objects.requireNonNull(machine.usage());
        } catch (RuntimeException e) {
            usage = Optional.empty(); // a metric must not halt the state machine
        }
    }

    /** Sets the queries that the state machine's commands wake. */
    void setWaiters(WaitLines waiters) {
        context.waiters = waiters;
    }

    /** Returns what the caller of a waiting query leaves to be submitted, if anything. */
    @SuppressWarnings("unchecked") // a local query has the command type
    Optional<Cleanup<C>> cleanupOf(Object query, boolean isEncoded) {
        try {
            return machine.commandIfAbandoned(isEncoded ? type.commands().decode((byte[]) query) : (C) query)
                    .map(command -> new Cleanup<>(type, command));
        } catch (RuntimeException e) {
            return Optional.empty(); // a cleanup is optional, and its caller is gone
        }
    }

    /** See {@link StateMachine#commandIfAbandoned}. */
    record Cleanup<C>(MachineType<C, ?> type, C command) {
        CompletableFuture<?> submitTo(Member member) {
            return Async.start(() -> member.machine(type).withReserve().submitAsync(command));
        }
    }

    long changes() {
        return changes;
    }

    boolean hasState() {
        return hasState;
    }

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
    QueryTarget<?, ?> queries(boolean isTyped) {
        if (!isTyped) {
            return new QueryTarget<>(type, type.commands(), type.results(), machine::query, machine::waitKey);
        }
        if (machine instanceof Queryable<?, ?> queryable) {
            return QueryTarget.of(type, queryable);
        }
        throw new NotDoneException("State " + type + " has no separate query type: "
                + machine.getClass().getName() + " does not implement Queryable. Use Machine.read() instead.");
    }

    static void rethrowFatal(Throwable failure) {
        if (isFatal(failure)) {
            throw (VirtualMachineError) failure;
        }
    }

    /** Returns whether a failure affects the whole JVM rather than one state machine. */
    static boolean isFatal(Throwable failure) {
        return failure instanceof VirtualMachineError && !(failure instanceof StackOverflowError);
    }

    /** The context passed with a command. One instance is reused for all commands. */
    private static final class Context implements CommandContext {
        private long index;
        private long term;
        private long timeMs;
        private @Nullable RandomGenerator random;
        private long session;
        private @Nullable WaitLines waiters;

        void moveTo(long next, LogEntry first) {
            index = next;
            term = first.term();
            timeMs = first.timeMs();
            session = first.session();
            random = null;
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public long timeMs() {
            return timeMs;
        }

        @Override
        public long session() {
            return session;
        }

        @Override
        public void wake(String key) {
            if (waiters != null) {
                waiters.wake(key);
            }
        }

        @Override
        public void wakeOne(String key) {
            if (waiters != null) {
                waiters.wakeOne(key);
            }
        }

        @Override
        public void wakeAll() {
            if (waiters != null) {
                waiters.wakeAll();
            }
        }

        @Override
        public RandomGenerator random() {
            RandomGenerator generator = random;
            if (generator == null) {
                generator = new SplittableRandom(index * 0x9E3779B97F4A7C15L ^ term);
                random = generator;
            }
            return generator;
        }
    }
}
