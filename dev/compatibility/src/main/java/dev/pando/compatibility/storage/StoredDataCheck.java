package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.LogData;
import dev.pando.compatibility.programs.RandomData;
import dev.pando.compatibility.programs.RecipeData;
import dev.pando.compatibility.programs.StoredData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Has the release write data and be killed, then compares what the current build reads with what was acknowledged. Also
 * gives the release a backup with a snapshot, which it must restore or reject as too new, and a log in a newer
 * format, which it must reject unchanged.
 */
public final class StoredDataCheck implements Check {
    /**
     * Data of one kind.
     *
     * @param since the first release that can write it
     * @param write the arguments of the program that writes, after which comes the scenario's directory
     * @param reads the same for each way to read the data
     */
    private record Scenario(String name, String since, Class<?> program, String write, List<String> reads) {}

    private static final List<Scenario> SCENARIOS = List.of(
            new Scenario("log", "0.1", LogData.class, "write", List.of("read", "restore")),
            new Scenario("compacted-log", "0.1", LogData.class, "write-compacted", List.of("read")),
            new Scenario("compacted-backup", "0.2", LogData.class, "write-compacted-backup", List.of("restore")),
            new Scenario("recipes", "0.1", RecipeData.class, "write level-1", List.of("read level-1")),
            new Scenario(
                    "random-numbers",
                    "0.3",
                    RandomData.class,
                    "write",
                    List.of("read", "restore", "restore-advanced", "recover")),
            new Scenario("level-2-recipes", "0.2", RecipeData.class, "write level-2", List.of("read level-2")),
            new Scenario(
                    "quotas-and-sessions",
                    "0.3",
                    RecipeData.class,
                    "write level-3",
                    List.of("read level-3", "restore level-3")),
            new Scenario(
                    "checkpoints",
                    "0.3",
                    RecipeData.class,
                    "write on-disk",
                    List.of("read on-disk", "restore on-disk")),
            new Scenario(
                    "live-directories", "0.3", RecipeData.class, "write-log-only on-disk", List.of("read on-disk")));

    private static final Pattern BACKUP_REJECTION =
            Pattern.compile("is a backup of format|has format version|protocol level");

    @Override
    public boolean isQuick() {
        return true;
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws InterruptedException {
        List<String> counts = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (Scenario scenario : SCENARIOS) {
            if (!release.isAtLeast(scenario.since())) {
                continue;
            }
            try {
                counts.add(scenario.name() + " " + writeAndRead(scenario, release, current, sandbox));
            } catch (IOException e) {
                problems.add(scenario.name() + ": " + e.getMessage());
            }
        }
        try {
            offerBackupWithSnapshot(release, current, sandbox);
        } catch (IOException e) {
            problems.add("backup-with-snapshot: " + e.getMessage());
        }
        try {
            extendInNewerFormat(release, current, sandbox);
        } catch (IOException e) {
            problems.add("newer-log-format: " + e.getMessage());
        }
        return new Result("stored items: " + String.join(", ", counts), problems);
    }

    /** Returns the number of stored items; fails unless each way to read them yields exactly those. */
    private static int writeAndRead(Scenario scenario, Build release, Build current, Sandbox sandbox)
            throws IOException, InterruptedException {
        Path directory = Files.createDirectory(sandbox.path(scenario.name()));
        List<String> acknowledged = readUntilWrittenAndKill(
                sandbox.program(release, scenario.program(), arguments(scenario.write(), directory)));
        sandbox.cli(current)
                .runSuccessfully("verify", StoredData.dataDirectory(directory).toString());
        for (String action : scenario.reads()) {
            List<String> read = sandbox.program(current, scenario.program(), arguments(action, directory))
                    .finishSuccessfully();
            Optional<String> difference = Transcripts.difference(acknowledged, read);
            if (difference.isPresent()) {
                throw new IOException(action + ": " + difference.get());
            }
        }
        return acknowledged.size();
    }

    private static List<String> arguments(String action, Path directory) {
        return Stream.concat(Stream.of(action.split(" ")), Stream.of(directory.toString()))
                .toList();
    }

    /** Has the current build continue the release's log, which then has segments of both builds' formats. */
    private static void extendInNewerFormat(Build release, Build current, Sandbox sandbox)
            throws IOException, InterruptedException {
        int format = logFormat(current, sandbox);
        if (format == logFormat(release, sandbox)) {
            return;
        }
        Path directory = Files.createDirectory(sandbox.path("newer-log-format"));
        Path data = StoredData.dataDirectory(directory);
        List<String> acknowledged = readUntilWrittenAndKill(
                sandbox.program(release, LogData.class, List.of("write", directory.toString())));
        acknowledged.addAll(sandbox.program(current, LogData.class, List.of("extend", directory.toString()))
                .finishSuccessfully());
        RunningMember.expectRejectedResume(
                sandbox,
                release,
                data,
                RunningMember.ANY_PORT,
                List.of(),
                "(is of format|has format version) " + format);
        sandbox.cli(current).runSuccessfully("verify", data.toString());
        List<String> read = sandbox.program(current, LogData.class, List.of("read", directory.toString()))
                .finishSuccessfully();
        Optional<String> difference = Transcripts.difference(acknowledged, read);
        if (difference.isPresent()) {
            throw new IOException(difference.get());
        }
    }

    private static int logFormat(Build build, Sandbox sandbox) throws IOException, InterruptedException {
        String printed = sandbox.cli(build).runSuccessfully("version", "--json");
        return Json.parse(printed).requiredAt("/formats/log").asInt();
    }

    private static void offerBackupWithSnapshot(Build release, Build current, Sandbox sandbox)
            throws IOException, InterruptedException {
        Path directory = Files.createDirectory(sandbox.path("backup-with-snapshot"));
        List<String> printed = sandbox.program(
                        current, LogData.class, List.of("back-up-compacted", directory.toString()))
                .finishSuccessfully();
        sandbox.cli(current).runSuccessfully("verify", printed.get(0));
        Child restore = sandbox.program(release, LogData.class, List.of("restore", directory.toString()));
        restore.finish();
        if (restore.exitCode() != 0
                && !BACKUP_REJECTION.matcher(restore.errorOutput()).find()) {
            throw new IOException(restore.describe("neither restored the backup nor named its format or level"));
        }
    }

    private static List<String> readUntilWrittenAndKill(Child writer) throws IOException, InterruptedException {
        List<String> acknowledged = writer.linesBefore(StoredData.WRITTEN);
        writer.kill();
        return acknowledged;
    }
}
