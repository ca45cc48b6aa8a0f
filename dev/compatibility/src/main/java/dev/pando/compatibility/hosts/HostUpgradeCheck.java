package dev.pando.compatibility.hosts;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.RunningHost;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Upgrades three standalone hosts of the release while clients of both builds write. One host goes first with the protocol level
 * held, exchanges replicas with hosts of the release, and is rolled back. Then all are upgraded and form a fleet,
 * which the release's CLI administers without knowing of fleets.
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
        String held = "--max-protocol-level=" + level;
        Path releasedBackup = hosts.backUp(release);

        // The host that was restarted or added last leads, so each build sends snapshots to the other.
        hosts.drain(0, release, hosts.launchEmpty(current, held));
        hosts.restoreAndCompare(release, hosts.backUp(current));
        hosts.drain(1, release, hosts.launchEmpty(release));
        hosts.restart(0, release, current, held, hosts.peersOption());
        hosts.expectUpgradeDemanded(current, List.of(1, 2));
        hosts.expectOneClusterForEachGroup(current);
        hosts.restart(0, current, release);

        for (int i = 0; i < LoadedHosts.SIZE; i++) {
            hosts.restart(i, current, current, hosts.peersOption());
        }
        hosts.awaitFleet(current, LoadedHosts.SIZE);
        hosts.awaitDefaultLevel();

        RunningHost joined = hosts.launchEmpty(current, hosts.joinOption());
        hosts.awaitFleet(current, LoadedHosts.SIZE + 1);
        hosts.expectNameTaken(release, joined);
        hosts.drain(2, release, joined);
        int writes = hosts.stopLoadAndCompare(release);
        hosts.createAndDeleteCopy(release, current);
        hosts.restoreAndCompare(release, hosts.backUp(release));
        hosts.restoreAndCompare(current, releasedBackup);
        hosts.expectOneClusterForEachGroup(release);
        return new Result(
                "%d acknowledged writes, from protocol level %d to %d".formatted(writes, level, hosts.protocolLevel()),
                List.of());
    }
}
