package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.InvalidDataException;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.Recovery;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.offline.LocalRecovery;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Recovers a member's data with an advanced index. The data has a snapshot and later commands, whose total is "3". */
@Tag("extended")
final class AdvancedRecoveryTest {
    private static final long ADVANCE = 1_000_000_000;

    /** The simulated clock starts at 0, so a start that follows it skips only this many indexes for certain. */
    private static final long LEAST_BY_CLOCK = 100_000;

    private static final RaftOptions APPLICATION = Build.USUAL.apply(Raft.options());

    private static final class Survivor extends BuildsScenario {
        private final ClusterId oldCluster = member(first).status().cluster();

        Survivor() {
            cluster.await(submit(first, A, "1"));
            cluster.await(member(first).compactAsync());
            cluster.await(submit(first, A, "22"));
        }

        Survivor stopAll() {
            all.forEach(SimulatedMachine::crash);
            return this;
        }

        void recover(RaftOptions application, int seed) {
            recover(application, seed, recovery -> recovery.advanceIndexBy(ADVANCE));
        }

        private void recover(RaftOptions application, int seed, Consumer<Recovery> choice) {
            Path data = Path.of("/" + first.host());
            try (LocalRecovery recovery =
                    LocalRecovery.open(first.disk(), new SeededRandom(seed), data, ProtocolLevel.HIGHEST)) {
                recovery.prepareAdvance(application, cluster.nowMillis());
                choice.accept(recovery);
                recovery.run();
            }
        }

        /** Recovers without the state machines, as the CLI does. */
        void recoverPlainly(int seed) {
            recover(Raft.options(), seed, recovery -> {});
        }

        /** Returns whether the start has finished before the disk died. */
        boolean startUntilStep(int step) {
            first.disk().dieAtOperation(step);
            first.start(MemberBootstrap.Intent.RESUME, List.of());
            boolean isDone = !first.disk().isDead();
            first.crash();
            return isDone;
        }

        /** Returns whether the recovery has finished before the disk died. */
        boolean recoverUntilStep(int step) {
            first.disk().dieAtOperation(step);
            try {
                recover(APPLICATION, step);
            } catch (RaftException e) {
                assertThat(first.disk().isDead()).as(e.getMessage()).isTrue();
            }
            boolean isDone = !first.disk().isDead();
            first.disk().crash(step);
            return isDone;
        }

        Member resume() {
            assertThat(first.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
            cluster.runFor(3_000);
            return member(first);
        }

        void assertServesBeyond(long index) {
            assertThat(resume().status().commitIndex()).isGreaterThan(index);
            assertThat(cluster.await(submit(first, A, "4"))).isEqualTo("4");
        }
    }

    @Test
    void newClusterKeepsTheStateAndGrowsAndStopsTheOldMembers() {
        Survivor survivor = new Survivor().stopAll();

        survivor.recover(APPLICATION, /* seed= */ 1);

        survivor.assertServesBeyond(ADVANCE);
        SimulatedMachine joiner = survivor.join(Build.USUAL, /* isReplica= */ false);
        assertThat(survivor.cluster.await(read(joiner, A))).isEqualTo("4");
        survivor.second.start(MemberBootstrap.Intent.RESUME, List.of());
        survivor.cluster.runFor(10_000);
        assertThat(survivor.second.member()).isNull();
    }

    @Test
    void firstStartSkipsIndexesAndLaterStartsDoNot() {
        Survivor survivor = new Survivor().stopAll();
        survivor.recoverPlainly(/* seed= */ 1);

        survivor.assertServesBeyond(LEAST_BY_CLOCK);
        long index = member(survivor.first).status().commitIndex();
        survivor.first.crash();

        assertThat(survivor.resume().status().commitIndex()).isBetween(index, index + 10);
        SimulatedMachine joiner = survivor.join(Build.USUAL, /* isReplica= */ false);
        assertThat(survivor.cluster.await(read(joiner, A))).isEqualTo("4");
    }

