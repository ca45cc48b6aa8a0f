package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.NotDoneException;
import dev.pando.PandoClient;
import dev.pando.RebalanceOptions;
import dev.pando.Trouble;
import dev.pando.cli.options.ViaConverter;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.CliContext;
import dev.pando.client.groups.HostAliases;
import dev.pando.internal.format.ListedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Restores the redundancy that a fleet has lost with some hosts. The right steps depend on whether a host runs at each
 * address again, which {@code pando recover} cannot know when it prints its advice. This command decides that when it
 * runs.
 */
@Command(
        name = "replace-hosts",
        description = {
            "Rebuilds the replicas of hosts whose data is permanently lost. Drains and removes each host that is down."
                    + " If a host runs at the address again, with an empty disk, keeps and undrains that host, and"
                    + " rebalances if it lacks replicas. Running it again is harmless.",
            "With --json: one object with removed and kept (addresses)."
        })
final class ReplaceHostsCommand extends GroupsSubcommand {
    /** The troubles of a host that responds, but takes no part in the fleet. */
    private static final Set<Trouble.Kind> OUTSIDE_FLEET = Set.of(
            Trouble.Kind.HOST_UNRELATED,
            Trouble.Kind.HOST_FENCED,
            Trouble.Kind.FLEET_IS_COPY,
            Trouble.Kind.SECOND_REBUILD);

    @Parameters(
            arity = "1..*",
            split = ",",
            paramLabel = ViaConverter.LABEL,
            converter = ViaConverter.class,
            description = "The lost hosts, spelled as `pando groups list` does.")
    private List<String> lost = List.of();

    ReplaceHostsCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run(PandoClient hosts, Groups groups) {
        GroupListing before = groups.list();
        List<String> known =
                before.hosts().stream().map(GroupListing.HostLoad::address).toList();
        List<String> addresses = lost.stream()
                .map(host -> HostAliases.resolve(host, known))
                .distinct()
                .toList();
        List<String> kept =
                addresses.stream().filter(host -> runsInFleet(host, before)).toList();
        kept.forEach(host -> undrainIfDrained(host, before, groups)); // it may be needed for the others' replicas

        List<String> removed = new ArrayList<>();
        List<String> returned = new ArrayList<>(kept);
        for (String host : addresses) {
            if (!kept.contains(host)) {
                boolean isGone = drainAndRemove(host, groups);
                (isGone ? removed : returned).add(host);
            }
        }
        if (lacksReplicas(returned, groups.list())) {
            groups.rebalance().warnings().forEach(this::warn);
        }
        printResult(removed, returned);
    }

    /** Returns false if a host has started at the address meanwhile. That host then stays in the fleet. */
    private boolean drainAndRemove(String host, Groups groups) {
        groups.drain(host, RebalanceOptions.defaults()).warnings().forEach(this::warn);
        try {
            groups.removeHost(host);
            return true;
        } catch (NotDoneException e) {
            GroupListing listing = groups.list();
            if (!runsInFleet(host, listing)) {
                throw e;
            }
            undrainIfDrained(host, listing, groups);
            return false;
        }
    }

    private static void undrainIfDrained(String address, GroupListing listing, Groups groups) {
        boolean isDrained = listing.fleet().stream()
                .flatMap(fleet -> fleet.hosts().stream())
                .filter(host -> host.address().equals(address))
                .anyMatch(Fleet.HostState::isDrained);
        if (isDrained) {
            groups.undrain(address);
        }
    }

    private static boolean runsInFleet(String address, GroupListing listing) {
        boolean responds =
                listing.hosts().stream().anyMatch(host -> host.address().equals(address) && host.isReachable());
        boolean isOutside = listing.troubles().stream()
                .anyMatch(trouble -> trouble.host().equals(address) && OUTSIDE_FLEET.contains(trouble.kind()));
        return responds && !isOutside;
    }

    private static boolean lacksReplicas(List<String> hosts, GroupListing listing) {
        return listing.groups().stream()
                .filter(group -> !group.isOrphan())
                .flatMap(group -> group.replicas().stream())
                .filter(replica -> replica.state().equals(ListedState.MISSING.label()))
                .anyMatch(replica -> hosts.contains(replica.host()));
    }

    private void printResult(List<String> removed, List<String> kept) {
        ObjectNode result = Json.object();
        removed.forEach(result.putArray("removed")::add);
        kept.forEach(result.putArray("kept")::add);
        List<String> parts = new ArrayList<>();
        if (!removed.isEmpty()) {
            parts.add("drained and removed " + String.join(", ", removed));
        }
        if (!kept.isEmpty()) {
            parts.add("kept the running host(s) " + String.join(", ", kept));
        }
        print(result, String.join("; ", parts));
    }
}
