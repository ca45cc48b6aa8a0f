package dev.pando.cli.offline;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Backup;
import dev.pando.InvalidDataException;
import dev.pando.cli.options.Shards;
import dev.pando.cli.output.BackupFile;
import dev.pando.cli.output.BackupText;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.TerminalText;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.directory.DataDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs {@code pando verify} for a backup file, or for a directory that {@code pando groups backup} wrote. */
final class BackupVerification {
    private record Result(boolean isIntact, String text, ObjectNode json) {}

    private BackupVerification() {}

    static ExitCode run(Path file, boolean json, PrintStream out) {
        Result result = verify(file);
        out.println(json ? Json.line(result.json()) : result.text());
        out.flush();
        return result.isIntact() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Returns the groups that have a backup in a directory, sorted; none if the directory holds a member's data. */
    static List<String> groupsIn(Path directory) throws IOException {
        Disk disk = new FileDisk();
        if (DataDirectory.holdsMember(disk, directory)
                || !DataDirectory.groups(disk, directory).isEmpty()) {
            return List.of();
        }
        return disk.list(directory).stream()
                .filter(name -> name.endsWith(BackupFile.EXTENSION) && Files.isRegularFile(directory.resolve(name)))
                .map(name -> name.substring(0, name.length() - BackupFile.EXTENSION.length()))
                .sorted(GroupNames.ORDER)
                .toList();
    }

    static ExitCode runAll(Path directory, List<String> groups, boolean json, PrintStream out) {
        List<String> problems = new ArrayList<>();
        List<ObjectNode> backups = new ArrayList<>();
        for (String group : groups) {
            Result result = verify(BackupFile.of(directory, group));
            backups.add(result.json());
            if (!result.isIntact()) {
                problems.add(result.text());
            }
            if (!json) {
                out.println(TerminalText.escape(result.text()));
                out.flush();
            }
        }
        List<String> incomplete = incompleteMaps(groups);
        problems.addAll(incomplete);
        if (json) {
            ObjectNode node = Json.object().put("ok", problems.isEmpty());
            node.put("problem", problems.isEmpty() ? null : problems.get(0));
            node.putArray("backups").addAll(backups);
            out.println(Json.line(node));
        } else {
            incomplete.forEach(problem -> out.println(TerminalText.escape(problem)));
        }
        out.flush();
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** An interrupted backup of a sharded map leaves only intact files, but too few to restore it. */
    private static List<String> incompleteMaps(List<String> groups) {
        Map<Shards, Integer> found = new LinkedHashMap<>();
        groups.forEach(group -> Shards.of(group).ifPresent(map -> found.merge(map, 1, Integer::sum)));
        return found.entrySet().stream()
                .filter(map -> map.getValue() < map.getKey().count())
                .map(map -> "The sharded map " + map.getKey().map() + " has backups of only " + map.getValue()
                        + " of its " + map.getKey().count() + " shards. Back it up again.")
                .toList();
    }

    private static Result verify(Path file) {
        ObjectNode node = Json.object();
        try {
            Backup backup = Backup.verify(file);
            node.put("ok", true).put("file", file.toString()).putNull("problem");
            node.put("cluster", backup.cluster().toString()).put("snapshotIndex", backup.snapshotIndex());
            node.put("lastIndex", backup.lastIndex()).put("lastTerm", backup.lastTerm());
            node.put("bytes", backup.bytes());
            return new Result(
                    true,
                    file + " is an intact backup: " + BackupText.contents(backup) + " (" + backup.bytes() + " bytes)",
                    node);
        } catch (InvalidDataException e) {
            node.put("ok", false).put("file", file.toString()).put("problem", Failures.messageOf(e));
            return new Result(false, Failures.messageOf(e), node);
        } catch (IOException e) {
            String message = e instanceof FileSystemException ? file + " cannot be read: " + e : Failures.messageOf(e);
            throw new CommandException(ExitCode.USAGE, message, e);
        }
    }
}