    @Test
    @Tag("slow")
    void afterACrashAtAnyStepOfTheFirstStartTheNextOneSkipsIndexes() {
        boolean isDone = false;
        for (int step = 1; !isDone; step++) {
            Survivor survivor = new Survivor().stopAll();
            survivor.recoverPlainly(step);

            isDone = survivor.startUntilStep(step);

            survivor.assertServesBeyond(LEAST_BY_CLOCK);
        }
    }

    @Test
    void haltedMemberStartsSoThatItsCommandCanBeSkipped() {
        Survivor survivor = new Survivor();
        long poison = survivor.haltWithPoison();
        survivor.stopAll().recoverPlainly(/* seed= */ 1);

        survivor.cluster.await(survivor.resume().skipAsync(poison));

        survivor.cluster.runFor(1_000);
        survivor.stopAll().recoverPlainly(/* seed= */ 3);
        survivor.assertServesBeyond(LEAST_BY_CLOCK);
    }

    @Test
    void missingStateMachineChangesNothing() {
        Survivor survivor = new Survivor().stopAll();
        long usedBytes = survivor.first.disk().used();

        assertThatThrownBy(() -> survivor.recover(Raft.options(), /* seed= */ 1))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContainingAll("cannot be recovered", "'a'", "RaftOptions.recovery");

        assertThat(survivor.first.disk().used()).isEqualTo(usedBytes);
        assertThat(survivor.resume().status().cluster()).isEqualTo(survivor.oldCluster);
    }

    @Test
    void stateMachineWithoutCommandsMustBeRegisteredToo() {
        BuildsScenario unused = new BuildsScenario() {};
        unused.cluster.runFor(3_000);
        unused.all.forEach(SimulatedMachine::kill);
        Path data = Path.of("/" + unused.first.host());

        try (LocalRecovery recovery =
                LocalRecovery.open(unused.first.disk(), new SeededRandom(1), data, ProtocolLevel.HIGHEST)) {
            recovery.advanceIndexBy(ADVANCE);

            assertThatThrownBy(recovery::run)
                    .isInstanceOf(InvalidDataException.class)
                    .hasMessageContaining("Register the same state machines");
        }
    }

    @Test
    void haltChangesNothingAndNeverAdvisesToEmptyTheDirectory() {
        Survivor survivor = new Survivor();
        survivor.haltWithPoison();
        survivor.stopAll();

        assertThatThrownBy(() -> survivor.recover(APPLICATION, /* seed= */ 1))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("Correct the state machine")
                .hasMessageNotContainingAny("backup", "empty");

        assertThat(survivor.resume().status().cluster()).isEqualTo(survivor.oldCluster);
    }

    @Test
    @Tag("slow")
    void afterACrashAtAnyStepTheMemberLeadsOnlyAnAdvancedClusterAndTheRecoveryCanBeRepeated() {
        List<String> outcomes = new ArrayList<>();
        for (int step = 1; !outcomes.contains("done"); step++) {
            outcomes.add(outcomeOfCrashAt(step));
        }

        assertThat(outcomes.stream().distinct())
                .containsExactly("waits in the old cluster", "waits in a new cluster", "leads", "done");
    }

    private static String outcomeOfCrashAt(int step) {
        Survivor survivor = new Survivor().stopAll();
        if (survivor.recoverUntilStep(step)) {
            return "done";
        }
        Member member = survivor.resume();
        boolean leads = member.term().leader().isPresent();
        boolean isOld = member.status().cluster().equals(survivor.oldCluster);
        assertThat(!leads || member.status().commitIndex() > ADVANCE)
                .as("step %d", step)
                .isTrue();

        survivor.stopAll().recover(APPLICATION, -step);
        survivor.assertServesBeyond(ADVANCE);
        if (leads) {
            return "leads";
        }
        return isOld ? "waits in the old cluster" : "waits in a new cluster";
    }
}
