package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.HardState;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.store.LogOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A member that lost its vote file must not vote again in any term in which it may already have voted. */
final class RestoredVoteTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine victim = cluster.othersThan(leader).get(0);
    private final SimulatedMachine successor = cluster.othersThan(leader).get(1);

    @Test
    void theRestoredTermIsTheClustersEvenIfTheLogEndsInAnEarlierOne() throws IOException {
        MemberId victimId = SimulatedCluster.member(victim).self().id();
        long termOfLastEntry =
                cluster.await(SimulatedCluster.append(victim, "entry")).term();
        victim.kill();
        victim.disk().delete(victimsFile("vote"));
        cluster.await(SimulatedCluster.member(leader)
                .transferLeadershipAsync(
                        SimulatedCluster.member(successor).self().id()));
        long currentTerm =
                cluster.await(SimulatedCluster.append(successor, "later entry")).term();
        assertThat(currentTerm).isGreaterThan(termOfLastEntry);

        repairVictim();

        Path path = Objects.requireNonNull(victimsFile("identity").getParent());
        try (DataDirectory directory = DataDirectory.openExisting(
                victim.disk(), path, LogOptions.defaults().withSegmentBytes(8 << 10))) {
            assertThat(directory.openGroup(0).recoveredHardState()).isEqualTo(new HardState(currentTerm, victimId));
        }
    }

    private Path victimsFile(String name) {
        return victim.disk().files().keySet().stream()
                .filter(path -> path.endsWith(name))
                .findFirst()
                .orElseThrow();
    }

    private void repairVictim() {
        List<String> others = List.of(leader.address(), successor.address());
        assertThat(victim.start(MemberBootstrap.Intent.RESUME, others))
                .isNotNull()
                .matches(MemberBootstrap::isRepairable);
        List<@Nullable Throwable> failures = new ArrayList<>();
        victim.repair(others, failures::add);
        cluster.runUntil(() -> !failures.isEmpty(), 60_000, "the repair has ended");
        assertThat(failures).containsOnlyNulls();
    }
}
