package dev.pando.cli.groups;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.Groups;
import dev.pando.PandoClient;
import dev.pando.Trouble;
import dev.pando.cli.output.AccessReport;
import dev.pando.cli.output.Json;
import dev.pando.cli.output.TextTable;
import dev.pando.cli.support.CliContext;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.TerminalText;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.http.host.FleetJson;
import dev.pando.internal.format.ListedState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = {
            "Lists the groups with their leaders and replicas, the hosts with their zones and loads, the running"
                    + " operations, and any trouble with its remedies. Exits with 1 if a group is down: it lacks a healthy leader or a"
                    + " healthy majority. Orphans do not count.",
            "With --json: one object with groups, hosts, fleet and troubles. Each group has name, status, clusterId, leader (an address),"
                    + " term, commitIndex, trouble, canServe, orphan, and replicas with host, member, role, state and"
                    + " problem. Each host has address, replicas, leaders, reachable, problem, condition, zone, drained,"
                    + " access (mode, hash, problem and denials)"
                    + " and voter (in the metadata group). The fleet has id, controller, problem and the running"
                    + " operations, and is null for standalone hosts. Each trouble has kind, notice, group, clusterId,"
                    + " host, description, and remedies with action, when and command. Unknown values are null."
        })
final class ListGroupsCommand extends GroupsSubcommand {
    static final int MAX_TROUBLES_PER_KIND = 5;

    @Option(
            names = "--trouble",
            description = "Leave out the tables, and print every trouble instead of the first few.")
    private boolean isTroubleOnly;

    ListGroupsCommand(CliContext environment) {
        super(environment);
    }

    @Override
    void run(PandoClient hosts, Groups groups) {
        GroupListing listing = groups.list();
        environment.println(json ? Json.line(toJson(listing)) : toText(listing));
        if (listing.isFiltered()) {
            environment.err().println("the access policy limits this listing to the groups on which you have a role");
        }
        if (reachesOnlyFencedHosts(listing)) {
            throw new CommandException("every host that responded is fenced; apply one of the listed remedies");
        }
        List<String> down = listing.groups().stream()
                .filter(group -> !group.isOrphan() && !group.canServe())
                .map(GroupListing.Group::name)
                .toList();
        if (!down.isEmpty()) {
            throw new CommandException(GroupSelection.describe(down) + " cannot serve; apply one remedy of the first"
                    + " trouble in the listing, and list the groups again");
        }
    }

    private String toText(GroupListing listing) {
        int maxPerKind = isTroubleOnly ? Integer.MAX_VALUE : MAX_TROUBLES_PER_KIND;
        String troubles = Stream.of(
                        fleetProblem(listing).stream(),
                        listing.fleet().stream()
                                .flatMap(ListGroupsCommand::running)
                                .map(Operations::describe),
                        TroubleReport.lines(listing.troubles(), maxPerKind).stream())
                .flatMap(lines -> lines)
                .map(TerminalText::escape)
                .collect(Collectors.joining(System.lineSeparator()));
        String notes = (accessText(listing) + troubles).stripTrailing();
        if (isTroubleOnly) {
            return notes.isEmpty() ? "no trouble" : notes;
        }
        String groups = listing.groups().isEmpty() && !reachesOnlyFencedHosts(listing)
                ? "no groups; `pando groups create` creates some" + System.lineSeparator()
                : groupTable(listing);
        return String.join(System.lineSeparator(), groups, hostTable(listing), notes)
                .stripTrailing();
    }

    private String accessText(GroupListing listing) {
        AccessReport access = AccessReport.of(listing);
        boolean isShown = isTroubleOnly ? access.hasTrouble() : access.hasPolicy();
        return isShown ? String.join(System.lineSeparator(), access.lines("access: ")) + System.lineSeparator() : "";
    }

    /** Returns why groups cannot be created, unless a trouble of the fleet or a host explains that. */
    private static Optional<String> fleetProblem(GroupListing listing) {
        if (listing.troubles().stream().anyMatch(trouble -> trouble.group().isEmpty())) {
            return Optional.empty();
        }
        return listing.fleet().map(fleet -> withCliAdvice(fleet.problem())).filter(problem -> !problem.isEmpty());
    }

    private static String groupTable(GroupListing listing) {
        TextTable table = new TextTable(List.of("GROUP", "STATE", "LEADER", "REPLICAS"));
        GroupStatuses statuses = new GroupStatuses(listing);
        for (GroupListing.Group group : listing.groups()) {
            String replicas =
                    group.replicas().stream().map(ListGroupsCommand::describe).collect(Collectors.joining(", "));
            table.row(List.of(
                    group.name(),
                    statuses.of(group),
                    TerminalText.escape(group.leader().orElse("-")),
                    TerminalText.escape(replicas)));
        }
        return table.toString();
    }

    private static String describe(GroupListing.Replica replica) {
        if (!ListedState.RUNNING.matches(replica.state())) {
            return replica.host() + " (" + replica.state() + ")";
        }
        return switch (replica.role()) {
            case "leader", "voter" -> replica.host();
            case "none" -> replica.host() + " (not a member)";
            default -> replica.host() + " (" + replica.role() + ")";
        };
    }

