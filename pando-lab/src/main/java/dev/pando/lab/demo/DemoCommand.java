package dev.pando.lab.demo;

import dev.pando.cli.options.ClusterOptions;
import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.options.PathConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CheckedOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.LineTooLongException;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.PlacementStrategy;
import dev.pando.lab.process.ProgramCommand;
import dev.pando.lab.process.Supervision;
import dev.pando.lab.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "demo",
        description = {
            "Runs a local cluster through a leader crash and membership changes, then verifies its logs.",
            "Starts one process per member and appends lines through all members. Halfway through, it kills the"
                    + " leader with SIGKILL and restarts it, adds a member, and makes the leader leave. It then"
                    + " compares every member's log with the input and with the other logs. Other scenarios append"
                    + " at a steady rate, repeating the input, until their last round ends.",
            "Exits with 0 only if all logs are identical and no line is missing, invented (never sent), repeated or"
                    + " out of order.",
            "With --json, the last line of standard output is an object with: entries (lines appended), missing,"
                    + " invented, repeated, outOfOrder, logsIdentical, failoverMs (from the SIGKILL until a later"
                    + " append is acknowledged), joinMs (including process startup), leaveMs, appendsPerSecond"
                    + " (before the SIGKILL), seconds, ok.",
            "Other scenarios add: scenario, rounds, seed, kills, closes, joins (including replacements), leaves,"
                    + " undone (abandoned joins and leaves), failoverMaxMs, joinMaxMs, leaveMaxMs, longestGapMs"
                    + " (longest time with appends pending and none acknowledged). Their failoverMs, joinMs and"
                    + " leaveMs are medians, or null if the event never occurs, and appendsPerSecond covers the"
                    + " whole run.",
            "The shards scenario stores each line under a key of its own, and exits with 0 only if every replica has"
                    + " exactly its shard's keys. Its object has instead: scenario, seed, shards, hosts, keys, missing,"
                    + " wrong (another value or version than was acknowledged), invented, replicasIdentical, moves"
                    + " (of replicas), transfers (of leadership), joinMs (until the new host is up), rebalanceMs,"
                    + " failoverMs (from the SIGKILL until every shard has acknowledged a write), putsPerSecond,"
                    + " seconds, ok."
        })
public final class DemoCommand extends CheckedOptions implements Callable<Integer> {
    private static final int MAX_ROUNDS = 10_000;
    private static final int DEFAULT_SHARDS = 12;

