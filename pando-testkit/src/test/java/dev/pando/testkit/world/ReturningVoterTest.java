package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Alarm;
import dev.pando.CommandContext;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.StateMachine;
import dev.pando.Status;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.UnaryOperator;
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
        cluster.restartWithoutResults(second, Build.DIVERGES);
        cluster.runFor(5_000);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void twoFaultyReplaysNeitherConfirmEachOtherNorOutvoteTheOriginal(
            boolean hasThirdAppliedTheCommand, boolean faultyMemberLeads) {
        rollOutToSecond(hasThirdAppliedTheCommand);
        cluster.await(member(first).transferLeadershipAsync(id(faultyMemberLeads ? second : first)));

        first.spendInStateMachine(1_500_000_000L); // so that the faulty member's checksums arrive first
        cluster.restartWithoutResults(third, Build.DIVERGES);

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

    private void assertOnlyTheOriginalIsReady() {
        assertThat(all).filteredOn(each -> member(each).readiness().isReady()).containsExactly(first);
        assertThat(member(first).status().alarms()).map(Alarm::kind).containsOnly(Alarm.Kind.DISPUTED);
    }

    @Test
    void stalledDiskDoesNotMakeAReplayCountAsConfirmed() {
        rollOutToSecond(/* hasThirdAppliedTheCommand= */ false);
        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(10_000);

        third.stallDiskFor(8_000_000_000L);
        for (int i = 0; i < 20; i++) {
            submit(first, B, "x");
            cluster.runFor(500);
        }
        cluster.runFor(5_000);

        assertOnlyTheOriginalIsReady();
    }

    @Test
    void haltOfAnotherStateMachineDoesNotMakeAReplayCountAsConfirmed() {
        third.kill();
        cluster.await(submit(first, A, "1"));
        cluster.failureOf(submit(first, B, Build.FATAL));
        cluster.restartWithoutResults(second, Build.DIVERGES);
        cluster.runFor(10_000);

        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(15_000);

        assertThat(states(first)).doesNotContain("a halted");
    }

    @Test
    void replayThatTimesOutDuringADisputeStaysUnconfirmed() {
        rollOutToSecond(/* hasThirdAppliedTheCommand= */ false);

        first.pauseFor(6_000_000_000L);
        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(25_000);

        assertOnlyTheOriginalIsReady();
    }

    /** Makes each snapshot large. */
    private static final class Ballast implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            return command;
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            byte[] bytes = new byte[3 << 20];
            new Random(1).nextBytes(bytes);
            out.write(bytes);
        }

        @Override
        public void restore(InputStream in) {}
    }

    @Test
    void leaderServesWhileTheOnlyOtherCandidateCopiesASnapshot() {
        MachineType<String, String> ballast = JournalMachine.type("ballast", "journal");
        Function<Build, UnaryOperator<RaftOptions>> large =
                build -> options -> build.apply(options).machine(ballast, Ballast::new);
        all.forEach(machine -> cluster.restartWithoutResults(machine, large.apply(Build.USUAL)));
        cluster.runFor(5_000);
        cluster.await(submit(first, ballast, "x"));
        third.kill();
        for (int i = 0; i < 12; i++) {
            cluster.await(submit(first, B, WitnessedPair.LARGE));
            cluster.runFor(500);
        }
        cluster.runFor(20_000);
        cluster.await(member(first).compactAsync());
        cluster.await(member(second).compactAsync());
        cluster.await(submit(first, A, "1"));
        cluster.restartWithoutResults(second, large.apply(Build.DIVERGES));
        cluster.runFor(8_000);
        cluster.restartWithoutResults(first, large.apply(Build.USUAL));
        cluster.runFor(15_000);

        cluster.limitBandwidth(third, 50_000);
        third.start(MemberBootstrap.Intent.RESUME, List.of());
        cluster.runFor(12_000);

        Member leader = member(cluster.leader());
        assertThat(leader.status().members()).map(Status.MemberStatus::state).contains("catching-up");
        assertThat(leader.readiness()).isEqualTo(Readiness.READY);
    }

    @Test
    void correctReplayHelpsTheOriginalToOutvoteTheFaultyMember() {
        rollOutToSecond(/* hasThirdAppliedTheCommand= */ false);

        cluster.restartWithoutResults(third, Build.USUAL);
        cluster.runFor(10_000);

        assertThat(states(second)).contains("a halted");
        assertThat(member(first).readiness().isReady()).isTrue();
        assertThat(member(third).readiness().isReady()).isTrue();
    }

    @Test
    void amongReplaysAloneTheMajorityDecides() {
        cluster.await(submit(first, A, "1"));
        all.forEach(SimulatedMachine::kill);

        cluster.restartWithoutResults(first, Build.DIVERGES);
        cluster.restartWithoutResults(second, Build.USUAL);
        cluster.restartWithoutResults(third, Build.USUAL);
        cluster.runFor(15_000);

        assertThat(states(first)).contains("a halted");
        assertThat(member(second).readiness().isReady()).isTrue();
        assertThat(member(third).readiness().isReady()).isTrue();
    }
}
