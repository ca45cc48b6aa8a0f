package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Appended;
import dev.pando.Entry;
import dev.pando.EntryTooLargeException;
import dev.pando.Raft;
import dev.pando.client.ThreadlessClient;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members with different maximum entry sizes, as during a rolling restart that changes the option. */
@Tag("extended")
final class RollingEntryLimitTest {
    private static final int LOW = 1_000;
    private static final int HIGH = 5_000;

    private static SimulatedCluster cluster(long seed, int limit) {
        return SimulatedCluster.of(
                3, seed, Raft.options().segmentBytes(64 << 10).maxEntryBytes(limit));
    }

    private static ThreadlessClient client(SimulatedCluster cluster, List<SimulatedMachine> via) {
        List<String> addresses = via.stream().map(SimulatedMachine::address).toList();
        List<ThreadlessClient> started = new ArrayList<>();
        cluster.machine()
                .startClient((loop, transport) ->
                        started.add(new ThreadlessClient(loop, transport, new SeededRandom(1), addresses)));
        return started.get(0);
    }

    @Test
    void leaderWithALowerLimitAcceptsWhatAFollowerAllows() {
        SimulatedCluster cluster = cluster(1, LOW);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine raised = cluster.othersThan(leader).get(0);
        cluster.restart(raised, options -> options.maxEntryBytes(HIGH));

        cluster.await(member(raised).log().appendAsync(new byte[HIGH]));

        assertThat(cluster.readAll(raised))
                .last()
                .satisfies(entry -> assertThat(entry.payload()).hasSize(HIGH));
        assertThatThrownBy(() -> member(leader).log().appendAsync(new byte[LOW + 1]))
                .isInstanceOf(EntryTooLargeException.class)
                .hasMessageContainingAll("1001 bytes", "limit of 1000 bytes", "raise maxEntryBytes (--max-entry)");
    }

    @Test
    void oversizedAppendOfAClientFailsAloneUntilTheLimitIsRaised() {
        SimulatedCluster cluster = cluster(1, LOW);
        List<SimulatedMachine> members = List.copyOf(cluster.machines());
        ThreadlessClient client = client(cluster, members);

        CompletableFuture<Appended> before = client.append(new byte[1]);
        CompletableFuture<Appended> oversized = client.append(new byte[HIGH]);
        CompletableFuture<Appended> after = client.append(new byte[2]);

        assertThat(cluster.failureOf(oversized)).isInstanceOf(EntryTooLargeException.class);
        assertThat(cluster.await(after).index()).isEqualTo(cluster.await(before).index() + 1);
        members.forEach(machine -> cluster.restart(machine, options -> options.maxEntryBytes(HIGH)));
        cluster.runFor(3_000);
        assertThat(cluster.await(client.append(new byte[HIGH])).index()).isPositive();
    }

    @Test
    void memberThatWasOfflineAndOneThatJoinsReceiveAnEntryAboveTheirFrameLimit() {
        int bytes = 10 << 20;
        SimulatedCluster cluster = cluster(1, LOW);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine raised = cluster.othersThan(leader).get(0);
        SimulatedMachine offline = cluster.othersThan(leader).get(1);
        cluster.restart(raised, options -> options.maxEntryBytes(bytes));
        offline.kill();
        long index =
                cluster.await(member(raised).log().appendAsync(new byte[bytes])).index();
        cluster.restart(raised, options -> options);

        cluster.up(offline, MemberBootstrap.Intent.RESUME);
        SimulatedMachine joiner = cluster.machine();
        cluster.up(joiner, MemberBootstrap.Intent.JOIN, leader);

        for (SimulatedMachine machine : List.of(offline, joiner)) {
            cluster.runUntil(() -> member(machine).status().appliedIndex() >= index, 30_000, "it has caught up");
            assertThat(cluster.readAll(machine).get((int) index - 1).payload().length)
                    .isEqualTo(bytes);
        }
    }

    /** Kills the members in random order, so that large appends are in flight when leaders and limits change. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void underLoadEachAppendTakesEffectOnceOrFailsAsTooLarge(long seed) {
        SimulatedCluster cluster = cluster(seed, LOW);
        List<SimulatedMachine> members = new ArrayList<>(cluster.machines());
        Load load = new Load(cluster, client(cluster, members));

        for (int limit : List.of(HIGH, LOW, HIGH, LOW)) {
            Collections.rotate(members, cluster.random().nextInt(3));
            for (SimulatedMachine machine : members) {
                load.run();
                cluster.restart(machine, options -> options.maxEntryBytes(limit));
                cluster.runFor(cluster.random().nextInt(3_000));
            }
        }
        cluster.runFor(20_000);

        List<Integer> acknowledged = new ArrayList<>();
        for (int id = 0; id < load.results.size(); id++) {
            CompletableFuture<Appended> result = load.results.get(id);
            if (result.isCompletedExceptionally()) {
                assertThat(cluster.failureOf(result)).isInstanceOf(EntryTooLargeException.class);
                assertThat(Load.sizeOf(id)).isEqualTo(HIGH);
            } else {
                assertThat(result).isCompleted();
                acknowledged.add(id);
            }
        }
        assertThat(acknowledged).hasSizeLessThan(load.results.size()).anyMatch(id -> Load.sizeOf(id) == HIGH);
        for (SimulatedMachine machine : members) {
            assertThat(idsIn(cluster.readAll(machine))).isEqualTo(acknowledged);
        }
    }

    private static List<Integer> idsIn(List<Entry> entries) {
        return entries.stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> ByteBuffer.wrap(entry.payload()).getInt())
                .toList();
    }

    /** Appends numbered payloads, of which every third is large. */
    private static final class Load {
        private final SimulatedCluster cluster;
        private final ThreadlessClient client;
        private final List<CompletableFuture<Appended>> results = new ArrayList<>();

        Load(SimulatedCluster cluster, ThreadlessClient client) {
            this.cluster = cluster;
            this.client = client;
        }

        static int sizeOf(int id) {
            return id % 3 == 0 ? HIGH : 10;
        }

        /** Returns while the last appends are in flight. */
        void run() {
            for (int i = 0; i < 9; i++) {
                int id = results.size();
                results.add(
                        client.append(ByteBuffer.allocate(sizeOf(id)).putInt(id).array()));
                cluster.runFor(1);
            }
        }
    }
}
