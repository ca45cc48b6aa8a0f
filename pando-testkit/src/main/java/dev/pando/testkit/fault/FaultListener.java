package dev.pando.testkit.fault;

import dev.pando.testkit.world.SimulatedMachine;
import org.jspecify.annotations.Nullable;

/** Receives descriptions of injected faults, for the trace, and times those that last. */
public interface FaultListener {
    /** Reports an instantaneous event on a machine, or on the whole cluster if {@code machine} is null. */
    void happened(@Nullable SimulatedMachine machine, String what);

    /** Reports a fault that begins now. After the given virtual time, reports its end and then runs {@code heal}. */
    void lasting(@Nullable SimulatedMachine machine, String what, long nanos, Runnable heal);
}
