package dev.pando.lab.process;

import dev.pando.GroupListing;
import dev.pando.PandoClient;
import dev.pando.recipes.MapPage;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.ReplicatedMap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The contents of each replica of one shard, all read at the same version of the shard.
 *
 * @param group the shard's group
 * @param byHost each replica's keys and values, by the address of its host
 */
public record ShardReplicas(String group, Map<String, Map<String, Stored>> byHost) {
    private static final int PAGE_KEYS = 10_000;

    /** A key's value and version. */
    public record Stored(ByteBuffer value, long version) {
        public Stored(byte[] value, long version) {
            this(ByteBuffer.wrap(value).asReadOnlyBuffer(), version);
        }
    }

    /** Reads every replica of every shard, once all are healthy. The clients should have stopped writing. */
    public static List<ShardReplicas> readAll(HostCluster cluster) throws InterruptedException {
        GroupListing listing = cluster.awaitHealthy(Processes.TIMEOUT);
        Map<String, PandoClient> hosts = new HashMap<>();
        try {
            cluster.members().forEach(host -> hosts.put(host.address(), cluster.connectTo(host)));
            List<ShardReplicas> shards = new ArrayList<>();
            for (GroupListing.Group group : listing.groups()) {
                shards.add(Await.value(
                        () -> "all replicas of " + group.name() + " have the same version",
                        Processes.TIMEOUT,
                        () -> read(group, hosts)));
            }
            return shards;
        } finally {
            hosts.values().forEach(PandoClient::close);
        }
    }

    /**
     * A client that knows one host starts on that host's replica, which runs its queries.
     *
     * @return empty if a write with an unknown outcome took effect between the reads
     */
    private static Optional<ShardReplicas> read(GroupListing.Group group, Map<String, PandoClient> hosts) {
        Map<String, Map<String, Stored>> byHost = new LinkedHashMap<>();
        Set<Long> versions = new HashSet<>();
        for (GroupListing.Replica replica : group.replicas()) {
            try (PandoClient client =
                    Objects.requireNonNull(hosts.get(replica.host())).group(group.name())) {
                Map<String, Stored> entries = new HashMap<>();
                versions.add(readInto(entries, ReplicatedMap.of(client, HostCluster.MAP)));
                byHost.put(replica.host(), entries);
            }
        }
        return versions.size() == 1 ? Optional.of(new ShardReplicas(group.name(), byHost)) : Optional.empty();
    }

    /** Lists the whole map, and returns its version. */
    private static long readInto(Map<String, Stored> entries, ReplicatedMap map) {
        MapPage<MapValue> page = map.list("", PAGE_KEYS);
        addTo(entries, page);
        while (page.cursor().isPresent()) {
            page = map.list("", PAGE_KEYS, page.cursor().get());
            addTo(entries, page);
        }
        return page.version();
    }

    private static void addTo(Map<String, Stored> entries, MapPage<MapValue> page) {
        page.entries().forEach((key, value) -> entries.put(key, new Stored(value.bytes(), value.version())));
    }

    /** The keys that some replica lacks, or for which it has another value or version than the others. */
    public SortedSet<String> disputedKeys() {
        SortedSet<String> keys = new TreeSet<>();
        byHost.values().forEach(entries -> keys.addAll(entries.keySet()));
        keys.removeIf(key -> byHost.values().stream()
                        .map(entries -> Optional.ofNullable(entries.get(key)))
                        .distinct()
                        .count()
                == 1);
        return keys;
    }
}
