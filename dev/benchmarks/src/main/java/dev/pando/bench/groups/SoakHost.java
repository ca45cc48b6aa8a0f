package dev.pando.bench.groups;

import dev.pando.Host;
import dev.pando.HostedGroup;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedQueue;
import dev.pando.recipes.ShardedMap;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;

/** A host process of the {@link Soak}. Prints its address, and then its live heap in bytes for each line of input. */
public final class SoakHost {
    static final String MAP = "map";
    static final int SHARDS = 8;

    /** The group that has the locks and the queue. */
    static final String WORK = "work";

    static final String LOCKS = "locks";
    static final String QUEUE = "queue";

    private SoakHost() {}

    public static void main(String[] args) {
        RaftOptions shard = ShardedMap.register(Raft.options(), MAP);
        RaftOptions work = ReplicatedQueue.register(ReplicatedLock.register(Raft.options(), LOCKS), QUEUE);
        try (Host host = Raft.options()
                .dataDir(Path.of(args[0]))
                .host(Hosts.LOOPBACK, group -> group.equals(WORK) ? work : shard)) {
            System.out.println(host.address());
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            requests.lines().forEach(request -> {
                requireRunning(host);
                System.out.println(liveHeapBytes());
            });
        }
    }

    private static void requireRunning(Host host) {
        for (HostedGroup group : host.groups()) {
            Soak.require(group.state() == HostedGroup.State.RUNNING, "A replica is not running: " + group);
        }
    }

    private static long liveHeapBytes() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }
}
