package dev.pando.cli.lab.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.RaftOptions;
import dev.pando.cli.lab.process.LoopbackCertificates;
import dev.pando.cli.lab.process.ProgressLog;
import dev.pando.cli.lab.process.Workspace;
import dev.pando.cli.options.ClusterOptions;
import dev.pando.cli.options.ConsistencyConverter;
import dev.pando.cli.options.TlsFileOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Loads a cluster, and says how many operations it bears, and how long each takes. */
@Command(
        name = "bench",
        description = {
            "Loads a cluster whose members all run in this process, or with --processes each in one of its own, on"
                    + " loopback, and says how many operations a second it bears, and how long each takes. Every entry is on"
                    + " the disks of a majority before it is acknowledged.",
            "With --in-flight so many operations are under way at a time: the cluster is asked no more than it can bear. With"
                    + " --rate so many are due each second whatever becomes of them, and latency counts from when one was"
                    + " due, so that a stall shows in all that were due meanwhile.",
            "With --json each run is an object on a line of its own: operation, at, members, processes and tls (true or false),"
                    + " clients (with --processes), payload, inFlight or rate,"
                    + " seconds, operations, failed, perSecond, p50Us, p90Us, p99Us, p999Us and maxUs in microseconds,"
                    + " cpuUsPerOperation and allocatedBytesPerOperation of all processes together, whoever begins the operations"
                    + " included, syncsPerOperation of all members' logs together, mostOnDiskBytes of the member that"
                    + " had most, seen once a second. What a Java can't tell of itself is left out."
        })
public final class BenchCommand implements Callable<Integer> {
    /** The name of the map. */
    static final String MAP = "bench";

    private static final int WARM_UP_IN_FLIGHT = 256;
    private static final int MAX_IN_FLIGHT = 1 << 16;
    private static final int MAX_RATE = 10_000_000;
    private static final int MAX_SECONDS = 86_400;
    private static final int MAX_KEYS = 10_000_000;
    private static final int MAX_CLIENTS = 1_000;
    private static final int CLIENTS = 4;
    /** A client keeps whoever wants more waiting. */
    private static final int MAX_IN_FLIGHT_OF_CLIENT = 1_024;

    private final CliContext environment;

    @Mixin
    private LoadOptions load = new LoadOptions();

    @Mixin
    private ClusterOptions tuning = new ClusterOptions();

    @Option(
            names = "--operation",
            paramLabel = "WHAT",
            defaultValue = "append",
            description = "append (to the log), put or read (a key of a map). Default: append.")
    private What operation = What.append;

    @Option(
            names = "--reads",
            paramLabel = "HOW",
            defaultValue = "linearizable",
            converter = ConsistencyConverter.class,
            description = "linearizable, lease or local: how --operation read reads. Default: linearizable.")
    private Consistency reads = Consistency.LINEARIZABLE;

    @Option(
            names = "--at",
            paramLabel = "MEMBER",
            defaultValue = "leader",
            description = "Which member is asked: leader or follower. Default: leader.")
    private LoadedCluster.Where at = LoadedCluster.Where.leader;

    @Option(names = "--members", paramLabel = "N", defaultValue = "3", description = "1 to 9. Default: 3.")
    private int members;

    @Option(
            names = "--processes",
            description =
                    "Run each member in a process of its own, whose Java has the flags of this one; clients in this"
                            + " process load them.")
    private boolean processes;

