package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.Consistency;
import dev.pando.Readiness;
import dev.pando.internal.format.MachineIds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A state machine halts when it throws: it applies no further command, although its member still replicates the log. A
 * skip is an operator's request, stored in the log, that every member leave out the failing command.
 *
 * <p>A member that replays the log with a corrected build could apply that command. It must leave it out too, or its
 * state would differ from that of the others.
 *
 * <p>{@link Build} describes the state machines A and B, whose results are the total length of their commands.
 */
@Tag("extended")
final class PermanentSkipTest extends BuildsScenario {

    /** The log fits one segment, so other members replay it although the skip causes a snapshot. */
    PermanentSkipTest() {
        super(options -> Build.USUAL.apply(options).segmentBytes(4 << 20));
    }

    /** Checks that the member has applied exactly one earlier command of length 1, and has not diverged. */
    private void assertSameAsTheOthers(SimulatedMachine machine) {
        cluster.runFor(6_000);
        assertThat(cluster.await(submit(machine, A, "2"))).isEqualTo("2");
        assertThat(member(machine).readiness()).isEqualTo(Readiness.READY);
        assertThat(member(first).status().vitals().divergedMachines()).isZero();
    }

    private void skipAfter(int snapshotsDue) {
        cluster.await(requestSkipAfter(snapshotsDue));
    }

    private CompletableFuture<Void> requestSkipAfter(int snapshotsDue) {
        return member(first).skipAsync(haltAndWrite(snapshotsDue));
    }

    /** Halts A, submits a command that takes effect after the halt, and grows the log. Returns the halt's index. */
    private long haltAndWrite(int snapshotsDue) {
        long index = haltWithPoison();
        cluster.failureOf(submit(first, A, "1"));
        writeUntilSnapshotsAreDue(snapshotsDue);
        return index;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8})
    void newMemberSkipsTheCommand(int snapshotsDue) {
        skipAfter(snapshotsDue);

        SimulatedMachine joiner = join(Build.CORRECTED, /* isReplica= */ false);

        assertSameAsTheOthers(joiner);
        assertThat(member(joiner).status().vitals().storage().snapshotsReceived())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8})
    void memberThatWasDownSkipsTheCommand(int snapshotsDue) {
        third.kill();
        cluster.await(member(first).forceSkipAsync(haltAndWrite(snapshotsDue)));

        cluster.restart(third, Build.CORRECTED);

        assertSameAsTheOthers(third);
    }

    /** With several members, a snapshot also waits for the comparison of their results. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void clusterThatRestartsBeforeItsSnapshotSkipsTheCommand(int size) {
        all.subList(size, all.size())
                .forEach(machine -> cluster.await(member(machine).leaveAsync()));
        List<SimulatedMachine> remaining = all.subList(0, size);
        requestSkipAfter(8);
        long before = member(first).status().commitIndex();
        cluster.runUntil(() -> member(first).status().commitIndex() > before, 1_000, "the commit of the skip");
        remaining.forEach(SimulatedMachine::kill);

        remaining.forEach(machine -> cluster.restart(machine, Build.CORRECTED));

        assertSameAsTheOthers(first);
    }

    @Test
    void memberWhoseSnapshotHasTheCommandHaltsUntilItHasCopiedTheLeaders() {
        SimulatedMachine replica = join(Build.CORRECTED, /* isReplica= */ true);
        long index = haltWithPoison();
        cluster.failureOf(submit(first, A, "1"));
        writeUntilSnapshotsAreDue(2);
        cluster.cutOff(replica, all);
        cluster.runFor(3_000);
        cluster.await(member(first).forceSkipAsync(index));
        cluster.network().healAll();
        cluster.runUntil(() -> status(replica).haltedIndex() != 0, 10_000, "the halt");
        assertThat(cluster.failureOf(member(replica).machine(A).readAsync("", Consistency.LOCAL)))
                .hasMessageContaining("has already applied it");

        cluster.runFor(8_000);

        assertThat(cluster.await(read(replica, A))).isEqualTo("1");
    }

    @Test
    void skippingTheRequestKeepsTheCommand() {
        cluster.await(submit(first, A, "1"));
        long commandIndex = member(first).status().lastIndex();
        all.forEach(machine -> cluster.await(read(machine, A)));
        all.forEach(machine -> cluster.await(member(machine).compactAsync()));

        // Forge a request to skip a command that all snapshots include. The members halt at that request.
        cluster.appendUnchecked(MachineIds.of("pando/operator"), Codec.longs().encode(commandIndex));

        cluster.await(member(first).skipAsync(status(first).haltedIndex()));

        SimulatedMachine joiner = join(Build.USUAL, /* isReplica= */ false);
        assertSameAsTheOthers(joiner);
    }
}
