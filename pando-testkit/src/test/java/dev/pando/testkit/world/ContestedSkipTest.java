package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClientSession;
import dev.pando.NotDoneException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A state machine halts when it throws: it applies no further command, although its member still replicates the log. A
 * skip is an operator's request, stored in the log, that every member leave out the failing command.
 *
 * <p>In these tests, a member with a corrected build has already applied that command. The skip must be rejected, or
 * else leave all members with the same state.
 *
 * <p>{@link Build} describes the state machines A and B, whose results are the total length of their commands.
 */
@Tag("extended")
final class ContestedSkipTest extends BuildsScenario {

    @Test
    void skipAfterCopyingASnapshotWithTheCommandLeavesOneState() {
        long index = haltWithPoison();
        cluster.restart(third, Build.CORRECTED);
        cluster.runFor(3_000);
        cluster.await(member(third).transferLeadershipAsync(id(third)));

        // The halted members begin to copy the new leader's snapshot, which includes the command.
        second.stallSnapshotsFor(Duration.ofSeconds(4).toNanos());
        writeUntilSnapshotsAreDue(1);
        cluster.runFor(2_000);
        third.kill();
        cluster.runFor(5_000);

        String skip = outcome(member(second).forceSkipAsync(index));
        cluster.runFor(10_000);

        // Either both members are still halted, or both have the state without the command.
        assertThat(List.of(outcome(read(first, A)), outcome(read(second, A))))
                .containsOnly(skip.equals("failed") ? "failed" : "0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void skipAfterARolledBackFixIsRejected(boolean hasEarlierCommand) {
        if (hasEarlierCommand) {
            cluster.await(submit(first, A, "0"));
        }
        long index = haltWithPoison();
        cluster.failureOf(submit(first, A, "1"));

        // Two members get the fix, apply the command, and are rolled back.
        for (Build build : List.of(Build.CORRECTED, Build.USUAL)) {
            cluster.restart(second, build);
            cluster.restart(third, build);
            cluster.runFor(5_000);
        }

        assertThat(cluster.failureOf(member(first).skipAsync(index))).isInstanceOf(NotDoneException.class);
        all.forEach(machine -> cluster.restart(machine, Build.CORRECTED));
        cluster.runFor(10_000);

        assertThat(all).extracting(machine -> status(machine).trouble()).containsOnly("");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 200})
    void skipOnTheOnlyHaltedMemberDoesNotUndoAnAcknowledgedCommand(int delayMs) {
        cluster.restart(second, Build.CORRECTED);
        cluster.restart(third, Build.CORRECTED);
        cluster.runFor(3_000);
        assertThat(cluster.await(submit(second, A, Build.POISON))).isEqualTo("1");
        cluster.runUntil(() -> status(first).haltedIndex() != 0, 1_000, "the halt");
        cluster.runFor(delayMs);

        outcome(member(first).skipAsync(status(first).haltedIndex()));
        cluster.runFor(10_000);

        assertThat(outcome(read(second, A))).isEqualTo("1");
    }

    @Test
    void retryAfterALateSkipGetsTheSameResultOnEachMember() {
        SimulatedMachine replica = join(Build.CORRECTED, /* isReplica= */ true);
        ClientSession session = cluster.await(member(first).openClientSession(Duration.ofMinutes(10)));
        long index = haltWithPoison();
        cluster.failureOf(session.machine(A, /* firstNumber= */ 1).submitAsync("1"));
        writeUntilSnapshotsAreDue(2);

        // The forced skip is accepted, because the leader cannot reach the replica that has applied the command.
        cluster.cutOff(replica, all);
        cluster.runFor(3_000);
        cluster.await(member(first).forceSkipAsync(index));
        cluster.network().healAll();
        cluster.runFor(10_000);
        assertThat(cluster.await(read(replica, A))).isEqualTo("1");

        assertThat(List.of(first, replica))
                .extracting(machine -> outcome(member(machine)
                        .clientSession(session.id())
                        .machine(A, /* firstNumber= */ 1)
                        .submitAsync("1")))
                .containsOnly("1");
    }

    private void assertSkipIsRejected(long index, SimulatedMachine objector, String reason) {
        assertThat(cluster.failureOf(member(first).skipAsync(index)))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining(id(objector).brief() + " " + reason);
    }

    @Test
    void commandThatAReadReplicaHasAppliedIsNotSkipped() {
        SimulatedMachine replica = join(Build.CORRECTED, /* isReplica= */ true);

        long index = haltWithPoison();

        assertSkipIsRejected(index, replica, "has passed entry");
    }

    @Test
    void commandThatAnUnresponsiveMemberHasAppliedIsNotSkipped() {
        SimulatedMachine replica = join(Build.CORRECTED, /* isReplica= */ true);
        long index = haltWithPoison();
        cluster.runFor(1_000);
        assertThat(cluster.await(read(replica, A))).isEqualTo("1");
        cluster.cutOff(replica, all);
        cluster.runFor(3_000);

        assertSkipIsRejected(index, replica, "is unresponsive, and may have applied entry " + index);
    }

    /** The third member applies the poison command, but is halted by another command, before or after it. */
    @ParameterizedTest
    @ValueSource(strings = {"later", "earlier in another state machine"})
    void commandThatAHaltedVoterHasAppliedIsNotSkipped(String halt) {
        boolean haltsLater = halt.equals("later");
        cluster.restart(third, Build.CORRECTED);
        cluster.runFor(3_000);
        if (!haltsLater) {
            cluster.failureOf(submit(first, B, Build.FATAL));
        }
        long index = haltWithPoison();
        cluster.failureOf(submit(first, haltsLater ? A : B, Build.FATAL));
        cluster.runFor(3_000);
        cluster.await(member(first).transferLeadershipAsync(id(first)));

        assertSkipIsRejected(index, third, "has passed entry");
    }
}
