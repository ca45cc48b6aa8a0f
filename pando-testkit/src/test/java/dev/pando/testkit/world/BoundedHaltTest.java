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

/** A halt does not let the log grow without limit. */
@Tag("slow")
final class BoundedHaltTest extends BuildsScenario {

    private static long logBytes(SimulatedMachine machine) {
        return member(machine).status().vitals().storage().logBytes();
    }

    @ParameterizedTest
    @EnumSource(names = {"THROWS"})
    void haltedFollowerCompactsWithTheLeadersSnapshots(Build build) {
        cluster.restart(third, build);
        cluster.await(submit(first, A, "1"));

        write(20);

        assertThat(logBytes(third)).isLessThan(4L * Build.SNAPSHOT_AFTER_BYTES);
        assertThat(states(third)).containsExactly("a halted", "b running");
        cluster.restart(third, Build.USUAL);
        assertThat(cluster.await(read(third, A))).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void haltOnAllVotersRejectsCommandsAtTheLimitUntilItEnds(boolean retires) {
        ClientSession session = cluster.await(member(third).openClientSession(Duration.ofMinutes(10)));
        long index = poison();
        write(16);
        cluster.runFor(1_000);
        long lastIndex = member(first).status().lastIndex();

        for (CompletableFuture<?> call : List.of(
                submit(first, B, "x"),
                submit(second, B, "x"),
                session.machine(B, 1).submitAsync("x"),
                member(second).openClientSession(Duration.ofMinutes(1)))) {
            assertThat(cluster.failureOf(call))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("skip the failing command");
        }
        assertThat(member(first).status().lastIndex()).isLessThanOrEqualTo(lastIndex + 1); // the follower's session
        assertThat(cluster.await(read(second, B))).isEqualTo("4194304");

        cluster.await(retires ? member(second).retireAsync("a") : member(second).skipAsync(index));
        assertThat(cluster.await(submit(second, B, "x"))).isEqualTo("4194305");
        cluster.runFor(2_000);
        assertThat(logBytes(first)).isLessThan(Build.SNAPSHOT_AFTER_BYTES);
    }
}
