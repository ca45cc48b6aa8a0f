package dev.pando.lab.chaos;

import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.Processes;
import dev.pando.lab.process.ProgressLog;
import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One chaos run: starts the cluster and the clients, lets the {@link Nemesis} inject faults, reads everything back
 * through each member and checks the recorded history. Not thread-safe.
 */
final class ChaosRun {
    private final Settings settings;
    private final Processes cluster;
    private final FaultEnvironment faultEnvironment;
    private final CliContext environment;
    private final ProgressLog progressLog;
    private final Calls calls;
    private final Workload workload;
    private final List<PandoClient> connections = new ArrayList<>();

    /**
     * Settings of a chaos run.
     *
     * @param seed the random seed for faults and clients; it does not control process timing
     * @param time how long faults are injected
     * @param members the cluster size
     * @param shards the number of groups of a sharded map, whose hosts the members then are; 0 for a single group
     * @param clients the number of remote clients; without shards, one additional client uses its own read replica
     * @param workload what the clients do
     * @param keys the number of map keys, shared by all clients
     * @param operationsPerSecond the target rate of all clients together
     * @param faults the faults to choose from; unsupported ones are skipped
     * @param reads the read consistency
     * @param raft the options of all members
     */
    record Settings(
            long seed,
            Duration time,
            int members,
            int shards,
            int clients,
            Workload.Kind workload,
            int keys,
            int operationsPerSecond,
            Set<FaultKind> faults,
            Consistency reads,
            RaftOptions raft) {
        Settings {
            faults = Set.copyOf(faults);
        }

        /** The maximum number of client entries that each member must retain until the end of the run. */
        long keptEntries() {
            return workload == Workload.Kind.LOG ? time.toSeconds() * operationsPerSecond : 0;
        }

        Duration electionTimeout() {
            return Duration.ofMillis(raft.electionTimeoutMs());
        }
    }

    /** @param history receives one line per call */
    ChaosRun(
            Settings settings,
            Processes cluster,
            FaultEnvironment faultEnvironment,
            CliContext environment,
            Writer history) {
        this.settings = settings;
        this.cluster = cluster;
        this.faultEnvironment = faultEnvironment;
        this.environment = environment;
        this.progressLog = new ProgressLog(environment);
        this.calls = new Calls(history, System::nanoTime);
        this.workload = switch (settings.workload()) {
            case MAP ->
                cluster instanceof HostCluster hosts
                        ? new ShardedWorkload(settings, calls, hosts)
                        : new MapWorkload(settings, calls);
            case LOG -> new LogWorkload(calls);
        };
    }

    /**
     * Runs the test. Any fault that the cluster does not survive is reported as a violation.
     *
     * @throws CommandException if the cluster cannot be started
     */
    Report run() throws IOException, InterruptedException {
        Availability availability = new Availability();
        Nemesis nemesis = nemesis(availability);
        progressLog.print(
                "seed %d, %d %s on %s",
                settings.seed(),
                settings.members(),
                settings.shards() > 0 ? "hosts" : "members",
                faultEnvironment.label());
        cluster.grow(settings.members());
        if (cluster instanceof Cluster group) {
            group.members().stream()
                    .filter(group::isWitness)
                    .forEach(witness -> progressLog.print("member %s is a witness", Names.of(witness)));
        }
        try (Member replica = replica()) {
            List<String> violations = new ArrayList<>();
            long endNs = runClientsAndFaults(clients(replica), nemesis, violations);
            if (violations.isEmpty()) {
                readThroughAll(violations);
            }
            List<Call> all = calls.ended(Call.class);
            printOutages(availability.outagesUntil(endNs, all));
            progressLog.print("checking %,d calls", all.size());
            violations.addAll(workload.violations());
            return new Report(
                    settings.seed(),
                    faultEnvironment.label(),
                    settings.members(),
                    settings.shards(),
                    violations,
                    Report.Tally.of(all),
                    nemesis.counts(),
                    availability.until(endNs, all),
                    Availability.longestGap(all),
                    progressLog.sinceStart());
        } finally {
            connections.forEach(PandoClient::close);
        }
    }

