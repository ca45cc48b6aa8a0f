package dev.pando.testsupport.selection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Orders the slow test classes by their relevance to a change, so that a run with little time can stop anywhere.
 *
 * <p>Changed classes come first. Every other changed file has one vote, which it divides among the classes of its area,
 * or among the classes that use it if it is a fixture. A class therefore ranks high if it checks many of the changed
 * files, or if few other classes check them.
 */
final class Selection {
    /** Why a class was chosen. */
    enum Reason {
        ARCHITECTURE,
        CHANGED,
        AFFECTED,
        SAMPLE
    }

    record Choice(SlowClass test, Reason reason) {}

    private final Areas areas;
    private final List<SlowClass> architectureTests;
    private final List<SlowClass> others;

    Selection(Areas areas, List<SlowClass> classes) {
        this.areas = areas;
        this.architectureTests =
                classes.stream().filter(SlowClass::isArchitectureTest).toList();
        this.others =
                classes.stream().filter(test -> !test.isArchitectureTest()).toList();
    }

    /** Returns the classes for these changed files, the most relevant first, without the architecture tests. */
    List<Choice> forChange(List<String> changedPaths) {
        List<SlowClass> changed = others.stream()
                .filter(test -> changedPaths.contains(test.path()))
                .toList();
        List<Choice> choices = new ArrayList<>();
        add(choices, changed, Reason.CHANGED);
        add(choices, affectedBy(changedPaths), Reason.AFFECTED);
        return choices;
    }

    /** Returns the architecture tests, then the classes for the change, and then the rest of the sample. */
    List<Choice> forChangeAndSample(List<String> changedPaths, SlowPart sample) {
        List<SlowClass> sampled =
                others.stream().filter(test -> sample.includes(test.name())).toList();
        List<Choice> choices = new ArrayList<>();
        add(choices, architectureTests, Reason.ARCHITECTURE);
        choices.addAll(forChange(changedPaths));
        add(choices, sampled, Reason.SAMPLE);
        return choices;
    }

    /** Adds the classes that have not been chosen yet. */
    private static void add(List<Choice> choices, List<SlowClass> tests, Reason reason) {
        for (SlowClass test : tests) {
            if (choices.stream().noneMatch(choice -> choice.test().equals(test))) {
                choices.add(new Choice(test, reason));
            }
        }
    }

    /** Classes with equal votes keep the order of their area. */
    private List<SlowClass> affectedBy(List<String> changedPaths) {
        Map<SlowClass, Double> votes = new LinkedHashMap<>();
        for (String path : changedPaths) {
            List<SlowClass> tests = testsOf(path);
            tests.forEach(test -> votes.merge(test, 1.0 / tests.size(), Double::sum));
        }
        return votes.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private List<SlowClass> testsOf(String path) {
        return SlowClass.testClassIn(path)
                .map(this::usersOf)
                .or(() -> areas.of(path).map(area -> area.testsAmong(others)))
                .orElse(List.of());
    }

    private List<SlowClass> usersOf(String fixture) {
        return others.stream().filter(test -> test.uses(fixture)).toList();
    }
}
