package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.registering;
import static dev.pando.testkit.world.JournalMachine.submit;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A deadline is neither late nor early when the leader's ticks are late. */
final class ReplicatedTimeTest {
    private static final long MILLI = 1_000_000;

    private final SimulatedCluster cluster = new SimulatedCluster(1);

    private SimulatedMachine leaderOf(int members) {
        cluster.grow(members, 2, registering(List.of(A)));
        cluster.await(submit(cluster.leader(), A, ""));
        return cluster.leader();
    }

    private void assertDeadlineFiresIn(long delayMs, SimulatedMachine member) {
        cluster.runFor(delayMs - 50);
        assertThat(cluster.await(submit(member, A, ""))).isEmpty();
        cluster.runFor(150);
        assertThat(cluster.await(read(member, A))).isEqualTo("*");
    }

    @Test
    void lateTicksDoNotDelayADeadline() {
        SimulatedMachine leader = leaderOf(3);
        cluster.await(submit(leader, A, "@14000"));

        for (int i = 0; i < 26; i++) {
            leader.pauseFor(200 * MILLI);
            cluster.runFor(500);
        }

        assertDeadlineFiresIn(1_000, leader);
    }

    @Test
    void aLongPauseCountsIfTheLeaderStays() {
        SimulatedMachine leader = leaderOf(1);
        cluster.await(submit(leader, A, "@61000"));

        leader.pauseFor(60_000 * MILLI);

        assertDeadlineFiresIn(61_000, leader);
    }

    @Test
    void aCommandThatWaitedThroughAPauseGetsItsWholeDelay() {
        SimulatedMachine leader = leaderOf(1);
        leader.pauseFor(60_000 * MILLI);

        cluster.await(submit(leader, A, "@3000"));

        assertDeadlineFiresIn(3_000, leader);
    }

    @Test
    void aNewLeaderWhoseClockIsAheadDoesNotAdvanceADeadline() {
        SimulatedMachine leader = leaderOf(2);
        SimulatedMachine successor = cluster.othersThan(leader).get(0);
        successor.jumpClock(60_000 * MILLI);
        cluster.runFor(3_000);
        cluster.await(submit(leader, A, "@3000"));

        cluster.await(SimulatedCluster.member(leader).transferLeadershipAsync());

        assertDeadlineFiresIn(3_000, successor);
    }
}
