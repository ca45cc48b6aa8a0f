package dev.pando.compatibility.storage;

import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Check;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.harness.Transcripts;
import dev.pando.compatibility.programs.LogData;
import dev.pando.compatibility.programs.RecipeData;
import dev.pando.compatibility.programs.StoredData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Has the release write data and be killed, then compares what the current build reads with what was acknowledged. Also
 * gives the release a backup with a snapshot, which it must restore or reject as too new, and a log in a newer
 * format, which it must reject unchanged.
 */
public final class StoredDataCheck implements Check {
    /** A program, its action that writes, and its action that reads the result. */
    private record Scenario(String name, Class<?> program, String write, String read) {}

    private static final List<Scenario> SCENARIOS = List.of(
            new Scenario("log", LogData.class, "write", "read"),
            new Scenario("compacted-log", LogData.class, "write-compacted", "read"),
            new Scenario("backup", LogData.class, "write", "restore"),
            new Scenario("recipes", RecipeData.class, "write", "read"));

    private static final List<Scenario> AFTER_FIRST_RELEASE = List.of(
            new Scenario("compacted-backup", LogData.class, "write-compacted-backup", "restore"),
            new Scenario("level-2-recipes", RecipeData.class, "write-level-2", "read-level-2"));

    private static final Pattern BACKUP_REJECTION =
            Pattern.compile("is a backup of format|has format version|protocol level");

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws InterruptedException {
        List<String> counts = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<Scenario> scenarios = new ArrayList<>(SCENARIOS);
        if (!release.isFirstRelease()) {
            scenarios.addAll(AFTER_FIRST_RELEASE);
        }
        for (Scenario scenario : scenarios) {
            try {
                Path directory = Files.createDirectory(sandbox.path(scenario.name()));
                List<String> acknowledged = readUntilWrittenAndKill(
                        sandbox.program(release, scenario.program(), List.of(scenario.write(), directory.toString())));
                counts.add(scenario.name() + " " + acknowledged.size());
                sandbox.pando(
                                current,
                                List.of(
                                        "verify",
                                        StoredData.dataDirectory(directory).toString()))
                        .finishSuccessfully();
                List<String> read = sandbox.program(
                                current, scenario.program(), List.of(scenario.read(), directory.toString()))
                        .finishSuccessfully();
                Transcripts.difference(acknowledged, read)
                        .ifPresent(difference -> problems.add(scenario.name() + ": " + difference));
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
        sandbox.pando(current, List.of("verify", data.toString())).finishSuccessfully();
        List<String> read = sandbox.program(current, LogData.class, List.of("read", directory.toString()))
                .finishSuccessfully();
        Optional<String> difference = Transcripts.difference(acknowledged, read);
        if (difference.isPresent()) {
            throw new IOException(difference.get());
        }
    }

    private static int logFormat(Build build, Sandbox sandbox) throws IOException, InterruptedException {
        List<String> printed =
                sandbox.pando(build, List.of("version", "--json")).finishSuccessfully();
        return Json.parse(printed.get(0)).required("formats").required("log").asInt();
    }

    private static void offerBackupWithSnapshot(Build release, Build current, Sandbox sandbox)
            throws IOException, InterruptedException {
        Path directory = Files.createDirectory(sandbox.path("backup-with-snapshot"));
        List<String> printed = sandbox.program(
                        current, LogData.class, List.of("back-up-compacted", directory.toString()))
                .finishSuccessfully();
        sandbox.pando(current, List.of("verify", printed.get(0))).finishSuccessfully();
        Child restore = sandbox.program(release, LogData.class, List.of("restore", directory.toString()));
        restore.finish();
        if (restore.exitCode() != 0
                && !BACKUP_REJECTION.matcher(restore.errorOutput()).find()) {
            throw new IOException(restore.describe("neither restored the backup nor named its format or level"));
        }
    }

    private static List<String> readUntilWrittenAndKill(Child writer) throws IOException, InterruptedException {
        List<String> acknowledged = new ArrayList<>();
        for (String line = writer.line(); !line.equals(StoredData.WRITTEN); line = writer.line()) {
            acknowledged.add(line);
        }
        writer.kill();
        return acknowledged;
    }
}
