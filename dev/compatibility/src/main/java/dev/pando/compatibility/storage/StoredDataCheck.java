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
import dev.pando.compatibility.programs.VersionData;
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
                    "live-directories", "0.3", RecipeData.class, "write-log-only on-disk", List.of("read on-disk")),
            new Scenario("level-4-recipes", "0.4", RecipeData.class, "write level-4", List.of("read level-4")),
            new Scenario("halts", "0.4", RecipeData.class, "write halts", List.of("read halts")),
            new Scenario("versions", "0.4", VersionData.class, "write", List.of("read", "restore")));

    private static final Pattern BACKUP_REJECTION =
            Pattern.compile("is a backup of format|has format version|protocol level");

    @Override
    public boolean isQuick() {
        return true;
    }

    @Override
    public Result run(Build release, Build current, Sandbox sandbox) throws InterruptedException {
        Result stored = Scenario.runAll(SCENARIOS, release, current, sandbox);
        List<String> problems = new ArrayList<>(stored.problems());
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
        return new Result(stored.summary(), problems);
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
        List<String> acknowledged = Scenario.readUntilWrittenAndKill(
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
}
