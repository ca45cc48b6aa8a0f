package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.registering;
import static dev.pando.testkit.world.JournalMachine.submit;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A state machine's deadlines use replicated time, which the leader advances and records in the log. A deadline must be
 * neither late nor early if the leader's process pauses, or if the next leader's clock differs.
 *
 * <p>The state machine is a {@link JournalMachine}. Its text is empty until the deadline, which appends "*".
 */
final class ReplicatedTimeTest {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);

    private SimulatedMachine leaderOf(int members) {
        cluster.grow(members, registering(List.of(A)));
        cluster.await(submit(cluster.leader(), A, ""));
        return cluster.leader();
    }

    private void setDeadlineIn(long delayMs, SimulatedMachine leader) {
        cluster.await(submit(leader, A, "@" + delayMs));
    }

    /** Checks that the deadline has not fired 50 ms before the delay ends, and has fired 100 ms after. */
    private void assertDeadlineFiresIn(long delayMs, SimulatedMachine member) {
        cluster.runFor(delayMs - 50);
        assertThat(cluster.await(submit(member, A, ""))).isEmpty();
        cluster.runFor(150);
        assertThat(cluster.await(read(member, A))).isEqualTo("*");
    }

    @Test
    void lateTicksDoNotDelayADeadline() {
        SimulatedMachine leader = leaderOf(3);
        setDeadlineIn(14_000, leader);

        // Let 13 of the 14 seconds pass, with a pause in every half second.
        for (int i = 0; i < 26; i++) {
            leader.pauseFor(200 * NANOS_PER_MILLI);
            cluster.runFor(500);
        }

        assertDeadlineFiresIn(1_000, leader);
    }

    @Test
    void aLongPauseCountsIfTheLeaderStays() {
        SimulatedMachine leader = leaderOf(1);
        setDeadlineIn(61_000, leader);

        leader.pauseFor(60_000 * NANOS_PER_MILLI);

        assertDeadlineFiresIn(61_000, leader);
    }

    @Test
    void aCommandThatWaitedThroughAPauseGetsItsWholeDelay() {
        SimulatedMachine leader = leaderOf(1);
        leader.pauseFor(60_000 * NANOS_PER_MILLI);

        setDeadlineIn(3_000, leader);

        assertDeadlineFiresIn(3_000, leader);
    }

    @Test
    void aNewLeaderWhoseClockIsAheadDoesNotAdvanceADeadline() {
        SimulatedMachine leader = leaderOf(2);
        SimulatedMachine successor = cluster.othersThan(leader).get(0);
        successor.jumpClock(60_000 * NANOS_PER_MILLI);
        cluster.runFor(3_000);
        setDeadlineIn(3_000, leader);

        cluster.await(SimulatedCluster.member(leader).transferLeadershipAsync());

        assertDeadlineFiresIn(3_000, successor);
    }
}
