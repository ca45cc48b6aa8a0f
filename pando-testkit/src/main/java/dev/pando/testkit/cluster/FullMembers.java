package dev.pando.testkit.cluster;

import dev.pando.testkit.world.SimulatedMachine;
import java.util.List;

/**
 * Selects the full members, which run the application. The other members are witnesses: they vote and store the log,
 * but run no state machine.
 */
public final class FullMembers {
    private FullMembers() {}

    /** Returns the machines that are not witnesses, in the same order. */
    public static List<SimulatedMachine> among(List<SimulatedMachine> machines) {
        return machines.stream().filter(machine -> !machine.isWitness()).toList();
    }
}
