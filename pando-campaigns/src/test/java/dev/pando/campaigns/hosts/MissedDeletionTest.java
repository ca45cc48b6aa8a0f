package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.HostedGroup;
import dev.pando.host.fleet.metadata.Goal;
import dev.pando.storage.host.TrashEntry;
import dev.pando.testkit.world.LastValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host that has missed a group's deletion keeps the data in its trash, even if the replica is starting. */
@Tag("slow")
final class MissedDeletionTest {
    /** A position in a snapshot file's header. */
    private static final int HEADER_OFFSET = 20;

    private final FleetScenario fleet =
            new FleetScenario(3, /* seed= */ 1, group -> LastValue.OPTIONS.segmentBytes(8 << 10));
    private final SimulatedHost away = fleet.host(2);
    private final List<SimulatedHost> others = fleet.othersThan(away);

    @BeforeEach
    void deleteTheGroupWhileAHostIsCutOff() {
        for (SimulatedHost host : fleet.hosts()) {
            host.setPeers(HostScenario.addresses(fleet.hosts()));
            fleet.restart(host);
        }
        fleet.awaitEnrolled(fleet.hosts());
        fleet.run(FleetScenario.creation("g"));
        for (int i = 0; i < 20; i++) {
            fleet.await(HostScenario.member(away, "g").machine(LastValue.TYPE).submitAsync(new byte[2_000]));
        }
        fleet.await(HostScenario.member(away, "g").compactAsync());
        fleet.runFor(1_000);
        fleet.cutOff(away);
        fleet.await(away.runtime().stop("g"));
        fleet.history("g").damaged(away.machine());
        fleet.awaitDone(fleet.await(fleet.callerOf(others).submit(Goal.deletion(List.of("g")))));
    }

    @Test
    void aReplicaThatIsBeingRepairedGoesToTheTrash() throws IOException {
        Path directory = away.replicaDir("g");
        Path snapshot = away.disk().files().keySet().stream()
                .filter(file -> file.startsWith(directory) && file.toString().endsWith(".snapshot"))
                .findFirst()
                .orElseThrow();
        away.disk().flip(snapshot, HEADER_OFFSET, /* mask= */ 1);

        away.runtime().resume("g");

        reconnectAndAssertTrashed();
    }

    @Test
    void aReplicaThatIsBeingReplacedGoesToTheTrash() {
        away.runtime().replace("g", HostScenario.addresses(others));

        reconnectAndAssertTrashed();
    }

    private void reconnectAndAssertTrashed() {
        fleet.runFor(1_000);
        assertThat(away.state("g").state()).isEqualTo(HostedGroup.State.STARTING);

        fleet.heal();
        fleet.eventually(() -> away.state("g") == null, "the replica to be removed");

        assertThat(away.runtime().trashEntries()).extracting(TrashEntry::group).containsExactly("g");
    }
}
