package dev.pando.mutants;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A deliberate bug, which is patched into a copy of the sources.
 *
 * <p>Only the edited files are compiled, and javac inlines constants, so editing a constant has no effect on other
 * files.
 *
 * @param name starts with the mutant's row, if any, in the manual's table of Raft pitfalls
 *     (docs/internals/testing.md)
 * @param rows the rows of those tables; empty if the mutant guards a gap in the tests rather than a known bug
 * @param breaks one sentence that describes the bug
 * @param edits at least one source edit
 * @param detectors the detectors that may run
 * @param note why only the rule tests run; otherwise empty
 * @param mode the mode in which the simulator runs
 */
record Mutant(
        String name,
        List<String> rows,
        String breaks,
        List<Edit> edits,
        Set<Detector> detectors,
        String note,
        SimulationMode mode) {
    private static final Pattern NAME = Pattern.compile("[a-z0-9]+(-[a-z0-9]+)+");
    private static final Pattern ROW = Pattern.compile("[SLP]\\d+");

    Mutant {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "A mutant's name is lower-case words joined by hyphens, such as s13-commits-early: " + name);
        }
        rows = List.copyOf(rows);
        edits = List.copyOf(edits);
        detectors = Collections.unmodifiableSet(EnumSet.copyOf(detectors));
    }

    /** Creates a mutant for all detectors that run its code. A row at the start of its name becomes its row. */
    static Mutant of(String name, String breaks, Edit... edits) {
        String prefix = name.split("-", 2)[0].toUpperCase(Locale.ROOT);
        List<String> rows = ROW.matcher(prefix).matches() ? List.of(prefix) : List.of();
        List<Edit> all = List.of(edits);
        Set<Detector> detectors = EnumSet.of(Detector.SIMULATION, Detector.SCENARIOS, Detector.RULE_TESTS);
        if (all.stream().allMatch(edit -> edit.module() == SourceModule.CORE)) {
            detectors.add(Detector.EXPLORATION);
        }
        Mutant mutant = new Mutant(name, rows, breaks, all, detectors, "", SimulationMode.CLUSTER);
        return all.stream().anyMatch(edit -> edit.module().isSimulated())
                ? mutant
                : mutant.ruleTestsAlone("The simulator does not run this module.");
    }

    /** Returns a copy that also belongs to these rows. */
    Mutant alsoOf(String... more) {
        List<String> all = new ArrayList<>(rows);
        all.addAll(List.of(more));
        return new Mutant(name, all, breaks, edits, detectors, note, mode);
    }

    /** Returns a copy that only the rule tests check, for the given reason. */
    Mutant ruleTestsAlone(String why) {
        return new Mutant(name, rows, breaks, edits, EnumSet.of(Detector.RULE_TESTS), why, mode);
    }

    /** Returns a copy that is simulated in another mode. */
    Mutant simulatedIn(SimulationMode other) {
        return new Mutant(name, rows, breaks, edits, detectors, note, other);
    }

    /** Returns whether this mutant edits one of these files, whose paths are relative to the project root. */
    boolean editsAny(Set<Path> files) {
        return edits.stream().anyMatch(edit -> files.contains(edit.module().source(edit.name())));
    }

    /** Returns the modules whose tests are this mutant's rule tests. */
    Set<SourceModule> modules() {
        EnumSet<SourceModule> modules = EnumSet.noneOf(SourceModule.class);
        edits.forEach(edit -> modules.add(edit.module()));
        if (modules.contains(SourceModule.STORAGE)) {
            modules.add(SourceModule.RAFT); // has the tests that observe fsyncs on the real disk
        }
        if (name.startsWith("transaction-")) { // only a service makes the library evaluate commands
            modules.addAll(Set.of(SourceModule.SERVICE, SourceModule.SQLITE));
        }
        return modules;
    }
}
