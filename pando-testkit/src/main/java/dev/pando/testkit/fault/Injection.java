package dev.pando.testkit.fault;

import dev.pando.testkit.FaultKind;
import dev.pando.testkit.plan.PlannedFault;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A planned fault at the moment of its injection.
 *
 * @param random the fault's own random source, so that omitting other faults does not change its target
 */
public record Injection(FaultKind kind, long lastsNanos, SeededRandom random) {
    static Injection of(PlannedFault fault) {
        return new Injection(fault.kind(), fault.lastsNanos(), new SeededRandom(fault.seed()));
    }

    /** Picks the favourite half of the time, and otherwise a random machine. Returns null if the list is empty. */
    public @Nullable SimulatedMachine victim(List<SimulatedMachine> machines, @Nullable SimulatedMachine favourite) {
        if (machines.isEmpty()) {
            return null;
        }
        boolean prefers = random.nextBoolean();
        SimulatedMachine any = random.oneOf(machines);
        return prefers && favourite != null && machines.contains(favourite) ? favourite : any;
    }
}
