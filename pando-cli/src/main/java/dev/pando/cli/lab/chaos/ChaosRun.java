package dev.pando.cli.lab.chaos;

import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.cli.lab.process.Cluster;
import dev.pando.cli.lab.process.MemberProcess;
import dev.pando.cli.lab.process.ProgressLog;
import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * One run: the cluster is grown, clients begin, the nemesis goes through its time; then everything is read once more through
 * each member, and what everybody was answered is judged. For one thread.
 */
final class ChaosRun {
    private final Settings settings;
    private final Cluster cluster;
    private final FaultEnvironment surroundings;
    private final CliContext environment;
    private final ProgressLog narrator;
    private final Calls calls;
    private final Workload workload;
    private final List<PandoClient> connections = new ArrayList<>();

    /**
     * How it goes.
     *
     * @param seed of whatever is random here; what the processes make of it is their own
     * @param time how long faults are injected
     * @param members that there are at once
     * @param clients programs that are no members; one more has a read replica of its own
     * @param workload what they do
     * @param keys of the map that they all use
     * @param operationsPerSecond of all of them together, when nothing holds them up
     * @param faults to choose from; those that the network can't do are left out
     * @param reads how clients read
     * @param raft what all members have
     */
    record Settings(
            long seed,
            Duration time,
            int members,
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

        /** How many entries of clients each member has to keep to the end, at most. */
        long keptEntries() {
            return workload == Workload.Kind.LOG ? time.toSeconds() * operationsPerSecond : 0;
        }

        Duration electionTimeout() {
            return Duration.ofMillis(raft.electionTimeoutMs());
        }
    }

    /** @param history gets a line for each call */
    ChaosRun(
            Settings settings, Cluster cluster, FaultEnvironment surroundings, CliContext environment, Writer history) {
        this.settings = settings;
        this.cluster = cluster;
        this.surroundings = surroundings;
        this.environment = environment;
        this.narrator = new ProgressLog(environment);
        this.calls = new Calls(history, System::nanoTime);
        this.workload = switch (settings.workload()) {
            case MAP -> new MapWorkload(settings, calls);
            case LOG -> new LogWorkload(calls);
        };
    }

    /**
     * Whatever the cluster does not come through is among the violations.
     *
     * @throws CommandException if it does not even come about
     */
    Report run() throws IOException, InterruptedException {
        Availability availability = new Availability();
        Nemesis nemesis = nemesis(availability);
        narrator.say("seed %d, %d members on %s", settings.seed(), settings.members(), surroundings.label());
        cluster.grow(settings.members());
        try (Member replica = replica()) {
            List<String> violations = new ArrayList<>();
            long endNs = useAndTorment(clients(replica), nemesis, violations);
            if (violations.isEmpty()) {
                readThroughAll(violations);
            }
            List<Call> all = calls.ended(Call.class);
            narrator.say("judging %,d calls", all.size());
            violations.addAll(workload.violations());
            return new Report(
                    settings.seed(),
                    surroundings.label(),
                    settings.members(),
                    violations,
                    Report.Tally.of(all),
                    nemesis.counts(),
                    availability.until(endNs, all),
                    Gap.longest(all),
                    narrator.sinceStart());
        } finally {
            connections.forEach(PandoClient::close);
        }
    }

    /** Gives the moment of the run at which the nemesis was done, or gave up. */
    private long useAndTorment(List<Runnable> clients, Nemesis nemesis, List<String> violations)
            throws IOException, InterruptedException {
        try (Clients atWork = new Clients(clients, everyNs(clients.size()))) {
            atWork.start();
            narrator.say("%d clients %s", clients.size(), workload.label());
            torment(nemesis, violations);
            long endNs = calls.nowNs();
            atWork.end();
            Throwable failure = atWork.failure();
            if (failure != null) {
                violations.add("a client has failed: " + failure);
            }
            return endNs;
        }
    }

    private void torment(Nemesis nemesis, List<String> violations) throws IOException, InterruptedException {
        long untilNs = calls.nowNs() + settings.time().toNanos();
        try (Progress progress = Progress.of(environment, "chaos", 100, " %", 1)) {
            nemesis.run(untilNs, part -> progress.stepTo(Math.round(part * 100)));
        } catch (RuntimeException e) {
            violations.add(ErrorReport.of(e).message());
        }
    }

    private long everyNs(int clients) {
        return 1_000_000_000L * clients / settings.operationsPerSecond();
    }

    /** A member of a program that is a client itself. */
    private Member replica() throws IOException {
        Certificates certificates = surroundings.certificates();
        RaftOptions options = settings.raft().ephemeral().readReplica();
        return workload.register(certificates == null ? options.insecure() : options.tls(certificates.ofReplica()))
                .join(surroundings.network().ownAddress(), addresses());
    }

    private List<String> addresses() {
        return cluster.members().stream().map(MemberProcess::address).toList();
    }

    private List<Runnable> clients(Member replica) {
        List<Runnable> clients = new ArrayList<>();
        clients.add(workload.client(replica));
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
                availability,
                narrator);
    }

    private List<Fault> faults(Random random) {
        SupportedFaults repertoire =
                new SupportedFaults(settings.faults(), cluster, surroundings, random, settings.electionTimeout());
        if (repertoire.faults().isEmpty()) {
            throw new CommandException(
                    "none of these faults can be done here: " + String.join(", ", repertoire.leftOut()));
        }
        if (!repertoire.leftOut().isEmpty()) {
            narrator.say("left out: %s", String.join(", ", repertoire.leftOut()));
        }
        return repertoire.faults();
    }

    /** Every member answers for itself: what it has is judged with the rest. */
    private void readThroughAll(List<String> violations) throws InterruptedException {
        narrator.say("reading everything through each member");
        int number = settings.clients() + 1;
        for (MemberProcess member : cluster.members()) {
            try (PandoClient connection = cluster.connectTo(member)) {
                workload.readThrough(member.toString(), number++, connection);
            } catch (RaftException e) {
                violations.add("%s lets no client in although nothing is in its way any more: %s"
                        .formatted(member, e.getMessage()));
            }
        }
    }
}
