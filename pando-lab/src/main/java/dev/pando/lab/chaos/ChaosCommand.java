package dev.pando.lab.chaos;

import dev.pando.Consistency;
import dev.pando.cli.options.ClusterOptions;
import dev.pando.cli.options.ConsistencyConverter;
import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CheckedOptions;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.ShutdownHook;
import dev.pando.internal.Failures;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.Processes;
import dev.pando.lab.process.ProgramCommand;
import dev.pando.lab.process.Supervision;
import dev.pando.lab.process.Workspace;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "chaos",
        description = {
            "Injects faults into a cluster of real processes and checks that clients see correct results.",
            "Faults include SIGKILL, SIGSTOP, rolling restarts, membership changes, partitions, slow networks, full"
                    + " disks, clock jumps and certificate authority rotation. Clients read, put and"
                    + " compare-and-set map keys, and their history is checked for linearizability. With --workload"
                    + " log they append to the log and listen to it instead: all readers must see the same log,"
                    + " with each acknowledged append exactly once at its index.",
            "With --shards, the members are hosts of a sharded map. After each fault, every shard must acknowledge a"
                    + " write and have three running replicas. At the end, the replicas of each shard must be"
                    + " identical. A majority counts as healthy while faults affect at most one host.",
            "As root, each member gets its own network namespace and disk, which disappear after the run. Otherwise a"
                    + " proxy (relay) in front of each member blocks and delays its traffic. Faults that this host"
                    + " does not support are skipped and listed at startup.",
            "Exits with 0 only if no violation was found.",
            "With --json, the last line of standard output is an object with: violations, operations (split into ok,"
                    + " failed and unknown), faults (by kind), healthySeconds (seconds with a healthy majority),"
                    + " availability (fraction of those with an acknowledged write), longestGapMs (between"
                    + " acknowledged writes), seconds, seed, members, network, and shards if given."
        })
public final class ChaosCommand extends CheckedOptions implements Callable<Integer> {
    private static final int MIN_MEMBERS = 3;
    private static final int MAX_MEMBERS = 5;
    private static final int MAX_CLIENTS = 100;
    private static final int DEFAULT_KEYS = 10;
    private static final int MAX_KEYS = 10_000;
    /** A lower rate would leave some seconds without a write and distort availability. */
    private static final int MIN_OPERATIONS_PER_SECOND = 20;

    private static final int MAX_OPERATIONS_PER_SECOND = 10_000;
    private static final BigDecimal MIN_MINUTES = new BigDecimal("0.05");
    private static final BigDecimal MAX_MINUTES = new BigDecimal("1440");
    private static final String SANDBOXED_FLAG = "--enclosed";

    /** Small segments, so that members notice a full disk within a second. */
    private static final List<String> SEGMENTS = List.of("--segment", "16KiB");

