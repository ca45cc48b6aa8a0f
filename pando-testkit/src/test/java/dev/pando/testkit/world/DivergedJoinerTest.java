package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A join fails if the new member's results differ from the cluster's. Its wrong state must not become a voter's, even
 * if it joins again with a correct build.
 *
 * <p>{@link Build} describes the state machines A and B, whose results are the total length of their commands.
 */
final class DivergedJoinerTest extends BuildsScenario {

    /** The log fits one segment, so a new member replays it. */
    DivergedJoinerTest() {
        super(options -> Build.USUAL.apply(options).segmentBytes(4 << 20));
    }

    @Test
    void repeatedJoinWithAFixNeedsAnEmptyDirectory() {
        cluster.await(submit(first, A, "1"));
        writeUntilSnapshotsAreDue(2);
        SimulatedMachine joiner = startJoining(Build.DIVERGES, /* isReplica= */ false);
        assertThat(cluster.await(joinFailure)).hasMessageContainingAll("has diverged", "move its data directory away");
        joiner.kill();
        joiner.tune(Build.USUAL);

        joiner.start(MemberBootstrap.Intent.JOIN, List.of(first.address()));
        cluster.runUntil(() -> joiner.isReady() || joiner.hasFailedToJoin(), 20_000, "the end of the join");

        assertThat(joiner.hasFailedToJoin()).isTrue();
        assertThat(member(first).roster().voters()).hasSize(3);
        cluster.await(member(first)
                .removeAsync(member(first).roster().learners().get(0).id()));
        SimulatedMachine empty = join(Build.USUAL, /* isReplica= */ false);
        assertThat(cluster.await(read(empty, A))).isEqualTo("1");
        assertThat(member(first).status().alarms()).isEmpty();
    }
}
