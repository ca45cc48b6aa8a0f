package dev.pando.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.PandoClient;
import dev.pando.cli.support.PandoFacade;
import dev.pando.lab.process.Await;
import dev.pando.lab.process.Cluster;
import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.MemberProcess;
import dev.pando.lab.process.ProgramCommand;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Partitions member and host processes with relays. The tests wait for the election timeout, so they keep the default.
 * Their results do not depend on which member leads, or on how many elections there are.
 */
@Tag("real-clock")
final class ProxyNetworkTest {

    @Test
    @Tag("slow")
    void oneWayPartitionLeavesTwoMembersLeaderlessUntilHealed(@TempDir Path folder) throws Exception {
        try (ProxyNetwork network = new ProxyNetwork(ProgramCommand.ofThisProcess(), new Random(1), false);
                Cluster cluster = new Cluster(folder, network, List.of(), PandoFacade.PANDO)) {
            cluster.grow(2);
            MemberProcess leader = cluster.leader().member();
            MemberProcess other = cluster.members().stream()
                    .filter(member -> member != leader)
                    .findFirst()
                    .orElseThrow();

            network.cut(other, leader); // the leader can send but not receive
            Await.until(
                    () -> "no member leads",
                    RealClock.TIMEOUT,
                    () -> cluster.status().isEmpty());

            network.heal();
            assertThat(cluster.leader().term()).isPositive();

            network.cut(leader, other);
            Await.until(
                    () -> "no member leads",
                    RealClock.TIMEOUT,
                    () -> cluster.status().isEmpty());
            network.heal();
            assertThat(cluster.leader().term()).isPositive();
        }
    }

    @Test
    @Tag("slow")
    void hostsThatAreCutOffFromEachOtherLeadNoShard(@TempDir Path folder) throws Exception {
        try (ProxyNetwork network = new ProxyNetwork(ProgramCommand.ofThisProcess(), new Random(1), false);
                HostCluster cluster = new HostCluster(folder, network, List.of(), PandoFacade.PANDO, null, 1)) {
            cluster.grow(3);
            for (Partition.Cut cut : Partition.cuts(Partition.Shape.ISOLATED, cluster.members(), false)) {
                network.cut(cut.from(), cut.to());
            }
            network.cut(cluster.members().get(1), cluster.members().get(2));
            try (PandoClient client = cluster.clientOf(0)) {
                Await.until(
                        () -> "no host leads",
                        RealClock.TIMEOUT,
                        () -> client.groups().list().groups().get(0).leader().isEmpty());
            }

            network.heal();
            assertThat(cluster.awaitHealthy(RealClock.TIMEOUT).groups().get(0).leader())
                    .isPresent();
        }
    }
}
