package dev.pando.lab.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.RaftOptions;
import dev.pando.cli.options.ConsistencyConverter;
import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.options.SizeConverter;
import dev.pando.cli.options.TlsFileOptions;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.ExitCode;
import dev.pando.lab.process.LoopbackCertificates;
import dev.pando.lab.process.ProgressLog;
import dev.pando.lab.process.Workspace;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pando bench}: measures the throughput and latency of a cluster. */
@Command(
        name = "bench",
        description = {
            "Measures the throughput and latency of a local cluster.",
            "Members run on loopback, in this process or, with --processes, in one process each. Every entry is"
                    + " durable on a majority before it is acknowledged.",
            "--in-flight keeps a fixed number of operations in flight (closed loop). --rate schedules a fixed number"
                    + " per second (open loop) and measures latency from the scheduled time, so a stall shows in"
                    + " every operation that it delays.",
            "With --json, each run is one object per line: operation, at, members, processes and tls (booleans),"
                    + " clients (with --processes), payload, inFlight or rate, seconds, operations, failed,"
                    + " perSecond, p50Us, p90Us, p99Us, p999Us and maxUs (microseconds), cpuUsPerOperation and"
                    + " allocatedBytesPerOperation (all processes, including the load generator), syncsPerOperation"
                    + " (all members' logs), mostOnDiskBytes (peak of any member, sampled every second). Metrics"
                    + " that the JVM does not provide are omitted."
        })
public final class BenchCommand extends Benchmark {
    /** The name of the replicated map used for puts and reads. */
    static final String MAP = "bench";

    private static final int WARM_UP_IN_FLIGHT = 256;
    private static final int MAX_IN_FLIGHT = 1 << 16;
    private static final int MAX_RATE = 10_000_000;
    private static final int MAX_KEYS = 10_000_000;
    private static final int MAX_CLIENTS = 1_000;
    private static final int CLIENTS = 4;
    /** The client's in-flight limit; further calls block. */
    private static final int MAX_IN_FLIGHT_OF_CLIENT = 1_024;

    @Option(
            names = "--operation",
            paramLabel = "WHAT",
            defaultValue = "append",
            description = "append (to the log), put or read (a map key). Default: append.")
    private OperationKind operation = OperationKind.append;

    @Option(
            names = "--reads",
            paramLabel = "HOW",
            defaultValue = "linearizable",
            converter = ConsistencyConverter.class,
            description = "Consistency for --operation read: linearizable, lease or local. Default: linearizable.")
    private Consistency reads = Consistency.LINEARIZABLE;

    @Option(
            names = "--at",
            paramLabel = "MEMBER",
            defaultValue = "leader",
            description = "Member that receives the requests: leader or follower. Default: leader.")
    private LoadedCluster.Target at = LoadedCluster.Target.leader;

    @Option(
            names = "--members",
            paramLabel = "N",
            defaultValue = "3",
            description = "Cluster size, 1 to 9. Default: 3.")
    private int members;

    @Option(
            names = "--processes",
            description =
                    "Run each member in its own process, with this JVM's flags. Clients in this process generate the"
                            + " load.")
    private boolean processes;

