package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Alarm;
import dev.pando.Consistency;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The third of three voters is down when a faulty rollout stops at the second. Then the third returns. */
@Tag("extended")
final class ReturningVoterTest extends BuildsScenario {
    private void rollOutToSecond(boolean hasThirdAppliedTheCommand) {
        if (!hasThirdAppliedTheCommand) {
            third.kill();
        }
        cluster.await(submit(first, A, "1"));
        cluster.runFor(3_000);
        third.kill();
        cluster.restart(second, Build.DIVERGES);
        cluster.runFor(5_000);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void twoFaultyReplaysNeitherConfirmEachOtherNorOutvoteTheOriginal(
            boolean hasThirdAppliedTheCommand, boolean faultyMemberLeads) {
        rollOutToSecond(hasThirdAppliedTheCommand);
        cluster.await(member(first).transferLeadershipAsync(id(faultyMemberLeads ? second : first)));

        first.spendInStateMachine(1_500_000_000L); // so that the faulty member's checksums arrive first
        cluster.restart(third, Build.DIVERGES);

        for (int i = 0; i < 1_500; i++) {
            assertThat(member(second).readiness().isReady()).isFalse();
            assertThat(member(third).readiness().isReady()).isFalse();
            cluster.runFor(10);
        }
        assertThat(member(first).readiness().isReady()).isTrue();
        assertThat(member(first).status().alarms()).map(Alarm::kind).containsOnly(Alarm.Kind.DISPUTED);
        assertThat(cluster.await(cluster.clientOf(third).read(A, "", Consistency.LINEARIZABLE)))
                .isEqualTo("1");
    }

    @Test
    void correctReplayHelpsTheOriginalToOutvoteTheFaultyMember() {
        rollOutToSecond(/* hasThirdAppliedTheCommand= */ false);

        cluster.restart(third, Build.USUAL);
        cluster.runFor(10_000);

        assertThat(states(second)).contains("a halted");
        assertThat(member(first).readiness().isReady()).isTrue();
        assertThat(member(third).readiness().isReady()).isTrue();
    }

    @Test
    void amongReplaysAloneTheMajorityDecides() {
        cluster.await(submit(first, A, "1"));
        all.forEach(SimulatedMachine::kill);

        cluster.restart(first, Build.DIVERGES);
        cluster.restart(second, Build.USUAL);
        cluster.restart(third, Build.USUAL);
        cluster.runFor(15_000);

        assertThat(states(first)).contains("a halted");
        assertThat(member(second).readiness().isReady()).isTrue();
        assertThat(member(third).readiness().isReady()).isTrue();
    }
}
