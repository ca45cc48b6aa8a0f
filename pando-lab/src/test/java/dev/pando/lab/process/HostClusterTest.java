package dev.pando.lab.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Checks, on made-up listings, the reasons that {@link HostCluster} gives for not being healthy yet. Each check
 * compares the expected shards or hosts with those that the listing has.
 */
final class HostClusterTest {
    @Test
    void aShardIsHealthyOnlyIfItExistsWithThreeReplicasAndNoTrouble() {
        GroupListing listing = new GroupListing(
                List.of(group("a", 3, ""), group("b", 3, "It has no leader."), group("c", 2, ""), group("d", 4, "")),
                List.of(),
                Optional.empty(),
                List.of(),
                /* isFiltered= */ false);

        assertThat(HostCluster.troubles(List.of("a", "b", "c", "d", "e"), listing))
                .containsExactly(
                        "b: It has no leader.", "c: It has 2 replicas.", "d: It has 4 replicas.", "e: No host has it.");
    }

    @Test
    void aFleetIsHealthyOnlyIfItIsIdleAndHasExactlyTheExpectedHosts() {
        Fleet fleet = new Fleet(
                Optional.empty(),
                Optional.empty(),
                "No quorum.",
                List.of(host("a:1", "ok"), host("b:1", "full"), host("d:1", "unreachable")),
                List.of(
                        new Fleet.Operation(
                                1,
                                "create",
                                "",
                                Fleet.Operation.State.DONE,
                                /* completed= */ 1,
                                /* remaining= */ 0,
                                ""),
                        new Fleet.Operation(
                                2,
                                "drain",
                                "",
                                Fleet.Operation.State.RUNNING,
                                /* completed= */ 0,
                                /* remaining= */ 1,
                                "")));

        assertThat(HostCluster.fleetTroubles(List.of("a:1", "b:1", "c:1"), fleet))
                .containsExactly(
                        "fleet: No quorum.",
                        "b:1: It is full.",
                        "d:1: It was removed, or is listed twice.",
                        "c:1: It is not in the fleet.",
                        "drain 2: It is still running.");
    }

    private static Fleet.HostState host(String address, String condition) {
        return new Fleet.HostState(address, /* zone= */ "", /* isDrained= */ false, /* isVoter= */ true, condition);
    }

    private static GroupListing.Group group(String name, int replicas, String trouble) {
        GroupListing.Replica voter =
                new GroupListing.Replica("host:1", Optional.empty(), "voter", "running", "", 1, /* memberState= */ "");
        return new GroupListing.Group(
                name,
                Optional.empty(),
                Optional.empty(),
                /* term= */ 1,
                /* commitIndex= */ 1,
                Collections.nCopies(replicas, voter),
                trouble,
                /* isOrphan= */ false);
    }
}
