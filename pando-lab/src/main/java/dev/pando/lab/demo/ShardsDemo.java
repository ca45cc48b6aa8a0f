package dev.pando.lab.demo;

import dev.pando.GroupListing;
import dev.pando.PandoClient;
import dev.pando.RebalanceReport;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.lab.process.Await;
import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.Processes;
import dev.pando.lab.process.ProgressLog;
import dev.pando.lab.process.ShardReplicas;
import dev.pando.lab.process.ShardReplicas.Stored;
import dev.pando.recipes.ShardedMap;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The shards scenario. Clients put each line of the input under a key of its own in a {@link ShardedMap}, at a steady
 * rate. Meanwhile a host is added and receives its share of the shards, and a host is killed and restarted. Finally
 * every key is checked on every replica. Not thread-safe.
 */
final class ShardsDemo {
    /** The hosts and this process keep every value in memory. */
    private static final int MAX_AVERAGE_LINE_BYTES = 16 << 10;

    /** Leaves CPU for starting processes. Spread over the shards, these puts are too few to be batched. */
    private static final int PUTS_PER_SECOND = 100;

    private static final Duration LIMIT = Processes.TIMEOUT;

    private final Input input;
    private final int initialHosts;
    private final long seed;
    private final HostCluster cluster;
    private final ProgressLog progressLog;

    /** Each sender's map. */
    private final List<ShardedMap> maps = new ArrayList<>();

    /** The acknowledged puts, by key. Written by the clients' threads. */
    private final Map<String, Stored> puts = new ConcurrentHashMap<>();

    /** The current stage, for error messages. */
    private String stage = "while starting";

    /** @param input the lines to put, repeated as needed */
    ShardsDemo(Input input, int initialHosts, long seed, HostCluster cluster, CliContext environment) {
        this.input = input;
        this.initialHosts = initialHosts;
        this.seed = seed;
        this.cluster = cluster;
        this.progressLog = new ProgressLog(environment);
    }

    /** @throws CommandException if the lines of this input, which is not empty, are too long for the scenario */
    static void checkFitsInMemory(Input input) {
        long average = input.bytes() / input.lines();
        if (average > MAX_AVERAGE_LINE_BYTES) {
            throw new CommandException(
                    "the input's lines have " + average + " bytes on average, but this scenario keeps"
                            + " them all in memory and allows " + MAX_AVERAGE_LINE_BYTES + "; use shorter lines");
        }
    }

