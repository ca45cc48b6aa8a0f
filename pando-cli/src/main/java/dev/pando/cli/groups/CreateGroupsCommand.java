package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.cli.options.Shards;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "create",
        description = {
            "Creates groups on the healthy hosts that have the fewest replicas, spread over zones. Changes nothing if"
                    + " a name exists.",
            "With --json: one object with created (the names of the groups that were created or completed)."
        })
final class CreateGroupsCommand extends GroupsSubcommand {
    @Mixin
    private GroupSelection selection = new GroupSelection();

    @Option(
            names = "--replicas",
            paramLabel = "N",
            defaultValue = "3",
            description = "Voters in each group, each on a different host. Default: 3.")
    private int replicas = 3;

    @Option(
            names = "--if-not-exists",
            description = "Accept groups that exist, and add voters to those that have fewer than --replicas.")
    private boolean mayExist;

    CreateGroupsCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void checkArguments() {
        List<String> unused = selection.groups();
    }

    @Override
    void run(PandoClient hosts, Groups groups) {
        List<String> names = selection.groups();
        List<String> created = names;
        if (mayExist) {
            created = groups.ensure(names, replicas);
        } else {
            groups.create(names, replicas);
        }
        ObjectNode result = Json.object();
        created.forEach(result.putArray("created")::add);
        int existing = names.size() - created.size();
        print(
                result,
                (mayExist ? "created or completed " : "created ") + GroupSelection.describe(created) + " with "
                        + replicas + " replica(s)" + (existing == 0 ? "" : "; " + existing + " existed"));
        selection.maps().forEach(map -> requireMap(hosts, map));
        if (!selection.maps().isEmpty() && !created.isEmpty()) {
            warnOfOtherShardCounts(Set.copyOf(names), groups.list());
        }
    }

    /** Only a running group shows which state machines the hosts register. */
    private void requireMap(PandoClient hosts, String map) {
        try (PandoClient shard = hosts.group(selection.groupsOf(map).get(0))) {
            if (shard.status().machines().stream()
                    .flatMap(machines -> machines.details().stream())
                    .noneMatch(machine -> machine.name().equals(map))) {
                throw new CommandException("the groups exist, but have no map '" + map + "'; delete them, and name the"
                        + " sharded map as the hosts' --map does");
            }
        }
    }

    private void warnOfOtherShardCounts(Set<String> names, GroupListing listing) {
        GroupSelection.byName(listing).keySet().stream()
                .filter(name -> !names.contains(name))
                .flatMap(name -> Shards.of(name).stream())
                .filter(other -> selection.maps().contains(other.map()))
                .distinct()
                .forEach(other -> warn("the map " + other.map() + " also exists with --shards " + other.count()
                        + ". The two share no keys; delete the one that you do not want"));
    }
}
