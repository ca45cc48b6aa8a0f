package dev.pando.bench.groups;

import dev.pando.PandoClient;
import dev.pando.recipes.ReplicatedLock;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ReplicatedQueue;
import dev.pando.recipes.ShardedMap;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A client process that the {@link Soak} pauses and kills while it holds leases, waits in lines and has watches. */
public final class SoakVictim {
    static final String LOCK = "shared";
    static final Duration LEASE = Duration.ofSeconds(5);
    private static final Duration WAIT = Duration.ofHours(1);
    private static final int WAITERS = 20;

    private SoakVictim() {}

    public static void main(String[] addresses) throws IOException {
        PandoClient hosts = PandoClient.connect(List.of(addresses));
        PandoClient work = hosts.group(SoakHost.WORK);
        ReplicatedLock locks = ReplicatedLock.of(work, SoakHost.LOCKS);
        ReplicatedQueue queue = ReplicatedQueue.of(work, SoakHost.QUEUE);
        List<Object> open = new ArrayList<>();
        open.add(locks.acquire(LOCK, "victim", LEASE, WAIT).orElseThrow());
        for (ReplicatedMap shard :
                ShardedMap.of(hosts, SoakHost.MAP, SoakHost.SHARDS).shards()) {
            long version = shard.list("", 1).version();
            open.add(shard.watchPrefix("", version).nextAsync()); // never read again
            open.add(shard.watchPrefix("unused/", version).nextAsync());
        }
        for (int i = 0; i < WAITERS; i++) {
            open.add(locks.acquireAsync(LOCK, "victim", LEASE, WAIT));
            open.add(queue.takeAsync(LEASE, WAIT));
        }
        System.out.println(open.size());
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } finally {
            Reference.reachabilityFence(open);
        }
    }
}
