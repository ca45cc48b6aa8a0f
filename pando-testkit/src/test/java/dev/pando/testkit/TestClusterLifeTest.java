package dev.pando.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.InvalidDataException;
import dev.pando.JoinException;
import dev.pando.Machine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.RaftOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests joins, crashes and upgrades in a {@link TestCluster}. */
@Tag("slow")
final class TestClusterLifeTest {
    @ParameterizedTest
    @EnumSource
    void anAddedMemberReceivesTheStateAlsoAfterAFailedJoin(Sums sums) {
        try (TestCluster cluster = TestCluster.start(1, sums.options())) {
            cluster.member(0).machine(Sums.TYPE).submit(3L);
            cluster.member(0).compactAsync().join();

            // A member that lacks the state machine cannot join.
            assertThatThrownBy(() -> cluster.addMember(Sums.BASE)).isInstanceOf(JoinException.class);

            Member added = cluster.addMember();

            assertThat(cluster.members()).containsExactly(cluster.member(0), added);
            assertThat(added.machine(Sums.TYPE).read(0L)).isEqualTo(3);
        }
    }

    /** A member that stops gracefully writes the end of its log into its vote file. */
    @Test
    void aCrashDoesNotRecordTheEndOfTheLogButAStopDoes() throws IOException {
        try (TestCluster cluster = TestCluster.start(1, Sums.IN_MEMORY.options())) {
            Path voteFile = cluster.directory().resolve("member-0/groups/0000000000000000/vote");
            Member member = cluster.member(0);
            member.machine(Sums.TYPE).submit(3L);
            byte[] beforeCrash = Files.readAllBytes(voteFile);

            cluster.crash(member);

            assertThat(Files.readAllBytes(voteFile)).isEqualTo(beforeCrash);
            assertThat(member.closed()).isCompletedExceptionally();

            Member restarted = cluster.restart(member);
            assertThat(restarted.machine(Sums.TYPE).submit(1L)).isEqualTo(4);
            byte[] beforeStop = Files.readAllBytes(voteFile);
            cluster.stop(member);
            assertThat(Files.readAllBytes(voteFile)).isNotEqualTo(beforeStop);
        }
    }

    @ParameterizedTest
    @EnumSource
    void twoMembersAndAWitnessSurviveACrashOfEach(Sums sums) {
        try (TestCluster cluster = TestCluster.start(2, sums.options())) {
            cluster.addWitness();
            Machine<Long, Long> sum = cluster.newClient().machine(Sums.TYPE);
            for (int i = 0; i < 3; i++) {
                cluster.crash(cluster.member(i));
                assertThat(sum.submit(1L)).isEqualTo(i + 1);
                assertThat(cluster.awaitLeader().self().isWitness()).isFalse();
                cluster.restart(cluster.member(i));
            }
        }
    }

    @Test
    void aRollingUpgradeKeepsTheStateAndLaterRestartsKeepTheNewCode() {
        MachineType<Long, Long> next = Sums.TYPE.withVersion(1);
        RaftOptions upgraded = Sums.WITH_CHECKPOINTS.options(next);
        try (TestCluster cluster = TestCluster.start(2, Sums.IN_MEMORY.options())) {
            cluster.addWitness();
            Machine<Long, Long> sum = cluster.newClient().machine(Sums.TYPE);
            for (int i = 0; i < 2; i++) {
                sum.submit(1L);
                cluster.restart(cluster.member(i), upgraded);
            }

            // A restart without the state machine fails, and its options must not be kept.
            assertThatThrownBy(() -> cluster.restart(cluster.member(0), Sums.BASE))
                    .isInstanceOf(InvalidDataException.class);

            Member restarted = cluster.restart(cluster.member(0));

            assertThat(restarted.options().orElseThrow().machines()).isEqualTo(upgraded.machines());
            assertThat(restarted.machine(next).submit(1L)).isEqualTo(3);
        }
    }
}
