package dev.pando.testkit.machine;

import dev.pando.MachineType;
import dev.pando.StateMachine;
import java.util.Arrays;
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

    /** The factory's latest product. */
    private @Nullable StateMachine<C, R> previous;

    public Subject(
            MachineType<C, R> type,
            Supplier<? extends StateMachine<C, R>> factory,
            Function<RandomGenerator, ? extends C> commandGenerator,
            QuerySource<?, ?> queries) {
        this.type = type;
        this.factory = factory;
        this.commandGenerator = commandGenerator;
        this.queries = queries;
        this.commands = new CheckedCodec<>(type.commands(), "The command codec");
        this.results = new CheckedCodec<>(type.results(), "The result codec");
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

    Instance<C, R> create() {
        StateMachine<C, R> machine = Check.FACTORY.call(() -> "The factory", factory::get);
        if (machine == previous) {
            throw Check.SHARED_STATE.violation("The factory returned the same instance twice.");
        }
        queries.requireSupportedBy(machine);
        previous = machine;
        return new Instance<>(this, machine);
    }

    /** @param after names the last entry that the snapshot covers, for messages */
    Instance<C, R> restore(byte[] snapshot, Supplier<String> after) {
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
        Fields first = restore(one, after).fields();
        Fields second = restore(other, after).fields();
        if (first.differingFrom(second).isEmpty()) {
            return "";
        }
        return first.sharedWith(restore(one, after).fields()).contrast(oneSide, second, otherSide);
    }

    /** Names an entry in a message. */
    String describe(long index, byte @Nullable [] command) {
        return (command == null ? "the timer" : "command " + commands.show(command)) + " at index " + index;
    }

    String describe(Step step) {
        return describe(step.entry().index(), step.command());
    }
}