    /** @throws CommandException if any step fails; every failure counts as a failed run, whatever its cause */
    ShardsReport run() throws IOException, InterruptedException {
        try {
            return runScenario();
        } catch (RuntimeException e) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "shards, " + stage + ": " + ErrorReport.of(e).message(),
                    e);
        }
    }

    private ShardsReport runScenario() throws IOException, InterruptedException {
        int shards = cluster.groups().size();
        progressLog.print(
                "starting %d hosts, one process each, with a map of %d shard(s) with %d replicas each",
                initialHosts, shards, HostCluster.REPLICAS);
        cluster.grow(initialHosts);
        printHosts(cluster.awaitHealthy(LIMIT));
        progressLog.print(
                "putting %,d keys per second through %d concurrent clients", PUTS_PER_SECOND, ScenarioRun.SENDERS);
        List<PandoClient> clients = cluster.clients(ScenarioRun.SENDERS);
        RateLimiter rateLimiter = new RateLimiter(PUTS_PER_SECOND, System::nanoTime);
        long sendingNs = System.nanoTime();
        try (Senders senders =
                new Senders(input.repeated(Long.MAX_VALUE), clients, this::toMap, rateLimiter, count -> {})) {
            senders.start();
            senders.awaitEachAcknowledged(LIMIT);
            ShardsReport.Growth growth = addHost();
            Duration failover = killAndRestartHost(senders);
            stage = "while checking the keys";
            long sent = rateLimiter.end();
            senders.acknowledgements().awaitCount(sent, LIMIT);
            long putsPerSecond = Math.round(sent / ((System.nanoTime() - sendingNs) / 1e9));
            progressLog.print("all %,d puts acknowledged; reading every key from each of its replicas", sent);
            KeyCheck check = KeyCheck.of(puts, cluster::groupOf, ShardReplicas.readAll(cluster));
            int hosts = cluster.members().size();
            return new ShardsReport(
                    seed, shards, hosts, check, growth, failover, putsPerSecond, progressLog.sinceStart());
        }
    }

    private Sender.Destination toMap(PandoClient client) {
        ShardedMap map = cluster.map(client);
        maps.add(map);
        return (position, line) -> {
            String key = "line/" + position;
            return map.putAsync(key, line).thenApply(version -> {
                puts.put(key, new Stored(line, version));
                return version;
            });
        };
    }

    private ShardsReport.Growth addHost() throws IOException, InterruptedException {
        stage = "while adding a host";
        MemberProcess added = cluster.add();
        progressLog.print("started %s in %s; rebalancing", added, Report.ms(added.startupTime()));
        long startNs = System.nanoTime();
        RebalanceReport rebalance = cluster.startRebalance().await();
        ShardsReport.Growth growth = new ShardsReport.Growth(
                added.startupTime(), Duration.ofNanos(System.nanoTime() - startNs), rebalance.steps());
        progressLog.print(
                "moved %,d replica(s) and transferred %,d leadership(s) in %s",
                growth.moves(), growth.transfers(), Report.ms(growth.rebalance()));
        printHosts(cluster.awaitHealthy(LIMIT));
        return growth;
    }

    /** Kills the host that has the most leaders, and returns the failover time. */
    private Duration killAndRestartHost(Senders senders) throws IOException, InterruptedException {
        stage = "after killing a host";
        GroupListing listing = cluster.awaitHealthy(LIMIT);
        MemberProcess victim = cluster.members().stream()
                .max(Comparator.comparingInt(host -> load(listing, host).leaders()))
                .orElseThrow();
        long killedNs = System.nanoTime();
        victim.kill();
        awaitWriteInEachShard();
        Duration failover = Duration.ofNanos(System.nanoTime() - killedNs);
        progressLog.print(
                "killed %s, the leader of %d shard(s), with SIGKILL: all shards accepted writes after %s",
                victim, load(listing, victim).leaders(), Report.ms(failover));
        senders.awaitEachAcknowledged(LIMIT);
        cluster.resume(victim);
        GroupListing unused = cluster.awaitHealthy(LIMIT);
        progressLog.print("restarted the killed host");
        return failover;
    }

    /** Removes an absent key from each shard. The senders' own puts would reach the last shard only by chance. */
    private void awaitWriteInEachShard() throws InterruptedException {
        CompletableFuture<Void> all = CompletableFuture.allOf(cluster.groups().stream()
                .map(group -> maps.get(0).removeAsync(absentKeyOf(group)))
                .toArray(CompletableFuture<?>[]::new));
        Await.until(() -> "every shard acknowledges a write", LIMIT, all::isDone);
        ScenarioDriver.checkSucceeded(all, "a write failed");
    }

    private String absentKeyOf(String group) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "absent/" + number)
                .filter(key -> cluster.groupOf(key).equals(group))
                .findFirst()
                .orElseThrow();
    }

    private void printHosts(GroupListing listing) {
        for (MemberProcess host : cluster.members()) {
            GroupListing.HostLoad load = load(listing, host);
            progressLog.print("  %s: %d replica(s), %d leader(s)", host, load.replicas(), load.leaders());
        }
    }

    private static GroupListing.HostLoad load(GroupListing listing, MemberProcess host) {
        return listing.hosts().stream()
                .filter(load -> load.address().equals(host.address()))
                .findFirst()
                .orElseThrow();
    }
}