    @Option(names = "--tls", description = "Have members and clients speak TLS, with certificates made for this run.")
    private boolean tls;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "How many clients share the load, with --processes: each has " + MAX_IN_FLIGHT_OF_CLIENT
                    + " operations under way at most. Default: " + CLIENTS + ".")
    private @Nullable Integer clients;

    @Option(
            names = "--in-flight",
            split = ",",
            paramLabel = "N",
            description =
                    "How many operations are under way at a time; several numbers, separated by commas, are several runs"
                            + " on one cluster. Default: 1,16,256,4096.")
    private @Nullable List<Integer> inFlight;

    @Option(names = "--rate", paramLabel = "N", description = "How many operations are due each second.")
    private @Nullable Integer rate;

    @Option(
            names = "--payload",
            paramLabel = "BYTES",
            defaultValue = "256",
            description = "Of an entry, or of a value. Default: 256.")
    private int payload;

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Of the map, for put and read. Default: 10000.")
    private int keys;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "5",
            description = "With " + WARM_UP_IN_FLIGHT + " operations under way, before the first run. Default: 5.")
    private int warmUpSeconds;

    @Option(names = "--seconds", paramLabel = "N", defaultValue = "10", description = "Of each run. Default: 10.")
    private int seconds;

    /** What is done. */
    enum What {
        append,
        put,
        read
    }

    public BenchCommand(CliContext environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        check();
        ProgressLog narrator = new ProgressLog(environment);
        boolean isOk = true;
        try (Workspace workspace = load.workspace();
                LoadedCluster cluster = grow(workspace)) {
            Operation begun = operation(cluster.access(at));
            if (warmUpSeconds > 0) {
                narrator.say("warming up for %d s", warmUpSeconds);
                try (LoadGenerator generator = LoadGenerator.inFlight(begun, WARM_UP_IN_FLIGHT, cluster::usage)) {
                    generator.intervalOf(warmUpSeconds);
                }
            }
            TextTable table = new TextTable(List.of(
                    "load",
                    "per second",
                    "p50 us",
                    "p99 us",
                    "p99.9 us",
                    "max us",
                    "CPU us",
                    "heap B",
                    "syncs",
                    "disk MiB",
                    "failed"));
            for (Pace pace : paces()) {
                narrator.say("%s for %d s", pace, seconds);
                try (LoadGenerator generator = pace.begin(begun, cluster::usage)) {
                    generator.intervalOf(1); // what was before has ended, and this has begun
                    long mostOnDisk = 0;
                    for (int second = 0; second < seconds; second++) {
                        Thread.sleep(1_000);
                        mostOnDisk = Math.max(mostOnDisk, cluster.mostOnDisk());
                    }
                    Interval interval = generator.interval();
                    isOk &= interval.failed() == 0;
                    if (interval.failed() > 0) {
                        environment
                                .err()
                                .println("pando bench: operations failed, the last since " + generator.lastFailure());
                    }
                    show(pace, interval, mostOnDisk, table);
                }
            }
            if (!load.json()) {
                environment.out().print(table);
            }
            environment.out().flush();
        }
        return (isOk ? ExitCode.OK : ExitCode.FAILED).code();
    }

    private void check() {
        load.checkMembers(members);
        load.check(inFlight == null || rate == null, "--in-flight and --rate are two ways to load; give one");
        for (int count : inFlight == null ? List.<Integer>of() : inFlight) {
            load.checkRange("--in-flight", count, 1, MAX_IN_FLIGHT);
        }
        if (rate != null) {
            load.checkRange("--rate", rate, 1, MAX_RATE);
        }
        load.check(
                payload >= 0 && payload <= tuning.maxEntryBytes() / 2,
                "--payload is 0 to half of --max-entry, not " + payload);
        load.check(clients == null || processes, "--clients are for --processes");
        load.checkRange("--clients", clients(), 1, MAX_CLIENTS);
        int most = processes ? paces().stream().mapToInt(Pace::inFlight).max().orElse(0) : 0;
        load.check(
                most <= clients() * MAX_IN_FLIGHT_OF_CLIENT,
                "--in-flight " + most + " takes more --clients: each has " + MAX_IN_FLIGHT_OF_CLIENT + " at most");
        load.checkRange("--keys", keys, 1, MAX_KEYS);
        load.checkRange("--warm-up", warmUpSeconds, 0, MAX_SECONDS);
        load.checkRange("--seconds", seconds, 1, MAX_SECONDS);
    }

    private int clients() {
        return clients == null ? CLIENTS : clients;
    }

    private LoadedCluster grow(Workspace workspace) throws IOException, InterruptedException {
        boolean hasMap = operation != What.append;
        TlsOptions certificates = tls ? LoopbackCertificates.in(workspace.folder()) : null;
        RaftOptions options =
                certificates == null ? tuning.options() : tuning.options().tls(certificates);
        if (!processes) {
            return LocalMembers.grow(
                    members, workspace, number -> hasMap ? ReplicatedMap.register(options, MAP) : options);
        }
        List<String> arguments = new ArrayList<>(tuning.asArguments());
        arguments.addAll(TlsFileOptions.asArguments(certificates));
        if (hasMap) {
            arguments.addAll(List.of("--map", MAP));
        }
        return MemberProcesses.grow(members, workspace, arguments, clients(), environment.library(), certificates);
    }

    /** Each way to the cluster in turn. */
    private Operation operation(List<ClusterHandle> ways) {
        Payloads payloads = Payloads.random(payload);
        if (operation == What.read) {
            fill(ways.get(0).map().apply(MAP), keys, payloads);
        }
        List<Operation> each =
                ways.stream().map(way -> operation(way, payloads)).toList();
        return number -> each.get((int) (number % each.size())).begin(number);
    }

    private Operation operation(ClusterHandle way, Payloads payloads) {
        if (operation == What.append) {
            return number -> way.append().apply(payloads.of(number));
        }
        ReplicatedMap map = way.map().apply(MAP);
        return operation == What.put
                ? number -> map.putAsync(key(number % keys), payloads.of(number))
                : number -> map.getAsync(key(number % keys), reads);
    }

    /** All of the same length, so that keys take as much room each. */
    static String key(long number) {
        return Long.toString(number + (1L << 40), 32);
    }

    /** Puts each key once. */
    static void fill(ReplicatedMap map, int keys, Payloads payloads) {
        Operation.all(number -> map.putAsync(key(number), payloads.of(number)), keys);
    }

    private void show(Pace pace, Interval interval, long mostOnDisk, TextTable table) {
        if (!load.json()) {
            table.row(List.of(
                    pace.toString(),
                    TextTable.number(Math.round(interval.perSecond())),
                    Interval.text(interval.latencyUs(50)),
                    Interval.text(interval.latencyUs(99)),
                    Interval.text(interval.latencyUs(99.9)),
                    Interval.text(interval.latencyUs(100)),
                    Interval.text(interval.cpuUsPerOperation()),
                    Interval.text(interval.allocatedPerOperation()),
                    Interval.text(interval.syncsPerOperation()),
                    TextTable.number(mostOnDisk >> 20),
                    TextTable.number(interval.failed())));
            return;
        }
        ObjectNode node = Json.object();
        node.put("operation", operation.name());
        if (operation == What.read) {
            node.put("reads", reads.name().toLowerCase(Locale.ROOT));
        }
        node.put("at", at.name());
        node.put("members", members);
        node.put("processes", processes);
        node.put("tls", tls);
        if (processes) {
            node.put("clients", clients());
        }
        node.put("payload", payload);
        pace.describe(node);
        node.setAll(interval.json());
        node.put("mostOnDiskBytes", mostOnDisk);
        environment.out().println(Json.line(node));
        environment.out().flush();
    }

    private List<Pace> paces() {
        if (rate != null) {
            return List.of(new Pace(0, rate));
        }
        List<Integer> counts = inFlight == null ? List.of(1, 16, 256, 4_096) : inFlight;
        return counts.stream().map(count -> new Pace(count, 0)).toList();
    }

    /** One of both is 0. */
    private record Pace(int inFlight, int rate) {
        LoadGenerator begin(Operation operation, LoadGenerator.Meter meter) throws InterruptedException {
            return rate == 0
                    ? LoadGenerator.inFlight(operation, inFlight, meter)
                    : LoadGenerator.perSecond(operation, rate, meter);
        }

        void describe(ObjectNode node) {
            if (rate == 0) {
                node.put("inFlight", inFlight);
            } else {
                node.put("rate", rate);
            }
        }

        @Override
        public String toString() {
            return rate == 0 ? TextTable.number(inFlight) + " in flight" : TextTable.number(rate) + "/s";
        }
    }
}
