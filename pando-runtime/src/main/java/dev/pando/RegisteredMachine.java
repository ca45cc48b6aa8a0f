package dev.pando;

import dev.pando.internal.argument.DirectoryFactory;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A state machine registered with {@link RaftOptions#machine}.
 *
 * @param factory creates the state machine in its initial state
 * @apiNote Application API.
 */
public record RegisteredMachine<C, R>(MachineType<C, R> type, Supplier<? extends StateMachine<C, R>> factory) {
    public RegisteredMachine {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(factory, "factory");
    }

    /** Returns whether the state machine was registered with {@link RaftOptions#machineInDirectory}. */
    public boolean hasDirectory() {
        return factory instanceof DirectoryFactory;
    }
}
