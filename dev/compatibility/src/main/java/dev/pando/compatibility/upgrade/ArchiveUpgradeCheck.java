package dev.pando.compatibility.upgrade;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns the archive on during an upgrade, and rolls the upgrade back. Then one follower is upgraded again, and archives
 * alone. Both builds must restore exactly the acknowledged writes from the archive's last point.
 */
public final class ArchiveUpgradeCheck implements Check {
    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        String archive = sandbox.path("archive").toString();
        List<String> options = List.of(
                "--archive=" + archive,
                "--archive-interval=200ms",
                "--max-protocol-level=" + sandbox.cli(release).highestProtocolLevel());
        LoadedCluster cluster = LoadedCluster.start(sandbox, release, new MapWorkload());
        cluster.rollTo(current, options);
        cluster.rollTo(release, List.of());
        cluster.stop(0);
        cluster.resume(0, current, options);
        cluster.awaitWritesOnAllMembers();
        List<String> problems = new ArrayList<>(cluster.stopLoadAndCompare());
        cluster.stop(0); // uploads the last entries

        Path backup = sandbox.path("latest.backup");
        sandbox.cli(current).runSuccessfully("verify", archive);
        sandbox.cli(current).runSuccessfully("archive", "backup", archive, "--to=latest", backup.toString());
        problems.addAll(cluster.restoreAndCompare(current, backup));
        problems.addAll(cluster.restoreAndCompare(release, backup));
        return new Result(cluster.acknowledgedWrites() + " acknowledged writes", problems);
    }
}
