package dev.pando.internal.argument;

import dev.pando.MachineContext;
import dev.pando.RaftOptions;
import dev.pando.RegisteredMachine;
import dev.pando.StateMachine;
import java.util.function.Function;
import java.util.function.Supplier;

/** The factory of a {@link dev.pando.RegisteredMachine} that needs a directory. */
public record DirectoryFactory<C, R>(Function<MachineContext, ? extends StateMachine<C, R>> function)
        implements Supplier<StateMachine<C, R>> {

    /** Returns the application's function, with support for {@link MachineContext#closeIfFactoryFails}. */
    @Override
    public Function<MachineContext, ? extends StateMachine<C, R>> function() {
        return context -> new FactoryCall(context).run(function);
    }

    public static boolean isUsedBy(RaftOptions options) {
        return options.machines().stream().anyMatch(RegisteredMachine::hasDirectory);
    }

    @Override
    public StateMachine<C, R> get() {
        throw new UnsupportedOperationException(
                "This state machine needs a directory, so only a member can create it.");
    }
}
