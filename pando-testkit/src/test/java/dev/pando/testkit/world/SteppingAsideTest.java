package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Consistency;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Of two full members and a witness, the second restarts with a faulty {@link Build}. The first has the total "1", and
 * the second replays it as "2".
 */
@Tag("extended")
final class SteppingAsideTest {
    private final WitnessedPair pair = new WitnessedPair(/* seed= */ 1, Build.USUAL);
    private final SimulatedCluster cluster = pair.cluster;
    private final SimulatedMachine first = pair.first;
    private final SimulatedMachine second = pair.second;

    SteppingAsideTest() {
        cluster.await(submit(first, A, "1"));
        cluster.restartWithoutResults(second, Build.DIVERGES);
        cluster.runFor(5_000);
    }

    private static boolean isReady(SimulatedMachine machine) {
        return member(machine).readiness().isReady();
    }

    private String readThrough(SimulatedMachine via, Consistency consistency) {
        return cluster.await(cluster.clientOf(via).read(A, "", consistency));
    }

    private void assertStaysUnready(SimulatedMachine machine, long millis) {
        for (int elapsed = 0; elapsed < millis; elapsed += 10) {
            assertThat(isReady(machine)).isFalse();
            cluster.runFor(10);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void contradictedMemberSendsClientsToTheReadyOne(boolean contradictedMemberLeads) {
        cluster.await(
                member(first).transferLeadershipAsync(BuildsScenario.id(contradictedMemberLeads ? second : first)));

        assertStaysUnready(second, 10_000);
        assertThat(readThrough(second, Consistency.LINEARIZABLE)).isEqualTo("1");
        assertThat(readThrough(second, Consistency.LEASE)).isEqualTo("1");
        assertThat(cluster.await(cluster.clientOf(second).submit(A, "1"))).isEqualTo("2");
    }

    @Test
    void operatorCanStillReadTheContradictedStateLocally() {
        assertThat(readThrough(second, Consistency.LOCAL)).isEqualTo("2");
    }

    @Test
    void contradictedMemberServesOnlyWhileTheOtherIsMissing() {
        first.pauseFor(20_000_000_000L);
        cluster.runFor(15_000);

        assertThat(isReady(second)).isTrue();
        assertThat(readThrough(second, Consistency.LINEARIZABLE)).isEqualTo("2");

        cluster.runFor(10_000);

        assertThat(isReady(first)).isTrue();
        assertThat(isReady(second)).isFalse();
        assertThat(readThrough(second, Consistency.LINEARIZABLE)).isEqualTo("1");
    }

    @Test
    void shortPauseOfTheOtherMemberDoesNotLetTheRolloutContinue() {
        first.pauseFor(4_000_000_000L);

        assertStaysUnready(second, 15_000);
    }

    @Test
    void shortPauseOfTheOtherMemberGivesClientsNoWrongResult() {
        cluster.await(member(first).transferLeadershipAsync(BuildsScenario.id(second)));
        cluster.runFor(2_000);
        first.pauseFor(2_500_000_000L);
        cluster.runFor(1_500);

        assertThat(cluster.await(cluster.clientOf(second).submit(A, "1"))).isEqualTo("2");
    }

    @Test
    void afterARestartOfAllOnlyTheLeaderIsReady() {
        List<SimulatedMachine> all = List.of(first, second, pair.witness);
        all.forEach(SimulatedMachine::kill);
        all.forEach(machine -> cluster.up(machine, MemberBootstrap.Intent.RESUME));
        cluster.runFor(15_000);

        SimulatedMachine leader = cluster.leader();
        SimulatedMachine follower = leader == first ? second : first;
        assertThat(isReady(leader)).isTrue();
        assertStaysUnready(follower, 5_000);
        assertThat(readThrough(follower, Consistency.LINEARIZABLE)).isEqualTo(leader == first ? "1" : "2");
        assertThat(member(leader).status().alarms()).hasSize(1);
    }
}
