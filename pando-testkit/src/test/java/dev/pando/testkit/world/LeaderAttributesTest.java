package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** A member reads the current attributes of the current leader. */
final class LeaderAttributesTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, /* seed= */ 1);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine follower = cluster.othersThan(leader).get(0);

    private Map<String, String> read() {
        return cluster.await(member(follower).readLeaderAttributes());
    }

    @Test
    void aChangeIsVisibleAtOnceAndEndsWithARestart() {
        member(follower).setAttribute("url", "follower");
        assertThat(read()).isEmpty();
        member(leader).setAttribute("url", "old");
        member(leader).setAttribute("zone", "a");
        assertThat(read()).isEqualTo(Map.of("url", "old", "zone", "a"));

        cluster.restart(leader, options -> options.attribute("url", "new"));
        cluster.runFor(5_000);
        cluster.await(
                member(leader).transferLeadershipAsync(member(leader).self().id()));

        assertThat(read()).isEqualTo(Map.of("url", "new"));
    }

    @Test
    void aReadDuringAFailoverWaitsForTheNewLeader() {
        for (SimulatedMachine machine : cluster.machines()) {
            member(machine).setAttribute("url", member(machine).self().address());
        }
        cluster.cutOff(leader, cluster.othersThan(leader));

        var reads = cluster.othersThan(leader).stream()
                .map(machine -> member(machine).readLeaderAttributes())
                .toList();
        cluster.runFor(10_000);

        Map<String, String> expected =
                Map.of("url", member(cluster.leader()).self().address());
        assertThat(reads).map(cluster::await).containsExactly(expected, expected);
    }

    @Test
    void aSimulatedMemberRejectsALeaderTask() {
        assertThatThrownBy(() -> member(leader).whileLeader("job", term -> {})).hasMessageContaining("TestCluster");
    }
}
