package dev.pando.compatibility.hosts;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Upgrades a fleet of the release while clients of both builds write. One host goes first with the protocol level held,
 * and is rolled back. A new host of each build then joins and takes over a drained host's replicas, and finally all are
 * upgraded. At each stage, one build's CLI changes groups on hosts of the other. The {@link RecoveryRules} must apply
 * once the last host is upgraded.
 */
public final class FleetUpgradeCheck implements Check {
    @Override
    public boolean appliesTo(Build release) {
        return release.isAtLeast("0.3");
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        LoadedHosts hosts = LoadedHosts.start(sandbox, release, current);
        hosts.awaitFleet(current, LoadedHosts.SIZE);
        String fleet = hosts.fleetId(release);
        String held = "--max-protocol-level=" + hosts.protocolLevel();
        Path releasedBackup = hosts.backUp(release);
        hosts.createAndDeleteCopy(current, release);

        hosts.restart(0, release, current, held);
        hosts.awaitFleet(current, LoadedHosts.SIZE);
        hosts.createAndDeleteCopy(release, current);
        hosts.restart(0, current, release);

        // The host that was restarted or added last leads, so each build sends snapshots to the other.
        hosts.replaceInFleet(1, current, hosts.launchEmpty(current, held, hosts.joinOption()));
        hosts.restoreAndCompare(release, hosts.backUp(current));
        hosts.replaceInFleet(2, release, hosts.launchEmpty(release, hosts.joinOption()));

        RecoveryRules rules = new RecoveryRules(hosts, sandbox, release, current);
        for (int i = 0; i < LoadedHosts.SIZE; i++) {
            rules.expectNotInForce();
            hosts.restart(i, release, current);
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
        rules.expectInForce();
        String upgradedFleet = hosts.fleetId(current);
        return new Result(
                writes + " acknowledged writes",
                upgradedFleet.equals(fleet) ? List.of() : List.of("the fleet " + fleet + " became " + upgradedFleet));
    }
}
