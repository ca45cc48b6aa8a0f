package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CommandContext;
import dev.pando.RaftOptions;
import dev.pando.StateMachine;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A faulty release changes the result of one rare command, and of no later one. The members replay from different
 * snapshots and at different speeds, so not all of them can compare that result.
 */
@Tag("slow")
final class RareCommandAlarmTest extends BuildsScenario {
    private static final String RARE = "rare";
    private static final UnaryOperator<RaftOptions> CORRECT = release(RARE, () -> {});
    private static final UnaryOperator<RaftOptions> FAULTY = release("wrong", () -> {});

    RareCommandAlarmTest() {
        super(CORRECT);
    }

    private static UnaryOperator<RaftOptions> release(String rareResult, Runnable onApply) {
        return options ->
                options.machine(A, () -> new Echo(rareResult, onApply)).segmentBytes(64 << 10);
    }

    private void submitOrdinary(int count) {
        for (int i = 0; i < count; i++) {
            cluster.await(submit(first, A, "x".repeat(16 << 10)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void voterThatHasNotAppliedTheDifferingCommandCannotConfirmTheReplay(boolean isOtherVoterSlow) {
        cluster.await(submit(first, A, RARE));
        cluster.runFor(500);
        cluster.await(member(first).compactAsync());
        submitOrdinary(3);
        cluster.restartWithoutResults(first, CORRECT);
        cluster.runFor(5_000);
        cluster.await(member(first).transferLeadershipAsync(id(first)));

        if (isOtherVoterSlow) {
            second.pauseFor(1_000_000_000L);
        }
        cluster.restartWithoutResults(third, FAULTY);

        for (int i = 0; i < 1_000; i++) {
            assertThat(member(third).readiness().isReady()).isFalse();
            cluster.runFor(10);
        }
        assertThat(member(first).status().alarms()).hasSize(1);
    }

    @Test
    void oneVoterDoesNotOutvoteAJoinerWhoseResultAnotherVoterShares() {
        cluster.await(member(third).leaveAsync());
        submitOrdinary(1);
        cluster.await(member(first).compactAsync());
        cluster.restartWithoutResults(first, CORRECT);
        cluster.restartWithoutResults(second, FAULTY);
        cluster.runFor(5_000);
        cluster.await(member(first).transferLeadershipAsync(id(second)));
        cluster.await(submit(first, A, RARE));

        SimulatedMachine joiner = cluster.machine();
        joiner.tune(CORRECT);
        joiner.start(MemberBootstrap.Intent.JOIN, List.of(second.address()));
        cluster.runFor(10_000);

        assertThat(JournalMachine.states(joiner)).containsExactly("a running");
    }

    @Test
    void replacementDuringASlowReplayEndsTheAlarm() {
        submitOrdinary(100);
        cluster.await(member(first).compactAsync());
        submitOrdinary(1);
        second.kill();
        cluster.await(submit(first, A, RARE));
        cluster.restartWithoutResults(third, FAULTY);
        cluster.runFor(5_000);
        assertThat(member(first).status().alarms()).hasSize(1);

        cluster.restartWithoutResults(third, release(RARE, () -> third.spendInStateMachine(100_000_000)));
        long millis = cluster.millisUntil(member(first).replaceStateAsync(id(third)));
        cluster.runFor(10_000);

        assertThat(millis)
                .as("a request that the restart has lost is retried at once")
                .isLessThan(10_000);
        assertThat(member(first).status().alarms()).isEmpty();
        assertThat(member(third).readiness().isReady()).isTrue();
    }

    @Test
    void stateThatWasReplacedNoLongerCountsAgainstItsSource() {
        cluster.await(submit(first, A, RARE));
        cluster.runFor(500);
        second.kill();
        cluster.restartWithoutResults(third, FAULTY);
        cluster.runFor(5_000);
        cluster.await(member(first).replaceStateAsync(id(third)));
        cluster.runFor(5_000);

        cluster.restartWithoutResults(second, FAULTY);
        cluster.runFor(10_000);

        assertThat(states(first)).containsExactly("a running");
        assertThat(member(second).readiness().isReady()).isFalse();
    }

    private record Echo(String rareResult, Runnable onApply) implements StateMachine<String, String> {
        @Override
        public String apply(CommandContext context, String command) {
            onApply.run();
            return command.equals(RARE) ? rareResult : command;
        }

        @Override
        public void snapshot(OutputStream out) {}

        @Override
        public void restore(InputStream in) {}
    }
}