    @Option(names = "--tls", description = "Use TLS, with certificates generated for this run.")
    private boolean tls;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Number of clients, with --processes. Each has at most " + MAX_IN_FLIGHT_OF_CLIENT
                    + " operations in flight. Default: " + CLIENTS + ".")
    private @Nullable Integer clients;

    @Option(
            names = "--in-flight",
            split = ",",
            paramLabel = "N",
            description =
                    "Number of operations in flight. A comma-separated list gives several runs on the same cluster."
                            + " Default: 1,16,256,4096.")
    private @Nullable List<Integer> inFlight;

    @Option(names = "--rate", paramLabel = "N", description = "Operations to schedule per second.")
    private @Nullable Integer rate;

    @Option(
            names = "--payload",
            paramLabel = "BYTES",
            defaultValue = "256",
            converter = SizeConverter.class,
            description = "Size of each entry or value. Default: 256.")
    private int payload;

    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Number of map keys, for put and read. Default: 10000.")
    private int keys;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "5",
            converter = DurationConverter.WholeSeconds.class,
            description = "Warm-up time before the first run, with " + WARM_UP_IN_FLIGHT + " in flight. Default: 5.")
    private int warmUpSeconds;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "10",
            converter = DurationConverter.WholeSeconds.class,
            description = "Duration of each run. Default: 10.")
    private int seconds;

    /** The operation to benchmark. */
    enum OperationKind {
        append,
        put,
        read
    }

    public BenchCommand(CliContext environment) {
        super(environment);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        ProgressLog progressLog = new ProgressLog(environment);
        boolean isOk = true;
        try (Workspace workspace = workspace();
                LoadedCluster cluster = grow(workspace)) {
            Operation workload = operation(cluster.handles(at));
            if (warmUpSeconds > 0) {
                progressLog.print("warming up for %d s", warmUpSeconds);
                try (LoadGenerator generator = LoadGenerator.inFlight(workload, WARM_UP_IN_FLIGHT, cluster::usage)) {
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
            for (Load level : levels()) {
                progressLog.print("%s for %d s", level, seconds);
                try (LoadGenerator generator = level.begin(workload, cluster::usage)) {
                    generator.intervalOf(1); // let the new load reach a steady state
                    long maxDiskBytes = 0;
                    for (int second = 0; second < seconds; second++) {
                        Thread.sleep(1_000);
                        maxDiskBytes = Math.max(maxDiskBytes, cluster.maxDiskBytes());
                    }
                    Interval interval = generator.interval();
                    isOk &= interval.failed() == 0;
                    if (interval.failed() > 0) {
                        environment
                                .err()
                                .println("pando bench: some operations failed; last error: " + generator.lastFailure());
                    }
                    show(level, interval, maxDiskBytes, table);
                }
            }
            if (!json) {
                environment.out().print(table);
            }
            environment.out().flush();
        }
        return (isOk ? ExitCode.OK : ExitCode.FAILED).code();
    }

    private void checkOptions() {
        checkMembers(members);
        check(inFlight == null || rate == null, "--in-flight and --rate are mutually exclusive; specify only one");
        for (int count : inFlight == null ? List.<Integer>of() : inFlight) {
            checkRange("--in-flight", count, 1, MAX_IN_FLIGHT);
        }
        if (rate != null) {
            checkRange("--rate", rate, 1, MAX_RATE);
        }
        checkPayload(payload);
        check(clients == null || processes, "--clients requires --processes");
        checkRange("--clients", clients(), 1, MAX_CLIENTS);
        int maxInFlight =
                processes ? levels().stream().mapToInt(Load::inFlight).max().orElse(0) : 0;
        check(
                maxInFlight <= clients() * MAX_IN_FLIGHT_OF_CLIENT,
                "--in-flight " + maxInFlight + " needs more --clients: the limit per client is "
                        + MAX_IN_FLIGHT_OF_CLIENT);
        checkRange("--keys", keys, 1, MAX_KEYS);
        checkRange("--warm-up", warmUpSeconds, 0, MAX_SECONDS);
        checkRange("--seconds", seconds, 1, MAX_SECONDS);
    }

    private int clients() {
        return clients == null ? CLIENTS : clients;
    }

    private LoadedCluster grow(Workspace workspace) throws IOException, InterruptedException {
        boolean hasMap = operation != OperationKind.append;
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
            arguments.addAll(List.of("--map", MAP, "--map-memory", "unlimited"));
        }
        return MemberProcesses.grow(members, workspace, arguments, clients(), environment.library(), certificates);
    }

    /** Returns an operation that uses the handles in round-robin order. */
    private Operation operation(List<ClusterHandle> handles) {
        Payloads payloads = Payloads.random(payload);
        if (operation == OperationKind.read) {
            fill(handles.get(0).map().apply(MAP), keys, payloads);
        }
        List<Operation> each =
                handles.stream().map(handle -> operation(handle, payloads)).toList();
        return number -> each.get((int) (number % each.size())).begin(number);
    }

    private Operation operation(ClusterHandle handle, Payloads payloads) {
        if (operation == OperationKind.append) {
            return number -> handle.append().apply(payloads.of(number));
        }
        ReplicatedMap map = handle.map().apply(MAP);
        return operation == OperationKind.put
                ? number -> map.putAsync(key(number % keys), payloads.of(number))
                : number -> map.getAsync(key(number % keys), reads);
    }

    /** Returns a fixed-length key, so that all keys have the same size. */
    static String key(long number) {
        return Long.toString(number + (1L << 40), 32);
    }

    /** Puts each key once. */
    static void fill(ReplicatedMap map, int keys, Payloads payloads) {
        Operation.all(number -> map.putAsync(key(number), payloads.of(number)), keys);
    }

    private void show(Load level, Interval interval, long maxDiskBytes, TextTable table) {
        if (!json) {
            table.row(List.of(
                    level.toString(),
                    TextTable.number(Math.round(interval.perSecond())),
                    Interval.text(interval.latencyUs(50)),
                    Interval.text(interval.latencyUs(99)),
                    Interval.text(interval.latencyUs(99.9)),
                    Interval.text(interval.latencyUs(100)),
                    Interval.text(interval.cpuUsPerOperation()),
                    Interval.text(interval.allocatedPerOperation()),
                    Interval.text(interval.syncsPerOperation()),
                    TextTable.number(maxDiskBytes >> 20),
                    TextTable.number(interval.failed())));
            return;
        }
        ObjectNode node = Json.object();
        node.put("operation", operation.name());
        if (operation == OperationKind.read) {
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
        level.describe(node);
        node.setAll(interval.json());
        node.put("mostOnDiskBytes", maxDiskBytes);
        environment.out().println(Json.line(node));
        environment.out().flush();
    }

    private List<Load> levels() {
        if (rate != null) {
            return List.of(new Load(0, rate));
        }
        List<Integer> counts = inFlight == null ? List.of(1, 16, 256, 4_096) : inFlight;
        return counts.stream().map(count -> new Load(count, 0)).toList();
    }

    /** A load level: a number of operations in flight or a rate. The other value is 0. */
    private record Load(int inFlight, int rate) {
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
