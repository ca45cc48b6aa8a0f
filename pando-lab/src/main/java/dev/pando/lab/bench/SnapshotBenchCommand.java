package dev.pando.lab.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.cli.options.SizeConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.lab.process.ProgressLog;
import dev.pando.lab.process.Workspace;
import dev.pando.recipes.ReplicatedMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pando bench snapshots}: measures snapshot write and restore speed, and the effect on latency. */
@Command(
        name = "snapshots",
        description = {
            "Measures how fast snapshots are written and restored, and their effect on latency.",
            "Fills a map, then puts values at half the maximum throughput, alternating between periods without"
                    + " snapshots and periods in which all members take one at once. Finally restarts a member,"
                    + " which restores its snapshot.",
            "With --json, prints one object: entries, payload, members, rate, without and during (fields as in `pando"
                    + " bench`), p99Ratio, writeSeconds (slowest snapshot), writeMegabytesPerSecond and"
                    + " restoreMegabytesPerSecond (of keys and values), snapshotBytes, restoreSeconds (until the"
                    + " restarted member serves a read)."
        })
public final class SnapshotBenchCommand extends Benchmark {
    private static final int MAX_ENTRIES = 100_000_000;
    private static final int MAX_ROUNDS = 1_000;
    private static final int IN_FLIGHT = 256;
    private static final int SECONDS = 10;
    /** The timeout for taking a snapshot. */
    private static final int TIMEOUT_SECONDS = 600;

    @Option(
            names = "--entries",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "Number of map entries. Default: 1000000.")
    private int entries;

    @Option(
            names = "--payload",
            paramLabel = "BYTES",
            defaultValue = "100",
            converter = SizeConverter.class,
            description = "Size of each value. Default: 100.")
    private int payload;

    @Option(
            names = "--members",
            paramLabel = "N",
            defaultValue = "3",
            description = "Cluster size, 1 to 9. Default: 3.")
    private int members;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Number of rounds, each with and without a snapshot. Default: 5.")
    private int rounds;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Puts per second. Default: half the measured maximum throughput.")
    private @Nullable Integer rate;

    @Option(
            names = "--compressible",
            description = "Use values that compress to just over half. Default: incompressible values.")
    private boolean compressible;

