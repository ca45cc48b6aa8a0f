package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.leads;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A leading witness transfers leadership to a full voter that cannot win the election. Of four voters, one is down, and
 * the two other full voters reach only the witness. The election timeout is 1 s.
 */
@Tag("slow")
final class WitnessHandoverTest {
    /** The longest back-off, and the election that follows it. */
    private static final long RETRY_MS = 9_000;

    private final WitnessedPair pair = new WitnessedPair(/* seed= */ 1, Build.USUAL);
    private final SimulatedCluster cluster = pair.cluster;
    private final SimulatedMachine third = cluster.machine();

    WitnessHandoverTest() {
        third.tune(Build.USUAL);
        cluster.up(third, MemberBootstrap.Intent.JOIN, pair.first);
        cluster.cutOff(third, List.of(pair.second));
        pair.first.kill();
        cluster.runUntil(() -> leads(pair.witness), 5_000, "the witness's election");
    }

    @Test
    void witnessBacksOffWhileNoFullVoterCanWin() {
        long term = member(pair.witness).status().term();

        cluster.runFor(60_000);

        // Each of at most 10 transfers costs the target's election and the witness's.
        assertThat(member(pair.witness).status().term() - term).isBetween(2L, 20L);
    }

    @Test
    void fullVoterLeadsSoonAfterALongPartition() {
        cluster.runFor(150_000);
        cluster.network().healAll();
        cluster.runFor(RETRY_MS);

        assertThat(cluster.leader()).isIn(pair.second, third);
        assertThat(cluster.await(submit(third, A, "1"))).isEqualTo("1");
    }

    @Test
    void witnessTriesEachFullVoterInTurn() {
        cluster.runFor(30_000);

        for (SimulatedMachine voter : List.of(pair.second, third)) {
            cluster.runUntil(() -> isAheadOfWitness(voter), 2 * RETRY_MS, "the election of " + voter);
        }
    }

    @Test
    void backoffEndsOnceAFullVoterHasLed() {
        cluster.runFor(30_000);
        cluster.network().healAll();
        cluster.runUntil(() -> leads(pair.second) || leads(third), RETRY_MS, "the transfer");
        cluster.runFor(100);

        cluster.cutOff(third, List.of(pair.second));
        cluster.runUntil(() -> leads(pair.witness), 5_000, "the witness's election");

        cluster.runUntil(() -> !leads(pair.witness), 100, "the next transfer");
    }

    /** Returns whether a voter has started an election that the witness has not learnt of yet. */
    private boolean isAheadOfWitness(SimulatedMachine voter) {
        return member(voter).status().term() > member(pair.witness).status().term();
    }
}
