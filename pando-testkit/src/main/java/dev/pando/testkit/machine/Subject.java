package dev.pando.testkit.machine;

import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.StateMachine;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.internal.service.Evaluator;
import dev.pando.testkit.Violation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The application's code under test: its type, factory and generators. A call throws a violation if that code fails. */
public final class Subject<C, R> {
    private final MachineType<C, R> type;
    private final Supplier<? extends StateMachine<C, R>> factory;
    private final Function<RandomGenerator, ? extends C> commandGenerator;
    private final QuerySource<?, ?> queries;
    private final CheckedCodec<C> commands;
    private final CheckedCodec<R> results;
    private final Directories directories;
    /** The instances that are not closed, oldest first. */
    private final Set<Instance<C, R>> open = new LinkedHashSet<>();

    /** The factory's latest product. */
    private @Nullable StateMachine<C, R> previous;

    private record Context(Path directory, Optional<String> group) implements MachineContext {}

    public Subject(
            MachineType<C, R> type,
            Supplier<? extends StateMachine<C, R>> factory,
            Function<RandomGenerator, ? extends C> commandGenerator,
            QuerySource<?, ?> queries) {
        this(type, factory, commandGenerator, queries, new Directories());
    }

    private Subject(
            MachineType<C, R> type,
            Supplier<? extends StateMachine<C, R>> factory,
            Function<RandomGenerator, ? extends C> commandGenerator,
            QuerySource<?, ?> queries,
            Directories directories) {
        this.directories = directories;
        this.type = type;
        this.factory = factory;
        this.commandGenerator = commandGenerator;
        this.queries = queries;
        this.commands = new CheckedCodec<>(type.commands(), "The command codec");
        this.results = new CheckedCodec<>(type.results(), "The result codec");
    }

    /**
     * Returns another release of this state machine, which gets its commands, queries and checkpoints from this one.
     */
    public <D, S> Subject<D, S> release(MachineType<D, S> other, Supplier<? extends StateMachine<D, S>> otherFactory) {
        Function<RandomGenerator, D> decoded = random -> other.commands().decode(nextCommand(random));
        return new Subject<>(other, otherFactory, decoded, queries, directories);
    }

    MachineType<C, R> type() {
        return type;
    }

    CheckedCodec<C> commands() {
        return commands;
    }

    CheckedCodec<R> results() {
        return results;
    }

    QuerySource<?, ?> queries() {
        return queries;
    }

    byte[] nextCommand(RandomGenerator random) {
        return commands.encode(
                Check.GENERATOR.call(() -> "The command generator", () -> commandGenerator.apply(random)));
    }

    /** Returns whether instances have directories. Only their behaviour is then compared, not their fields or files. */
    boolean hasDirectory() {
        return factory instanceof DirectoryFactory;
    }

    /** Returns whether only the leader runs commands, so that the log holds their {@link Effects}. */
    boolean isTransactional() {
        return type.kind().equals(Evaluator.KIND);
    }

    boolean takesCheckpoints() {
        return hasDirectory() && previous instanceof FileStateMachine;
    }

    boolean readsConcurrently() {
        return queries.areConcurrentOn(previous);
    }

    Directories directories() {
        return directories;
    }

    /** Runs a part of the test, and closes the instances that it has created. */
    <T extends @Nullable Object> T closing(Supplier<T> part) {
        Set<Instance<C, R>> older = new HashSet<>(open);
        List<Violation> failures = new ArrayList<>();
        T result;
        try {
            result = part.get();
        } finally {
            for (Instance<C, R> instance : List.copyOf(open)) {
                try {
                    if (!older.contains(instance)) {
                        close(instance);
                    }
                } catch (Violation failure) {
                    failures.add(failure);
                }
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
        return result;
    }

    /** Does nothing if the instance is closed. */
    void close(Instance<?, ?> instance) {
        if (open.remove(instance)) {
            instance.close();
        }
    }

    Instance<C, R> create() {
        return create(hasDirectory() ? directories.create() : null, Check.FACTORY, () -> "The factory");
    }

    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // the factory supplies state machines of these types
    private Instance<C, R> create(@Nullable Path directory, Check check, Supplier<String> caller) {
        StateMachine<C, R> machine = check.call(
                caller,
                () -> directory == null
                        ? factory.get()
                        : ((DirectoryFactory<C, R>) factory)
                                .function()
                                .apply(new Context(directory, Optional.empty())));
        if (machine == previous) {
            throw Check.SHARED_STATE.violation("The factory returned the same instance twice.");
        }
        previous = machine;
        Instance<C, R> instance = new Instance<>(this, machine, directory);
        open.add(instance);
        queries.requireSupportedBy(machine);
        return instance;
    }

    /** @param after names the last entry that the snapshot covers, for messages */
    Instance<C, R> restore(byte[] snapshot, Supplier<String> after) {
        return restore(snapshot, takesCheckpoints(), after);
    }

    /** @param isCheckpoint whether the release that took the snapshot takes checkpoints */
    Instance<C, R> restore(byte[] snapshot, boolean isCheckpoint, Supplier<String> after) {
        if (isCheckpoint && !takesCheckpoints()) {
            throw Check.RESTORE.violation("Only a FileStateMachine with a directory can open a checkpoint.");
        }
        if (isCheckpoint) {
            return create(
                    directories.restore(snapshot),
                    Check.INCOMPLETE_CHECKPOINT,
                    () -> "Opening the checkpoint taken after " + after.get());
        }
        Instance<C, R> instance = create();
        instance.restore(snapshot, after);
        return instance;
    }

    /**
     * Describes how the states in two snapshots differ, or returns an empty string if they are the same. Different
     * bytes prove nothing, because a snapshot may be in hash order or carry a date, so restored instances are compared.
     */
    String contrastStates(byte[] one, String oneSide, byte[] other, String otherSide, Supplier<String> after) {
        if (Arrays.equals(one, other)) {
            return "";
        }
        Fields first = fieldsIn(one, after);
        Fields second = fieldsIn(other, after);
        if (first.differingFrom(second).isEmpty()) {
            return "";
        }
        return first.sharedWith(fieldsIn(one, after)).contrast(oneSide, second, otherSide);
    }

    Fields fieldsIn(byte[] snapshot, Supplier<String> after) {
        return closing(() -> restore(snapshot, after).fields());
    }

    /** Names an entry in a message. */
    String describe(long index, byte @Nullable [] command) {
        return (command == null ? "the timer" : "command " + commands.show(command)) + " at index " + index;
    }

    String describe(Step step) {
        return describe(step.entry().index(), step.command());
    }
}
