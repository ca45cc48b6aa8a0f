package dev.pando.testkit.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.JoinException;
import dev.pando.core.membership.ClusterId;
import dev.pando.storage.host.TrashEntry;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Hosts a and b share a group, and host c has another cluster with the same name. */
final class ExpectedClusterTest {
    private final HostScenario s = HostScenario.of(4, 1);
    private final SimulatedHost a = s.host(0);
    private final SimulatedHost b = s.host(1);
    private final SimulatedHost c = s.host(2);
    private GroupHistory shared;

    @BeforeEach
    void stopTheReplicaOnB() {
        s.grow("g", a, b, s.host(3));
        s.append(a, "g", "kept");
        shared = s.group("g");
        s.start(c, "g");
        s.await(b.runtime().stop("g"));
    }

    @Test
    void aReplacementNeverJoinsAnotherCluster() {
        ClusterId own = HostScenario.member(a, "g").cluster();

        assertThat(s.failureOf(b.runtime().replace("g", List.of(c.address()))))
                .isInstanceOf(JoinException.class)
                .hasMessageContaining(own.toString())
                .hasMessageNotContaining("was not admitted");

        s.await(b.runtime().resume("g"));
        s.append(b, "g", "after");
        assertThat(s.read(b, "g")).containsExactly("kept", "after");
    }

    @Test
    void replacedFilesOfAnUnknownClusterGoToTheTrash() throws IOException {
        shared.history().damaged(b.machine());
        b.disk().flip(b.replicaDir("g").resolve("identity"), 30, 1);
        s.restart(b);

        s.await(b.runtime().replace("g", List.of(a.address())));
        assertThat(b.runtime().trashEntries()).extracting(TrashEntry::group).containsExactly("g");

        b.disk().setCapacity(b.disk().used() + (8 << 20));
        s.runUntil(() -> b.runtime().trashEntries().isEmpty(), 2_000, "the trash to give way");
    }

    @Test
    void replacedFilesOfTheSameClusterAreDeleted() {
        shared.history().damaged(b.machine());
        s.await(b.runtime().replace("g", List.of(a.address())));

        assertThat(b.runtime().trashEntries()).isEmpty();
    }
}
