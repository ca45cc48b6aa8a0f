package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.cli.options.ViaConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.client.groups.HostAliases;
import dev.pando.host.fleet.survey.LossPlan;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands that change which hosts a fleet has and uses. None of them moves a replica. */
final class FleetCommands {
    private FleetCommands() {}

    @Command(
            name = "undrain",
            description = {
                "Lets a drained host receive replicas again, and cancels its running drains.",
                "With --json: one object with host."
            })
    static final class Undrain extends GroupsSubcommand {
        @Parameters(paramLabel = ViaConverter.LABEL, converter = ViaConverter.class, description = "The drained host.")
        private String host = "";

        Undrain(CliContext environment) {
            super(environment);
        }

        @Override
        void run(PandoClient hosts, Groups groups) {
            groups.undrain(host);
            print(
                    Json.object().put("host", host),
                    host + " can receive replicas; `pando groups rebalance` moves some there");
        }
    }

    @Command(
            name = "remove-host",
            description = {
                "Makes the fleet forget a host that is permanently down. This moves no replica, so drain the host"
                        + " first. If it ever starts again, it rejoins the fleet without its outdated replicas.",
                "With --json: one object with host and removed (false if the fleet did not have it).",
                PlannedCommand.PLAN_HELP
            })
    static final class RemoveHost extends PlannedCommand {
        @Parameters(
                paramLabel = ViaConverter.LABEL,
                converter = ViaConverter.class,
                description = "The host, spelled as `pando groups list` does.")
        private String host = "";

        RemoveHost(CliContext environment) {
            super(environment);
        }

        @Override
        LossPlan plan(Groups groups) {
            GroupListing listing = groups.list();
            List<String> known =
                    listing.hosts().stream().map(GroupListing.HostLoad::address).toList();
            return LossPlan.ofHostRemoval(listing, HostAliases.resolve(host, known));
        }

        @Override
        void apply(Groups groups, LossPlan plan) {
            boolean isRemoved = groups.removeHost(host);
            print(
                    Json.object().put("host", host).put("removed", isRemoved),
                    isRemoved
                            ? "removed host " + host
                            : "the fleet has no host " + host + "; `pando groups list` shows the addresses");
            GroupListing listing = groups.list();
            List<String> members = listing.fleet().stream()
                    .flatMap(fleet -> fleet.hosts().stream())
                    .map(Fleet.HostState::address)
                    .toList();
            listing.hosts().stream()
                    .filter(removed -> removed.replicas() > 0 && !members.contains(removed.address()))
                    .forEach(removed -> warn(removed.replicas()
                            + " group(s) still count on a removed host; rebuild their replicas with `pando"
                            + " groups drain "
                            + removed.address() + "`, or restore those that are lost"));
        }
    }

    @Command(
            name = "rebuild-fleet",
            description = {
                "Builds a new fleet from the hosts that respond, after the metadata group has permanently lost its"
                        + " majority. Start all surviving hosts first. Deletes no group, and forgets all operations.",
                "With --json: one object with unreachable (the hosts to drain and remove next).",
                PlannedCommand.PLAN_HELP
            })
    static final class Rebuild extends PlannedCommand {
        Rebuild(CliContext environment) {
            super(environment);
        }

        @Override
        LossPlan plan(Groups groups) {
            return LossPlan.ofRebuild(groups.list());
        }

        @Override
        void apply(Groups groups, LossPlan plan) {
            groups.rebuildFleet();
            List<String> lost = groups.list().hosts().stream()
                    .filter(host -> !host.isReachable())
                    .map(GroupListing.HostLoad::address)
                    .toList();
            ObjectNode result = Json.object();
            lost.forEach(result.putArray("unreachable")::add);
            print(
                    result,
                    "rebuilt the fleet"
                            + (lost.isEmpty()
                                    ? ""
                                    : "; next, recover the groups that `pando groups list` shows as down, and then drain"
                                            + " and remove the lost hosts: " + String.join(", ", lost)));
        }
    }
}