    private final CliContext environment;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            defaultValue = "1",
            converter = DurationConverter.Minutes.class,
            description = "Minutes of fault injection, such as 10 or 0.5. Default: 1.")
    private BigDecimal minutes = BigDecimal.ONE;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description = "Random seed for faults and client operations. Process timing varies, so a seed does not"
                    + " reproduce a run exactly. Default: 1.")
    private long seed;

    @Option(
            names = "--members",
            paramLabel = "N",
            defaultValue = "3",
            description = "Cluster size, 3 to 5. Default: 3.")
    private int members;

    @Option(
            names = "--witnesses",
            paramLabel = "N",
            defaultValue = "0",
            description = "How many of the members are witnesses; fewer than half. Default: 0.")
    private int witnesses;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "Run hosts with a sharded map of N groups, up to 256, instead of a single group.")
    private @Nullable Integer shards;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "5",
            description = "Number of remote clients. Without --shards, one additional client uses its own read replica."
                    + " Default: 5.")
    private int clients;

    @Option(
            names = "--workload",
            paramLabel = "WHAT",
            defaultValue = "map",
            description = "Client workload: map, or log (which is never compacted). Default: map.")
    private String workloadKind = "map";

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Number of map keys, shared by all clients. Default: 10, or two per shard if that is more.")
    private @Nullable Integer keyCount;

    @Option(
            names = "--operations-per-second",
            paramLabel = "N",
            defaultValue = "300",
            description =
                    "Target rate of all clients together, 20 or more. A compare-and-set and its preceding read count"
                            + " as one operation. Default: 300.")
    private int operationsPerSecond;

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "KIND",
            converter = FaultKindConverter.class,
            description = "Faults to inject: kill, pause, restart, membership (one member joins, one leaves), replace,"
                    + " partition, slow, full-disk, clock-jump (needs a C compiler), authority (needs"
                    + " --tls), interrupted-move (hosts are killed during a rebalance and a drain; needs --shards),"
                    + " controller-kill (the same, with the controller as the victim)."
                    + " Default: all supported faults.")
    private @Nullable List<FaultKind> faults;

    @Option(
            names = "--reads",
            paramLabel = "HOW",
            defaultValue = "linearizable",
            converter = ConsistencyConverter.class,
            description = "Read consistency: linearizable, lease or local. Local reads can be stale, which is"
                    + " reported as a violation. Default: linearizable.")
    private Consistency reads = Consistency.LINEARIZABLE;

    @Option(
            names = "--network",
            paramLabel = "HOW",
            defaultValue = "auto",
            description = "How to inject network faults: namespaces, relay (a proxy), or auto (namespaces if"
                    + " available, otherwise relay). Default: auto.")
    private String networkKind = "auto";

    @Option(names = "--tls", description = "Use TLS, with certificates generated for this run.")
    private boolean tls;

    @Option(
            names = "--history",
            paramLabel = "FILE",
            description =
                    "Write every call to this file as JSON lines, in completion order: client, op (put, read or cas),"
                            + " key, value (for a read, the value seen or null), expected (for cas), version (as"
                            + " returned), start and end (nanoseconds), result (ok, fail or unknown). With"
                            + " --workload log, op is append, with value, index and term.")
    private @Nullable Path history;

    @Option(names = "--json", description = "Print the result as a JSON object on the last line.")
    private boolean json;

    @Option(names = "--keep", description = "Keep the members' directories and print their location.")
    private boolean keep;

    @Mixin
    private ClusterOptions tuning = new ClusterOptions();

    @Option(names = SANDBOXED_FLAG, hidden = true, description = "Internal: already running in the namespace sandbox.")
    private boolean isSandboxed;

    public ChaosCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        ChaosRun.Settings settings = settings();
        if (!isSandboxed && wantsNamespaces()) {
            return NamespaceSandbox.run(ProgramCommand.again(), sandboxArguments(), environment);
        }
        if (isSandboxed) {
            NamespaceSandbox.endWithInput(environment.in());
        }
        try (Workspace workspace = new Workspace("chaos");
                Writer lines = historyWriter()) {
            if (keep) {
                workspace.keep();
                environment.err().println("the members' directories are in " + workspace.folder());
            }
            return run(settings, workspace, lines).code();
        }
    }

    private boolean wantsNamespaces() throws IOException, InterruptedException {
        return switch (networkKind) {
            case "relay" -> false;
            case "auto" -> NamespaceSandbox.isPossible();
            case "namespaces" -> {
                if (!NamespaceSandbox.isPossible()) {
                    throw new CommandException(
                            "network namespaces require root and the unshare and ip commands; use --network relay");
                }
                yield true;
            }
            default -> throw usageError("--network must be namespaces, relay or auto, not '" + networkKind + "'");
        };
    }

    private List<String> sandboxArguments() {
        return Stream.concat(
                        spec.commandLine().getParent().getParseResult().originalArgs().stream(),
                        Stream.of(SANDBOXED_FLAG))
                .toList();
    }

    private Writer historyWriter() throws IOException {
        if (history == null) {
            return Writer.nullWriter();
        }
        if (isSandboxed && NamespaceSandbox.hides(history)) {
            throw new CommandException(
                    "--history " + history + " would be deleted with the run's namespaces; choose another directory");
        }
        try {
            return Files.newBufferedWriter(history, StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            throw new CommandException(ExitCode.FAILED, "--history " + history + ": the directory does not exist", e);
        }
    }

    private ChaosRun.Settings settings() {
        check(
                minutes.compareTo(MIN_MINUTES) >= 0 && minutes.compareTo(MAX_MINUTES) <= 0,
                "--minutes must be " + MIN_MINUTES + " to " + MAX_MINUTES + ", not " + minutes);
        checkRange("--members", members, MIN_MEMBERS, MAX_MEMBERS);
        int maxWitnesses = (members - 1) / 2;
        check(
                witnesses >= 0 && witnesses <= maxWitnesses,
                "--witnesses must be 0 to " + maxWitnesses + " with " + members + " members, not " + witnesses);
        check(witnesses == 0 || shards == null, "hosts cannot be witnesses; remove --witnesses or --shards");
        checkRange("--clients", clients, 1, MAX_CLIENTS);
        int groups = shards == null ? 0 : shards;
        if (shards != null) {
            checkRange("--shards", shards, 1, HostCluster.MAX_SHARDS);
        }
        int keys = keyCount == null ? Math.max(DEFAULT_KEYS, 2 * groups) : keyCount;
        checkRange("--keys", keys, 1, MAX_KEYS);
        checkRange(
                "--operations-per-second", operationsPerSecond, MIN_OPERATIONS_PER_SECOND, MAX_OPERATIONS_PER_SECOND);
        for (String ofMap : List.of("--keys", "--reads", "--shards")) {
            check(
                    workload() == Workload.Kind.MAP
                            || !spec.commandLine().getParseResult().hasMatchedOption(ofMap),
                    ofMap + " applies only to --workload map; remove it");
        }
        checkEachShardIsUsed(groups, keys);
        Set<FaultKind> kinds = faults == null ? FaultKind.applicable(groups > 0) : EnumSet.copyOf(faults);
        for (FaultKind kind : kinds) {
            check(FaultKind.applicable(groups > 0).contains(kind), "--faults " + kind.label() + " requires --shards");
        }
        Duration time = Duration.ofMillis(
                minutes.movePointRight(3).multiply(BigDecimal.valueOf(60)).longValue());
        ChaosRun.Settings settings = new ChaosRun.Settings(
                seed,
                time,
                members,
                groups,
                clients,
                workload(),
                keys,
                operationsPerSecond,
                kinds,
                reads,
                tuning.options());
        check(
                settings.keptEntries() <= LogWorkload.MAX_APPENDS,
                "--workload log supports at most " + LogWorkload.MAX_APPENDS + " appends, not " + settings.keptEntries()
                        + ": reduce --minutes or --operations-per-second");
        return settings;
    }

    private void checkEachShardIsUsed(int groups, int keys) {
        check(keys >= groups, "--keys must be at least --shards, " + groups + ", not " + keys);
        int rate = groups * ShardedWorkload.MIN_OPERATIONS_PER_SECOND_PER_SHARD;
        check(
                operationsPerSecond >= rate,
                "--operations-per-second must be at least " + rate + " for " + groups + " shards, not "
                        + operationsPerSecond);
    }

    private Workload.Kind workload() {
        return switch (workloadKind) {
            case "map" -> Workload.Kind.MAP;
            case "log" -> Workload.Kind.LOG;
            default -> throw usageError("--workload must be map or log, not '" + workloadKind + "'");
        };
    }

    private ExitCode run(ChaosRun.Settings settings, Workspace workspace, Writer lines)
            throws IOException, InterruptedException {
        ProgramCommand program = ProgramCommand.ofThisProcess();
        ShutdownHook flush = ShutdownHook.add("chaos-history", () -> flush(lines));
        try (Network network =
                isSandboxed ? new NamespaceNetwork(program, tls) : new ProxyNetwork(program, new Random(seed), tls)) {
            FaultEnvironment faultEnvironment = faultEnvironment(network, settings, workspace.folder());
            Processes cluster = cluster(workspace.folder(), faultEnvironment);
            ChaosRun run = new ChaosRun(settings, cluster, faultEnvironment, environment, lines);
            try {
                return show(Supervision.of(cluster, workspace, run::run), workspace);
            } finally {
                if (workspace.isKept()) {
                    keepData(faultEnvironment, cluster);
                }
            }
        } finally {
            flush.remove();
        }
    }

    /** Copies the members' data. An error is only printed, so that it does not hide why the run failed. */
    private void keepData(FaultEnvironment faultEnvironment, Processes cluster) throws InterruptedException {
        try {
            faultEnvironment.keepData(cluster.members());
        } catch (IOException | CommandException e) {
            environment.err().println("pando chaos: could not keep all of the members' data: " + Failures.messageOf(e));
        }
    }

    private FaultEnvironment faultEnvironment(Network network, ChaosRun.Settings settings, Path folder)
            throws IOException, InterruptedException {
        Set<FaultKind> wanted = settings.faults();
        long keptBytes = settings.keptEntries() * LogWorkload.DISK_BYTES_PER_APPEND
                + settings.shards() * ShardedWorkload.DISK_BYTES_PER_SHARD;
        return new FaultEnvironment(
                network,
                isSandboxed && wanted.contains(FaultKind.FULL_DISK)
                        ? new Disks(NamespaceSandbox.DISKS, keptBytes)
                        : null,
                wanted.contains(FaultKind.CLOCK_JUMP)
                        ? Clocks.in(folder.resolve("clocks")).orElse(null)
                        : null,
                tls ? Certificates.in(folder.resolve("certificates")) : null);
    }

    private static void flush(Writer lines) {
        try {
            lines.flush();
        } catch (IOException e) {
            // The process is exiting. Lines that were already flushed remain in the file.
        }
    }

    private ExitCode show(Report report, Workspace workspace) {
        report.violations().forEach(violation -> environment.err().println("pando chaos: " + violation));
        if (!report.ok()) {
            workspace.keep();
            environment.err().println("the members' directories are kept in " + workspace.folder());
        }
        environment.out().print(json ? Json.line(report.json()) + System.lineSeparator() : report.text());
        environment.out().flush();
        return report.ok() ? ExitCode.OK : ExitCode.FAILED;
    }

    private Processes cluster(Path folder, FaultEnvironment placements) throws IOException {
        List<String> arguments = tuning.asArguments();
        arguments.addAll(SEGMENTS);
        TlsOptions ofClients = placements.tlsOfClients();
        if (shards != null) {
            arguments.addAll(ShardedWorkload.HOST_ARGUMENTS);
            return new HostCluster(folder, placements, arguments, environment.library(), ofClients, shards);
        }
        Cluster cluster = new Cluster(folder, placements, arguments, environment.library(), ofClients);
        cluster.useWitnesses(witnesses, workload() == Workload.Kind.MAP ? MapWorkload.MEMBER_ARGUMENTS : List.of());
        return cluster;
    }

    /** Parses a value of {@code --faults}. */
    static final class FaultKindConverter implements ITypeConverter<FaultKind> {
        @Override
        public FaultKind convert(String text) {
            String all = Stream.of(FaultKind.values()).map(FaultKind::label).collect(Collectors.joining(", "));
            return Stream.of(FaultKind.values())
                    .filter(kind -> kind.label().equals(text))
                    .findFirst()
                    .orElseThrow(
                            () -> new TypeConversionException("unknown fault '" + text + "'; expected one of: " + all));
        }
    }
}
