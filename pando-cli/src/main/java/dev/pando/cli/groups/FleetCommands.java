package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.cli.options.ViaConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.OldHostsQuestion;
import dev.pando.client.groups.HostAliases;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.survey.LossPlan;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The subcommands of {@code pando groups} that change which hosts a fleet has and uses. None of them moves a replica.
 *
 * <p>A fleet is a set of hosts that run Raft groups. It records its hosts and groups in a Raft group of its own, the
 * metadata group. Draining a host moves its replicas elsewhere, and bars it from receiving new ones.
 */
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
            List<String> addresses =
                    listing.hosts().stream().map(GroupListing.HostLoad::address).toList();
            return LossPlan.ofHostRemoval(listing, HostAliases.resolve(host, addresses));
        }

        @Override
        void apply(Groups groups, LossPlan plan) {
            boolean isRemoved = groups.removeHost(host);
            String text = isRemoved
                    ? "removed host " + host
                    : "the fleet has no host " + host + "; `pando groups list` shows the addresses";
            print(Json.object().put("host", host).put("removed", isRemoved), text);
            warnOfReplicasOnRemovedHosts(groups.list());
        }

        private void warnOfReplicasOnRemovedHosts(GroupListing listing) {
            List<String> fleetAddresses = listing.fleet().stream()
                    .flatMap(fleet -> fleet.hosts().stream())
                    .map(Fleet.HostState::address)
                    .toList();
            for (GroupListing.HostLoad listed : listing.hosts()) {
                if (listed.replicas() > 0 && !fleetAddresses.contains(listed.address())) {
                    warn(listed.replicas() + " group(s) still count on a removed host; rebuild their replicas with"
                            + " `pando groups drain " + listed.address() + "`, or restore those that are lost");
                }
            }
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
        @Option(names = "--if-needed", description = "Succeed without a change if the metadata group has a quorum.")
        private boolean mayHaveQuorum;

        @Option(
                names = "--give-up-old",
                description = "Declare that the old fleet is given up. Its hosts stop serving their data when they"
                        + " meet the new fleet, even if they have a quorum. Never use this in a rehearsal.")
        private boolean givesUpOld;

        Rebuild(CliContext environment) {
            super(environment);
        }

        @Override
        List<String> notes() {
            return OldHostsQuestion.lines(givesUpOld);
        }

        @Override
        LossPlan plan(Groups groups) {
            return LossPlan.ofRebuild(groups.list());
        }

        @Override
        void apply(Groups groups, LossPlan plan) {
            boolean isRebuilt = rebuild(groups);
            List<String> lost = groups.list().hosts().stream()
                    .filter(host -> !host.isReachable())
                    .map(GroupListing.HostLoad::address)
                    .toList();
            ObjectNode result = Json.object();
            lost.forEach(result.putArray("unreachable")::add);
            String text = isRebuilt ? "rebuilt the fleet" : "the metadata group has a quorum; nothing was changed";
            if (isRebuilt && !lost.isEmpty()) {
                text += "; next, recover the groups that `pando groups list` shows as down, and then run"
                        + " `pando groups replace-hosts " + String.join(" ", lost) + " " + connection.asFlags() + "`";
            }
            print(result, text);
        }

        /** Returns false if no rebuild was needed, and {@code --if-needed} allows that. */
        private boolean rebuild(Groups groups) {
            try {
                if (givesUpOld) {
                    groups.rebuildFleetAndGiveUpOld();
                } else {
                    groups.rebuildFleet();
                }
                return true;
            } catch (NotDoneException e) {
                if (mayHaveQuorum && MetadataGroup.HAS_QUORUM.equals(e.getMessage())) {
                    return false;
                }
                throw e;
            }
        }
    }
}
