package dev.pando.campaigns.disaster;

import dev.pando.testkit.world.SimulatedMachine;
import org.jspecify.annotations.Nullable;

/** Receives the events of a simulated fleet of hosts, so that a run can trace them and hash them. */
public interface FleetListener {
    void machineAdded(SimulatedMachine machine);

    void happened(@Nullable SimulatedMachine machine, String event);
}
