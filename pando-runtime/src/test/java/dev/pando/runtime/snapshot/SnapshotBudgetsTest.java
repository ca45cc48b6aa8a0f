package dev.pando.runtime.snapshot;

import static dev.pando.runtime.FakeReplica.ON_B;
import static dev.pando.runtime.FakeReplica.fake;
import static dev.pando.runtime.env.HostBudgets.MAX_SNAPSHOT_FETCHES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.FakeReplica;
import dev.pando.runtime.ManualLoop;
import dev.pando.runtime.context.PeerLinks;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.runtime.env.MemoryBudgets;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.transport.Packet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The snapshot transfers of several replicas on one host. */
final class SnapshotBudgetsTest {
    private static final int CHUNK_BYTES = 32 << 10;

    private final ManualLoop loop = new ManualLoop();
    private final HostBudgets host = new HostBudgets(new MemoryBudgets(1 << 30));

    @Test
    void aReturningHostFetchesAFewSnapshotsAtATime() {
        List<FakeReplica> replicas = Stream.generate(() -> new FakeReplica(loop, host, Raft.options(), null))
                .limit(MAX_SNAPSHOT_FETCHES + 3)
                .toList();
        List<SnapshotFetcher> fetchers = replicas.stream()
                .map(replica -> new SnapshotFetcher(replica.node, replica.resources, null))
                .toList();
        Ready.Fetch request = new Ready.Fetch(10, ON_B);
        fetchers.forEach(fetcher -> fetcher.fetch(request));
        assertThat(replicas).extracting(replica -> replica.sent.size()).containsExactly(1, 1, 1, 1, 0, 0, 0);

        fetchers.get(0).end();
        fetchers.get(1).tick(new NoLinks()); // has no leader
        fetchers.subList(2, fetchers.size()).forEach(fetcher -> fetcher.fetch(request));

        assertThat(replicas).extracting(replica -> replica.sent.size()).containsExactly(1, 1, 1, 1, 1, 1, 0);
    }

    @Test
    void theSnapshotRateAppliesToTheWholeHost() {
        List<String> served = new ArrayList<>();
        for (String group : List.of("a", "b", "c")) {
            FakeReplica replica =
                    new FakeReplica(loop, host, Raft.options().snapshotBytesPerSecond(8 * CHUNK_BYTES), store());
            SnapshotServer server = new SnapshotServer(replica.node, replica.resources, null);
            server.query(ON_B, new Packet.SnapshotQuery(1, 0), offer -> {});
            loop.runUntil(0);
            server.read(
                    ON_B,
                    new Packet.SnapshotRead(1, 7, 0, 2 * CHUNK_BYTES),
                    chunk -> served.add(group + " at " + TimeUnit.NANOSECONDS.toMillis(loop.nanoTime())));
        }

        loop.runUntil(TimeUnit.SECONDS.toNanos(10));

        assertThat(served).containsExactly("a at 0", "b at 125", "c at 250", "a at 375", "b at 500", "c at 625");
    }

    private static LogStore store() {
        SnapshotStore.Snapshot snapshot = new SnapshotStore.Snapshot(SnapshotPoint.NONE, 7, 2 * CHUNK_BYTES);
        SnapshotStore.Reader reader = fake(
                SnapshotStore.Reader.class,
                (proxy, method, args) ->
                        method.getName().equals("snapshot") ? snapshot : ByteBuffer.allocate((int) args[1]));
        SnapshotStore snapshots = fake(
                SnapshotStore.class, (proxy, method, args) -> method.getName().equals("open") ? reader : false);
        return fake(LogStore.class, (proxy, method, args) -> snapshots);
    }

    /** The connections of a member that reaches no other. */
    private static final class NoLinks implements PeerLinks {
        @Override
        public boolean send(MemberId to, Packet packet) {
            return false;
        }

        @Override
        public boolean isOpen(MemberId member) {
            return false;
        }

        @Override
        public boolean isInTransit(MemberId member) {
            return false;
        }

        @Override
        public boolean isOutboundBusy(MemberId member) {
            return false;
        }
    }
}
