package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leadership moves to the member with the highest priority, provided that it is running and caught up. */
@Tag("extended")
final class PreferenceTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine first = cluster.leader();
    private final SimulatedMachine preferred = cluster.othersThan(first).get(0);

    private void prefer(SimulatedMachine machine, int priority) {
        machine.crash();
        machine.tune(options -> options.priority(priority));
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
    }

    private void awaitLeadership(SimulatedMachine machine) {
        cluster.runUntil(
                () -> machine.member() != null
                        && SimulatedCluster.member(machine)
                                .status()
                                .leader()
                                .equals(Optional.of(
                                        SimulatedCluster.member(machine).self().id())),
                20_000,
                machine + " leads");
    }

    @Test
    void preferredMemberRegainsLeadershipAfterARestart() {
        prefer(preferred, 1);
        awaitLeadership(preferred);
        cluster.runFor(30_000);
        assertThat(cluster.leader()).isEqualTo(preferred);

        preferred.crash();
        cluster.await(SimulatedCluster.append(first, "without it"));
        cluster.up(preferred, MemberBootstrap.Intent.RESUME);
        awaitLeadership(preferred);
        cluster.await(SimulatedCluster.append(first, "with it"));
    }

    @Test
    void theHigherPriorityWins() {
        SimulatedMachine highest = cluster.othersThan(first, preferred).get(0);
        prefer(preferred, 1);
        prefer(highest, 2);
        awaitLeadership(highest);
        cluster.runFor(30_000);
        assertThat(cluster.leader()).isEqualTo(highest);
    }

    @Test
    void laggingPreferredMemberLeadsOnlyAfterCatchingUp() {
        prefer(preferred, 1);
        cluster.runFor(100);
        preferred.stallDiskFor(60_000_000_000L);
        List<CompletableFuture<?>> appends = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            appends.add(SimulatedCluster.append(first, "meanwhile " + i));
            cluster.runFor(1_000);
        }
        assertThat(appends).allMatch(CompletableFuture::isDone);
        assertThat(cluster.leader()).isNotEqualTo(preferred);
        awaitLeadership(preferredAgain());
    }

    private SimulatedMachine preferredAgain() {
        cluster.runFor(60_000); // until its disk works again
        return preferred;
    }

    @Test
    void appendsCompleteAcrossATransferToThePreferredMember() {
        List<CompletableFuture<?>> appends = new ArrayList<>();
        prefer(preferred, 1);
        for (int i = 0; i < 100; i++) {
            appends.add(SimulatedCluster.append(first, "line " + i));
            cluster.runFor(100);
        }
        assertThat(cluster.leader()).isEqualTo(preferred);
        appends.forEach(append -> cluster.await(append));
    }
}
