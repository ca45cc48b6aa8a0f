package dev.pando.lab.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.cli.support.PandoFacade;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterTest {

    @Test
    void emptyClusterHasNoLeaderOrStatus() {
        try (Cluster cluster = new Cluster(
                Path.of("none"),
                PlacementStrategy.onLoopback(new ProgramCommand(List.of())),
                List.of(),
                PandoFacade.PANDO)) {
            assertThat(cluster.leaderNow()).isEmpty();
            assertThat(cluster.status()).isEmpty();
        }
    }
}
