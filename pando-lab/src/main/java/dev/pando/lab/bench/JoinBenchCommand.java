package dev.pando.lab.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.cli.options.DurationConverter;
import dev.pando.cli.options.SizeConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.ShutdownHook;
import dev.pando.lab.process.Await;
import dev.pando.lab.process.MemberPlacement;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.ProgramCommand;
import dev.pando.lab.process.ProgressLog;
import dev.pando.lab.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code pando bench join}: measures the transfer of a snapshot larger than the new member's heap, and its effect on
 * the other members.
 */
@Command(
        name = "join",
        description = {
            "Measures snapshot transfer to a joining member, and its effect on append latency.",
            "A new member, in its own process, joins a cluster that runs in this process under append load. It is"
                    + " killed with SIGKILL halfway through the snapshot and joins again, which shows whether the"
                    + " transfer resumes.",
            "With --json, prints one object: snapshotBytes, heap, receivedAtKill, leastAfterwards (smallest partial"
                    + " snapshot seen after the restart), seconds (from the restart until the member is a voter),"
                    + " megabytesPerSecond (transfer rate), peakResidentBytes (of the new member),"
                    + " appendsPerSecond, before and during (the second join; fields as in `pando bench`),"
                    + " p99Ratio."
        })
public final class JoinBenchCommand extends Benchmark {
    private static final int ENTRIES = 200_000;
    private static final int EVENT_BYTES = 256 << 10;
    private static final long MIB = 1L << 20;
    private static final int MAX_SNAPSHOT_MIB = 1 << 20;
    private static final int MAX_RATE = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String INCOMING = "incoming.part";

