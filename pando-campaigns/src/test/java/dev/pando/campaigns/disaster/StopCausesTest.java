package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.ScriptedFleet.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.HostedGroup;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Shows that the search for needless stops can fail. Each test gives Pando a cause for a stop. The stop counts as
 * needless for an {@link Oracle} that was not told of that cause.
 */
@Tag("slow")
final class StopCausesTest {
    private final ScriptedFleet fleet = new ScriptedFleet(/* hosts= */ 3, /* replicas= */ 1);
    private final OperatedHost holder = fleet.holder();
    private final Oracle uninformed = new Oracle(fleet.site);

    StopCausesTest() {
        fleet.oracle.samplePeriodically();
    }

    @Test
    void fenceOfAHostNeedsACopy() {
        OperatedHost copy = fleet.copyOf(holder);
        copy.start();
        fleet.passUntil(() -> copy.runtime().status().recovery().isFenced());

        assertThat(needlessStops(fleet.oracle)).isEmpty();
        assertThat(needlessStops(uninformed)).containsExactly("host " + copy + " is fenced");
    }

    @Test
    void fenceOfAReplicaNeedsADeclaration() {
        ClusterFacts cluster =
                uninformed.cluster(GROUP, holder.member(GROUP).orElseThrow().cluster());
        cluster.hasRun = true;
        List<OperatedHost> others = fleet.site.hosts(host -> host != holder);
        fleet.site.cutOff(List.of(holder));
        fleet.passSeconds(5);
        fleet.assertSucceeds(fleet.via(others.get(0)).delete(GROUP, Optional.empty()));
        // With the controller in reach, the host would delete the replica instead of fencing it.
        others.stream().filter(host -> !host.isController()).forEach(host -> fleet.site.reconnect(holder, host));
        fleet.passUntil(() -> hasState(HostedGroup.State.STOPPED));

        assertThat(needlessStops(fleet.oracle)).isEmpty();
        assertThat(needlessStops(uninformed)).singleElement().asString().contains("was deleted");
    }

    @Test
    void rejectionOfAnOutdatedReplicaNeedsADiskThatWentBack() {
        Disks.Image earlier = fleet.disks.snapshot(holder);
        fleet.assertSucceeds(fleet.via(holder).ensure(List.of(GROUP), /* replicas= */ 2));
        holder.stop();
        holder.machine.disk().wipe();
        holder.machine.disk().load(earlier.files());
        holder.start();
        fleet.passUntil(() -> hasState(HostedGroup.State.FAILED));

        assertThat(needlessStops(fleet.oracle)).singleElement().asString().contains("outdated copy");

        fleet.disks.install(earlier, holder);
        holder.start();
        fleet.passUntil(() -> hasState(HostedGroup.State.FAILED));

        assertThat(needlessStops(fleet.oracle)).isEmpty();
    }

    private boolean hasState(HostedGroup.State state) {
        return holder.runtime().groups().stream().anyMatch(replica -> replica.state() == state);
    }

    /** Searches repeatedly, because a stop counts only once several searches have found it. */
    private List<String> needlessStops(Oracle oracle) {
        StopCauses causes = new StopCauses(fleet.site, oracle);
        for (int search = 1; search < StopCauses.MIN_SIGHTINGS; search++) {
            assertThat(causes.findNeedless()).isEmpty();
        }
        return causes.findNeedless();
    }
}
