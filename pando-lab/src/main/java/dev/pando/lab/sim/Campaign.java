package dev.pando.lab.sim;

import dev.pando.cli.VersionCommand;
import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.Violation;
import dev.pando.testkit.shrink.Shrinker;
import dev.pando.testkit.shrink.Shrunk;
import dev.pando.testkit.trace.Trace;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Runs one simulation for each random seed of a range, shrinks failing runs to smaller ones that still fail, and
 * accumulates totals. Results are processed in seed order, so the output does not depend on the number of threads. Not
 * thread-safe.
 */
final class Campaign {
    private static final int MAX_SHRINK_RUNS = 200;
    private static final Duration MAX_SHRINK_TIME = Duration.ofMinutes(2);

    private final CliContext environment;
    private final Simulator simulator;
    private final SimulationOptions options;
    private final Settings settings;
    private final Consumer<Finding> findings;
    private final Totals totals = new Totals();
    private final long startNs = System.nanoTime();

    /**
     * Settings of a campaign.
     *
     * @param range the seeds to run
     * @param threads the number of worker threads
     * @param keepGoing whether to continue after a violation
     * @param shrink whether to shrink failing runs
     * @param progress whether to show progress on a terminal
     */
    record Settings(SeedRange range, int threads, boolean keepGoing, boolean shrink, boolean progress) {}

    /** @param findings receives each violation as it is found */
    Campaign(
            CliContext environment,
            Simulator simulator,
            SimulationOptions options,
            Settings settings,
            Consumer<Finding> findings) {
        this.environment = environment;
        this.simulator = simulator;
        this.options = options;
        this.settings = settings;
        this.findings = findings;
    }

    /** Runs all seeds, or stops at the first violation unless {@code keepGoing} is set. */
    Totals run() throws InterruptedException {
        try (Progress progress = progress();
                Seeds seeds =
                        new Seeds(settings.range(), settings.threads(), this::mayStart, seed -> run(options, seed))) {
            for (SimulationResult result = seeds.next(); result != null; result = seeds.next()) {
                totals.add(result);
                show(progress);
                if (result.violation() != null) {
                    found(result, result.violation(), progress);
                    if (!settings.keepGoing()) {
                        break;
                    }
                }
            }
        }
        return totals;
    }

    /** Time since the campaign was created. */
    Duration took() {
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    private void found(SimulationResult result, Violation violation, Progress progress) {
        progress.note("shrinking seed " + result.seed());
        Shrunk shown = settings.shrink() ? shrink(result) : new Shrunk(options, result, 0);
        Violation last = shown.result().violation();
        Progress.clear(environment);
        findings.accept(new Finding(VersionCommand.commit(), last == null ? violation : last, result, shown));
    }

    private Shrunk shrink(SimulationResult failing) {
        long beginNs = System.nanoTime();
        return new Shrinker(
                        smaller -> run(smaller, failing.seed()),
                        MAX_SHRINK_RUNS,
                        () -> System.nanoTime() - beginNs < MAX_SHRINK_TIME.toNanos())
                .shrink(options, failing);
    }

    private SimulationResult run(SimulationOptions within, long seed) {
        return simulator.run(within, seed, Trace.NONE);
    }

    private boolean mayStart() {
        Duration time = settings.range().time();
        return time == null || took().compareTo(time) < 0;
    }

    private Progress progress() {
        if (!settings.progress()) {
            return Progress.none(environment);
        }
        Duration time = settings.range().time();
        return time == null
                ? Progress.withNote(environment, "sim", settings.range().count(), " seeds")
                : Progress.withNote(environment, "sim", Math.max(1, time.toSeconds()), " s");
    }

    private void show(Progress progress) {
        Duration time = settings.range().time();
        Duration took = took();
        progress.stepTo(time == null ? totals.seeds() : Math.min(took.toSeconds(), time.toSeconds()));
        progress.note(String.format(
                Locale.ROOT,
                "%,d/min, %,dx real, %,d failed",
                Report.rate(60.0 * totals.seeds(), took),
                Report.rate(totals.virtualSeconds(), took),
                totals.violations()));
    }
}
