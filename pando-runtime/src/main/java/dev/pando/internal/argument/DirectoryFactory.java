package dev.pando.internal.argument;

import dev.pando.MachineContext;
import dev.pando.RegisteredMachine;
import dev.pando.StateMachine;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The factory of a state machine that was registered with {@code RaftOptions.machineInDirectory}.
 *
 * <p>A {@link RegisteredMachine} holds its factory as a {@link Supplier}, but this kind of factory needs a
 * {@link MachineContext}. This record is a supplier only to fit there. A member recognizes the type and calls
 * {@link #function}, while {@link #get} always fails.
 */
public record DirectoryFactory<C, R>(Function<MachineContext, ? extends StateMachine<C, R>> function)
        implements Supplier<StateMachine<C, R>> {

    /** Returns the application's function, with support for {@link MachineContext#closeIfFactoryFails}. */
    @Override
    public Function<MachineContext, ? extends StateMachine<C, R>> function() {
        return context -> new FactoryCall(context).run(function);
    }

    @Override
    public StateMachine<C, R> get() {
        throw new UnsupportedOperationException(
                "This state machine needs a directory, so only a member can create it.");
    }
}
