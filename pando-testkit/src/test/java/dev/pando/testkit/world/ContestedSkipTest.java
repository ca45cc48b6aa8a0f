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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Skips of a command that some members have applied. */
final class ContestedSkipTest extends BuildsScenario {

    @Test
    void skipAfterCopyingASnapshotWithTheCommandLeavesOneState() {
        long index = poison();
        cluster.restart(third, Build.CORRECTED);
        cluster.runFor(3_000);
        cluster.await(member(third).transferLeadershipAsync(id(third)));
        second.stallSnapshotsFor(4_000_000_000L);
        write(1);
        cluster.runFor(2_000);
        third.kill();
        cluster.runFor(5_000);

        String skip = outcome(member(second).skipAsync(index));
        cluster.runFor(10_000);

        assertThat(List.of(outcome(read(first, A)), outcome(read(second, A))))
                .containsOnly(skip.equals("failed") ? "failed" : "0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void skipAfterARolledBackFixIsRejected(boolean hasEarlierCommand) {
        if (hasEarlierCommand) {
            cluster.await(submit(first, A, "0"));
        }
        long index = poison();
        cluster.failureOf(submit(first, A, "1"));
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
        assertThat(cluster.await(submit(second, A, "!"))).isEqualTo("1");
        cluster.runUntil(() -> status(first).haltedIndex() != 0, 1_000, "the halt");
        cluster.runFor(delayMs);

        outcome(member(first).skipAsync(status(first).haltedIndex()));
        cluster.runFor(10_000);

        assertThat(outcome(read(second, A))).isEqualTo("1");
    }

    @Test
    void retryAfterALateSkipGetsTheSameResultOnEachMember() {
        SimulatedMachine replica = join(Build.CORRECTED, true);
        ClientSession session = cluster.await(member(first).openClientSession(Duration.ofMinutes(10)));
        long index = poison();
        cluster.failureOf(session.machine(A, 1).submitAsync("1"));
        write(2);
        cluster.cutOff(replica, all);
        cluster.runFor(3_000);
        cluster.await(member(first).skipAsync(index));
        cluster.network().healAll();
        cluster.runFor(10_000);
        assertThat(cluster.await(read(replica, A))).isEqualTo("1");

        assertThat(List.of(first, replica))
                .extracting(machine -> outcome(member(machine)
                        .clientSession(session.id())
                        .machine(A, 1)
                        .submitAsync("1")))
                .containsOnly("1");
    }

    private void assertSkipIsRejected(long index, SimulatedMachine because, String reason) {
        assertThat(cluster.failureOf(member(first).skipAsync(index)))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining(id(because).brief() + " " + reason);
    }

    @Test
    void commandThatAReadReplicaHasAppliedIsNotSkipped() {
        SimulatedMachine replica = join(Build.CORRECTED, true);

        assertSkipIsRejected(poison(), replica, "has passed entry");
    }

    @ParameterizedTest
    @ValueSource(strings = {"later", "earlier in another state machine"})
    void commandThatAHaltedVoterHasAppliedIsNotSkipped(String halt) {
        cluster.restart(third, Build.CORRECTED);
        cluster.runFor(3_000);
        if (!halt.equals("later")) {
            cluster.failureOf(submit(first, B, Build.FATAL));
        }
        long index = poison();
        cluster.failureOf(submit(first, halt.equals("later") ? A : B, Build.FATAL));
        cluster.runFor(3_000);
        cluster.await(member(first).transferLeadershipAsync(id(first)));

        assertSkipIsRejected(index, third, "has passed entry");
    }
}
