package dev.pando.mutants;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a detector against a mutant.
 *
 * @param detector the detector to run
 * @param place as in {@link Catch}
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
        Stream<Attempt> known = Stream.ofNullable(last)
                .flatMap(it ->
                        Stream.of(new Attempt(it.detector(), it.place(), budget), new Attempt(it.detector(), budget)))
                .distinct();
        Stream<Attempt> others = Stream.of(
                        new Attempt(Detector.EXPLORATION, budget.share()),
                        new Attempt(Detector.SIMULATION, budget.share()),
                        new Attempt(Detector.SCENARIOS, budget),
                        new Attempt(Detector.EXPLORATION, budget),
                        new Attempt(Detector.SIMULATION, budget),
                        new Attempt(Detector.RULE_TESTS, budget))
                .filter(attempt -> last == null || attempt.detector() != last.detector());
        return Stream.concat(known, others).toList();
    }
}
