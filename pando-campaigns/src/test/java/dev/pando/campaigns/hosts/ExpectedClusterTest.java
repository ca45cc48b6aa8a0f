package dev.pando.campaigns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.JoinException;
import dev.pando.core.membership.ClusterId;
import dev.pando.storage.host.TrashEntry;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replacing a replica discards its files and joins the group again. It must join the same cluster, and may delete only
 * files that are known to belong to it. Other files go to the host's trash.
 *
 * <p>The hosts a and b and a third host share the group "g". Host c runs an unrelated cluster with the same name.
 */
@Tag("extended")
final class ExpectedClusterTest {
    private final HostScenario scenario = HostScenario.of(4, /* seed= */ 1);
    private final SimulatedHost a = scenario.host(0);
    private final SimulatedHost b = scenario.host(1);
    private final SimulatedHost c = scenario.host(2);
    private GroupHistory shared;

    @BeforeEach
    void stopTheReplicaOnB() {
        scenario.grow("g", a, b, scenario.host(3));
        scenario.append(a, "g", "kept");
        shared = scenario.group("g");
        scenario.start(c, "g");
        scenario.await(b.runtime().stop("g"));
    }

    @Test
    void aReplacementNeverJoinsAnotherCluster() {
        ClusterId own = HostScenario.member(a, "g").cluster();

        assertThat(scenario.failureOf(b.runtime().replace("g", List.of(c.address()))))
                .isInstanceOf(JoinException.class)
                .hasMessageContaining(own.toString())
                .hasMessageNotContaining("was not admitted");

        scenario.await(b.runtime().resume("g"));
        scenario.append(b, "g", "after");
        assertThat(scenario.read(b, "g")).containsExactly("kept", "after");
    }

    @Test
    void replacedFilesOfAnUnknownClusterGoToTheTrash() throws IOException {
        // With a corrupt identity file, the host cannot tell which cluster the files belong to.
        shared.history().damaged(b.machine());
        b.disk().flip(b.replicaDir("g").resolve("identity"), /* offset= */ 30, /* mask= */ 1);
        scenario.restart(b);

        scenario.await(b.runtime().replace("g", List.of(a.address())));
        assertThat(b.runtime().trashEntries()).extracting(TrashEntry::group).containsExactly("g");

        // The host empties its trash when disk space runs low.
        b.disk().setCapacity(b.disk().used() + (8 << 20));
        scenario.runUntil(() -> b.runtime().trashEntries().isEmpty(), 2_000, "the trash to give way");
    }

    @Test
    void replacedFilesOfTheSameClusterAreDeleted() {
        // Tells the simulator's checks that b is expected to lose its data.
        shared.history().damaged(b.machine());
        scenario.await(b.runtime().replace("g", List.of(a.address())));

        assertThat(b.runtime().trashEntries()).isEmpty();
    }
}
