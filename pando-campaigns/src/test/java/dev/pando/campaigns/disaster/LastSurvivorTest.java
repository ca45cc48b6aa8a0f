package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.Trouble;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the simulated operator and the {@link Oracle} when the only host that is left is a copy, or is empty. */
@Tag("slow")
final class LastSurvivorTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 3);
    private final OperatedHost a = fleet.host(0);
    private final OperatedHost b = fleet.host(1);
    private final OperatedHost c = fleet.host(2);

    @Test
    void operatorUnfencesACopyThatIsTheLastHost() {
        OperatedHost copy = fleet.copyOf(b);
        copy.start();
        fleet.passSeconds(5);
        List.of(a, b, c).forEach(OperatedHost::stop);
        fleet.oracle.samplePeriodically();
        assertThat(fleet.troubles(copy)).contains(Trouble.Kind.HOST_FENCED);

        fleet.followRemedies(copy);

        assertThat(fleet.read(copy)).contains("1");
    }

    @Test
    void oracleRecognizesARebuildOnAHostThatHasEnteredTheFleetSinceTheLastSample() {
        b.stop();
        fleet.disks.wipe(a);
        a.setJoin(c);
        a.start();
        fleet.passUntil(() -> a.fleet().flatMap(Fleet::id).isPresent());
        c.stop();
        fleet.assertSucceeds(fleet.via(a).rebuildFleetAndGiveUpOld());
        fleet.assertSucceeds(fleet.via(a).removeHost(b.address()));
        fleet.assertSucceeds(fleet.via(a).removeHost(c.address()));
        fleet.assertSucceeds(fleet.via(a).ensure(List.of(GROUP), /* replicas= */ 1));
        fleet.oracle.samplePeriodically();

        c.start();

        fleet.passUntil(() -> c.directory.fleet == a.directory.fleet); // throws if FleetsStayApart fails
    }
}
