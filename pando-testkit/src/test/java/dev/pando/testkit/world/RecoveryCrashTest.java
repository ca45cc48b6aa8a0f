package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.Recovery;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.offline.LocalRecovery;
import dev.pando.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Recovers a new cluster from one member's data, with a crash at each disk operation. */
@Tag("slow")
final class RecoveryCrashTest {
    /** Returns whether the recovery finished without a crash. */
    private static boolean recover(SimulatedMachine machine, int seed) {
        Path data = Path.of("/" + machine.host());
        try (Recovery recovery =
                LocalRecovery.open(machine.disk(), new SeededRandom(seed), data, ProtocolLevel.HIGHEST)) {
            recovery.run();
        } catch (RaftException e) {
            assertThat(machine.disk().isDead()).as(e.getMessage()).isTrue();
        }
        return !machine.disk().isDead();
    }

    private static void commitAndCrashAll(SimulatedCluster cluster, String line) {
        cluster.await(SimulatedCluster.append(cluster.leader(), line));
        cluster.runFor(1_000);
        cluster.machines().forEach(SimulatedMachine::crash);
    }

    private static List<String> lines(SimulatedCluster cluster, SimulatedMachine of) {
        return cluster.readAll(of).stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> new String(entry.payload(), UTF_8))
                .toList();
    }

    @Test
    void recoveryIsRepeatableAfterAnyCrashAndStopsTheOldCluster() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        SimulatedMachine machine = cluster.leader();
        ClusterId before = SimulatedCluster.member(machine).status().cluster();
        commitAndCrashAll(cluster, "kept");
        int crashes = 0;
        boolean isDone = false;
        while (!isDone) {
            machine.disk().dieAtOperation(crashes + 1L);
            isDone = recover(machine, crashes);
            machine.disk().crash(crashes);
            crashes++;
        }
        assertThat(crashes).isGreaterThan(20);

        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        cluster.await(SimulatedCluster.append(machine, "after that"));
        assertThat(lines(cluster, machine)).containsExactly("kept", "after that");
        assertThat(SimulatedCluster.member(machine).status().cluster()).isNotEqualTo(before);

        List<SimulatedMachine> others = cluster.othersThan(machine);
        others.forEach(other -> cluster.up(other, MemberBootstrap.Intent.RESUME));
        cluster.runFor(10_000);
        assertThat(others).allMatch(other -> other.member() == null);
        assertThat(lines(cluster, machine)).containsExactly("kept", "after that");
        assertThat(SimulatedCluster.member(machine).roster().voters())
                .containsExactly(SimulatedCluster.member(machine).self());
    }

    /**
     * Each attempt starts from the same data, because the remains of an earlier attempt would cause steps to be
     * skipped.
     */
    @Test
    void partlyRecoveredMemberNeverLeadsTheOldCluster() {
        List<String> outcomes = new ArrayList<>();
        for (int step = 1; !outcomes.contains("done"); step++) {
            outcomes.add(outcomeOfCrashAt(step));
        }

        assertThat(outcomes.stream().distinct())
                .containsExactly(
                        "waits in the cluster of before", "waits in a new cluster", "leads a new cluster", "done");
    }

    /** In the old cluster, a member with a recreated vote could vote twice in one term. */
    @Test
    void lostVoteIsRecreatedOnlyInTheNewCluster() throws IOException {
        List<String> outcomes = new ArrayList<>();
        boolean isDone = false;
        for (int step = 1; !isDone; step++) {
            SimulatedCluster cluster = SimulatedCluster.of(3, 1);
            SimulatedMachine machine = cluster.leader();
            ClusterId before = SimulatedCluster.member(machine).status().cluster();
            commitAndCrashAll(cluster, "kept");
            Path data = Path.of("/" + machine.host());
            Path vote = DataDirectory.groupFolder(data, NodeConfig.GROUP).resolve("vote");
            machine.disk().delete(vote);
            machine.disk().syncDirectory(vote.getParent());

            machine.disk().dieAtOperation(step);
            isDone = recover(machine, step);
            machine.disk().kill();
            ClusterId after =
                    DataDirectory.identityIn(machine.disk(), data).orElseThrow().cluster();
            outcomes.add((after.equals(before) ? "old cluster" : "new cluster")
                    + (machine.disk().exists(vote) ? " with a vote" : " without a vote"));

            assertThat(recover(machine, -step)).isTrue();
            cluster.up(machine, MemberBootstrap.Intent.RESUME);
            cluster.await(SimulatedCluster.append(machine, "after that"));
            assertThat(lines(cluster, machine)).containsExactly("kept", "after that");
        }

        assertThat(outcomes.stream().distinct())
                .containsExactly("old cluster without a vote", "new cluster without a vote", "new cluster with a vote");
    }

    private static String outcomeOfCrashAt(int step) {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        SimulatedMachine machine = cluster.leader();
        ClusterId before = SimulatedCluster.member(machine).status().cluster();
        cluster.machines().forEach(SimulatedMachine::crash);
        machine.disk().dieAtOperation(step);
        if (recover(machine, step)) {
            return "done";
        }
        machine.disk().crash(step);
        RaftException rejection = machine.start(MemberBootstrap.Intent.RESUME, List.of());
        assertThat(rejection).as("a start after a crash at step %d", step).isNull();
        cluster.runFor(2_000);
        Member member = SimulatedCluster.member(machine);
        return (member.term().leader().isPresent() ? "leads " : "waits in ")
                + (member.status().cluster().equals(before) ? "the cluster of before" : "a new cluster");
    }
}
