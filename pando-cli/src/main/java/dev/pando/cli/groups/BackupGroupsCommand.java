package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Backup;
import dev.pando.GroupListing;
import dev.pando.GroupListing.Group;
import dev.pando.Groups;
import dev.pando.InterruptedOperationException;
import dev.pando.InvalidDataException;
import dev.pando.NoLeaderException;
import dev.pando.PandoClient;
import dev.pando.RaftException;
import dev.pando.cli.output.BackupFile;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.cli.support.ExitCode;
import dev.pando.internal.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "backup",
        description = {
            "Backs up running groups, one after another, each to the file GROUP.backup. The shards of a map are"
                    + " therefore backed up at different moments.",
            "If some groups fail, saves the others and exits with an error. The same command then completes the backup:"
                    + " it keeps the files that it has saved, and reports their age. It fails if one of them is more"
                    + " than an hour old, or if the backup in the directory is already complete.",
            "With --json: one object with backups, each with group, file, cluster, lastIndex, bytes, savedAt and kept"
                    + " (true if an earlier run saved it), and failed, each with group and problem."
        })
final class BackupGroupsCommand extends GroupsSubcommand {
    @Mixin
    private GroupSelection selection = new GroupSelection();

    @Option(
            names = "--to",
            required = true,
            paramLabel = "DIR",
            description = "The directory for the files, created if necessary. No file is ever overwritten.")
    private Path directory = Path.of("");

    private record Saved(String group, Backup backup, Instant time, boolean isKept) {}

    BackupGroupsCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void checkArguments() {
        List<String> unused = selection.groups();
    }

    @Override
    void run(PandoClient hosts, Groups groups) {
        GroupListing listing = groups.list();
        requireVisible(hosts, listing);
        selection.requireAnyIn(listing);
        BackupDirectory target = new BackupDirectory(directory, selection.groups());
        List<Saved> saved = new ArrayList<>();
        Map<String, ErrorReport> failed = new LinkedHashMap<>();
        try {
            target.begin();
            Map<String, Group> listed = GroupSelection.byName(listing);
            for (String name : target.groups()) {
                try {
                    saved.add(save(hosts, name, listed.get(name)));
                } catch (InterruptedOperationException e) {
                    throw e;
                } catch (RaftException | CommandException | IOException e) {
                    failed.put(name, ErrorReport.of(e));
                    if (e instanceof NoLeaderException) { // otherwise each group of a dead host would cost a timeout
                        listed = listAgain(groups);
                    }
                }
            }
            if (failed.isEmpty() || saved.isEmpty()) {
                target.finish();
            }
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.FAILED, "--to must be a directory, and " + directory + " cannot be used as one: " + e, e);
        }
        print(toJson(saved, failed), summary(saved));
        if (!failed.isEmpty()) {
            throw incomplete(failed);
        }
    }

    /** A group that a filtered listing lacks may exist. Opening it then fails with the role that the caller lacks. */
    private void requireVisible(PandoClient hosts, GroupListing listing) {
        Set<String> listed = GroupSelection.byName(listing).keySet();
        if (listing.isFiltered() && Collections.disjoint(listed, selection.groups())) {
            hosts.group(selection.groups().get(0)).close();
        }
    }

    private static Map<String, Group> listAgain(Groups groups) {
        try {
            return GroupSelection.byName(groups.list());
        } catch (NoLeaderException e) {
            return Map.of();
        }
    }

    private Saved save(PandoClient hosts, String name, @Nullable Group listed) throws IOException {
        Path file = BackupFile.of(directory, name);
        if (Files.exists(file)) {
            return new Saved(name, verifyKept(file, listed), BackupDirectory.timeOf(file), true);
        }
        if (listed == null) {
            throw new CommandException("no host that responded has this group; " + GroupSelection.HOW_TO_LIST);
        }
        if (!StopBlockers.hasQuorum(listed)) {
            throw new CommandException(ExitCode.UNREACHABLE, "no majority of its voters is running");
        }
        try (PandoClient group = hosts.group(name)) {
            Backup backup = new BackupFile(environment, file).save(group);
            return new Saved(name, backup, BackupDirectory.timeOf(file), false);
        }
    }

    private static Backup verifyKept(Path file, @Nullable Group listed) {
        String problem;
        try {
            Backup backup = Backup.verify(file);
            if (listed == null || listed.cluster().orElse(backup.cluster()).equals(backup.cluster())) {
                return backup;
            }
            problem = file + " is from an earlier group of this name.";
        } catch (IOException | InvalidDataException e) {
            problem = Failures.messageOf(e);
        }
        throw new CommandException(problem + " Move that file away.");
    }

    private String summary(List<Saved> saved) {
        List<String> fresh =
                saved.stream().filter(each -> !each.isKept()).map(Saved::group).toList();
        List<Instant> kept =
                saved.stream().filter(Saved::isKept).map(Saved::time).sorted().toList();
        return "backed up " + GroupSelection.describe(fresh) + " to " + directory
                + (kept.isEmpty()
                        ? ""
                        : "; kept " + kept.size() + " file(s) of an earlier run, which may lack the writes since "
                                + kept.get(0));
    }

    private CommandException incomplete(Map<String, ErrorReport> failed) {
        failed.forEach((name, error) -> environment.err().println("not backed up: " + name + ": " + error.message()));
        ExitCode exitCode = Stream.of(ExitCode.UNREACHABLE, ExitCode.ACCESS_DENIED)
                .filter(shared -> failed.values().stream().allMatch(error -> error.exitCode() == shared))
                .findFirst()
                .orElse(ExitCode.FAILED);
        return new CommandException(
                exitCode,
                "the backup lacks " + GroupSelection.describe(List.copyOf(failed.keySet()))
                        + "; fix the cause, and run the same command again within an hour to complete it");
    }

    private ObjectNode toJson(List<Saved> saved, Map<String, ErrorReport> failed) {
        ObjectNode result = Json.object();
        ArrayNode backups = result.putArray("backups");
        for (Saved each : saved) {
            backups.addObject()
                    .put("group", each.group())
                    .put("file", BackupFile.of(directory, each.group()).toString())
                    .put("cluster", each.backup().cluster().toString())
                    .put("lastIndex", each.backup().lastIndex())
                    .put("bytes", each.backup().bytes())
                    .put("savedAt", each.time().toString())
                    .put("kept", each.isKept());
        }
        ArrayNode failures = result.putArray("failed");
        failed.forEach((name, error) -> failures.addObject().put("group", name).put("problem", error.message()));
        return result;
    }
}
