package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Cli;
import dev.pando.compatibility.harness.Json;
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
    private final Inspection inspection;

    /** A further look at the killed fleet's directory with the current build's CLI. A wrong result throws. */
    private interface Inspection {
        void run(Cli cli, Path directory) throws IOException, InterruptedException;
    }

    private FleetDataCheck(String since, Class<?> program, List<String> hosts, Inspection inspection) {
        this.since = since;
        this.program = program;
        this.hosts = hosts;
        this.inspection = inspection;
    }

    /** Checks hosts, groups and operations. */
    public static FleetDataCheck ofMetadata() {
        return new FleetDataCheck("0.3", FleetData.class, FleetData.HOSTS, (cli, directory) -> {});
    }

    /** Checks fences, the trash and the ledger. */
    public static FleetDataCheck ofRecoveries() {
        return new FleetDataCheck("0.4", FleetRecoveryData.class, FleetRecoveryData.HOSTS, FleetDataCheck::expectFence);
    }

    /** A starting host can derive a replica's fence from its metadata again, but a recovery's plan reads the file. */
    private static void expectFence(Cli cli, Path directory) throws IOException, InterruptedException {
        List<String> others = FleetRecoveryData.addresses(directory).subList(0, 2);
        String plan = cli.runSuccessfully(
                "recover", "--json", "--data=" + directory.resolve("c"), "--lost=" + String.join(",", others));
        List<String> actions = Json.parse(plan).required("groups").findValuesAsText("action");
        if (!actions.contains("fenced")) {
            throw new IOException("The plan to recover host c has no fenced replica: " + plan);
        }
    }

    @Override
    public List<Build> select(List<Build> releases) {
        return Build.since(since, releases);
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
        inspection.run(sandbox.cli(current), directory);
        List<String> read = sandbox.program(current, program, List.of("read", directory.toString()))
                .finishSuccessfully();
        return new Result(
                acknowledged.size() + " records",
                Transcripts.difference(acknowledged, read).stream().toList());
    }
}
