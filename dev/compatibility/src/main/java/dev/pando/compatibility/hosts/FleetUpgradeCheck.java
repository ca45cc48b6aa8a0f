package dev.pando.compatibility.hosts;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.RunningHost;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Upgrades a fleet from a release to the current build while clients of both builds write.
 *
 * <p>First, one host is upgraded and rolled back. Its protocol level is held at the release's, which keeps the rollback
 * possible. Next, a new host of each build joins and takes over the replicas of a drained host. Finally, all hosts are
 * upgraded.
 *
 * <p>At each stage, one build's CLI changes groups on hosts of the other build. In the calls of {@link LoadedHosts}, a
 * leading number is a host's position, and the first build is usually the one whose CLI is used.
 */
public final class FleetUpgradeCheck implements Check {
    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        LoadedHosts hosts = LoadedHosts.start(sandbox, release, current);
        hosts.awaitFleet(current, LoadedHosts.SIZE);
        String fleet = hosts.fleetId(release);
        String holdLevel = "--max-protocol-level=" + sandbox.cli(release).highestProtocolLevel();
        Path releasedBackup = hosts.backUp(release);
        hosts.createAndDeleteCopy(current, release);

        hosts.restart(0, /* cli= */ release, /* build= */ current, holdLevel);
        hosts.awaitFleet(current, LoadedHosts.SIZE);
        hosts.createAndDeleteCopy(release, current);
        hosts.restart(0, /* cli= */ current, /* build= */ release);

        // The host that was restarted or added last leads, so each build sends snapshots to the other.
        RunningHost currentHost = hosts.launchEmpty(current, holdLevel, hosts.joinOption());
        hosts.replaceInFleet(1, current, currentHost);
        Path currentBackup = hosts.backUp(current);
        hosts.restoreAndCompare(release, currentBackup);
        RunningHost releasedHost = hosts.launchEmpty(release, hosts.joinOption());
        hosts.replaceInFleet(2, release, releasedHost);

        for (int i = 0; i < LoadedHosts.SIZE; i++) {
            hosts.restart(i, /* cli= */ release, /* build= */ current);
            hosts.awaitFleet(current, LoadedHosts.SIZE);
            hosts.createAndDeleteCopy(release, current);
            hosts.createAndDeleteCopy(current, release);
            hosts.expectOneClusterForEachGroup(release);
            hosts.expectOneClusterForEachGroup(current);
        }
        hosts.awaitFleet(release, LoadedHosts.SIZE);
        int writes = hosts.stopLoadAndCompare(release);
        hosts.restoreAndCompare(current, releasedBackup);
        hosts.expectOneClusterForEachGroup(release);
        String upgradedFleet = hosts.fleetId(current);
        return new Result(
                writes + " acknowledged writes",
                upgradedFleet.equals(fleet) ? List.of() : List.of("the fleet " + fleet + " became " + upgradedFleet));
    }
}
