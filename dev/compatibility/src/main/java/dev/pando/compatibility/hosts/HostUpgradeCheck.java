package dev.pando.compatibility.hosts;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Upgrades three hosts of the release while clients of both builds write. One host goes first with the protocol level
 * held, exchanges replicas with hosts of the release, and is rolled back. Then all are upgraded permanently.
 */
public final class HostUpgradeCheck implements Check {
    @Override
    public boolean appliesTo(Build release) {
        return !release.isFirstRelease();
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        LoadedHosts hosts = LoadedHosts.start(sandbox, release, current);
        int level = hosts.protocolLevel();
        String held = "--max-protocol-level=" + level;
        Path releasedBackup = hosts.backUp(release);
        hosts.restoreAndCompare(current, hosts.backUp(current));

        // The host that was restarted or added last leads, so each build sends snapshots to the other.
        hosts.restart(0, current, current, held);
        hosts.restoreAndCompare(release, hosts.backUp(current));
        hosts.drainToNewHost(1, release, release);
        hosts.drainToNewHost(0, current, current, held);
        hosts.restart(0, current, release);

        for (int i = 0; i < LoadedHosts.SIZE; i++) {
            hosts.restart(i, release, current);
        }
        hosts.awaitHighestLevel();
        int writes = hosts.stopLoadAndCompare(release);
        hosts.restoreAndCompare(current, releasedBackup);
        hosts.restoreAndCompare(release, hosts.backUp(release));
        return new Result(
                "%d acknowledged writes, from protocol level %d to %d".formatted(writes, level, hosts.protocolLevel()),
                List.of());
    }
}
