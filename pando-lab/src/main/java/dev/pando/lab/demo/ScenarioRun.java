package dev.pando.lab.demo;

import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.ProgressLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;

/**
 * Runs a demo scenario that consists of rounds. Several clients append at a steady rate until the scenario's last
 * round ends, then the Raft logs of the remaining members are verified. Not thread-safe.
 */
final class ScenarioRun {
    static final int SENDERS = 3;
    /** High enough to detect gaps of a few milliseconds, and low enough to leave CPU for starting processes. */
    private static final int LINES_PER_SECOND = 500;

    private final Input input;
    private final Settings settings;
    private final Cluster cluster;
    private final CliContext environment;
    private final ProgressLog progressLog;
    private final ScenarioStats stats = new ScenarioStats();
    /** The current stage, for error messages. */
    private String stage = "before its first round";

    /**
     * Settings of a scenario run.
     *
     * @param scenario the scenario to run
     * @param members the maximum cluster size
     * @param rounds the number of rounds
     * @param seed the random seed
     * @param limit the timeout for each wait
     */
    record Settings(Scenario scenario, int members, int rounds, long seed, Duration limit) {}

    /** @param input the lines to append, repeated as needed */
    ScenarioRun(Input input, Settings settings, Cluster cluster, CliContext environment) {
        this.input = input;
        this.settings = settings;
        this.cluster = cluster;
        this.environment = environment;
        this.progressLog = new ProgressLog(environment);
    }

    /** @throws CommandException if any step fails; every failure counts as a failed run, whatever its cause */
    Report run() throws IOException, InterruptedException {
        try {
            return runScenario();
        } catch (RuntimeException e) {
            String where = String.format(
                    Locale.ROOT, "%s with seed %d, %s: ", settings.scenario().label(), settings.seed(), stage);
            throw new CommandException(
                    ExitCode.FAILED, where + ErrorReport.of(e).message(), e);
        }
    }

    private Report runScenario() throws IOException, InterruptedException {
        progressLog.print(
                "%s, %,d rounds, seed %d; one process per member",
                settings.scenario().label(), settings.rounds(), settings.seed());
        cluster.grow(initialMembers());
        progressLog.print("appending %,d lines per second through %d concurrent clients", LINES_PER_SECOND, SENDERS);
        RateLimiter rateLimiter = new RateLimiter(LINES_PER_SECOND, System::nanoTime);
        try (Senders senders =
                new Senders(input.repeated(Long.MAX_VALUE), cluster.clients(SENDERS), rateLimiter, count -> {})) {
            senders.start();
            long sendingNs = System.nanoTime();
            runRounds(
                    new ScenarioDriver(cluster, senders, environment.library(), stats, progressLog, settings.limit()));
            Input sent = input.repeated(rateLimiter.end());
            senders.acknowledgements().awaitCount(sent.lines(), settings.limit());
            double seconds = (System.nanoTime() - sendingNs) / 1e9;
            progressLog.print(
                    "all %,d lines acknowledged; reading back %,d logs to verify them",
                    sent.lines(), cluster.members().size());
            Verification.Findings findings = new ReadBack(cluster, environment, settings.limit()).verify(sent, senders);
            return report(sent, findings, Math.round(sent.lines() / seconds), senders);
        }
    }

    private int initialMembers() {
        return switch (settings.scenario()) {
            case GROW_SHRINK, ONE_TWO_ONE -> 1;
            default -> settings.members();
        };
    }

    private void runRounds(ScenarioDriver driver) throws IOException, InterruptedException {
        Rounds rounds = new Rounds(driver, settings.scenario(), settings.members(), settings.seed());
        try (Progress progress =
                Progress.of(environment, settings.scenario().label(), settings.rounds(), " rounds", 1)) {
            for (int number = 1; number <= settings.rounds(); number++) {
                stage = "round " + number;
                rounds.run(number);
                progressLog.print("round %,d of %,d finished", number, settings.rounds());
                progress.step();
            }
        }
        stage = "after its last round";
    }

    private Report report(Input sent, Verification.Findings findings, long appendsPerSecond, Senders senders) {
        ScenarioMetrics metrics = stats.metrics(
                settings.scenario().label(),
                settings.rounds(),
                settings.seed(),
                senders.acknowledgements().longestGap());
        return new Report(
                sent.lines(),
                findings.difference(),
                findings.identical(),
                metrics.failovers().median(),
                metrics.joins().median(),
                metrics.leaves().median(),
                appendsPerSecond,
                progressLog.sinceStart(),
                metrics);
    }
}
