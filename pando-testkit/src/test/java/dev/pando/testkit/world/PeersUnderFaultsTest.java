package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testsupport.Sweep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Peers form and keep one cluster under random crashes, pauses, partitions and lost disks. The system properties
 * {@code pando.peers.first} and {@code pando.peers.seeds} select other seeds.
 */
@Tag("extended")
final class PeersUnderFaultsTest {
    private static final int FAULTS = 60;

    private final List<String> acknowledged = new ArrayList<>();
    private int wipes;

    private enum Wipes {
        /** A disk is lost only while all peers are voters, so the cluster must survive. */
        ONE_AT_A_TIME,
        /** Any disk is lost at any time, including while the cluster forms. */
        ANY
    }

    static LongStream seeds() {
        long first = Long.getLong("pando.peers.first", 1);
        int count = Integer.getInteger("pando.peers.seeds", 25);
        return Arrays.stream(Sweep.seeds(count, Math.min(count, 2))).mapToLong(seed -> first + seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneClusterFormsAndLosesNothing(long seed) {
        SupervisedPeers peers = disturb(seed, Wipes.ONE_AT_A_TIME);

        peers.runAllUntilFormed();

        assertThat(peers.clusters).hasSize(1);
        assertThat(payloads(peers)).containsAll(acknowledged);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void thereAreNeverTwoClustersHoweverManyDisksAreLost(long seed) {
        SupervisedPeers peers = disturb(seed, Wipes.ANY);

        peers.machines.forEach(peers::run);
        peers.cluster.runFor(30_000);
        peers.check();

        if (peers.isFormed() && (wipes < 2 || peers.clusters.size() == 1)) {
            assertThat(payloads(peers)).containsAll(acknowledged);
        }
        peers.machines.forEach(peers::wipe);
        peers.runAllUntilFormed();
    }

    private static List<String> payloads(SupervisedPeers peers) {
        SimulatedMachine reader = peers.machines.get(0);
        peers.cluster.await(SimulatedCluster.append(reader, "last"));
        return peers.cluster.readAll(reader).stream()
                .map(Entry::payload)
                .map(payload -> new String(payload, UTF_8))
                .toList();
    }

    /** Injects faults at intervals from microseconds to seconds, and then ends all of them. */
    private SupervisedPeers disturb(long seed, Wipes allowed) {
        SupervisedPeers peers = new SupervisedPeers(seed % 3 == 0 ? 5 : 3, seed);
        SeededRandom random = peers.cluster.random();
        for (int i = 0; i < FAULTS; i++) {
            for (SimulatedMachine machine : peers.machines) {
                if (random.happens(700)) {
                    peers.run(machine);
                }
                write(machine, machine + " " + i);
            }
            peers.cluster.runFor(random.skewed(1, 3_000));
            inject(peers, random, allowed);
            peers.check();
        }
        peers.cluster.network().healAll();
        peers.machines.forEach(SimulatedMachine::recover);
        return peers;
    }

    private void write(SimulatedMachine machine, String payload) {
        LocalMember member = machine.member();
        if (member != null && machine.isReady()) {
            CompletableFuture<?> unused =
                    SimulatedCluster.append(machine, payload).thenRun(() -> acknowledged.add(payload));
        }
    }

    private void inject(SupervisedPeers peers, SeededRandom random, Wipes allowed) {
        SimulatedMachine victim = random.oneOf(peers.machines);
        SimulatedMachine other = random.oneOf(peers.cluster.othersThan(victim));
        switch (random.nextInt(12)) {
            case 0 -> victim.crash();
            case 1 -> victim.kill();
            case 2 -> victim.pauseFor(random.skewed(1, 3_000) * 1_000_000);
            case 3 -> peers.cluster.network().cut(victim.host(), other.host());
            case 4 -> peers.cluster.cutOff(victim, peers.cluster.othersThan(victim));
            case 5 -> peers.cluster.network().breakConnections(victim.host(), other.host());
            case 6, 7 -> {
                if (allowed == Wipes.ANY || peers.isFormed()) {
                    wipes++;
                    peers.wipe(victim);
                }
            }
            default -> peers.cluster.network().healAll();
        }
    }
}
