package dev.pando.host.fleet.survey;

import static dev.pando.host.fleet.survey.ScriptedFleet.NEW;
import static dev.pando.host.fleet.survey.ScriptedFleet.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.GroupListing;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.survey.LossPlan.Effect;
import dev.pando.host.fleet.survey.LossPlan.Loss;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Before a destructive operation, a {@link LossPlan} shows the operator what would happen to each group. Each letter is
 * a host of the {@link ScriptedFleet}, so "abc" is three hosts. OLD and NEW are two clusters of its one group.
 */
final class LossPlanTest {
    private final ScriptedFleet fleet = new ScriptedFleet();

    @ParameterizedTest
    @CsvSource({"abc, c, DEGRADED", "abc, bc, NO_MAJORITY", "ab, b, NO_MAJORITY", "bc, bc, LOST"})
    void aRebuildGivesUpTheHostsThatAreDown(String voters, String down, Effect effect) {
        fleet.run(OLD, voters);
        fleet.down = down;

        LossPlan plan = LossPlan.ofRebuild(fleet.list());

        assertThat(String.join("", plan.hosts())).isEqualTo(down);
        assertThat(plan.groups()).map(Loss::effect).containsExactly(effect);
    }

    @Test
    void aRebuildDoesNotCallAGroupLostWhoseRecoveryIsPending() {
        fleet.run(OLD, "abc");
        fleet.down = "bc";
        fleet.hasQuorum = false;
        fleet.fence(NEW, "a");

        assertThat(LossPlan.ofRebuild(fleet.list()).groups())
                .map(Loss::effect)
                .containsExactly(Effect.RECOVERY_PENDING);
    }

    @Test
    void aRemovalDoesNotCountOnAnotherHostThatIsDown() {
        fleet.run(OLD, "abc");
        fleet.down = "bc";

        assertThat(LossPlan.ofHostRemoval(fleet.list(), "c").groups())
                .map(Loss::effect)
                .containsExactly(Effect.DOWN);
    }

    @Test
    void aRemovalCountsTheHostsThatWereRemovedEarlier() {
        fleet.run(OLD, "cd");
        fleet.down = "cd";

        assertThat(LossPlan.ofHostRemoval(fleet.list(), "c").groups())
                .map(Loss::effect)
                .containsExactly(Effect.LOST);
    }

    @Test
    void anOrphanIsDeletedOnlyByItsIdAndItsAdoptionStopsTheOwner() {
        fleet.run(NEW, "a");
        fleet.recordOrphan(OLD, "b");
        fleet.fence(OLD, "b");
        GroupListing listing = fleet.list();

        assertThat(clusters(LossPlan.ofDeletion(listing, Set.of("g")))).containsExactly(NEW);
        assertThat(clusters(LossPlan.ofDeletion(listing, "g", OLD))).containsExactly(OLD);
        assertThat(clusters(LossPlan.ofAdoption(listing, "g", OLD))).containsExactly(NEW);
        assertThat(clusters(LossPlan.ofAdoption(listing, "g", NEW))).isEmpty();
    }

    @Test
    void aMergeStopsANameOnlyIfItsClustersDiffer() {
        ScriptedFleet other = new ScriptedFleet();
        fleet.run(OLD, "a");
        other.run(NEW, "a");

        assertThat(clusters(LossPlan.ofMerge(fleet.list(), other.list()))).containsExactly(OLD, NEW);
        assertThat(clusters(LossPlan.ofMerge(fleet.list(), fleet.list()))).isEmpty();
    }

    private static Stream<ClusterId> clusters(LossPlan plan) {
        return plan.groups().stream().map(loss -> loss.group().cluster().orElseThrow());
    }
}
