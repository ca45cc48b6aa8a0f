package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClientSession;
import dev.pando.Consistency;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A member has diverged if its results differ from those of the majority. Its state machine then halts until an
 * operator replaces its state. Its own snapshots may hold the wrong state, so neither a restart nor another
 * join may make it serve that state.
 *
 * <p>{@link Build} describes the state machines A and B, whose results are the total length of their commands.
 *
 * <p>Members compare their results once a second.
 */
@Tag("extended")
final class WrongSnapshotTest extends BuildsScenario {

    /** The log fits one segment, so a new member replays it. */
    WrongSnapshotTest() {
        super(options -> Build.USUAL.apply(options).segmentBytes(4 << 20));
    }

    @Test
    void repeatedJoinWithAFixDoesNotKeepTheDivergedState() {
        cluster.await(submit(first, A, "1"));
        writeUntilSnapshotsAreDue(2);
        SimulatedMachine joiner = startJoining(Build.DIVERGES, /* isReplica= */ false);
        assertThat(cluster.await(joinFailure)).hasMessageContaining("has diverged");

        joiner.kill();
        joiner.tune(Build.USUAL);
        joiner.start(MemberBootstrap.Intent.JOIN, List.of(first.address()));
        cluster.runFor(10_000);

        assertThat(outcome(read(joiner, A)))
                .as("with %d voters", member(first).roster().voters().size())
                .isIn("1", "failed");
    }

    /** Makes the third member diverge, and returns as soon as it reports its halt. */
    private void diverge() {
        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(3_000);
        cluster.await(submit(first, A, "1"));
        awaitHalt();
    }

    private void awaitHalt() {
        cluster.runUntil(() -> status(third).haltedIndex() != 0, 5_000, "the halt");
    }

    private void replaceState() {
        cluster.await(member(third).replaceStateAsync(id(third)));
    }

    @Test
    void crashAtTheHaltDoesNotMakeADivergedMemberServeItsState() {
        diverge();
        all.forEach(SimulatedMachine::kill);

        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(3_000);
        Requester backup = Requester.sendFrom(
                cluster.machine(), third, new Packet.ExportOpen(/* requestId= */ 1, /* forBackup= */ true));
        cluster.runFor(1_000);

        assertThat(cluster.failureOf(member(third).machine(A).readAsync("", Consistency.LOCAL)))
                .hasMessageContaining("has diverged");
        assertThat(backup.responses().toString()).contains("has diverged");
        cluster.restartWithoutResults(first, Build.USUAL);
        replaceState();
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
    }

    /** The member still has its whole log, so it starts without the snapshot, and cannot trust what it has left. */
    @Test
    void memberThatLosesTheReplacingSnapshotHaltsWithoutAnAlarmUntilItIsReplacedAgain() throws IOException {
        diverge();
        cluster.restartWithoutResults(third, Build.USUAL);
        replaceState();
        cluster.runFor(3_000);
        third.kill();
        List<Path> snapshots = third.disk().files().keySet().stream()
                .filter(file -> file.toString().endsWith(".snapshot"))
                .toList();
        assertThat(snapshots).hasSize(1);
        third.disk().flip(snapshots.get(0), /* offset= */ 50, /* mask= */ 1);

        cluster.restartWithoutResults(third, Build.USUAL);
        cluster.runFor(3_000);

        assertThat(states(third)).contains("a halted");
        assertThat(status(third).trouble()).contains("replace-state");
        assertThat(member(third).status().alarms()).isEmpty();
        replaceState();
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
    }

    @Test
    void retryGetsNoCachedResultOfTheWrongState() {
        cluster.restartWithoutResults(third, Build.DIVERGES);
        cluster.runFor(3_000);
        ClientSession session = cluster.await(member(first).openClientSession(Duration.ofMinutes(10)));
        cluster.await(session.machine(A, /* firstNumber= */ 1).submitAsync("1"));
        awaitHalt();
        ClientSession onThird = member(third).clientSession(session.id());

        assertThat(outcome(onThird.machine(A, /* firstNumber= */ 1).submitAsync("1")))
                .isIn("failed", "1");
        replaceState();
        assertThat(outcome(onThird.machine(A, /* firstNumber= */ 1).submitAsync("1")))
                .isEqualTo("1");
    }

    @Test
    void divergedMemberNeitherOutvotesACorrectOneNorCopiesADisputedLeader() {
        diverge();

        // The second member now computes the same wrong result, and becomes the leader.
        cluster.restartWithoutResults(second, Build.DIVERGES);
        cluster.runFor(2_000);
        cluster.await(member(second).transferLeadershipAsync(id(second)));
        cluster.runFor(30_000);

        assertThat(cluster.await(read(first, A))).isEqualTo("1");
        assertThat(cluster.failureOf(member(first).replaceStateAsync(id(third))))
                .hasMessageContaining("dispute");
        assertThat(states(third)).contains("a halted");
        cluster.restartWithoutResults(second, Build.USUAL);
        cluster.await(member(first).replaceStateAsync(id(second)));
        replaceState();
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
    }
}
