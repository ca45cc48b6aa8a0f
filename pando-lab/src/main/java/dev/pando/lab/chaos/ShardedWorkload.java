package dev.pando.lab.chaos;

import dev.pando.GroupListing;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.lab.process.Await;
import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.ShardReplicas;
import dev.pando.lab.process.ShardReplicas.Stored;
import dev.pando.recipes.ShardedMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The {@link MapWorkload} on a {@link ShardedMap}, with the same number of keys in each shard. */
final class ShardedWorkload implements Workload {
    /** Sorts the shards of one map, whose names differ only in their numbers. */
    private static final Comparator<String> BY_NUMBER =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    /** Host options. The low threshold causes frequent compaction and snapshot transfers. */
    static final List<String> HOST_ARGUMENTS = List.of("--compact-after", "16KiB");

    /** Enough for a write per second, so that a shard without any for a while has really failed. */
    static final int MIN_OPERATIONS_PER_SECOND_PER_SHARD = 3;

    /** Several times the space that a replica needs for its log and two snapshots. */
    static final long DISK_BYTES_PER_SHARD = 512 << 10;

    private final ChaosRun.Settings settings;
    private final Calls calls;
    private final HostCluster cluster;
    private final List<String> keys;
    private final AtomicLong lastValue = new AtomicLong();
    private final List<String> failedReads = new ArrayList<>();

    /** When each group last acknowledged a write. Written by the clients' threads. */
    private final Map<String, Long> acknowledgedNs = new ConcurrentHashMap<>();

    ShardedWorkload(ChaosRun.Settings settings, Calls calls, HostCluster cluster) {
        this.settings = settings;
        this.calls = calls;
        this.cluster = cluster;
        this.keys = keys(settings.keys(), cluster.groups(), cluster::groupOf);
    }

    /** Returns keys that belong to each group in turn. */
    static List<String> keys(int count, List<String> groups, UnaryOperator<String> groupOf) {
        List<String> keys = new ArrayList<>();
        for (int number = 0; keys.size() < count; number++) {
            String key = MapClient.key(number);
            if (groupOf.apply(key).equals(groups.get(keys.size() % groups.size()))) {
                keys.add(key);
            }
        }
        return List.copyOf(keys);
    }

    @Override
    public String label() {
        return "use " + keys.size() + " keys of a map with " + settings.shards() + " shards";
    }

    @Override
    public Runnable client(int number, PandoClient connection) {
        MapClient client = clientOf(number, connection);
        return () -> {
            MapCall call = client.step(keys);
            if (call.isAcknowledgedWrite()) {
                acknowledgedNs.merge(cluster.groupOf(call.key()), call.endNs(), Math::max);
            }
        };
    }

    private MapClient clientOf(int number, PandoClient connection) {
        Random random = new Random(settings.seed() * 31 + number);
        return new MapClient(number, cluster.map(connection)::shardOf, settings.reads(), random, calls, lastValue);
    }

    @Override
    public void awaitRecovery(long healedNs, Duration limit) throws InterruptedException {
        Await.until(
                () -> "every shard acknowledges a write after all faults were healed; these did not: "
                        + String.join(", ", withoutWriteSince(healedNs)),
                limit,
                () -> withoutWriteSince(healedNs).isEmpty());
        GroupListing unused = cluster.awaitHealthy(limit);
    }

    private List<String> withoutWriteSince(long ns) {
        return cluster.groups().stream()
                .filter(group -> acknowledgedNs.getOrDefault(group, 0L) <= ns)
                .toList();
    }

    @Override
    public void readThrough(String host, int number, PandoClient connection) {
        failedReads.addAll(clientOf(number, connection).readAll(keys, host));
    }

    @Override
    public List<String> compareReplicas() throws InterruptedException {
        try {
            return ShardReplicas.readAll(cluster).stream()
                    .flatMap(shard -> disagreement(shard).stream())
                    .toList();
        } catch (RaftException | CommandException e) {
            return List.of("cannot read every replica although all faults are healed: "
                    + ErrorReport.of(e).message());
        }
    }

    /** Describes how the replicas of a shard differ; empty if they are identical. */
    static Optional<String> disagreement(ShardReplicas shard) {
        SortedSet<String> disputed = shard.disputedKeys();
        if (disputed.isEmpty()) {
            return Optional.empty();
        }
        String values = shard.byHost().entrySet().stream()
                .map(host -> describe(host.getValue().get(disputed.first())) + " on " + host.getKey())
                .collect(Collectors.joining(", "));
        return Optional.of(String.format(
                Locale.ROOT,
                "the replicas of %s differ in %d key(s); %s is %s",
                shard.group(),
                disputed.size(),
                disputed.first(),
                values));
    }

    private static String describe(@Nullable Stored stored) {
        return stored == null ? "absent" : stored.value().getLong(0) + " (version " + stored.version() + ")";
    }

    @Override
    public List<String> violations() {
        List<String> violations = new ArrayList<>(failedReads);
        violations.addAll(check(calls.ended(MapCall.class), cluster::groupOf));
        return violations;
    }

    /** Checks each shard's calls separately, because versions of different shards are unrelated. */
    static List<String> check(Collection<MapCall> calls, UnaryOperator<String> groupOf) {
        Map<String, List<MapCall>> byGroup = calls.stream()
                .collect(Collectors.groupingBy(
                        call -> groupOf.apply(call.key()), () -> new TreeMap<>(BY_NUMBER), Collectors.toList()));
        List<String> violations = new ArrayList<>();
        byGroup.forEach((group, ofGroup) ->
                MapChecker.of(ofGroup).violations().forEach(violation -> violations.add(group + ": " + violation)));
        return violations;
    }
}
