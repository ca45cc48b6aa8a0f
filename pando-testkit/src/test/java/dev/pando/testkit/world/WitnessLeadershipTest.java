package dev.pando.testkit.world;

import static dev.pando.testkit.world.BuildsScenario.id;
import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.leads;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.NotDoneException;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A witness leads only if it has entries that no running full voter has. It transfers leadership as soon as a full
 * voter has caught up.
 *
 * <p>A witness is a voter that stores the log and snapshots, but runs no state machine. The other members are full
 * members.
 *
 * <p>{@link Build} describes the state machines A and B, whose results are the total length of their commands. The
 * tests check A, and {@link WitnessedPair#writeTwoSnapshotsWorth} writes only to B. A member's {@code sources} are the
 * hosts from which it has fetched snapshots.
 */
@Tag("slow")
final class WitnessLeadershipTest {

    /** A member's timer ticks 20 times per election timeout, which is 1 s here. */
    private static final long TICK_MS = 50;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void fullMemberSucceedsAKilledLeaderInOneElection(long seed) {
        WitnessedPair pair = new WitnessedPair(seed, Build.USUAL);
        long term = member(pair.first).status().term();

        pair.first.kill();
        // A killed process closes its connections, so the followers do not wait for an election timeout.
        pair.cluster.runUntil(() -> leads(pair.second), 100, "the failover");

        assertThat(member(pair.second).status().term()).isEqualTo(term + 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void fullMemberSucceedsAClosingLeaderInOneElection(long seed) {
        WitnessedPair pair = new WitnessedPair(seed, Build.USUAL);
        long term = member(pair.first).status().term();

        member(pair.first).closeAsync(/* isEphemeral= */ false);
        pair.cluster.runUntil(() -> leads(pair.second), 100, "the transfer");

        assertThat(member(pair.second).status().term()).isEqualTo(term + 1);
    }

    @Test
    void transferNeverGoesToAWitness() {
        WitnessedPair pair = new WitnessedPair(/* seed= */ 1, Build.USUAL);
        assertThat(pair.cluster.failureOf(member(pair.second).transferLeadershipAsync(id(pair.witness))))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("is a witness");

        pair.second.kill();
        pair.cluster.runFor(2_000);
        assertThat(pair.cluster.failureOf(member(pair.first).transferLeadershipAsync()))
                .hasMessageContaining("No other full voter");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void witnessWithTheNewestEntriesAddsNoTickToAFailover(long seed) {
        WitnessedPair pair = new WitnessedPair(seed, Build.USUAL);
        SimulatedCluster cluster = pair.cluster;
        cluster.cutOff(pair.first, List.of(pair.second));
        cluster.await(submit(pair.first, A, "1"));
        pair.first.kill();

        cluster.runUntil(() -> leads(pair.witness), 2_000, "the witness's election");
        cluster.runUntil(() -> leads(pair.second), TICK_MS - 1, "the transfer");

        assertThat(cluster.await(submit(pair.second, A, "1"))).isEqualTo("2");
    }

    @Test
    void witnessBringsAFullMemberUpToDateFromItsSnapshotAndTheLostOneIsReplaced() {
        WitnessedPair pair = failOverThroughWitness(Build.USUAL);

        assertThat(pair.cluster.await(read(pair.second, A))).isEqualTo("1");
        assertThat(pair.cluster.sources(pair.second)).containsExactly(pair.witness);

        SimulatedMachine added = pair.cluster.machine();
        added.tune(Build.USUAL);
        pair.cluster.up(added, MemberBootstrap.Intent.JOIN, pair.witness);
        assertThat(pair.cluster.await(read(added, A))).isEqualTo("1");
        assertThat(pair.cluster.sources(added)).containsExactly(pair.second);
    }

    @Test
    void witnessTransfersToAHaltedMemberWhichKeepsTheLeadership() {
        WitnessedPair pair = failOverThroughWitness(Build.CANNOT_RESTORE);
        long term = member(pair.second).status().term();

        pair.cluster.runFor(20_000);

        assertThat(states(pair.second)).contains("a halted");
        assertThat(member(pair.second).status().term()).isEqualTo(term);
    }

    @Test
    void leadingWitnessPromotesANewMemberAndTransfersToIt() {
        WitnessedPair pair = new WitnessedPair(/* seed= */ 1, Build.USUAL);
        SimulatedCluster cluster = pair.cluster;
        pair.addWitness();
        cluster.await(member(pair.first).removeAsync(id(pair.second)));
        cluster.await(submit(pair.first, A, "1"));
        pair.writeTwoSnapshotsWorth();
        pair.first.kill();
        cluster.runFor(3_000);

        SimulatedMachine added = cluster.machine();
        added.tune(Build.USUAL);
        cluster.up(added, MemberBootstrap.Intent.JOIN, pair.witness);
        cluster.runUntil(() -> leads(added), 100, "the transfer");

        assertThat(cluster.await(submit(added, A, "1"))).isEqualTo("2");
    }

    /**
     * The second member misses entries that are then compacted, and returns with this build after the first is lost.
     * Waits until the witness has brought it up to date and made it the leader.
     */
    private static WitnessedPair failOverThroughWitness(Build build) {
        WitnessedPair pair = new WitnessedPair(/* seed= */ 1, Build.USUAL);
        pair.second.kill();
        pair.cluster.await(submit(pair.first, A, "1"));
        pair.writeTwoSnapshotsWorth();
        pair.first.kill();
        pair.cluster.restart(pair.second, build);
        pair.cluster.runUntil(() -> leads(pair.second), 5_000, "the transfer");
        return pair;
    }
}
