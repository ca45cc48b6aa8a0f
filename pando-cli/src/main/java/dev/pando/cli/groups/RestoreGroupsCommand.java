package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.cli.output.BackupFile;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.internal.format.Roles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restore",
        description = {
            "Creates groups from backups. Changes nothing if a backup is corrupt or a name exists. The operation is"
                    + " recorded once all files have been sent to the hosts.",
            "With --json: one object with restored (the names of the groups that were created)."
        })
final class RestoreGroupsCommand extends GroupsSubcommand {
    @Mixin
    private GroupSelection selection = new GroupSelection();

    @Option(
            names = "--from",
            required = true,
            paramLabel = "PATH",
            description = "The directory that `pando groups backup` wrote; for one group, also any backup file.")
    private Path source = Path.of("");

    @Option(
            names = "--replicas",
            paramLabel = "N",
            defaultValue = "3",
            description = "Voters in each group, each on a different host. Default: 3.")
    private int replicas = 3;

    @Option(
            names = "--advance-index",
            paramLabel = "N",
            description = "Skip at least N indexes, also in a raw log. With state machines, a restore skips enough"
                    + " indexes by itself.")
    private long advanceIndexBy;

    @Option(
            names = "--if-not-exists",
            description =
                    "Keep the data of groups that exist, and add voters to those that have fewer than --replicas.")
    private boolean mayExist;

    RestoreGroupsCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void checkArguments() {
        for (String name : selection.groups()) {
            if (!Files.exists(fileOf(name))) {
                throw new CommandException(
                        ExitCode.USAGE,
                        "the backup " + fileOf(name) + " does not exist; check NAME, --shards and --from");
            }
        }
        if (selection.groups().size() > 1 && !Files.isDirectory(source)) {
            throw new CommandException(
                    ExitCode.USAGE, "a backup file holds one group; for several, give a directory to --from");
        }
    }

    private Path fileOf(String group) {
        return Files.isDirectory(source) ? BackupFile.of(source, group) : source;
    }

    private List<String> withTooFewVoters(Groups groups, List<String> names) {
        return GroupSelection.byName(groups.list()).values().stream()
                .filter(group -> group.replicas().stream()
                                .filter(replica -> Roles.isVoter(replica.role()))
                                .count()
                        < replicas)
                .map(GroupListing.Group::name)
                .filter(names::contains)
                .toList();
    }

    @Override
    void run(PandoClient hosts, Groups groups) {
        List<String> names = selection.groups();
        Map<String, Path> backups = new LinkedHashMap<>();
        names.forEach(name -> backups.put(name, fileOf(name)));
        Map<String, GroupListing.Group> listed = mayExist ? GroupSelection.byName(groups.list()) : Map.of();
        listed.keySet().forEach(backups::remove);
        groups.restore(backups, replicas, advanceIndexBy);
        List<String> existing =
                names.stream().filter(name -> !backups.containsKey(name)).toList();
        // Only these, because ensure would create an empty group in place of one that was deleted during the restore.
        List<String> incomplete = existing.isEmpty() ? List.of() : withTooFewVoters(groups, existing);
        if (!incomplete.isEmpty()) {
            List<String> unused = groups.ensure(incomplete, replicas);
        }
        List<String> restored = List.copyOf(backups.keySet());
        ObjectNode result = Json.object();
        restored.forEach(result.putArray("restored")::add);
        print(
                result,
                "restored " + GroupSelection.describe(restored) + " with " + replicas + " replica(s)"
                        + (existing.isEmpty() ? "" : "; " + existing.size() + " existed and kept their data"));
    }
}
