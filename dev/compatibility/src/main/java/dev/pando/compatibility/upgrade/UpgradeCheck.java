package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Upgrades a cluster of the release member by member under load, with the protocol level held, and rolls it back. */
public final class UpgradeCheck implements Check {
    private final Workload workload;

    public UpgradeCheck(Workload workload) {
        this.workload = workload;
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        LoadedCluster cluster = LoadedCluster.start(sandbox, release, workload);
        int level = cluster.protocolLevel();
        List<String> problems = new ArrayList<>();

        cluster.rollTo(current, List.of("--max-protocol-level", Integer.toString(level)));
        int upgradedLevel = cluster.protocolLevel();
        if (upgradedLevel != level) {
            problems.add("the protocol level was held at " + level + " but rose to " + upgradedLevel);
        } else {
            cluster.rollTo(release, List.of());
        }

        problems.addAll(cluster.stopLoadAndCompare());
        return new Result(cluster.acknowledgedWrites() + " acknowledged writes at protocol level " + level, problems);
    }
}
