package dev.pando.lab.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.cli.Cli;
import dev.pando.cli.support.PandoFacade;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills all three host processes, recovers one as if the others were lost, and then starts those two again with their
 * old disks. They are a majority of the old cluster, so they could elect a leader and serve outdated data. They must
 * instead keep that data as an orphan: a cluster that no longer serves its group.
 */
@Tag("slow")
@Tag("real-clock")
final class LostHostsReturnTest {
    /** A rebuild waits for election timeouts to pass. Nothing here depends on which host leads. */
    private static final List<String> TUNING = List.of("--election-timeout=1s");

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @Test
    void theReturnedMajorityNeverServesItsOldValueEvenAfterAnotherCrash(@TempDir Path folder) throws Exception {
        PlacementStrategy loopback = PlacementStrategy.onLoopback(ProgramCommand.ofThisProcess());
        try (HostCluster cluster =
                new HostCluster(folder, loopback, TUNING, PandoFacade.PANDO, /* tls= */ null, /* shards= */ 1)) {
            cluster.grow(3);
            awaitThreeVoters(cluster);
            MemberProcess survivor = cluster.members().get(0);
            List<MemberProcess> lost = List.copyOf(cluster.members().subList(1, 3));
            String key = "k --group " + cluster.groupOf("k");
            run(survivor, "put " + key + " old");
            killAll(cluster);

            recover(cluster, survivor, lost);
            run(survivor, "put " + key + " new");

            resume(cluster, lost);
            for (MemberProcess host : cluster.members()) {
                assertThat(run(host, "get " + key)).isEqualTo("new");
            }
            awaitThreeVoters(cluster);
            assertThat(run(survivor, "groups list")).contains("[orphan]").doesNotContain("groups delete");

            // The two must remember that they were replaced, even when the survivor is not there to tell them.
            killAll(cluster);
            resume(cluster, lost);
            String read = "get " + key + " --timeout 5s --via " + lost.get(0).address();
            assertThat(cli.run(read.split(" ")))
                    .as("a read without the survivor")
                    .isNotZero();
            assertThat(cli.out()).isEmpty();
        }
    }

    private void recover(HostCluster cluster, MemberProcess survivor, List<MemberProcess> lost) throws Exception {
        String addresses = lost.stream().map(MemberProcess::address).collect(Collectors.joining(","));
        int exitCode = cli.run("recover", "--data", survivor.data().toString(), "--lost", addresses, "--yes");
        assertThat(exitCode).as(cli::err).isZero();
        cluster.resume(survivor);
        run(survivor, "groups rebuild-fleet");
        lost.forEach(host -> run(survivor, "groups drain " + host.address()));
        lost.forEach(host -> run(survivor, "groups remove-host " + host.address()));
    }

    private static void killAll(HostCluster cluster) throws InterruptedException {
        for (MemberProcess host : cluster.members()) {
            host.kill();
        }
    }

    /** Starts the hosts together, so that they could elect a leader among themselves at once. */
    private static void resume(HostCluster cluster, List<MemberProcess> hosts) throws Exception {
        for (MemberProcess host : hosts) {
            cluster.relaunch(host);
        }
        for (MemberProcess host : hosts) {
            host.awaitUp(Processes.TIMEOUT);
        }
    }

    /** Waits until all three hosts are healthy voters of the Raft group that holds the hosts' metadata. */
    private static void awaitThreeVoters(HostCluster cluster) throws InterruptedException {
        try (PandoClient client = cluster.clientOf(0)) {
            Groups groups = client.groups();
            Await.until(
                    () -> "three hosts vote: " + groups.list(),
                    Processes.TIMEOUT,
                    () -> healthyVoters(groups.list()) == 3);
        }
    }

    private static long healthyVoters(GroupListing listing) {
        return listing.fleet().stream()
                .flatMap(fleet -> fleet.hosts().stream())
                .filter(host -> host.isVoter() && host.condition().equals("ok"))
                .count();
    }

    private String run(MemberProcess via, String command) {
        int exitCode = cli.run((command + " --timeout 60s --via " + via.address()).split(" "));
        assertThat(exitCode).as(() -> command + ": " + cli.out() + cli.err()).isZero();
        return cli.out().strip();
    }
}
