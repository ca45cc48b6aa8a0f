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
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules on unhealthy members under load, latency and partitions. */
@Tag("slow")
final class UnhealthyLeaderTest extends BuildsScenario {

    @Test
    void haltedLeaderUnderLoadTransfersToTheSlowerHealthyVoter() {
        cluster.restart(third, Build.CORRECTED);
        cluster.runFor(3_000);
        cluster.network().delays(third.host(), first.host(), 20_000_000, 20_000_000);
        for (int i = 0; i < 4_000; i++) {
            submit(first, i == 100 ? A : B, i == 100 ? "!" : "x".repeat(3_000));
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
        List<SimulatedMachine> others = List.of(second, third, join(Build.USUAL, false));
        SimulatedMachine healthy = join(Build.CORRECTED, false);
        cluster.cutOff(healthy, others);
        cluster.runFor(10_000);

        poison();
        long longestMs = 0;
        for (int i = 0; i < 600; i++) {
            longestMs = Math.max(longestMs, cluster.millisUntil(submit(second, B, "x")));
            cluster.runFor(100);
        }

        assertThat(member(first).term().number())
                .as("with writes of up to %d ms", longestMs)
                .isOne();
    }

    @Test
    void commandsThroughAHealthyReplicaDoNotGrowALogAtItsLimit() {
        SimulatedMachine replica = join(Build.CORRECTED, true);
        poison();
        write(16);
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
        cluster.restart(third, Build.DIVERGES);
        cluster.runFor(3_000);
        for (int i = 0; i < 5; i++) {
            cluster.await(submit(third, A, "x".repeat(60_000)));
        }
        cluster.await(member(third).compactAsync());
        cluster.runFor(5_000);
        assertThat(states(third)).contains("a halted");
        second.kill();
        cluster.await(submit(first, B, "1"));
        first.kill();
        cluster.restart(second, Build.CANNOT_RESTORE);
        cluster.runFor(5_000);
        assertThat(cluster.leader()).isSameAs(third);
        SimulatedMachine joiner = cluster.machine();
        joiner.tune(Build.USUAL);
        cluster.cutOff(joiner, List.of(second));
        joiner.start(MemberBootstrap.Intent.JOIN, List.of(third.address()));
        cluster.runFor(15_000);
        cluster.network().healAll();
        cluster.runFor(15_000);

        assertThat(outcome(read(joiner, A)))
                .as("from %s, led by %s", cluster.sources(joiner), cluster.leader())
                .isIn("300000", "failed");
    }
}
