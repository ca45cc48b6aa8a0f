package dev.pando.testkit.cluster;

import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Simulates rolling upgrades between an older version and one that supports higher protocol levels. Members first
 * start with the older version. Each later start may use either, until the run ends by upgrading all of them or by
 * leaving the remaining older ones as they are.
 */
final class Versions {
    private static final int OLDER = ProtocolLevel.BASELINE;
    private static final int NEWER = ProtocolLevel.HIGHEST;

    private int olderPerMille;
    private final SeededRandom random;

    /** Machines that are permanently upgraded, because the cluster no longer supports the older version. */
    private final Set<SimulatedMachine> upgraded = new LinkedHashSet<>();

    private boolean isOver;

    /** Whether all members are upgraded at the end of the run. */
    private final boolean isForAll;

    /**
     * Creates the version chooser.
     *
     * @param olderPerMille how many of 1,000 starts use the older version; 0 if there is only one version
     */
    Versions(int olderPerMille, SeededRandom random) {
        this.olderPerMille = olderPerMille;
        this.random = random;
        this.isForAll = random.happens(700);
    }

    void disableOlder() {
        olderPerMille = 0;
    }

    /** Chooses the version for a member that is about to start. */
    void choose(SimulatedMachine machine) {
        if (olderPerMille == 0 || isOver) {
            return;
        }
        machine.setBaseLevel(NEWER);
        boolean isOlder = machine.processes() == 0 || random.happens(olderPerMille);
        machine.setHighestLevel(isOlder && !upgraded.contains(machine) ? OLDER : NEWER);
    }

    /** Returns whether the machine runs the older version in a mixed-version run. */
    boolean isOlder(SimulatedMachine machine) {
        return olderPerMille > 0 && machine.highestLevel() == OLDER;
    }

    /** Makes the machine use the newer version for all future starts. */
    void upgrade(SimulatedMachine machine) {
        upgraded.add(machine);
        machine.setHighestLevel(NEWER);
        machine.setBaseLevel(NEWER);
    }

    /** Ends downgrades, and returns whether all members should now be upgraded. */
    boolean settle() {
        isOver = true;
        return isForAll;
    }

    /** Returns whether this protocol level excludes members of the older version. */
    static boolean leavesOlderBehind(int clusterLevel) {
        return clusterLevel > OLDER;
    }
}
