package dev.pando.mutants;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Somebody is asked.
 *
 * @param catcher who
 * @param place as in {@link Catch}
 * @param budget how much may be spent on it
 */
record Turn(Catcher catcher, String place, Budget budget) {
    Turn(Catcher catcher, Budget budget) {
        this(catcher, Catch.ANYWHERE, budget);
    }

    /**
     * All turns, in their order, until one notices. What explorations and seeds notice they mostly notice soon, and to find that
     * they notice nothing takes minutes: so they get a small share first, and all of it when the scenarios have noticed nothing
     * either. The rule tests come last, since they know the rules.
     *
     * @param last who noticed the last time, if anybody did: is asked first, there and then anywhere
     */
    static List<Turn> inOrder(@Nullable Catch last, Budget budget) {
        Stream<Turn> known = Stream.ofNullable(last)
                .flatMap(it -> Stream.of(new Turn(it.catcher(), it.place(), budget), new Turn(it.catcher(), budget)))
                .distinct();
        Stream<Turn> others = Stream.of(
                        new Turn(Catcher.EXPLORATION, budget.share()),
                        new Turn(Catcher.SIMULATION, budget.share()),
                        new Turn(Catcher.SCENARIOS, budget),
                        new Turn(Catcher.EXPLORATION, budget),
                        new Turn(Catcher.SIMULATION, budget),
                        new Turn(Catcher.RULE_TESTS, budget))
                .filter(turn -> last == null || turn.catcher() != last.catcher());
        return Stream.concat(known, others).toList();
    }
}
