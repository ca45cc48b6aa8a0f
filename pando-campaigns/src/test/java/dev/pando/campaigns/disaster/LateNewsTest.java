package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which replicas {@link LateNews} makes outdated. */
@Tag("slow")
final class LateNewsTest {
    private static final long STEP_NANOS = FleetSite.SECOND / 1_000;

    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
    private final OperatedHost entry = fleet.host(0);

    @Test
    void groupOfAHostThatHasNotEnrolledIsLeftAlone() {
        fleet.assertSucceeds(fleet.via(entry).delete(GROUP, Optional.empty()));
        OperatedHost newcomer = fleet.site.addHost();
        newcomer.start();
        fleet.site.await(newcomer.runtime().start(GROUP, /* evenIfLeft= */ false));
        fleet.write(newcomer, 2);
        newcomer.stop();
        newcomer.setJoin(entry);
        newcomer.start();
        fleet.passUntil(() -> followsMetadata(newcomer), STEP_NANOS);

        checkLateNews();

        fleet.passSeconds(5);
        assertThat(fleet.read(entry)).isEqualTo("{2}");
    }

    private static boolean followsMetadata(OperatedHost host) {
        return host.metadataMember()
                .filter(member -> member.readiness().isReady())
                .isPresent();
    }

    private void checkLateNews() {
        fleet.oracle.sample();
        Tools tools = new Tools(fleet.site, fleet.via(entry), fleet.disks, new Backups(), List.of());
        FleetTraffic traffic = new FleetTraffic(fleet.site, new ResponseChecks(fleet.site, fleet.oracle));
        new LateNews(tools, traffic).check(entry);
    }
}
