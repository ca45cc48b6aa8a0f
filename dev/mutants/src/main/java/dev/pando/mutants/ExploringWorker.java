package dev.pando.mutants;

import dev.pando.campaigns.explore.Exploration;
import dev.pando.campaigns.explore.ExplorationResult;
import dev.pando.campaigns.explore.NamedBounds;
import dev.pando.testkit.Violation;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Explores the Raft core under each set of bounds in turn. A mutant may make the state space infinite, so running out
 * of budget or memory does not count as a catch.
 */
final class ExploringWorker {
    private ExploringWorker() {}

    /** Aborts an exploration whose budget is exhausted. */
    private static final class BudgetExhausted extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /**
     * @param which the name of one set of bounds, or {@link Catch#ANYWHERE}
     * @param maxStates the approximate limit on explored states
     * @param seconds the timeout
     */
    static void run(String which, long maxStates, int seconds, WorkerReport report) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        long states = 0;
        for (NamedBounds named : NamedBounds.values()) {
            boolean isSelected = which.equals(Catch.ANYWHERE) ? named.isQuick() : which.equals(named.name());
            if (!isSelected) {
                continue;
            }
            String where = named.name();
            long before = states;
            report.at(where, tried(before));
            ExplorationResult result;
            try {
                result = Exploration.run(named.bounds(), (depth, found, waiting) -> {
                    report.at(where, tried(before + found));
                    if (before + found > maxStates || System.nanoTime() > end) {
                        throw new BudgetExhausted();
                    }
                });
            } catch (BudgetExhausted | OutOfMemoryError exhausted) {
                break;
            } catch (RuntimeException | Error e) {
                report.threw(where, tried(states), e);
                return;
            }
            states += result.states();
            Violation violation = result.violation();
            if (violation != null) {
                report.caught(where, tried(states), violation.what() + ": " + violation.detail());
                return;
            }
        }
        report.nothing(tried(states));
    }

    private static String tried(long states) {
        return String.format(Locale.ROOT, "%,d states", states);
    }
}
