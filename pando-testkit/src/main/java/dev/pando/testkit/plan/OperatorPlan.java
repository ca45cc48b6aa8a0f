package dev.pando.testkit.plan;

import dev.pando.testkit.FaultKind;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.world.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Plans when the simulated operator acts. What it does depends on the state at that time and on the fault's seed. */
final class OperatorPlan {
    static final Set<FaultKind> KINDS = Set.of(FaultKind.DISASTER, FaultKind.OPERATOR_ACTION);

    private static final long SECOND = 1_000_000_000;
    private static final int DISASTER_PER_MILLE = 850;
    private static final int SECOND_DISASTER_PER_MILLE = 250;

    /** The defects of faulty applications strike as further actions. */
    private static final int DEFECTS_PER_MINUTE = 10;

    private OperatorPlan() {}

    static List<PlannedFault> generate(SimulationOptions options, SeededRandom random, long faultNanos) {
        List<PlannedFault> planned = new ArrayList<>();
        if (faultNanos == 0) {
            return planned;
        }
        if (!options.faultyApps() && random.happens(DISASTER_PER_MILLE)) {
            planned.add(fault(FaultKind.DISASTER, random.nextLong(faultNanos) / 2, random));
        }
        if (random.happens(SECOND_DISASTER_PER_MILLE) || options.often().contains(FaultKind.DISASTER)) {
            planned.add(fault(FaultKind.DISASTER, random.nextLong(faultNanos), random));
        }
        int perMinute = random.nextInt(4, options.often().contains(FaultKind.OPERATOR_ACTION) ? 72 : 24);
        if (options.faultyApps()) {
            perMinute += DEFECTS_PER_MINUTE;
        }
        long actions = faultNanos * perMinute / (60 * SECOND);
        for (long i = 0; i < actions; i++) {
            planned.add(fault(FaultKind.OPERATOR_ACTION, random.nextLong(faultNanos), random));
        }
        planned.removeIf(fault -> !options.faults().contains(fault.kind()));
        return planned;
    }

    private static PlannedFault fault(FaultKind kind, long atNanos, SeededRandom random) {
        return new PlannedFault(0, atNanos, kind, random.skewed(SECOND, 10 * SECOND), random.nextLong());
    }
}
