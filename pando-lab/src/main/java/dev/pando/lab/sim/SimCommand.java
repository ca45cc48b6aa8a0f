package dev.pando.lab.sim;

import dev.pando.cli.VersionCommand;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CheckedOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.CommonFlags;
import dev.pando.cli.support.ExitCode;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.shrink.Shrunk;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "sim",
        description = {
            "Runs deterministic simulations of whole clusters under random faults.",
            "Each seed simulates one cluster on one thread in virtual time, with crashes, network partitions, disk"
                    + " failures and membership changes. The same seed always gives the same run. Invariants are"
                    + " checked after every step, and the client history at the end.",
            "A failing run is shrunk (less time, fewer members, operations and faults) and printed with the command"
                    + " that replays it.",
            "Exits with 0 if all seeds pass. Exits with 1 if a seed fails, or if " + CoverageGoals.MANY_SEEDS
                    + " or more seeds never reach one of the coverage goals (rare situations that must be tested).",
            "With --json, each violation is printed as one object per line: seed, commit, what, detail, replay,"
                    + " members, faults, operations, virtualSeconds, shrinkRuns. The last line has the totals:"
                    + " seeds, counting (non-trivial seeds: long and eventful enough to be meaningful), violations,"
                    + " operations (checked client operations), virtualSeconds, seconds, virtualPerReal,"
                    + " seedsPerMinute, faults (by kind), reached (coverage goals by name), neverReached,"
                    + " fingerprint (equal for equal seeds), commit, ok. With --operator, also seedsWithRecovery and"
                    + " seedsWithReturn (a lost host came back after the recovery)."
        })
public final class SimCommand extends CheckedOptions implements Callable<Integer> {
    private static final int MAX_THREADS = 1024;

    private final CliContext environment;
    private final Simulator simulator;
    private final List<Finding> findings = new ArrayList<>();

    @Mixin
    private SeedOptions seeds = new SeedOptions();

    @Mixin
    private RunOptions run = new RunOptions();

    @Option(
            names = "--threads",
            paramLabel = "T",
            description = "Number of seeds to run in parallel. Does not affect the results. Default: the number of"
                    + " CPUs.")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(names = "--keep-going", description = "Continue after a violation. Default: stop at the first.")
    private boolean keepGoing;

    @Option(names = "--no-shrink", description = "Report a failing run without shrinking it.")
    private boolean noShrink;

    @Option(
            names = "--trace",
            paramLabel = "FILE.html",
            description = "Write an HTML space-time diagram of the run (of the shrunk run, if it fails). Requires a"
                    + " single seed.")
    private @Nullable Path trace;

    @Option(names = "--json", description = "Print JSON objects and show no progress.")
    private boolean json;

    public SimCommand(CliContext environment) {
        this(environment, Simulator.TESTKIT);
    }

    SimCommand(CliContext environment, Simulator simulator) {
        this.environment = environment;
        this.simulator = simulator;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        SeedRange range = seeds.range();
        SimulationOptions options = run.options();
        checkRange("--threads", threads, 1, MAX_THREADS);
        check(
                range.isOne() || !run.isOfOneSeed(),
                "--only-faults requires a single seed: use --seed without --seeds or --minutes");
        Optional<TraceFile> traceFile = traceFile(range);
        Campaign campaign = new Campaign(
                environment,
                simulator,
                options,
                new Campaign.Settings(range, threads, keepGoing, !noShrink, !json),
                this::show);
        Totals totals = campaign.run();
        if (traceFile.isPresent()) {
            write(traceFile.get(), options, range.first());
        }
        CoverageGoals goals = new CoverageGoals(simulator.situations(options));
        Optional<String> failureMessage = failureMessage(totals, goals);
        Report report = new Report(
                VersionCommand.commit(),
                totals,
                goals.neverReached(totals.reached()),
                campaign.took(),
                failureMessage.isEmpty(),
                options.operator());
        print(json ? Json.line(report.json()) + System.lineSeparator() : report.text());
        if (failureMessage.isPresent()) {
            throw new CommandException(failureMessage.get());
        }
        return ExitCode.OK.code();
    }

    private Optional<TraceFile> traceFile(SeedRange range) {
        if (trace == null) {
            return Optional.empty();
        }
        check(range.isOne(), "--trace requires a single seed: use --seed without --seeds or --minutes");
        TraceFile traceFile = new TraceFile(trace);
        traceFile.writeProblem().ifPresent(writeProblem -> check(false, "--trace: " + writeProblem));
        return Optional.of(traceFile);
    }

    private void show(Finding finding) {
        findings.add(finding);
        print(json ? Json.line(finding.json()) + System.lineSeparator() : finding.text() + System.lineSeparator());
        if (CommonFlags.isVerbose(spec)) {
            finding.violation().printStackTrace(environment.err());
        }
    }

    private void print(String text) {
        PrintStream out = environment.out();
        out.print(text);
        out.flush();
    }

    private void write(TraceFile traceFile, SimulationOptions options, long seed) throws IOException {
        if (findings.isEmpty()) {
            traceFile.write(simulator, options, seed);
        } else {
            Shrunk shown = findings.get(0).shown();
            SimulationResult traced = traceFile.write(simulator, shown.options(), seed);
            if (traced.traceHash() != shown.result().traceHash()) {
                throw new CommandException("seed " + seed + " behaved differently when rerun to write "
                        + traceFile.file() + ": this is a determinism bug in the simulator");
            }
        }
        environment.err().println("wrote the trace to " + traceFile.file());
    }

    private Optional<String> failureMessage(Totals totals, CoverageGoals goals) {
        if (!findings.isEmpty()) {
            Finding first = findings.get(0);
            String others =
                    findings.size() == 1 ? "" : String.format(Locale.ROOT, " (and %,d more)", findings.size() - 1);
            return Optional.of(String.format(
                    Locale.ROOT,
                    "seed %d violates %s%s; replay it with %s",
                    first.seed(),
                    first.sentence(),
                    others,
                    first.replay()));
        }
        return goals.failureMessage(totals);
    }
}
