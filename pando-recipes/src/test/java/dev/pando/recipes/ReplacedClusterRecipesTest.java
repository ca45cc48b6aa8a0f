package dev.pando.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.ClosedException;
import dev.pando.ClusterReplacedException;
import dev.pando.Host;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.Replay;
import dev.pando.UnknownGroupException;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restoring a backup creates a new cluster, which may lack writes that a client of the old one has seen. That client's
 * waiting calls and later calls must fail, instead of silently continuing on the new cluster. The same holds for a
 * group on a host.
 */
@Tag("real-clock")
@Tag("extended")
final class ReplacedClusterRecipesTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    Path dir;

    @RegisterExtension
    private final ReservedPorts ports = new ReservedPorts();

    private static RaftOptions withRecipes(RaftOptions options) {
        return ReplicatedQueue.register(ReplicatedLock.register(options.segmentBytes(64 << 10), "locks"), "queue");
    }

    private Path backUp(PandoClient client) throws IOException {
        Path file = dir.resolve("backup");
        try (OutputStream out = Files.newOutputStream(file)) {
            client.backup(out);
        }
        return file;
    }

    /** Returns a lock waiter, a queue take and a map watch. */
    private static List<CompletableFuture<?>> startWaiting(PandoClient client) {
        ReplicatedLock locks = ReplicatedLock.of(client, "locks");
        assertThat(locks.tryLock("lock", "holder", HOUR).acquired()).isTrue();
        List<CompletableFuture<?>> calls = List.of(
                locks.acquireAsync("lock", "waiter", HOUR, HOUR),
                ReplicatedQueue.of(client, "queue").takeAsync(HOUR, HOUR),
                ReplicatedMap.of(client, "map").watch("key", 0).nextAsync());
        // Commands complete in order, so the waiter is queued after this one.
        assertThat(locks.tryLock("lock", "other", HOUR).acquired()).isFalse();
        return calls;
    }

    private static void assertAllFail(
            PandoClient client, List<CompletableFuture<?>> calls, Replay replay, Class<? extends RaftException> type) {
        calls.forEach(call -> assertThatThrownBy(call::get).hasCauseInstanceOf(type));
        assertThatThrownBy(() -> replay.entries().forEach(entry -> {}))
                .isInstanceOf(ClosedException.class)
                .hasCauseInstanceOf(type);
        assertThatThrownBy(() -> ReplicatedQueue.of(client, "queue").offer(new byte[1]))
                .isInstanceOf(type);
        assertThatThrownBy(() -> client.backup(OutputStream.nullOutputStream())).isInstanceOf(type);
    }

    @Test
    void restoringAClusterAtItsAddressFailsAllCalls() throws IOException {
        RaftOptions options = withRecipes(ReplicatedMap.register(Raft.options(), "map"));
        Member old = options.dataDir(dir.resolve("old")).start(ports.address());
        String address = old.self().address();
        try (PandoClient client = PandoClient.connect(address);
                Replay replay = client.listenFromSnapshot()) {
            List<CompletableFuture<?>> calls = startWaiting(client);
            Path backup = backUp(client);

            old.close();
            try (Member restored = options.dataDir(dir.resolve("new")).restore(address, backup)) {
                assertAllFail(client, calls, replay, ClusterReplacedException.class);
                assertThat(ReplicatedQueue.of(restored, "queue").size()).isZero();
            }
        } finally {
            old.close();
        }
    }

    @Test
    void restoringAShardFailsAllItsCallsAndTheShardedWatch() throws IOException {
        RaftOptions options = withRecipes(ShardedMap.register(Raft.options(), "map"));
        int shards = 2;
        List<String> groups = ShardedMap.groups("map", shards);
        try (Host host = Raft.options().dataDir(dir.resolve("host")).host("127.0.0.1:0", group -> options);
                PandoClient hosts = PandoClient.connect(host.address())) {
            groups.forEach(host::start);
            PandoClient client = hosts.group(groups.get(0));
            ShardedMap map = ShardedMap.of(hosts, "map", shards);
            ShardedSubscription watch = map.watchPrefix("");
            assertThat(watch.next(Duration.ZERO)).isEmpty();
            Replay replay = client.listenFromSnapshot();
            List<CompletableFuture<?>> calls = startWaiting(client);
            Path backup = backUp(client);

            host.delete(groups.get(0));
            hosts.groups().restore(Map.of(groups.get(0), backup), /* replicas= */ 1, /* advanceIndexBy= */ 0);

            assertAllFail(client, calls, replay, UnknownGroupException.class);
            assertThatThrownBy(() -> watch.next(HOUR)).isInstanceOf(UnknownGroupException.class);
            assertThatThrownBy(map::size).isInstanceOf(UnknownGroupException.class);
            assertThat(map.shards().get(1).size()).isZero(); // the other shard still works
        }
    }
}