    private static String hostTable(GroupListing listing) {
        TextTable table = new TextTable(List.of("HOST", "STATE", "REPLICAS", "LEADERS", "ZONE", "METADATA"));
        for (GroupListing.HostLoad host : listing.hosts()) {
            Fleet.HostState state = stateOf(host, listing);
            boolean isController = listing.fleet().flatMap(Fleet::controller).equals(Optional.of(host.address()));
            table.row(List.of(
                    TerminalText.escape(host.address()),
                    TerminalText.escape(state.condition()) + (state.isDrained() ? ",drained" : ""),
                    TextTable.number(host.replicas()),
                    TextTable.number(host.leaders()),
                    state.zone().isEmpty() ? "-" : TerminalText.escape(state.zone()),
                    isController ? "controller" : state.isVoter() ? "voter" : "-"));
        }
        return table.toString();
    }

    /** Also describes a host that is in no fleet. */
    private static Fleet.HostState stateOf(GroupListing.HostLoad host, GroupListing listing) {
        return listing.fleet().stream()
                .flatMap(fleet -> fleet.hosts().stream())
                .filter(state -> state.address().equals(host.address()))
                .findFirst()
                .orElse(new Fleet.HostState(host.address(), "", false, false, conditionOutsideFleet(host, listing)));
    }

    private static String conditionOutsideFleet(GroupListing.HostLoad host, GroupListing listing) {
        if (fencedHosts(listing).contains(host.address())) {
            return HostConditions.FENCED;
        }
        if (!host.isReachable()) {
            return HostConditions.UNREACHABLE;
        }
        return listing.fleet().isPresent() ? HostConditions.ENROLLING : HostConditions.OK;
    }

    private static List<String> fencedHosts(GroupListing listing) {
        return listing.troubles().stream()
                .filter(each -> each.kind() == Trouble.Kind.HOST_FENCED || each.kind() == Trouble.Kind.FLEET_IS_COPY)
                .map(Trouble::host)
                .toList();
    }

    /** A fenced host may be unable to tell which groups exist. */
    private static boolean reachesOnlyFencedHosts(GroupListing listing) {
        List<String> fenced = fencedHosts(listing);
        return !fenced.isEmpty()
                && listing.hosts().stream().allMatch(host -> !host.isReachable() || fenced.contains(host.address()));
    }

    private static Stream<Fleet.Operation> running(Fleet fleet) {
        return fleet.operations().stream().filter(operation -> operation.state() == Fleet.Operation.State.RUNNING);
    }

    private static ObjectNode toJson(GroupListing listing) {
        ObjectNode result = Json.object();
        ArrayNode groups = result.putArray("groups");
        GroupStatuses statuses = new GroupStatuses(listing);
        for (GroupListing.Group group : listing.groups()) {
            ArrayNode replicas = groups.addObject()
                    .put("name", group.name())
                    .put("clusterId", group.cluster().map(Object::toString).orElse(null))
                    .put("leader", group.leader().orElse(null))
                    .put("term", group.term())
                    .put("commitIndex", group.commitIndex())
                    .put("trouble", group.trouble())
                    .put("canServe", !group.isOrphan() && group.canServe())
                    .put("orphan", group.isOrphan())
                    .put("status", statuses.of(group))
                    .putArray("replicas");
            for (GroupListing.Replica replica : group.replicas()) {
                replicas.addObject()
                        .put("host", replica.host())
                        .put("member", replica.member().map(Object::toString).orElse(null))
                        .put("role", replica.role())
                        .put("state", replica.state())
                        .put("problem", replica.problem());
            }
        }
        ArrayNode hosts = result.putArray("hosts");
        for (GroupListing.HostLoad host : listing.hosts()) {
            Fleet.HostState state = stateOf(host, listing);
            hosts.addObject()
                    .put("address", host.address())
                    .put("replicas", host.replicas())
                    .put("leaders", host.leaders())
                    .put("reachable", host.isReachable())
                    .put("problem", host.problem())
                    .put("condition", state.condition())
                    .put("zone", state.zone())
                    .put("drained", state.isDrained())
                    .put("voter", state.isVoter())
                    .set("access", AccessReport.json(host.access()));
        }
        result.set("fleet", listing.fleet().map(ListGroupsCommand::toJson).orElse(null));
        ArrayNode troubles = result.putArray("troubles");
        listing.troubles().forEach(trouble -> troubles.add(FleetJson.trouble(trouble, /* isWithheld= */ false)));
        return result;
    }

    private static ObjectNode toJson(Fleet fleet) {
        ObjectNode result = Json.object()
                .put("id", fleet.id().map(Object::toString).orElse(null))
                .put("controller", fleet.controller().orElse(null))
                .put("problem", fleet.problem());
        running(fleet).map(FleetJson::operation).forEach(result.putArray("operations")::add);
        return result;
    }
}
