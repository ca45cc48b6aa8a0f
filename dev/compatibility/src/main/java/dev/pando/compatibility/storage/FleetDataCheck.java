package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.FleetData;
import dev.pando.compatibility.programs.StoredData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks that the current build resumes a fleet that the release has stored. The release runs {@link FleetData} and is
 * killed. The current build must then verify each host's directory, and report the same hosts, groups and operations.
 */
public final class FleetDataCheck implements Check {
    @Override
    public boolean appliesTo(Build release) {
        return release.isAtLeast("0.3");
    }

    @Override
    public boolean isQuick() {
        return true;
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        Path directory = Files.createDirectory(sandbox.path("fleet"));
        Child writer = sandbox.program(release, FleetData.class, List.of("write", directory.toString()));
        List<String> acknowledged = writer.linesBefore(StoredData.WRITTEN);
        writer.kill();
        Files.write(sandbox.path("acknowledged.txt"), acknowledged);

        for (String host : FleetData.HOSTS) {
            sandbox.cli(current)
                    .runSuccessfully("verify", directory.resolve(host).toString());
        }
        List<String> read = sandbox.program(current, FleetData.class, List.of("read", directory.toString()))
                .finishSuccessfully();
        return new Result(
                acknowledged.size() + " records of hosts, groups and operations",
                Transcripts.difference(acknowledged, read).stream().toList());
    }
}
