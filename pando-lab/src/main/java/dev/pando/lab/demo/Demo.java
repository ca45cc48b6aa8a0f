package dev.pando.lab.demo;

import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.PandoClient;
import dev.pando.cli.output.Progress;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.ProgressLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/**
 * The default demo scenario. Starts a cluster and appends the lines of a file through all members concurrently. Halfway
 * through, it kills and restarts the leader, adds a member and makes the leader leave. Finally it compares each
 * member's Raft log with the file. Not thread-safe.
 */
final class Demo {
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);
    private static final int MIN_MEMBERS_FOR_FAILOVER = 3;

    private final Input input;
    private final Settings settings;
    private final Cluster cluster;
    private final CliContext environment;
    private final ProgressLog progressLog;
    private final long half;
    private final long beforeKill;
    private final long beforeLeave;

    /**
     * Settings of the default scenario.
     *
     * @param members the initial cluster size
     * @param killFor how long to kill random members before killing the leader; zero to skip this phase
     * @param seed the random seed
     */
    record Settings(int members, Duration killFor, long seed) {}

    Demo(Input input, Settings settings, Cluster cluster, CliContext environment) {
        this.input = input;
        this.settings = settings;
        this.cluster = cluster;
        this.environment = environment;
        this.progressLog = new ProgressLog(environment);
        long lines = input.lines();
        half = (lines + 1) / 2;
        beforeKill = Math.max(half, lines * 8 / 10);
        // With one member, finish appending before it leaves: its sender knows no other member.
        beforeLeave = settings.members() == 1 ? lines : Math.min(lines, Math.max(beforeKill + 1, lines * 9 / 10));
    }

    Report run() throws IOException, InterruptedException {
        progressLog.print("starting a %,d-member cluster, one process per member", settings.members());
        cluster.grow(settings.members());
        cluster.members().forEach(member -> progressLog.print("  %s", member));
        progressLog.print(
                "appending %,d lines (%,d bytes) through all members concurrently", input.lines(), input.bytes());
        Gate gate = new Gate(settings.killFor().isZero() ? beforeKill : 0);
        try (Progress progress = Progress.of(environment, "append", Math.max(1, input.lines()), " lines", 1);
                Senders senders = new Senders(input, cluster.clients(settings.members()), gate, progress::stepTo)) {
            Events events = appendThroughEvents(senders, gate);
            progress.end();
            progressLog.print(
                    "all lines acknowledged; reading back %,d logs to verify them",
                    cluster.members().size());
            Verification.Findings findings = new ReadBack(cluster, environment, STALL_TIMEOUT).verify(input, senders);
            return new Report(
                    input.lines(),
                    findings.difference(),
                    findings.identical(),
                    events.failover(),
                    events.join(),
                    events.leave(),
                    events.appendsPerSecond(),
                    progressLog.sinceStart(),
                    null);
        }
    }

    /** Kills, adds and removes members while the senders append. Returns when all lines are acknowledged. */
    private Events appendThroughEvents(Senders senders, Gate gate) throws IOException, InterruptedException {
        Acknowledgements acknowledgements = senders.acknowledgements();
        long sendingNs = System.nanoTime();
        senders.start();
        killAtRandom(gate);
        acknowledgements.awaitCount(half, STALL_TIMEOUT);
        double undisturbedSeconds = (System.nanoTime() - sendingNs) / 1e9;
        long appendsPerSecond = Math.round(acknowledgements.count() / undisturbedSeconds);

        Duration failover = killLeader(senders, gate);
        Duration join = join();
        if (beforeLeave == input.lines()) {
            acknowledgements.awaitCount(input.lines(), STALL_TIMEOUT);
        }
        Duration leave = letLeaderLeave();
        gate.openTo(input.lines());
        acknowledgements.awaitCount(input.lines(), STALL_TIMEOUT);
        return new Events(failover, join, leave, appendsPerSecond);
    }

    /** Measurements taken while appending; see {@link Report}. */
    private record Events(Duration failover, Duration join, Duration leave, long appendsPerSecond) {}

    private void killAtRandom(Gate gate) throws IOException, InterruptedException {
        if (settings.killFor().isZero()) {
            return;
        }
        progressLog.print(
                "killing members at random for %,d s", settings.killFor().toSeconds());
        RandomKills kills = new RandomKills(
                cluster, new Random(settings.seed()), elapsed -> gate.openTo((long) (elapsed * beforeKill)));
        progressLog.print("killed and restarted a member %,d times", kills.run(settings.killFor()));
    }

    /**
     * Kills and restarts the leader, and returns the failover time. The measurement starts before the signal is sent
     * and ends when an append submitted after the process died is acknowledged. If no line is left to append, it ends
     * with the first entry of a later term, which the new leader appends itself.
     */
    private Duration killLeader(Senders senders, Gate gate) throws IOException, InterruptedException {
        Cluster.Leader leader = cluster.leader();
        MemberProcess member = leader.member();
        long killedNs = System.nanoTime();
        member.kill();
        senders.acknowledgements().mark(System.nanoTime());
        gate.openTo(beforeLeave);
        boolean failsOver = settings.members() >= MIN_MEMBERS_FOR_FAILOVER;
        if (!failsOver) {
            cluster.resume(member);
        }
        long acknowledgedNs = half < input.lines()
                ? senders.acknowledgements().awaitFirstSinceMark(STALL_TIMEOUT)
                : firstEntryAfter(leader.term());
        Duration failover = Duration.ofNanos(acknowledgedNs - killedNs);
        progressLog.print(
                "killed the leader, %s, with SIGKILL: appends resumed after %,d ms", member, failover.toMillis());
        if (failsOver) {
            cluster.resume(member);
            progressLog.print("restarted the killed member");
        }
        return failover;
    }

    private long firstEntryAfter(long term) {
        try (PandoClient client = cluster.connect(cluster.runningAddresses());
                Listener entries = client.tail(1, true)) {
            Optional<Entry> entry = entries.poll(STALL_TIMEOUT);
            while (entry.isPresent() && entry.get().term() <= term) {
                entry = entries.poll(STALL_TIMEOUT);
            }
            if (entry.isEmpty()) {
                throw new CommandException(
                        "no new leader committed an entry within " + STALL_TIMEOUT.toSeconds() + " s");
            }
            return System.nanoTime();
        }
    }

    private Duration join() throws IOException, InterruptedException {
        long joiningNs = System.nanoTime();
        MemberProcess joined = cluster.join();
        Duration took = Duration.ofNanos(System.nanoTime() - joiningNs);
        progressLog.print("%s joined in %,d ms, including process startup", joined, took.toMillis());
        return took;
    }

    /** Removes the leader, the hardest case: it must commit its own removal and transfer leadership. */
    private Duration letLeaderLeave() throws InterruptedException {
        MemberProcess leader = cluster.leader().member();
        Duration took = cluster.leave(leader);
        progressLog.print("the leader, %s, left in %,d ms", leader, took.toMillis());
        return took;
    }
}