    /** Prints the seconds that lower the availability, on the progress log's clock, so that their cause can be found. */
    private void printOutages(List<Duration> outages) {
        Duration offset = progressLog.sinceStart().minusNanos(calls.nowNs());
        for (Duration outage : outages) {
            progressLog.print(
                    "no write was acknowledged in the second from %.1f s, although a majority was healthy",
                    outage.plus(offset).toMillis() / 1000.0);
        }
    }

    /** Runs the clients and the nemesis. Returns the time at which the nemesis finished or gave up. */
    private long runClientsAndFaults(List<Runnable> clients, Nemesis nemesis, List<String> violations)
            throws IOException, InterruptedException {
        try (Clients running = new Clients(clients, intervalNs(clients.size()))) {
            running.start();
            progressLog.print("%d clients %s", clients.size(), workload.label());
            injectFaults(nemesis, violations);
            long endNs = calls.nowNs();
            running.end();
            Throwable failure = running.failure();
            if (failure != null) {
                violations.add("a client failed: " + failure);
            }
            return endNs;
        }
    }

    private void injectFaults(Nemesis nemesis, List<String> violations) throws IOException, InterruptedException {
        long untilNs = calls.nowNs() + settings.time().toNanos();
        try (Progress progress = Progress.of(environment, "chaos", 100, " %", 1)) {
            nemesis.run(untilNs, fraction -> progress.stepTo(Math.round(fraction * 100)));
        } catch (RuntimeException e) {
            violations.add(ErrorReport.of(e).message());
        }
    }

    private long intervalNs(int clients) {
        return 1_000_000_000L * clients / settings.operationsPerSecond();
    }

    /** Starts the read replica that the in-process client uses. Returns null if the workload has no such client. */
    private @Nullable Member replica() throws IOException {
        if (!(workload instanceof Workload.WithReplica local)) {
            return null;
        }
        Certificates certificates = faultEnvironment.certificates();
        RaftOptions options = settings.raft().ephemeral().readReplica();
        return local.register(certificates == null ? options.insecure() : options.tls(certificates.ofReplica()))
                .join(faultEnvironment.network().ownAddress(), cluster.addresses());
    }

    private List<Runnable> clients(@Nullable Member replica) {
        List<Runnable> clients = new ArrayList<>();
        if (replica != null && workload instanceof Workload.WithReplica local) {
            clients.add(local.client(replica));
        }
        for (int i = 1; i <= settings.clients(); i++) {
            PandoClient connection = cluster.clientOf(i);
            connections.add(connection);
            clients.add(workload.client(i, connection));
        }
        return clients;
    }

    private Nemesis nemesis(Availability availability) {
        Random random = new Random(settings.seed());
        return new Nemesis(
                cluster,
                faults(random),
                random,
                settings.electionTimeout().multipliedBy(10),
                calls,
                workload::awaitRecovery,
                availability,
                progressLog);
    }

    private Map<FaultKind, Fault> faults(Random random) {
        SupportedFaults supported =
                new SupportedFaults(settings.faults(), cluster, faultEnvironment, random, settings.electionTimeout());
        if (supported.faults().isEmpty()) {
            throw new CommandException(
                    "none of the requested faults is supported here: " + String.join(", ", supported.skipped()));
        }
        if (!supported.skipped().isEmpty()) {
            progressLog.print("skipping unsupported faults: %s", String.join(", ", supported.skipped()));
        }
        return supported.faults();
    }

    /** Reads the final state through each member, and adds those reads to what is checked. */
    private void readThroughAll(List<String> violations) throws InterruptedException {
        progressLog.print("reading everything through each member");
        int number = settings.clients() + 1;
        for (MemberProcess member : cluster.members()) {
            try (PandoClient connection = cluster.connectTo(member)) {
                workload.readThrough(member.toString(), number++, connection);
            } catch (RaftException e) {
                violations.add(
                        "cannot connect to %s although all faults are healed: %s".formatted(member, e.getMessage()));
            }
        }
        violations.addAll(workload.compareReplicas());
    }
}
