package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Sandbox;
import java.io.IOException;
import java.util.List;

/**
 * Opens the killed directories and the backups in each release's {@link Archive}, and compares what the current build
 * reads with what the release has acknowledged. No release runs, so none needs to be built.
 */
public final class StoredDataCheck implements Check {
    @Override
    public List<Build> select(List<Build> releases) {
        return releases;
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        Archive archive = new Archive(release);
        archive.unpack(sandbox);
        return Scenario.readAll(archive.scenarios(), current, sandbox);
    }
}
