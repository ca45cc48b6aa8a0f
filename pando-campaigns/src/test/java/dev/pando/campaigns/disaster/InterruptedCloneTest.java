package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Trouble;
import dev.pando.storage.testing.MemoryDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that {@code recover --clone} on a host can be repeated after it was killed at any disk operation. */
@Tag("slow")
final class InterruptedCloneTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
    private final OperatedHost a = fleet.host(0);
    private final OperatedHost b = fleet.host(1);
    private final OperatedHost c = fleet.host(2);

    @Test
    void orphanStaysStopped() {
        b.stop();
        c.stop();
        fleet.recover(a, b, c);
        fleet.assertSucceeds(fleet.via(a).rebuildFleetAndGiveUpOld());
        fleet.write(a, 2);
        b.start();
        fleet.passSeconds(8);
        assertThat(fleet.troubles(a)).contains(Trouble.Kind.ORPHAN);

        afterEachInterruption(b, /* serves= */ false);
    }

    @Test
    void ownerServes() {
        afterEachInterruption(b, /* serves= */ true);
    }

    private void afterEachInterruption(OperatedHost source, boolean serves) {
        Disks.Image image = fleet.disks.snapshot(source);
        fleet.site.hosts().forEach(OperatedHost::stop);
        OperatedHost clone = fleet.site.addHost();
        MemoryDisk disk = clone.machine.disk();
        boolean wasInterrupted = true;
        for (int operation = 1; wasInterrupted; operation++) {
            fleet.disks.install(image, clone);
            disk.dieAtOperation(operation);
            fleet.disks.makeClone(clone);
            wasInterrupted = disk.isDead();
            disk.kill();
            disk.recover();

            fleet.disks.makeClone(clone);
            clone.start();
            fleet.passSeconds(4);

            assertThat(clone.member(GROUP).isPresent())
                    .as("after an interruption at operation %d", operation)
                    .isEqualTo(serves);
            assertThat(wasInterrupted || operation > 1).isTrue();
        }
    }
}
