package dev.pando.mutants;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The options of a run.
 *
 * @param detectors the enabled detectors
 * @param runAllDetectors whether the remaining detectors run after a catch
 * @param lastCatchOnly whether only the check in {@link LastCatches} runs
 * @param budget the budget of each detector
 */
record RunOptions(Set<Detector> detectors, boolean runAllDetectors, boolean lastCatchOnly, Budget budget) {
    static final RunOptions DEFAULT = new RunOptions(EnumSet.allOf(Detector.class), false, false, Budget.DEFAULT);

    RunOptions {
        detectors = Collections.unmodifiableSet(EnumSet.copyOf(detectors));
    }

    RunOptions of(Set<Detector> chosen) {
        return new RunOptions(chosen, runAllDetectors, lastCatchOnly, budget);
    }
}
