package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.Trouble;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the hosts that are between fleets: those that have lost their disks, and those that return to a rebuilt fleet.
 *
 * <p>A {@link ScriptedFleet} begins with one group, a set of numbers that contains 1. {@code read(host)} returns the
 * set, such as "{1}", or "an error".
 */
@Tag("slow")
final class FleetMembershipTest {
    private static final long MILLISECOND = Site.SECOND / 1_000;

    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void wipedHostWhoseMachineWasUnreachableDoesNotCreateTheGroupsAgain(boolean isDrained) {
        OperatedHost first = fleet.host(0); // its options name no other host
        fleet.assertSucceeds(fleet.via(first).drain(first.address()));
        if (!isDrained) {
            fleet.assertSucceeds(fleet.via(first).undrain(first.address()));
        }
        // A machine that is switched off does not refuse connections, so the dials to it wait for their timeout.
        fleet.site.cutOff(List.of(first));
        fleet.disks.wipe(first);
        fleet.site.pass(2_300 * MILLISECOND); // just after the others have closed their links
        fleet.site.reconnect(List.of(first));

        first.start();
        fleet.assertSucceeds(fleet.via(first).ensure(List.of(GROUP), /* replicas= */ 1));

        assertThat(fleet.read(first)).isEqualTo("{1}");
        assertThat(first.member(GROUP)).isEmpty();
    }

    @Test
    void listingOffersARebuildIfTheQuorumIsLostWhileHostsReturn() {
        OperatedHost survivor = fleet.host(0);
        OperatedHost early = fleet.host(1);
        OperatedHost late = fleet.host(2);
        early.stop();
        late.stop();
        fleet.assertSucceeds(fleet.via(survivor).rebuildFleet());
        fleet.assertSucceeds(fleet.via(survivor).removeHost(early.address()));
        fleet.assertSucceeds(fleet.via(survivor).removeHost(late.address()));
        // Over slow links, the early host reports a quorum to the late one before any list of hosts includes either.
        delay(early, survivor, 400 * MILLISECOND);
        delay(early, late, 50 * MILLISECOND);
        early.start();
        fleet.passUntil(
                () -> isInFleetOf(early, survivor) && controllerOf(early).isPresent(), MILLISECOND);
        late.start();
        fleet.passUntil(() -> isInFleetOf(late, survivor), MILLISECOND);

        survivor.stop();
        fleet.passSeconds(10);

        assertThat(fleet.troubles(late)).contains(Trouble.Kind.NO_METADATA_QUORUM);
        fleet.followRemedies(late);
    }

    private void delay(OperatedHost from, OperatedHost to, long nanos) {
        fleet.site.world.network().delays(from.machine.host(), to.machine.host(), nanos, nanos);
    }

    private static boolean isInFleetOf(OperatedHost host, OperatedHost other) {
        return host.fleet().flatMap(Fleet::id).equals(other.fleet().flatMap(Fleet::id));
    }

    private static Optional<String> controllerOf(OperatedHost host) {
        return host.fleet().flatMap(Fleet::controller);
    }
}
