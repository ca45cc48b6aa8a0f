package dev.pando.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Authorizer;
import dev.pando.Fleet;
import dev.pando.Fleet.HostState;
import dev.pando.GroupListing;
import dev.pando.GroupListing.Group;
import dev.pando.GroupListing.HostLoad;
import dev.pando.Trouble;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Combines a host's view of its fleet with a listing of all hosts' groups, as JSON. Stateless. */
final class FleetJson {
    private static final int MAX_GROUPS = 100;
    private static final int MAX_TROUBLES_PER_KIND = 20;
    private static final String UNKNOWN = "unknown";
    private static final Set<String> UNIMPAIRED = Set.of("ok", UNKNOWN);

    private FleetJson() {}

    /**
     * @param isVisible tests a group's name. It must accept any other text only for a caller who sees all groups, because
     *     an operation or a host's trouble may name any group
     * @param isReadable tests whether the caller may read a group's data
     */
    static ObjectNode of(
            Optional<Fleet> fleet,
            ListingCache.Result listed,
            long nowNanos,
            Predicate<String> isVisible,
            Predicate<String> isReadable) {
        Optional<GroupListing> listing = Optional.ofNullable(listed.listing());
        ObjectNode node = Json.object()
                .put("standalone", fleet.isEmpty())
                .put("id", fleet.flatMap(Fleet::id).map(Object::toString).orElse(null))
                .put("controller", fleet.flatMap(Fleet::controller).orElse(null))
                .put("problem", fleet.map(Fleet::problem).orElse(""));
        node.putArray("hosts").addAll(hosts(fleet, listing));
        ArrayNode operations = node.putArray("operations");
        if (isVisible.test(Authorizer.ALL)) {
            fleet.ifPresent(known -> known.operations().forEach(each -> operations.add(operation(each))));
        }
        node.set(
                "listing",
                listing.map(known -> groups(known, listed.ageMs(nowNanos), isVisible, isReadable))
                        .orElse(null));
        return node.put("listingProblem", listed.problem());
    }

    /** Lists each address once. A later source overrides an earlier one, except that the first trouble stays. */
    private static Collection<ObjectNode> hosts(Optional<Fleet> fleet, Optional<GroupListing> listing) {
        Map<String, ObjectNode> hosts = new TreeMap<>();
        for (HostLoad load : listing.map(GroupListing::hosts).orElse(List.of())) {
            hosts.computeIfAbsent(load.address(), FleetJson::host)
                    .put("condition", load.isReachable() ? "ok" : "unreachable")
                    .put("replicas", load.replicas())
                    .put("leaders", load.leaders())
                    .set("access", load.access().map(StatusJson::access).orElse(null));
        }
        listing.flatMap(GroupListing::fleet).ifPresent(listed -> addStates(hosts, listed));
        fleet.ifPresent(local -> addStates(hosts, local));
        return hosts.values();
    }

    private static void addStates(Map<String, ObjectNode> hosts, Fleet fleet) {
        for (HostState state : fleet.hosts()) {
            ObjectNode host = hosts.computeIfAbsent(state.address(), FleetJson::host)
                    .put("zone", state.zone())
                    .put("drained", state.isDrained())
                    .put("voter", state.isVoter());
            if (!state.condition().equals(UNKNOWN)
                    && UNIMPAIRED.contains(host.path("condition").asText())) {
                host.put("condition", state.condition());
            }
        }
    }

    private static ObjectNode host(String address) {
        return Json.object()
                .put("address", address)
                .put("zone", "")
                .put("drained", false)
                .put("voter", false)
                .put("condition", UNKNOWN)
                .putNull("replicas")
                .putNull("leaders")
                .putNull("access");
    }

    private static ObjectNode operation(Fleet.Operation operation) {
        return Json.object()
                .put("id", operation.id())
                .put("kind", operation.kind())
                .put("subject", operation.subject())
                .put("state", operation.state().name().toLowerCase(Locale.ROOT))
                .put("completed", operation.completed())
                .put("remaining", operation.remaining())
                .put("message", operation.message());
    }

    private static ObjectNode groups(
            GroupListing listing, long ageMs, Predicate<String> isVisible, Predicate<String> isReadable) {
        List<Group> groups = listing.groups().stream()
                .filter(group -> !group.isOrphan() && isVisible.test(group.name()))
                .toList();
        Set<String> withheld = listing.groups().stream()
                .filter(group -> mayQuoteData(group) && !isReadable.test(group.name()))
                .map(Group::name)
                .collect(Collectors.toSet());
        List<Group> unavailable =
                groups.stream().filter(group -> !group.canServe()).toList();
        ObjectNode node =
                Json.object().put("ageMs", ageMs).put("groups", groups.size()).put("unavailable", unavailable.size());
        ArrayNode first = node.putArray("unavailableGroups");
        unavailable.stream().limit(MAX_GROUPS).forEach(group -> first.addObject()
                .put("name", group.name())
                .put("leader", group.leader().orElse(null))
                .put("trouble", withheld.contains(group.name()) ? StatusJson.WITHHELD : group.trouble()));
        addTroubles(
                node,
                listing.troubles().stream()
                        .filter(each -> isVisible.test(each.group()))
                        .toList(),
                withheld);
        return node;
    }

    /** A running replica's problem may be a halt, whose cause can quote a command. */
    private static boolean mayQuoteData(Group group) {
        return group.replicas().stream()
                .anyMatch(replica ->
                        replica.state().equals("running") && !replica.problem().isEmpty());
    }

    /** Limits each kind separately, so that thousands of one kind do not hide another. */
    private static void addTroubles(ObjectNode node, List<Trouble> troubles, Set<String> withheld) {
        ObjectNode counts = node.putObject("troubleCounts");
        ArrayNode first = node.putArray("troubles");
        for (Trouble trouble : troubles) {
            String kind = trouble.kind().label();
            int count = counts.path(kind).asInt() + 1;
            counts.put(kind, count);
            if (count <= MAX_TROUBLES_PER_KIND) {
                first.add(trouble(trouble, withheld.contains(trouble.group())));
            }
        }
    }

    private static ObjectNode trouble(Trouble trouble, boolean isWithheld) {
        ObjectNode node = Json.object()
                .put("kind", trouble.kind().label())
                .put("notice", trouble.kind().isNotice())
                .put("group", trouble.group())
                .put("clusterId", trouble.cluster().map(Object::toString).orElse(null))
                .put("host", trouble.host())
                .put("description", isWithheld ? StatusJson.WITHHELD : trouble.description());
        ArrayNode remedies = node.putArray("remedies");
        for (Trouble.Remedy remedy : trouble.remedies()) {
            remedies.addObject()
                    .put("action", remedy.action().label())
                    .put("when", remedy.condition())
                    .put("command", remedy.command());
        }
        return node;
    }
}
