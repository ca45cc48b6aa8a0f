package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.survey.LossPlan;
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
            description = "Delete only this cluster. Required if the name has an orphan, or was started more than once."
                    + ListedClusters.PREFIX_HELP)
    private @Nullable String cluster;

    /** The cluster that the plan has selected. */
    private ClusterId id = ClusterId.UNKNOWN;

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
        if (cluster == null) {
            return LossPlan.ofDeletion(listing, Set.copyOf(names));
        }
        id = new ListedClusters(listing, names.get(0)).resolve(cluster);
        return LossPlan.ofDeletion(listing, names.get(0), id);
    }

    @Override
    void apply(Groups groups, LossPlan plan) {
        if (cluster == null) {
            deleteGroups(groups);
        } else {
            deleteCluster(groups, plan);
        }
    }

    private void deleteCluster(Groups groups, LossPlan plan) {
        String name = selection.groups().get(0);
        boolean existed = groups.delete(name, id);
        if (existed) {
            boolean isOrphan =
                    plan.groups().stream().anyMatch(loss -> loss.group().isOrphan());
            printDeleted(List.of(name), "deleted " + (isOrphan ? "orphan " : "cluster ") + id + " of group " + name);
        } else {
            ListedClusters clusters = new ListedClusters(groups.list(), name);
            printDeleted(List.of(), "deleted nothing: " + clusters.describeAbsent(id.toString()));
        }
    }

    private void deleteGroups(Groups groups) {
        List<String> names = selection.groups();
        List<String> deleted = groups.delete(names);
        int absent = names.size() - deleted.size();
        String text =
                "deleted " + GroupSelection.describe(deleted) + (absent == 0 ? "" : "; " + absent + " did not exist");
        if (absent > 0) {
            Optional<String> correction = selection.correction(Set.copyOf(deleted), groups.list());
            text += "; " + correction.orElse(GroupSelection.HOW_TO_LIST);
            if (correction.isPresent()) {
                throw new CommandException(text);
            }
        }
        printDeleted(deleted, text);
    }

    private void printDeleted(List<String> deleted, String text) {
        ObjectNode result = Json.object();
        deleted.forEach(result.putArray("deleted")::add);
        print(result, text);
    }
}
