package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A snapshot of a state that is known to be wrong never makes a healthy member. */
final class WrongSnapshotTest extends BuildsScenario {

    /** The log fits one segment, so a new member replays it. */
    WrongSnapshotTest() {
        super(options -> Build.USUAL.apply(options).segmentBytes(4 << 20));
    }

    @Test
    void repeatedJoinWithAFixDoesNotKeepTheDivergedState() {
        cluster.await(submit(first, A, "1"));
        write(2);
        SimulatedMachine joiner = startJoining(Build.DIVERGES, false);
        assertThat(cluster.await(joinFailure)).hasMessageContaining("has diverged");

        joiner.kill();
        joiner.tune(Build.USUAL);
        joiner.start(MemberBootstrap.Intent.JOIN, List.of(first.address()));
        cluster.runFor(10_000);

        assertThat(outcome(read(joiner, A)))
                .as("with %d voters", member(first).roster().voters().size())
                .isIn("1", "failed");
    }

    @Test
    void restartDoesNotMakeADivergedMemberServeItsState() {
        cluster.restart(third, Build.DIVERGES);
        cluster.runFor(3_000);
        cluster.await(submit(third, A, "1"));
        cluster.await(member(third).compactAsync());
        cluster.runFor(30_000);
        assertThat(states(third)).contains("a halted");

        cluster.restart(third, Build.USUAL);
        cluster.runFor(30_000);

        assertThat(cluster.failureOf(read(third, A))).hasMessageContaining("had diverged");

        cluster.await(submit(first, B, "x"));
        cluster.await(member(first).compactAsync());
        cluster.runFor(3_000);
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
    }
}