    @Option(
            names = "--snapshot",
            paramLabel = "MIB",
            defaultValue = "1024",
            converter = SizeConverter.Mebibytes.class,
            description = "Snapshot size in MiB of incompressible data. Default: 1024.")
    private int snapshotMib;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            defaultValue = "512MiB",
            converter = SizeConverter.Large.class,
            description = "Heap size of the new member. Default: 512MiB.")
    private long heapBytes = 512 << 20;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Entries of 256 bytes to append per second. Default: 1000.")
    private int rate;

    @Option(
            names = "--members",
            paramLabel = "N",
            defaultValue = "2",
            description = "Cluster size before the join, 1 to 9. Default: 2.")
    private int members;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "10",
            converter = DurationConverter.WholeSeconds.class,
            description = "Duration of the baseline measurement before the join. Default: 10.")
    private int seconds;

    @Option(
            names = "--snapshot-rate",
            paramLabel = "SIZE",
            converter = SizeConverter.Rate.class,
            description = "Snapshot bytes that a member serves per second, such as 64MiB. Default: unlimited.")
    private @Nullable Long snapshotRate;

    public JoinBenchCommand(CliContext environment) {
        super(environment);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkMembers(members);
        checkRange("--snapshot", snapshotMib, 1, MAX_SNAPSHOT_MIB);
        check(heapBytes >= 32 << 20, "--heap must be 32MiB or more, not " + heapBytes);
        checkRange("--rate", rate, 1, MAX_RATE);
        checkRange("--seconds", seconds, 1, MAX_SECONDS);
        check(
                snapshotRate == null || snapshotRate >= 256 << 10,
                "--snapshot-rate must be 256KiB or more, not " + snapshotRate);
        try (Workspace workspace = workspace();
                LocalMembers cluster = LocalMembers.grow(members, workspace, number -> options())) {
            MemberPlacement placement =
                    MemberPlacement.onLoopback(ProgramCommand.withFlags("-Xmx" + (heapBytes >> 10) + "k"));
            MemberProcess joiner = new MemberProcess(
                    members + 1, workspace.folder().resolve("joiner"), placement.at(MemberProcess.freeAddress()));
            ShutdownHook hook = ShutdownHook.add("bench-joiner-end", joiner::killNow);
            try {
                return show(new Run(cluster, joiner).run()).code();
            } finally {
                joiner.kill();
                hook.remove();
            }
        }
    }

    private RaftOptions options() {
        return snapshotRate == null ? tuning.options() : tuning.options().snapshotBytesPerSecond(snapshotRate);
    }

    private ExitCode show(ObjectNode result) {
        if (json) {
            environment.out().println(Json.line(result));
        } else {
            result.properties()
                    .forEach(field -> environment
                            .out()
                            .println(String.format(Locale.ROOT, "%-18s %s", field.getKey(), field.getValue())));
        }
        environment.out().flush();
        return result.path("during").path("failed").asLong() == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    /** One benchmark run. */
    private final class Run {
        private final LocalMembers cluster;
        private final MemberProcess joiner;
        private final ProgressLog progressLog = new ProgressLog(environment);
        private final Payloads payloads = Payloads.random(256);

        Run(LocalMembers cluster, MemberProcess joiner) {
            this.cluster = cluster;
            this.joiner = joiner;
        }

        ObjectNode run() throws IOException, InterruptedException {
            Member leader = cluster.member(cluster.leader());
            progressLog.print("appending %,d entries", ENTRIES);
            Operation append = number -> leader.log().appendAsync(payloads.of(number));
            Operation.all(append, ENTRIES);
            long index = leader.status().appliedIndex();
            cluster.awaitApplied();
            progressLog.print("taking snapshots of %,d MiB", snapshotMib);
            for (int i = 0; i < cluster.count(); i++) {
                cluster.member(i).log().compact(index, this::events);
            }
            long snapshotBytes = DiskUse.ofLargest(cluster.dataOf(0), ".snapshot");
            try (LoadGenerator generator = LoadGenerator.perSecond(append, rate, cluster::usage)) {
                progressLog.print("appending %,d entries per second for %d s", rate, seconds);
                generator.intervalOf(2);
                Interval before = generator.intervalOf(seconds);
                progressLog.print("starting a new member with %s of heap", (heapBytes >> 20) + " MiB");
                launch();
                awaitReceived(leader, snapshotBytes / 2);
                joiner.kill();
                long atKill = received();
                if (atKill == 0) {
                    throw new CommandException(
                            "the transfer finished before the new member was killed; use a larger --snapshot");
                }
                progressLog.print("killed the new member after it received %,d of %,d bytes", atKill, snapshotBytes);
                generator.interval();
                long startNs = System.nanoTime();
                launch();
                Progress progress = new Progress();
                Await.until(() -> "the new member is a voter", TIMEOUT, () -> {
                    progress.sample();
                    return hasJoined(leader);
                });
                double took = (System.nanoTime() - startNs) / 1e9;
                Interval during = generator.interval();
                ObjectNode node = Json.object();
                node.put("snapshotBytes", snapshotBytes);
                node.put("heap", heapBytes);
                node.put("receivedAtKill", atKill);
                node.put("leastAfterwards", progress.minimum);
                node.put("seconds", Interval.rounded(took));
                node.put("megabytesPerSecond", Interval.rounded(progress.megabytesPerSecond()));
                node.put("peakResidentBytes", peakResidentBytes());
                node.put("appendsPerSecond", rate);
                node.set("before", before.json());
                node.set("during", during.json());
                node.put("p99Ratio", Interval.rounded(during.latencyUs(99) / before.latencyUs(99)));
                return node;
            }
        }

        /** Generates the snapshot's incompressible content, which is the same on every call. */
        private Iterator<byte[]> events() {
            Random random = new Random(2);
            return Stream.generate(() -> {
                        byte[] event = new byte[EVENT_BYTES];
                        random.nextBytes(event);
                        return event;
                    })
                    .limit(snapshotMib * MIB / EVENT_BYTES)
                    .iterator();
        }

        private void launch() throws IOException, InterruptedException {
            List<String> options =
                    new ArrayList<>(List.of("--via", cluster.member(0).self().address()));
            options.addAll(tuning.asArguments());
            joiner.launch("join", options);
        }

        private void awaitReceived(Member leader, long bytes) throws InterruptedException {
            Await.until(() -> "half of the snapshot has been received", TIMEOUT, () -> {
                checkRuns();
                if (hasJoined(leader)) {
                    throw new CommandException(
                            "the new member became a voter before it could be killed halfway through the transfer;"
                                    + " use a larger --snapshot");
                }
                return received() >= bytes;
            });
        }

        private boolean hasJoined(Member leader) {
            return leader.roster().voters().size() == members + 1;
        }

        private void checkRuns() {
            if (!joiner.isRunning()) {
                throw new CommandException("the new member exited: " + joiner.lastErrorLine());
            }
        }

        /** The size of the partially received snapshot; 0 if there is none. */
        private long received() {
            return DiskUse.ofLargest(joiner.data(), INCOMING);
        }

        /** The new member's peak resident set size as reported by the kernel; 0 if unavailable. */
        private long peakResidentBytes() throws IOException {
            Path status = Path.of("/proc", String.valueOf(joiner.pid()), "status");
            if (!Files.exists(status)) {
                return 0;
            }
            return Files.readAllLines(status).stream()
                    .filter(line -> line.startsWith("VmHWM:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                    .findFirst()
                    .orElse(0);
        }

        /** Samples the progress of the transfer after the restart. */
        private final class Progress {
            private long minimum = Long.MAX_VALUE;
            private long firstNs;
            private long firstBytes;
            private long lastNs;
            private long lastBytes;

            void sample() {
                checkRuns();
                long now = received();
                if (now == 0) {
                    return;
                }
                if (now > minimum && firstNs == 0) {
                    firstNs = System.nanoTime();
                    firstBytes = now;
                }
                minimum = Math.min(minimum, now);
                lastNs = System.nanoTime();
                lastBytes = now;
            }

            /** The rate from the first observed growth to the last sample before the partial file was renamed. */
            double megabytesPerSecond() {
                return lastNs == firstNs ? 0 : (lastBytes - firstBytes) / 1e6 / ((lastNs - firstNs) / 1e9);
            }
        }
    }
}
