package dev.pando.campaigns.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each action of {@link Volumes} leads to the situation that the simulator is meant to check. */
@Tag("slow")
final class VolumesTest extends RecoveryScenario {
    private void restoreWithAWriteBetweenTheSnapshots(boolean followsManual) {
        operator.volumes.restoreAll(c, /* compacts= */ true, followsManual);
        var unused = c.serving().machine(IdSet.DATA).submitAsync((long) WRITTEN_ID);
        passSeconds(15);
    }

    @Test
    void restoreInTheManualsOrderKeepsTheNewestWrite() {
        restoreWithAWriteBetweenTheSnapshots(/* followsManual= */ true);

        assertThat(a.generation.hasRolledBack).isTrue();
        assertThat(site.serving()).containsExactly(a, b, c);
        assertThat(idsAt(a)).containsExactly(WRITTEN_ID);
    }

    @Test
    void restoreInTheWrongOrderStopsTheNewestMember() {
        restoreWithAWriteBetweenTheSnapshots(/* followsManual= */ false);

        assertThat(c.failure).hasMessageContaining("second history");
        assertThat(idsAt(a)).isEmpty();
    }

    @Test
    void oldMachineStaysRefusedWhileTheMovedMemberIsDown() {
        operator.volumes.moveByCopy(c, /* overrides= */ false);
        passSeconds(15);

        assertThat(c.failure).hasMessageStartingWith("The directory /data was refused as a duplicate");
    }

    @Test
    void overrideEndsTheRefusalOfTheOldMachine() {
        operator.volumes.moveByCopy(c, /* overrides= */ true);
        passSeconds(15);

        assertThat(c.quarantinedIn).isNull();
    }

    @Test
    void runbookRecoversIfTheMajorityNeedsAMemberOfTheOtherHistory() {
        operator.volumes.restoreAll(c, /* compacts= */ true, /* followsManual= */ false);
        for (long id = 1; id <= 5; id++) {
            var unused = c.serving().machine(IdSet.DATA).submitAsync(id);
        }
        passSeconds(4);
        operator.commands.rejoin(a.serving().isLeader() ? a : b);
        passSeconds(10);
        assertThat(site.serving()).hasSize(2).noneMatch(Node::canCommit);

        new Runbook(site, operator, new Callers(site, 0, 1, result -> {}), nanos -> passSeconds(1)).follow();

        assertThat(site.serving()).hasSize(3).allMatch(Node::canCommit);
    }
}
