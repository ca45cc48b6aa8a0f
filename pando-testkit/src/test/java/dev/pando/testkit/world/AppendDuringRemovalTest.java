package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Entry;
import dev.pando.core.membership.Change;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every member closes a removed member's session when it applies the configuration entry, and stops if a later entry
 * belongs to that session. The leader must therefore reject the member's appends as soon as it appends that entry.
 */
@Tag("extended")
final class AppendDuringRemovalTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine removed = cluster.othersThan(leader).get(0);
    private final SimulatedMachine remaining = cluster.othersThan(leader).get(1);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAppendThatArrivesAfterTheRemovalStaysOutOfTheLog(boolean hasSession) {
        if (hasSession) {
            cluster.await(SimulatedCluster.append(removed, "before"));
        }

        CompletableFuture<Appended> late = SimulatedCluster.append(removed, "late");
        cluster.reconfigure(
                leader,
                new Change.Remove(SimulatedCluster.member(removed).self().id()));
        cluster.runUntil(late::isDone, 20_000, "the append has ended");
        cluster.await(SimulatedCluster.append(remaining, "after"));

        assertThat(late).isCompletedExceptionally();
        assertThat(cluster.readAll(remaining))
                .filteredOn(entry -> entry.kind() == Entry.Kind.DATA)
                .extracting(entry -> new String(entry.payload(), UTF_8))
                .isEqualTo(hasSession ? List.of("before", "after") : List.of("after"));
    }
}
