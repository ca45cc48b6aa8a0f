package dev.pando.testkit.fault;

import dev.pando.testkit.world.SimulatedMachine;
import org.jspecify.annotations.Nullable;

/** Receives descriptions of injected faults, for the trace. */
public interface FaultListener {
    /** Reports an instantaneous event on a machine, or on the whole cluster if {@code machine} is null. */
    void happened(@Nullable SimulatedMachine machine, String what);

    /** Reports the start of a lasting fault, and returns the number to pass to {@link #ended}. */
    long began(@Nullable SimulatedMachine machine, String what);

    void ended(long number);
}