    private final CliContext environment;
    private final ProgramCommand program;

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            defaultValue = "default",
            converter = Scenario.Converter.class,
            description = {
                "Scenario to run. Default: default, described above. Others:",
                "grow-shrink: six members join a one-member cluster at once, then members leave until one remains.",
                "rolling-restart: each member in turn is killed or shut down gracefully, then restarted.",
                "replace: a member is killed, loses its data and is replaced, at the same or a new address.",
                "one-two-one: a second member joins and one of the two leaves. One is killed at a random step, and"
                        + " the interrupted change is completed or abandoned.",
                "shards: three hosts serve a sharded map. A fourth is added and receives its share, one is killed and"
                        + " restarted, and every key is checked on every replica."
            })
    private Scenario scenario = Scenario.DEFAULT;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Number of rounds. Default: 3 for grow-shrink and rolling-restart, 4 for replace, 50 for"
                    + " one-two-one.")
    private @Nullable Integer rounds;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description = "File whose lines are appended, or - for standard input. Default: generated lines.")
    private @Nullable String file;

    @Option(
            names = "--lines",
            paramLabel = "N",
            defaultValue = "100000",
            description = "Number of lines to generate when there is no --input. Default: 100000.")
    private long lines;

    @Option(
            names = "--members",
            paramLabel = "N",
            description =
                    "Cluster size, up to 9. Default: 3, or 7 for grow-shrink and 2 for one-two-one. For shards, the"
                            + " number of hosts before one is added.")
    private @Nullable Integer members;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "With --scenario shards: the map's number of groups, up to 256. Default: 12.")
    private @Nullable Integer shards;

    @Option(
            names = "--kill-for",
            paramLabel = "TIME",
            defaultValue = "0s",
            converter = DurationConverter.class,
            description = "First kill and restart random members for this long, such as 5m, while appending lines.")
    private Duration killFor = Duration.ZERO;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description = "Random seed for the generated lines and the kills. Default: 1.")
    private long seed;

    @Option(names = "--json", description = "Print the result as a JSON object on the last line.")
    private boolean json;

    @Option(names = "--keep", description = "Keep the members' directories and print their location.")
    private boolean keep;

    @Mixin
    private ClusterOptions tuning = new ClusterOptions();

    public DemoCommand(CliContext environment) {
        this(environment, ProgramCommand.ofThisProcess());
    }

    DemoCommand(CliContext environment, ProgramCommand program) {
        this.environment = environment;
        this.program = program;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkUsage();
        tuning.options(); // rejects invalid options before any process is started
        try (Workspace workspace = new Workspace("demo")) {
            if (keep) {
                workspace.keep();
                environment.err().println("the members' directories are in " + workspace.folder());
            }
            return run(workspace, input(workspace)).code();
        }
    }

    private void checkUsage() {
        if (!scenario.supportsMembers(members())) {
            throw usageError(String.format(
                    Locale.ROOT,
                    "--members must be %s with --scenario %s, not %d",
                    scenario.memberRange(),
                    scenario.label(),
                    members()));
        }
        check(lines >= 0, "--lines must be 0 or more, not " + lines);
        check(scenario != Scenario.DEFAULT || rounds == null, "--rounds requires a --scenario other than default");
        check(scenario != Scenario.SHARDS || rounds == null, "--rounds does not apply to --scenario shards; remove it");
        check(scenario == Scenario.SHARDS || shards == null, "--shards requires --scenario shards");
        checkRange("--shards", shards(), 1, HostCluster.MAX_SHARDS);
        checkRange("--rounds", rounds(), 1, MAX_ROUNDS);
        check(scenario == Scenario.DEFAULT || killFor.isZero(), "--kill-for works only with --scenario default");
    }

    private int members() {
        return members == null ? scenario.members() : members;
    }

    private int shards() {
        return shards == null ? DEFAULT_SHARDS : shards;
    }

    private int rounds() {
        return rounds == null ? scenario.rounds() : rounds;
    }

    private ExitCode run(Workspace workspace, Input input) throws IOException, InterruptedException {
        if (scenario != Scenario.DEFAULT && input.lines() == 0) {
            throw new CommandException("the input is empty; this scenario needs at least one line to append");
        }
        Outcome report = supervise(workspace, input);
        if (!report.ok()) {
            workspace.keep();
            environment.err().println("pando demo: " + report.failureSummary());
            environment.err().println("the members' directories are kept in " + workspace.folder());
        }
        environment.out().print(json ? Json.line(report.json()) + System.lineSeparator() : report.text());
        environment.out().flush();
        return report.ok() ? ExitCode.OK : ExitCode.FAILED;
    }

    private Outcome supervise(Workspace workspace, Input input) throws InterruptedException {
        PlacementStrategy loopback = PlacementStrategy.onLoopback(program);
        if (scenario == Scenario.SHARDS) {
            ShardsDemo.checkFitsInMemory(input);
            HostCluster hosts = new HostCluster(
                    workspace.folder(), loopback, tuning.asArguments(), environment.library(), null, shards());
            return Supervision.of(hosts, workspace, new ShardsDemo(input, members(), seed, hosts, environment)::run);
        }
        Cluster cluster = new Cluster(workspace.folder(), loopback, tuning.asArguments(), environment.library());
        return Supervision.of(cluster, workspace, () -> report(input, cluster));
    }

    private Report report(Input input, Cluster cluster) throws IOException, InterruptedException {
        if (scenario == Scenario.DEFAULT) {
            return new Demo(input, new Demo.Settings(members(), killFor, seed), cluster, environment).run();
        }
        return new ScenarioRun(
                        input,
                        new ScenarioRun.Settings(scenario, members(), rounds(), seed, Cluster.TIMEOUT),
                        cluster,
                        environment)
                .run();
    }

    private Input input(Workspace workspace) throws IOException {
        Path own = workspace.folder().resolve("input");
        int maxEntryBytes = tuning.maxEntryBytes();
        try {
            if (file == null) {
                GeneratedLines.write(own, lines, seed);
                return Input.of(own, maxEntryBytes);
            }
            if (file.equals(PathConverter.STANDARD_STREAM)) {
                return Input.spool(environment.in(), own, maxEntryBytes);
            }
            Path path = PathConverter.parse(file);
            if (Files.isDirectory(path)) {
                throw new CommandException(file + " is a directory; specify a file, or - for standard input");
            }
            if (Files.isRegularFile(path) || !Files.exists(path)) {
                return Input.of(path, maxEntryBytes);
            }
            return Input.spool(Files.newInputStream(path), own, maxEntryBytes);
        } catch (LineTooLongException e) {
            throw new CommandException(
                    ExitCode.FAILED, e.getMessage() + "; raise the limit with --max-entry, up to 64MiB", e);
        }
    }
}
