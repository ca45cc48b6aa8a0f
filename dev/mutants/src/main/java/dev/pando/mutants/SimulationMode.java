package dev.pando.mutants;

import dev.pando.testkit.SimulationOptions;

/** The mode of {@code pando sim} that looks for a mutant. */
enum SimulationMode {
    CLUSTER,
    CLUSTER_OPERATOR,
    FLEET_OPERATOR,
    FAULTY_APPS,
    WITNESS,
    WITNESS_ROLLOUTS;

    SimulationOptions options() {
        SimulationOptions usual = SimulationOptions.DEFAULT;
        return switch (this) {
            case CLUSTER -> usual;
            case CLUSTER_OPERATOR -> usual.operator(true);
            case FLEET_OPERATOR -> usual.operator(true).groups(3).members(3, 5);
            case FAULTY_APPS -> usual.operator(true).faultyApps(true);
            case WITNESS -> usual.members(3, 3).witnesses(1).operationsPerSecond(40);
            case WITNESS_ROLLOUTS -> FAULTY_APPS.options().members(3, 3).witnesses(1);
        };
    }
}