    public SnapshotBenchCommand(CliContext environment) {
        super(environment);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkMembers(members);
        checkRange("--entries", entries, 1, MAX_ENTRIES);
        checkPayload(payload);
        checkRange("--rounds", rounds, 1, MAX_ROUNDS);
        check(rate == null || rate >= 1, "--rate must be 1 or more, not " + rate);
        List<SnapshotTrigger> triggers = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            triggers.add(new SnapshotTrigger());
        }
        try (Workspace workspace = workspace();
                LocalMembers cluster = LocalMembers.grow(
                        members,
                        workspace,
                        number -> ReplicatedMap.register(tuning.options(), BenchCommand.MAP)
                                .compaction(triggers.get(number)))) {
            Report report = new Run(cluster, triggers, new ProgressLog(environment)).run();
            environment.out().print(json ? Json.line(report.json()) + System.lineSeparator() : report.text());
            environment.out().flush();
            return (report.failed() == 0 ? ExitCode.OK : ExitCode.FAILED).code();
        }
    }

    /** One benchmark run. */
    private final class Run {
        private final LocalMembers cluster;
        private final List<SnapshotTrigger> triggers;
        private final ProgressLog progressLog;
        private final Payloads payloads = compressible ? Payloads.compressible(payload) : Payloads.random(payload);

        Run(LocalMembers cluster, List<SnapshotTrigger> triggers, ProgressLog progressLog) {
            this.cluster = cluster;
            this.triggers = triggers;
            this.progressLog = progressLog;
        }

        Report run() throws InterruptedException {
            ReplicatedMap map = ReplicatedMap.of(cluster.member(cluster.leader()), BenchCommand.MAP);
            progressLog.print("filling a map with %,d entries", entries);
            BenchCommand.fill(map, entries, payloads);
            Operation put = number -> map.putAsync(
                    BenchCommand.key(((number * 0x9e37_79b9_7f4a_7c15L) >>> 33) % entries), payloads.of(number));
            double perSecond = rate == null ? maxThroughput(put) / 2 : rate;
            progressLog.print("%,.0f puts per second, alternating with and without snapshots", perSecond);
            Interval without;
            Interval during;
            SnapshotTrigger.Measurement slowest;
            try (LoadGenerator generator = LoadGenerator.perSecond(put, perSecond, cluster::usage)) {
                generator.intervalOf(2);
                snapshots(); // warms up the JIT compiler for the snapshot code
                generator.intervalOf(2);
                slowest = snapshots();
                during = generator.interval();
                without = generator.intervalOf(seconds(slowest));
                for (int round = 1; round < rounds; round++) {
                    generator.interval();
                    SnapshotTrigger.Measurement taken = snapshots();
                    during = during.and(generator.interval());
                    without = without.and(generator.intervalOf(seconds(taken)));
                    slowest = taken.time().compareTo(slowest.time()) > 0 ? taken : slowest;
                }
            }
            cluster.awaitApplied();
            double restoreSeconds = restore();
            return new Report(perSecond, without, during, slowest, restoreSeconds);
        }

        private double maxThroughput(Operation put) throws InterruptedException {
            progressLog.print("measuring maximum throughput for %d s", SECONDS);
            try (LoadGenerator generator = LoadGenerator.inFlight(put, IN_FLIGHT, cluster::usage)) {
                generator.intervalOf(1);
                return generator.intervalOf(SECONDS).perSecond();
            }
        }

        /** The snapshot's duration in seconds, but at least 1. */
        private double seconds(SnapshotTrigger.Measurement taken) {
            return Math.max(1, taken.time().toMillis() / 1_000.0);
        }

        /** Takes a snapshot on all members and returns the slowest. */
        private SnapshotTrigger.Measurement snapshots() {
            List<CompletableFuture<SnapshotTrigger.Measurement>> all = triggers.stream()
                    .map(trigger -> trigger.take().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .toList();
            SnapshotTrigger.Measurement slowest = all.get(0).join();
            for (CompletableFuture<SnapshotTrigger.Measurement> one : all) {
                SnapshotTrigger.Measurement taken = one.join();
                slowest = taken.time().compareTo(slowest.time()) > 0 ? taken : slowest;
            }
            progressLog.print(
                    "snapshots of %,d bytes: %,d ms",
                    slowest.bytes(), slowest.time().toMillis());
            return slowest;
        }

        private double restore() throws InterruptedException {
            int number = cluster.follower();
            progressLog.print("restarting a member");
            cluster.member(number).close();
            long startNs = System.nanoTime();
            Member resumed = cluster.resume(number);
            if (ReplicatedMap.of(resumed, BenchCommand.MAP)
                    .get(BenchCommand.key(0), Consistency.LOCAL)
                    .isEmpty()) {
                throw new CommandException("the restarted member did not restore its map");
            }
            return (System.nanoTime() - startNs) / 1e9;
        }
    }

    /** The benchmark's results. */
    private final class Report {
        private final double perSecond;
        private final Interval without;
        private final Interval during;
        private final SnapshotTrigger.Measurement slowest;
        private final double restoreSeconds;

        Report(
                double perSecond,
                Interval without,
                Interval during,
                SnapshotTrigger.Measurement slowest,
                double restoreSeconds) {
            this.perSecond = perSecond;
            this.without = without;
            this.during = during;
            this.slowest = slowest;
            this.restoreSeconds = restoreSeconds;
        }

        long failed() {
            return without.failed() + during.failed();
        }

        private double p99Ratio() {
            return during.latencyUs(99) / without.latencyUs(99);
        }

        private double writeSeconds() {
            return slowest.time().toNanos() / 1e9;
        }

        /** The total size of keys and values. */
        private double megabytes() {
            return (double) entries * (payload + BenchCommand.key(0).length()) / 1e6;
        }

        ObjectNode json() {
            ObjectNode node = Json.object();
            node.put("entries", entries);
            node.put("payload", payload);
            node.put("members", members);
            node.put("rate", Interval.rounded(perSecond));
            node.set("without", without.json());
            node.set("during", during.json());
            node.put("p99Ratio", Interval.rounded(p99Ratio()));
            node.put("writeSeconds", Interval.rounded(writeSeconds()));
            node.put("writeMegabytesPerSecond", Interval.rounded(megabytes() / writeSeconds()));
            node.put("snapshotBytes", slowest.bytes());
            node.put("restoreSeconds", Interval.rounded(restoreSeconds));
            node.put("restoreMegabytesPerSecond", Interval.rounded(megabytes() / restoreSeconds));
            return node;
        }

        String text() {
            TextTable table =
                    new TextTable(List.of("", "per second", "p50 us", "p99 us", "p99.9 us", "max us", "failed"));
            row(table, "without snapshots", without);
            row(table, "during snapshots", during);
            return table
                    + String.format(
                            Locale.ROOT, "%np99 latency during snapshots is %.1f times the baseline%n", p99Ratio())
                    + String.format(
                            Locale.ROOT,
                            "written: %.2f s, %,.0f MB/s of keys and values, under put load%n",
                            writeSeconds(),
                            megabytes() / writeSeconds())
                    + String.format(
                            Locale.ROOT,
                            "restored: %.2f s from restart to the first read, %,.0f MB/s%n",
                            restoreSeconds,
                            megabytes() / restoreSeconds);
        }

        private void row(TextTable table, String name, Interval interval) {
            table.row(List.of(
                    name,
                    TextTable.number(Math.round(interval.perSecond())),
                    Interval.text(interval.latencyUs(50)),
                    Interval.text(interval.latencyUs(99)),
                    Interval.text(interval.latencyUs(99.9)),
                    Interval.text(interval.latencyUs(100)),
                    TextTable.number(interval.failed())));
        }
    }
}
