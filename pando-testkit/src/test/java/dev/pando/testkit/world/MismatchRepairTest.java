package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the repair of a member that cannot reproduce an <i>effect</i>, the logged outcome of a command that the leader
 * ran. After {@code disagreeOn(host)}, the commands "different" and "different2" cause such a mismatch there.
 */
@Tag("extended")
final class MismatchRepairTest extends EvaluationScenario {
    private void disagreeOn(SimulatedMachine host) {
        deploy(host, list.registerDisagreeing(withSum()));
        cluster.runFor(2_000);
    }

    private void write(String command) {
        cluster.await(submit(leader, command));
        cluster.runFor(15_000);
    }

    private static boolean isReady(SimulatedMachine host) {
        return member(host).readiness().isReady();
    }

    @Test
    void firstMismatchIsRepairedFromTheLeadersSnapshot() {
        disagreeOn(second);
        disagreeOn(third);

        write("different");

        assertThat(List.of(second, third)).allMatch(MismatchRepairTest::isReady);
        assertFinalState("different");
    }

    @Test
    void readWaitsForTheFirstRepair() {
        disagreeOn(third);

        cluster.await(submit(leader, "different"));

        assertThat(stateOf(third)).isEqualTo("different");
    }

    @Test
    void secondMismatchKeepsTheMemberUnreadyForItsBackoff() {
        disagreeOn(third);
        write("different");
        write("different2");
        write("a");
        cluster.runFor(240_000);

        assertThat(isReady(third)).isFalse();
        assertThat(member(third).briefStatus().machines().orElseThrow().details())
                .anyMatch(machine -> machine.trouble().contains("The results differ."));
        assertThatThrownBy(() -> stateOf(third)).hasStackTraceContaining("cannot reproduce");
        assertThat(cluster.await(member(leader).clusterStatus()).failures())
                .anyMatch(
                        failure -> failure.member().equals(member(third).self().id())
                                && failure.message().contains("The results differ."));
        cluster.runFor(60_000);
        assertThat(member(third).status().failures()).isEmpty();
        assertFinalState("different different2 a");
    }

    @Test
    void newLeaderEndsTheBackoff() {
        disagreeOn(third);
        write("different");
        write("different2");

        cluster.await(transfer(leader, second));
        cluster.runFor(15_000);

        assertThat(isReady(third)).isTrue();
        assertFinalState("different different2");
    }

    @Test
    void replayOfOldEffectsCausesNoBackoff() {
        write("different");
        cluster.await(member(leader).compactAsync());
        write("different2");

        disagreeOn(third);
        cluster.runFor(20_000);

        assertThat(isReady(third)).isTrue();
        assertFinalState("different different2");
    }

    @Test
    void leaderThatDisagreesWithItsOwnEffectIsRepairedByTheNextOne() {
        disagreeOn(third);
        cluster.await(transfer(leader, third));

        CompletableFuture<String> unused = submit(second, "different");
        cluster.runFor(30_000);

        assertFinalState("different");
    }

    @Test
    void effectThatNoMemberCanReproduceCanBeSkipped() {
        List.of(leader, second, third).forEach(this::disagreeOn);
        CompletableFuture<String> unused = submit(second, "different");
        cluster.runFor(15_000);

        long index = member(second).briefStatus().machines().orElseThrow().haltedIndex();
        cluster.await(member(second).skipAsync(index));

        assertFinalState("");
    }
}
