package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Readiness;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One member's state is to be replaced, and a poison command halts the others. The replacement needs a healthy leader,
 * so the skip must come first. That needs a leader that has failed on the command.
 */
@Tag("extended")
final class ReplacementDuringHaltTest extends BuildsScenario {
    ReplacementDuringHaltTest() {
        cluster.await(submit(first, A, "1"));
        cluster.runFor(1_000);
    }

    @Test
    void leaderWhoseStateIsBeingReplacedTransfersToAHaltedVoter() {
        third.stallSnapshotsFor(Duration.ofSeconds(3).toNanos());
        first.stallSnapshotsFor(Duration.ofSeconds(3).toNanos());
        CompletableFuture<Void> replaced = member(third).replaceStateAsync(id(third));
        cluster.runUntil(() -> !member(third).readiness().isReady(), 1_000, "the replacement");

        skipPoisonAfterElecting(third);

        cluster.await(replaced);
        assertAllServe();
    }

    @Test
    void outvotedLeaderTransfersToAHaltedVoter() {
        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(3_000);
        cluster.restartWithoutResults(third, Build.USUAL);

        skipPoisonAfterElecting(third);

        cluster.await(member(third).replaceStateAsync(id(third)));
        assertAllServe();
    }

    @Test
    void waitingReplacementsCauseNoElectionsWhileNoVoterIsHealthy() {
        long index = haltWithPoison();
        long term = member(first).status().term();

        List<CompletableFuture<Void>> replacements = List.of(
                member(first).replaceStateAsync(id(first)), member(second).replaceStateAsync(id(second)));
        cluster.runFor(5_000);

        assertThat(member(first).status().term()).isEqualTo(term);
        cluster.await(member(third).skipAsync(index));
        replacements.forEach(cluster::await);
        assertAllServe();
    }

    @Test
    void replacementWithoutASourceNamesTheRestartThatEndsTheOutage() {
        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(3_000);
        cluster.restartWithoutResults(third, Build.USUAL);
        first.stallSnapshotsFor(Duration.ofSeconds(3).toNanos());
        CompletableFuture<Void> unused = member(second).replaceStateAsync(id(second));
        cluster.runUntil(() -> !member(second).readiness().isReady(), 1_000, "the replacement");
        first.kill();
        cluster.runFor(30_000);

        // The operator has declared the second member's state wrong, so only the operator may return to it.
        assertThat(outcome(read(second, A))).isEqualTo("failed");
        assertThat(member(second).readiness().reason()).contains("restart this member instead");

        cluster.restartWithoutResults(second, Build.USUAL);
        cluster.await(member(third).replaceStateAsync(id(third)));
        cluster.runFor(3_000);

        assertThat(List.of(second, third))
                .extracting(host -> outcome(read(host, A)))
                .containsOnly("1");
        assertThat(member(second).status().alarms()).isEmpty();
    }

    private void skipPoisonAfterElecting(SimulatedMachine leader) {
        long index = haltWithPoison();
        cluster.await(member(first).transferLeadershipAsync(id(leader)));
        long term = member(first).status().term();
        cluster.runFor(10_000);

        cluster.await(member(first).forceSkipAsync(index));
        assertThat(member(first).status().term()).isEqualTo(term + 1);
    }

    private void assertAllServe() {
        cluster.runFor(3_000);
        assertThat(all).extracting(host -> member(host).readiness()).containsOnly(Readiness.READY);
        assertThat(all).extracting(host -> outcome(read(host, A))).containsOnly("1");
    }
}
