package dev.pando.campaigns.disaster;

import dev.pando.testkit.world.SimulatedMachine;
import org.jspecify.annotations.Nullable;

/** Receives a fleet's events for the trace and the fingerprint. */
public interface FleetListener {
    void machineAdded(SimulatedMachine machine);

    void happened(@Nullable SimulatedMachine machine, String event);
}
