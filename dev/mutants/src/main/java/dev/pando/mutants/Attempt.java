package dev.pando.mutants;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One run of a detector against a mutant.
 *
 * @param detector the detector to run
 * @param place where the detector looks: an exploration bound, a seed, a test class, or {@link Catch#ANYWHERE}
 * @param budget the limit on this attempt's work
 */
record Attempt(Detector detector, String place, Budget budget) {
    Attempt(Detector detector, Budget budget) {
        this(detector, Catch.ANYWHERE, budget);
    }

    /**
     * Returns all attempts in order. Exploration and simulation usually catch a mutant early, but take minutes to
     * exhaust their budgets. They therefore get a small share first, and the full budget after the scenarios. The rule
     * tests run last, because they check the mutated rules directly.
     *
     * @param last the previous catch, if any; its detector runs first, at the recorded place and then everywhere
     */
    static List<Attempt> inOrder(@Nullable Catch last, Budget budget) {
        List<Attempt> usualOrder = List.of(
                new Attempt(Detector.EXPLORATION, budget.share()),
                new Attempt(Detector.SIMULATION, budget.share()),
                new Attempt(Detector.SCENARIOS, budget),
                new Attempt(Detector.EXPLORATION, budget),
                new Attempt(Detector.SIMULATION, budget),
                new Attempt(Detector.RULE_TESTS, budget));
        if (last == null) {
            return usualOrder;
        }

        List<Attempt> attempts = new ArrayList<>();
        if (!last.place().equals(Catch.ANYWHERE)) {
            attempts.add(new Attempt(last.detector(), last.place(), budget));
        }
        attempts.add(new Attempt(last.detector(), budget));
        for (Attempt attempt : usualOrder) {
            if (attempt.detector() != last.detector()) {
                attempts.add(attempt);
            }
        }
        return List.copyOf(attempts);
    }
}
