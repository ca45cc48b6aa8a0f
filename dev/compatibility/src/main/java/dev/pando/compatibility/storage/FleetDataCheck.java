package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.FleetData;
import dev.pando.compatibility.programs.FleetRecoveryData;
import dev.pando.compatibility.programs.StoredData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks that the current build resumes a fleet that the release has stored. The release runs a program that
 * stores a fleet, and is killed. The current build must then verify each host's directory, and report the same records.
 */
public final class FleetDataCheck implements Check {
    private final String since;
    private final Class<?> program;
    private final List<String> hosts;

    private FleetDataCheck(String since, Class<?> program, List<String> hosts) {
        this.since = since;
        this.program = program;
        this.hosts = hosts;
    }

    /** Checks hosts, groups and operations. */
    public static FleetDataCheck ofMetadata() {
        return new FleetDataCheck("0.3", FleetData.class, FleetData.HOSTS);
    }

    /** Checks fences, the trash and the ledger. */
    public static FleetDataCheck ofRecoveries() {
        return new FleetDataCheck("0.4", FleetRecoveryData.class, FleetRecoveryData.HOSTS);
    }

    @Override
    public boolean appliesTo(Build release) {
        return release.isAtLeast(since);
    }

    @Override
    public boolean isQuick() {
        return true;
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws IOException, InterruptedException {
        Path directory = Files.createDirectory(sandbox.path("fleet"));
        Child writer = sandbox.program(release, program, List.of("write", directory.toString()));
        List<String> acknowledged = writer.linesBefore(StoredData.WRITTEN);
        writer.kill();
        Files.write(sandbox.path("acknowledged.txt"), acknowledged);

        for (String host : hosts) {
            sandbox.cli(current)
                    .runSuccessfully("verify", directory.resolve(host).toString());
        }
        List<String> read = sandbox.program(current, program, List.of("read", directory.toString()))
                .finishSuccessfully();
        return new Result(
                acknowledged.size() + " records",
                Transcripts.difference(acknowledged, read).stream().toList());
    }
}
