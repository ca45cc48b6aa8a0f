package dev.pando.testkit.plan;

import dev.pando.testkit.FaultKind;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.world.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Plans the times of the disasters and of the operator's actions, before a simulation with an operator begins. A
 * disaster is the loss of a quorum, followed by a recovery. The plan does not say what exactly happens: the operator
 * chooses that later, from the state at that time and the fault's seed.
 */
final class OperatorPlan {
    static final Set<FaultKind> KINDS = Set.of(FaultKind.DISASTER, FaultKind.OPERATOR_ACTION);

    private static final long SECOND = 1_000_000_000;
    private static final int EARLY_DISASTER_PER_MILLE = 850;
    private static final int EXTRA_DISASTER_PER_MILLE = 250;
    private static final int MIN_ACTIONS_PER_MINUTE = 4;
    private static final int MAX_ACTIONS_PER_MINUTE = 24;
    private static final int MAX_FREQUENT_ACTIONS_PER_MINUTE = 72;

    /** Faults get their numbers later, when the whole plan is sorted by time. */
    private static final int UNNUMBERED = 0;

    /** In a run with a faulty application, some actions trigger its defects, so the plan has this many more. */
    private static final int DEFECTS_PER_MINUTE = 10;

    private OperatorPlan() {}

    /** Returns the faults, unsorted, for a fault phase that lasts {@code faultNanos}. */
    static List<PlannedFault> generate(SimulationOptions options, SeededRandom random, long faultNanos) {
        List<PlannedFault> planned = new ArrayList<>();
        if (faultNanos == 0) {
            return planned;
        }
        addDisasters(planned, options, random, faultNanos);
        addActions(planned, options, random, faultNanos);
        planned.removeIf(fault -> !options.faults().contains(fault.kind()));
        return planned;
    }

    private static void addDisasters(
            List<PlannedFault> planned, SimulationOptions options, SeededRandom random, long faultNanos) {
        if (!options.faultyApps()) {
            boolean hasEarlyDisaster = random.happens(EARLY_DISASTER_PER_MILLE);
            if (hasEarlyDisaster) {
                long inFirstHalfNanos = random.nextLong(faultNanos) / 2;
                addFault(planned, FaultKind.DISASTER, inFirstHalfNanos, random);
            }
        }
        boolean hasExtraDisaster = random.happens(EXTRA_DISASTER_PER_MILLE);
        if (hasExtraDisaster || options.often().contains(FaultKind.DISASTER)) {
            long atNanos = random.nextLong(faultNanos);
            addFault(planned, FaultKind.DISASTER, atNanos, random);
        }
    }

    private static void addActions(
            List<PlannedFault> planned, SimulationOptions options, SeededRandom random, long faultNanos) {
        boolean areFrequent = options.often().contains(FaultKind.OPERATOR_ACTION);
        int maxPerMinute = areFrequent ? MAX_FREQUENT_ACTIONS_PER_MINUTE : MAX_ACTIONS_PER_MINUTE;
        int perMinute = random.nextInt(MIN_ACTIONS_PER_MINUTE, maxPerMinute);
        if (options.faultyApps()) {
            perMinute += DEFECTS_PER_MINUTE;
        }
        long actions = faultNanos * perMinute / (60 * SECOND);
        for (long i = 0; i < actions; i++) {
            long atNanos = random.nextLong(faultNanos);
            addFault(planned, FaultKind.OPERATOR_ACTION, atNanos, random);
        }
    }

    private static void addFault(List<PlannedFault> planned, FaultKind kind, long atNanos, SeededRandom random) {
        long lastsNanos = random.skewed(SECOND, 10 * SECOND);
        long seed = random.nextLong();
        planned.add(new PlannedFault(UNNUMBERED, atNanos, kind, lastsNanos, seed));
    }
}
