package dev.pando.runtime.context;

import org.jspecify.annotations.Nullable;

/**
 * Gives a component access to the node's {@code StateMachineRunner}, which is created after that component.
 *
 * @param <T> the view of the runner that the component needs
 */
public interface MachinesLookup<T> {
    /** Returns null if the member has no state machines. Must not be called while the node is being constructed. */
    @Nullable T find();
}
