package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.membership.ClusterId;
import dev.pando.fleet.survey.LossPlan;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "delete",
        description = {
            "Permanently deletes groups and their data. Also succeeds if a group does not exist, unless its NAME"
                    + " exists with other --shards or in another letter case.",
            "A group needs no quorum for this. A host that is down moves its replicas to its trash when it returns.",
            "With --json: one object with deleted (the names of the groups that existed).",
            PlannedCommand.PLAN_HELP
        })
final class DeleteGroupsCommand extends PlannedCommand {
    @Mixin
    private GroupSelection selection = new GroupSelection();

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            description = "Delete only this cluster: an orphan, or one of a name that was started more than once.")
    private @Nullable String cluster;

    DeleteGroupsCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void checkArguments() {
        if (selection.groups().size() > 1 && cluster != null) {
            throw new CommandException(ExitCode.USAGE, "--cluster applies to one group; give a single NAME");
        }
    }

    @Override
    LossPlan plan(Groups groups) {
        List<String> names = selection.groups();
        GroupListing listing = groups.list();
        return cluster == null
                ? LossPlan.ofDeletion(listing, Set.copyOf(names))
                : LossPlan.ofDeletion(listing, names.get(0), ClusterId.parse(cluster));
    }

    @Override
    void apply(Groups groups, LossPlan plan) {
        List<String> names = selection.groups();
        List<String> deleted;
        if (cluster == null) {
            deleted = groups.delete(names);
        } else {
            deleted = groups.delete(names.get(0), ClusterId.parse(cluster)) ? names : List.of();
        }
        int absent = names.size() - deleted.size();
        String text =
                "deleted " + GroupSelection.describe(deleted) + (absent == 0 ? "" : "; " + absent + " did not exist");
        if (absent > 0 && cluster == null) {
            Optional<String> correction = selection.correction(Set.copyOf(deleted), groups.list());
            text += "; " + correction.orElse(GroupSelection.HOW_TO_LIST);
            if (correction.isPresent()) {
                throw new CommandException(text);
            }
        }
        ObjectNode result = Json.object();
        deleted.forEach(result.putArray("deleted")::add);
        print(result, text);
    }
}
