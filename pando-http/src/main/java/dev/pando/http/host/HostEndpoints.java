package dev.pando.http.host;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Host;
import dev.pando.HostedGroup;
import dev.pando.Readiness;
import dev.pando.Status.MemberStatus;
import dev.pando.http.json.Json;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import dev.pando.http.status.StatusJson;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.format.MemberState;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The endpoints for a host's status, its list of groups and its health probes. None of them wakes an idle group.
 *
 * <p>The counts in the list of hosts include only groups with a replica here, and {@code unreachable} only those that this
 * host leads. An unused connection closes, so a healthy host may not be {@code connected}.
 */
record HostEndpoints(Host host, GroupApis groups) {
    private static final long DEFAULT_PAGE_GROUPS = 100;
    private static final long MAX_PAGE_GROUPS = 1_000;

    /** What one host has of the groups that run on this one. */
    private static final class Share {
        private int replicas;
        private int leaders;
        private int unreachable;
    }

    List<Route> routes() {
        return List.of(
                Route.guarded("GET", "/status", this::status).onExecutor(),
                Route.guarded("GET", "/groups", this::list, "contains", "trouble", "after", "limit")
                        .onExecutor(),
                Route.guarded("GET", "/groups/{group}", this::group).onExecutor(),
                Route.open("GET", "/health/live", this::live),
                Route.open("GET", "/health/ready", this::ready));
    }

    private void live(Exchange exchange) {
        checkRunning();
        exchange.respond(Json.object().put("status", "live"));
    }

    private void ready(Exchange exchange) {
        checkRunning();
        Readiness readiness = host.readiness();
        if (!readiness.isReady()) {
            throw new ProblemException(Problem.NOT_READY, readiness.reason());
        }
        exchange.respond(Json.object().put("status", "ready"));
    }

    private void checkRunning() {
        if (host.closed().isDone()) {
            throw new ProblemException(Problem.CLOSED, "The host has stopped.");
        }
    }

    private void status(Exchange exchange) {
        List<GroupSummary> all = host.groups().stream()
                .filter(group -> exchange.rights().seesGroup(group.name()))
                .map(group -> GroupSummary.of(host, group, exchange.rights()))
                .toList();
        ObjectNode node = Json.object().put("address", host.address());
        ObjectNode counts = node.putObject("groups").put("total", all.size());
        for (HostedGroup.State state : HostedGroup.State.values()) {
            counts.put(
                    state.name().toLowerCase(Locale.ROOT),
                    all.stream().filter(group -> group.state() == state).count());
        }
        counts.put("leading", all.stream().filter(GroupSummary::leads).count());
        counts.put("inTrouble", all.stream().filter(GroupSummary::isInTrouble).count());
        List<String> connected = host.status().connectedHosts();
        ArrayNode hosts = node.putArray("hosts");
        shares(all)
                .forEach((address, share) -> hosts.addObject()
                        .put("address", address)
                        .put("connected", address.equals(host.address()) || connected.contains(address))
                        .put("replicas", share.replicas)
                        .put("leaders", share.leaders)
                        .put("unreachable", share.unreachable));
        StatusJson.addAccess(node, exchange.rights());
        exchange.respond(node);
    }

    private Map<String, Share> shares(List<GroupSummary> all) {
        Map<String, Share> shares = new TreeMap<>();
        shares.put(host.address(), new Share());
        for (GroupSummary group : all) {
            for (MemberStatus member : group.members()) {
                Share share = shares.computeIfAbsent(member.address(), address -> new Share());
                share.replicas++;
                share.leaders += member.role().equals("leader") ? 1 : 0;
                share.unreachable += MemberState.UNREACHABLE.matches(member.state()) ? 1 : 0;
            }
        }
        return shares;
    }

    private void list(Exchange exchange) {
        String part = exchange.query("contains").orElse("").toLowerCase(Locale.ROOT);
        String after = exchange.query("after").orElse("");
        Optional<Boolean> trouble = exchange.query("trouble").map(given -> exchange.queryFlag("trouble"));
        long limit = exchange.queryNumber("limit", 1, MAX_PAGE_GROUPS).orElse(DEFAULT_PAGE_GROUPS);
        List<GroupSummary> found = host.groups().stream()
                .dropWhile(group -> GroupNames.ORDER.compare(group.name(), after) <= 0)
                .filter(group -> group.name().toLowerCase(Locale.ROOT).contains(part))
                .filter(group -> exchange.rights().seesGroup(group.name()))
                .map(group -> GroupSummary.of(host, group, exchange.rights()))
                .filter(group -> trouble.isEmpty() || trouble.get() == group.isInTrouble())
                .limit(limit + 1)
                .toList();
        ObjectNode node = Json.object();
        ArrayNode page = node.putArray("groups");
        found.stream().limit(limit).forEach(group -> page.add(group.json()));
        exchange.respond(node.put("more", found.size() > limit));
    }

    private void group(Exchange exchange) {
        exchange.respond(GroupSummary.of(host, groups.find(exchange.parameter()), exchange.rights())
                .json());
    }
}
