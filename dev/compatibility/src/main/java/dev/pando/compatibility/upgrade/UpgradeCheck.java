package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Upgrades a cluster of the release member by member under load, with the protocol level capped at the release's
 * highest. Then rolls it back, and upgrades it without the cap. Each build's client uses the cluster while the other
 * build runs it.
 */
public final class UpgradeCheck implements Check {
    private final Workload workload;

    public UpgradeCheck(Workload workload) {
        this.workload = workload;
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        LoadedCluster cluster = LoadedCluster.start(sandbox, release, workload);
        int level = cluster.protocolLevel();

        int highestLevel = sandbox.cli(release).highestProtocolLevel();
        cluster.rollTo(current, List.of("--max-protocol-level=" + highestLevel));
        cluster.rollTo(release, List.of());
        List<String> problems = new ArrayList<>(cluster.stopLoadAndCompare());
        problems.addAll(cluster.visitWith(current, release));

        cluster.upgradeTo(current);
        problems.addAll(cluster.stopLoadAndCompare());
        cluster.expectCatalog();
        problems.addAll(cluster.visitWith(release, current));
        cluster.checkUpgraded();
        return new Result(
                String.format(
                        Locale.ROOT,
                        "%d acknowledged writes, from protocol level %d to %d",
                        cluster.acknowledgedWrites(),
                        level,
                        cluster.protocolLevel()),
                problems);
    }
}
