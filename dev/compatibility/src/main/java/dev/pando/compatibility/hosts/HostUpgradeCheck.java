package dev.pando.compatibility.hosts;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.RunningHost;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Upgrades three hosts of a release without fleets, while clients of both builds write.
 *
 * <p>First, one host of the current build exchanges replicas with hosts of the release, and is rolled back. Its
 * protocol level is held at the release's, which keeps the rollback possible. Then all hosts are upgraded and form a
 * fleet, which the release's CLI administers without knowing of fleets.
 *
 * <p>In the calls of {@link LoadedHosts}, a leading number is a host's position, and the first build is usually the one
 * whose CLI is used.
 */
public final class HostUpgradeCheck implements Check {
    @Override
    public boolean appliesTo(Build release) {
        return release.name().equals("0.2"); // later releases have fleets
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        LoadedHosts hosts = LoadedHosts.start(sandbox, release, current);
        int level = hosts.protocolLevel();
        String holdLevel = "--max-protocol-level=" + level;
        Path releasedBackup = hosts.backUp(release);

        // The host that was restarted or added last leads, so each build sends snapshots to the other.
        RunningHost currentHost = hosts.launchEmpty(current, holdLevel);
        hosts.drain(0, release, currentHost);
        Path currentBackup = hosts.backUp(current);
        hosts.restoreAndCompare(release, currentBackup);
        RunningHost releasedHost = hosts.launchEmpty(release);
        hosts.drain(1, release, releasedHost);
        hosts.restart(0, /* cli= */ release, /* build= */ current, holdLevel, hosts.peersOption());
        hosts.expectUpgradeDemanded(current, List.of(1, 2));
        hosts.expectOneClusterForEachGroup(current);
        hosts.restart(0, /* cli= */ current, /* build= */ release);

        for (int i = 0; i < LoadedHosts.SIZE; i++) {
            hosts.restart(i, /* cli= */ current, /* build= */ current, hosts.peersOption());
        }
        hosts.awaitFleet(current, LoadedHosts.SIZE);
        hosts.awaitDefaultLevel();

        RunningHost joined = hosts.launchEmpty(current, hosts.joinOption());
        hosts.awaitFleet(current, LoadedHosts.SIZE + 1);
        hosts.expectNameTaken(release, joined);
        hosts.drain(2, release, joined);
        int writes = hosts.stopLoadAndCompare(release);
        hosts.createAndDeleteCopy(release, current);
        Path fleetBackup = hosts.backUp(release);
        hosts.restoreAndCompare(release, fleetBackup);
        hosts.restoreAndCompare(current, releasedBackup);
        hosts.expectOneClusterForEachGroup(release);
        return new Result(
                String.format(
                        Locale.ROOT,
                        "%d acknowledged writes, from protocol level %d to %d",
                        writes,
                        level,
                        hosts.protocolLevel()),
                List.of());
    }
}
