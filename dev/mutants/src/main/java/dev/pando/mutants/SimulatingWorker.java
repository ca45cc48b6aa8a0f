package dev.pando.mutants;

import dev.pando.campaigns.Campaigns;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.Violation;
import java.util.concurrent.TimeUnit;

/** Simulates consecutive seeds until one fails or the budget is exhausted. */
final class SimulatingWorker {
    private SimulatingWorker() {}

    /**
     * @param first the first seed
     * @param last the last seed, inclusive
     * @param seconds the time after which no further seed starts
     */
    static void run(long first, long last, int seconds, SimulationOptions options, WorkerReport report) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        long seed = first;
        for (; seed <= last && System.nanoTime() < end; seed++) {
            String where = "seed " + seed;
            report.at(where, tried(first, seed));
            Violation violation;
            try {
                violation = Campaigns.run(options, seed).violation();
            } catch (RuntimeException | Error e) {
                report.threw(where, tried(first, seed), e);
                return;
            }
            if (violation != null) {
                report.caught(where, tried(first, seed), violation.what() + ": " + violation.detail());
                return;
            }
        }
        report.nothing(tried(first, seed - 1));
    }

    private static String tried(long first, long seed) {
        long seeds = seed - first + 1;
        return seeds == 1 ? "1 seed" : seeds + " seeds";
    }
}
