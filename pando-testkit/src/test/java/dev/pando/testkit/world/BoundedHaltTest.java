package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.states;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ClientSession;
import dev.pando.NotDoneException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A state machine halts when it throws: it applies no further command, although its member still replicates the log.
 * Such a member cannot take a snapshot, so its log would grow without limit. It therefore copies the leader's
 * snapshots. If all voters are halted, the leader rejects commands once the log reaches a limit.
 *
 * <p>{@link Build} describes the state machines A and B, whose results are the total length of their commands.
 */
@Tag("slow")
final class BoundedHaltTest extends BuildsScenario {

    /** During a halt, the log has reached its limit once this many snapshots have fallen due. */
    private static final int SNAPSHOTS_DUE_AT_LIMIT = 16;

    private static long logBytes(SimulatedMachine machine) {
        return member(machine).status().vitals().storage().logBytes();
    }

    @ParameterizedTest
    @EnumSource(names = {"THROWS"})
    void haltedFollowerCompactsWithTheLeadersSnapshots(Build build) {
        cluster.restart(third, build);
        cluster.await(submit(first, A, "1"));

        writeUntilSnapshotsAreDue(20);

        assertThat(logBytes(third)).isLessThan(4L * Build.SNAPSHOT_AFTER_BYTES);
        assertThat(states(third)).containsExactly("a halted", "b running");
        cluster.restart(third, Build.USUAL);
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void haltOnAllVotersRejectsCommandsAtTheLimitUntilItEnds(boolean retires) {
        ClientSession session = cluster.await(member(third).openClientSession(Duration.ofMinutes(10)));
        long index = haltWithPoison();
        writeUntilSnapshotsAreDue(SNAPSHOTS_DUE_AT_LIMIT);
        long writtenBytes = (long) SNAPSHOTS_DUE_AT_LIMIT * Build.SNAPSHOT_AFTER_BYTES;
        cluster.runFor(1_000);
        long lastIndex = member(first).status().lastIndex();

        List<CompletableFuture<?>> calls = List.of(
                submit(first, B, "x"),
                submit(second, B, "x"),
                session.machine(B, /* firstNumber= */ 1).submitAsync("x"),
                member(second).openClientSession(Duration.ofMinutes(1)));
        for (CompletableFuture<?> call : calls) {
            assertThat(cluster.failureOf(call))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("skip the failing command");
        }
        assertThat(member(first).status().lastIndex()).isLessThanOrEqualTo(lastIndex + 1); // the follower's session
        assertThat(cluster.await(read(second, B))).isEqualTo(Long.toString(writtenBytes));

        if (retires) {
            cluster.await(member(second).retireAsync("a"));
        } else {
            cluster.await(member(second).skipAsync(index));
        }
        assertThat(cluster.await(submit(second, B, "x"))).isEqualTo(Long.toString(writtenBytes + 1));
        cluster.runFor(2_000);
        assertThat(logBytes(first)).isLessThan(Build.SNAPSHOT_AFTER_BYTES);
    }
}
