package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.NotDoneException;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A leader whose state machine has halted should transfer leadership to a healthy voter, and must not spread a wrong
 * state. These tests add load, latency and partitions to the cases of {@link UnhealthyMemberTest}.
 *
 * <p>{@link Build} describes the state machines A and B, whose results are the total length of their commands.
 */
@Tag("slow")
final class UnhealthyLeaderTest extends BuildsScenario {

    /** During a halt, the log has reached its limit once this many snapshots have fallen due. */
    private static final int SNAPSHOTS_DUE_AT_LIMIT = 16;

    @Test
    void haltedLeaderUnderLoadTransfersToTheSlowerHealthyVoter() {
        cluster.restartWithoutResults(third, Build.CORRECTED);
        cluster.runFor(3_000);
        long delayNanos = Duration.ofMillis(20).toNanos();
        cluster.network().delays(third.host(), first.host(), delayNanos, delayNanos);

        int commandsBeforeHalt = 100;
        for (int i = 0; i < 4_000; i++) {
            if (i == commandsBeforeHalt) {
                submit(first, A, Build.POISON);
            } else {
                submit(first, B, "x".repeat(3_000));
            }
            cluster.runFor(5);
        }

        assertThat(cluster.leader())
                .as(
                        "with %d log bytes and a lag of %d entries",
                        member(first).status().vitals().storage().logBytes(),
                        member(first).status().commitIndex() - status(third).appliedIndex())
                .isSameAs(third);
    }

    @Test
    void healthyVoterThatCannotWinCausesNoElections() {
        SimulatedMachine fourth = join(Build.USUAL, /* isReplica= */ false);
        List<SimulatedMachine> others = List.of(second, third, fourth);
        SimulatedMachine healthy = join(Build.CORRECTED, /* isReplica= */ false);
        cluster.cutOff(healthy, others);
        cluster.runFor(10_000);

        haltWithPoison();
        long longestMs = 0;
        for (int i = 0; i < 600; i++) {
            long latencyMs = cluster.millisUntil(submit(second, B, "x"));
            longestMs = Math.max(longestMs, latencyMs);
            cluster.runFor(100);
        }

        assertThat(member(first).term().number())
                .as("with writes of up to %d ms", longestMs)
                .isOne();
    }

    @Test
    void commandsThroughAHealthyReplicaDoNotGrowALogAtItsLimit() {
        SimulatedMachine replica = join(Build.CORRECTED, /* isReplica= */ true);
        haltWithPoison();
        writeUntilSnapshotsAreDue(SNAPSHOTS_DUE_AT_LIMIT);
        cluster.runFor(2_000);
        long before = member(first).status().lastIndex();

        for (int i = 0; i < 200; i++) {
            assertThat(cluster.failureOf(submit(replica, B, "x"))).isInstanceOf(NotDoneException.class);
            cluster.runFor(50);
        }

        assertThat(member(first).status().lastIndex() - before).isLessThan(5);
    }

    @Test
    void divergedLeaderDoesNotSpreadItsState() {
        // The third member diverges, and takes a snapshot of its wrong state.
        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(3_000);
        for (int i = 0; i < 5; i++) {
            cluster.await(submit(third, A, "x".repeat(60_000)));
        }
        cluster.await(member(third).compactAsync());
        cluster.runFor(5_000);
        assertThat(states(third)).contains("a halted");

        // It must lead, because the only other running voter has a shorter log and is unhealthy too.
        second.kill();
        cluster.await(submit(first, B, "1"));
        first.kill();
        cluster.restartWithoutResults(second, Build.CANNOT_RESTORE);
        cluster.runFor(5_000);
        assertThat(cluster.leader()).isSameAs(third);

        // At first, a new member can reach only the diverged leader.
        SimulatedMachine joiner = cluster.machine();
        joiner.tune(Build.USUAL);
        cluster.cutOff(joiner, List.of(second));
        joiner.start(MemberBootstrap.Intent.JOIN, List.of(third.address()));
        cluster.runFor(15_000);
        cluster.network().healAll();
        cluster.runFor(15_000);

        String correctTotal = Integer.toString(5 * 60_000);
        assertThat(outcome(read(joiner, A)))
                .as("from %s, led by %s", cluster.sources(joiner), cluster.leader())
                .isIn(correctTotal, "failed");
    }
}
