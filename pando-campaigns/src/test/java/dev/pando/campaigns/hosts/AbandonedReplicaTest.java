package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host deletes the files of a new replica only if the fleet has recorded the deletion of its cluster. */
@Tag("slow")
final class AbandonedReplicaTest {
    private final FleetScenario fleet = new FleetScenario(3, /* seed= */ 1);

    @Test
    void aNewReplicaIsDeletedIfItsClusterHasATombstone() {
        formFleet();
        fleet.eventually(() -> fleet.state().ledger().isPresent(), "the fleet to record tombstones");

        SimulatedHost loser = startTheGroupOnTwoHosts();

        assertThat(loser.runtime().trashEntries()).isEmpty();
    }

    private void formFleet() {
        for (SimulatedHost host : fleet.hosts()) {
            host.setPeers(HostScenario.addresses(fleet.hosts()));
            fleet.restart(host);
        }
        fleet.awaitEnrolled(fleet.hosts());
    }

    /** Returns the host whose cluster did not get the name, once that host has removed its replica. */
    private SimulatedHost startTheGroupOnTwoHosts() {
        SimulatedHost first = fleet.host(2);
        SimulatedHost second = fleet.host(0);
        CompletableFuture<?> firstStart = first.runtime().start("g");
        CompletableFuture<?> secondStart = second.runtime().start("g");
        fleet.eventually(() -> first.state("g") != null && second.state("g") != null, "both replicas to start");
        fleet.eventually(() -> firstStart.isDone() && secondStart.isDone(), "both calls to end");
        assertThat(List.of(firstStart, secondStart))
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSize(1);

        SimulatedHost loser = firstStart.isCompletedExceptionally() ? first : second;
        fleet.eventually(() -> loser.state("g") == null, "the replica to be removed");
        return loser;
    }
}
