package dev.pando.testkit.shrink;

import dev.pando.testkit.PlanLimits;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks a failing run by reducing its duration, members, operations and faults while the same check still fails.
 * Candidates are tried in a fixed order, so the same failure always shrinks to the same run. The returned run has been
 * executed and has failed. The shrinker reads no clock; the caller decides how long it may continue.
 *
 * @apiNote Application API.
 */
public final class Shrinker {
    private static final long NANOS = 1_000_000_000L;

    private final Function<SimulationOptions, SimulationResult> runner;
    private final int maxRuns;
    private final BooleanSupplier mayContinue;

    /**
     * Creates a shrinker.
     *
     * @param runner runs the failing seed with the given options
     * @param maxRuns the maximum number of runs to try
     * @param mayContinue called before each run; once it returns false, the smallest failing run so far is the result
     */
    public Shrinker(Function<SimulationOptions, SimulationResult> runner, int maxRuns, BooleanSupplier mayContinue) {
        this.runner = runner;
        this.maxRuns = maxRuns;
        this.mayContinue = mayContinue;
    }

    /**
     * Shrinks a failing run.
     *
     * @param failing the result of running with {@code options}, which must have a violation
     */
    public Shrunk shrink(SimulationOptions options, SimulationResult failing) {
        Violation violation = failing.violation();
        if (violation == null) {
            throw new IllegalArgumentException("Seed " + failing.seed() + " does not fail.");
        }
        Search search = new Search(options, failing, violation.what());
        search.shrinkToFixedPoint();
        return new Shrunk(search.options, search.result, search.runs);
    }

    /** The state of shrinking one failure. */
    private final class Search {
        private final String what;
        private final Set<SimulationOptions> tried = new HashSet<>();
        /** The options of the smallest failing run so far; its result follows. */
        private SimulationOptions options;

        private SimulationResult result;
        private int runs;

        Search(SimulationOptions options, SimulationResult result, String what) {
            this.options = options;
            this.result = result;
            this.what = what;
        }

        /**
         * Repeats until nothing shrinks, since one reduction can enable another. Reductions that speed up later runs
         * come first.
         */
        void shrinkToFixedPoint() {
            SimulationOptions before;
            do {
                before = options;
                cutTime();
                dropMembers();
                dropOperations();
                dropFaults();
            } while (!options.equals(before));
        }

        /** A run ends at its violation, so faults planned for later are irrelevant. */
        private void cutTime() {
            int now = seconds(options.faultTime().toNanos());
            int violated = seconds(result.virtualNanos());
            IntFunction<SimulationOptions> cut = seconds -> options.faultTime(Duration.ofSeconds(seconds));
            boolean over = violated < now && fails(cut.apply(violated));
            descend(over ? violated : now, cut);
        }

        /** Tries cluster sizes in ascending order: there are few, and small clusters run quickly. */
        private void dropMembers() {
            int now = options.plan().members();
            int most = now == 0 ? result.members() : now - 1;
            for (int members = 1; members <= most; members++) {
                if (fails(options.plan(new PlanLimits(
                        members, options.plan().faults(), options.plan().operations())))) {
                    return;
                }
            }
        }

        /** Clients start somewhat more operations than end with a known outcome, so two limits are tried. */
        private void dropOperations() {
            int now = options.plan().operations();
            int ended = (int) Math.min(result.operations(), Integer.MAX_VALUE / 4);
            IntFunction<SimulationOptions> limited = operations -> options.plan(
                    new PlanLimits(options.plan().members(), options.plan().faults(), operations));
            for (int most : new int[] {ended, 2 * ended + 1}) {
                if (most < now && fails(limited.apply(most))) {
                    descend(most, limited);
                    return;
                }
            }
            if (now != Integer.MAX_VALUE) {
                descend(now, limited);
            }
        }

        /** Delta debugging (Zeller): removes ever smaller groups of faults until no single fault can be removed. */
        private void dropFaults() {
            List<Integer> faults = faultsNow();
            if (faults.isEmpty() || fails(withFaults(List.of()))) {
                return;
            }
            int parts = 2;
            while (faults.size() > 1) {
                List<Integer> fewer = withoutOneOf(parts, faults);
                if (fewer != null) {
                    faults = fewer;
                    parts = Math.max(2, parts - 1);
                } else if (parts == faults.size()) {
                    return;
                } else {
                    parts *= 2;
                }
                parts = Math.min(parts, faults.size());
            }
        }

        private List<Integer> faultsNow() {
            SortedSet<Integer> faults = options.plan().faults();
            return faults == null
                    ? IntStream.range(0, result.plannedFaults()).boxed().toList()
                    : List.copyOf(faults);
        }

        private @Nullable List<Integer> withoutOneOf(int parts, List<Integer> faults) {
            for (int part = 0; part < parts; part++) {
                List<Integer> rest = new ArrayList<>(faults);
                rest.subList(part * faults.size() / parts, (part + 1) * faults.size() / parts)
                        .clear();
                if (fails(withFaults(rest))) {
                    return rest;
                }
            }
            return null;
        }

        private SimulationOptions withFaults(List<Integer> faults) {
            PlanLimits plan = options.plan();
            return options.plan(new PlanLimits(plan.members(), new TreeSet<>(faults), plan.operations()));
        }

        /**
         * Finds the smallest failing amount by binary search.
         *
         * @param failing an amount that is known to fail
         */
        private void descend(int failing, IntFunction<SimulationOptions> amount) {
            int low = 0;
            int high = failing;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (fails(amount.apply(middle))) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
        }

        /** Returns whether the smaller run fails the same check. If so, shrinking continues from that run. */
        private boolean fails(SimulationOptions smaller) {
            if (runs >= maxRuns || tried.contains(smaller) || !mayContinue.getAsBoolean()) {
                return false;
            }
            tried.add(smaller);
            runs++;
            SimulationResult smallerResult = runner.apply(smaller);
            Violation violation = smallerResult.violation();
            if (violation == null || !violation.what().equals(what)) {
                return false;
            }
            options = smaller;
            result = smallerResult;
            return true;
        }

        private static int seconds(long nanos) {
            return Math.toIntExact((nanos + NANOS - 1) / NANOS);
        }
    }
}
