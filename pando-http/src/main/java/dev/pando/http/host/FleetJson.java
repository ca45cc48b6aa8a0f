package dev.pando.http.host;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.Authorizer;
import dev.pando.Fleet;
import dev.pando.Fleet.HostState;
import dev.pando.GroupListing;
import dev.pando.GroupListing.Group;
import dev.pando.GroupListing.HostLoad;
import dev.pando.Trouble;
import dev.pando.http.json.Json;
import dev.pando.http.status.StatusJson;
import dev.pando.internal.format.ListedState;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Builds the response to {@code GET /fleet} from two sources. The {@link Fleet} is this host's own view of the hosts
 * and their operations; a standalone host has none. The {@link GroupListing} was collected from all hosts, and is
 * missing if that failed or is still in flight. The response has only what its caller may see. Stateless.
 *
 * <p>The CLI prints operations and troubles in the same form.
 */
public final class FleetJson {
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
            for (Fleet.Operation operation : fleet.map(Fleet::operations).orElse(List.of())) {
                operations.add(operation(operation));
            }
        }
        if (listing.isPresent()) {
            node.set("listing", groups(listing.get(), listed.ageMs(nowNanos), isVisible, isReadable));
        } else {
            node.putNull("listing");
        }
        return node.put("listingProblem", listed.problem());
    }

    /**
     * Lists each host once, by merging the listing's hosts, the listing's view of the fleet and this host's view, in
     * that order. A later source overrides an earlier one, except that the first impaired condition stays.
     */
    private static Collection<ObjectNode> hosts(Optional<Fleet> fleet, Optional<GroupListing> listing) {
        Map<String, ObjectNode> hosts = new TreeMap<>();
        for (HostLoad load : listing.map(GroupListing::hosts).orElse(List.of())) {
            ObjectNode host = hosts.computeIfAbsent(load.address(), FleetJson::unknownHost);
            host.put("condition", load.isReachable() ? "ok" : "unreachable")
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
            ObjectNode host = hosts.computeIfAbsent(state.address(), FleetJson::unknownHost);
            host.put("zone", state.zone()).put("drained", state.isDrained()).put("voter", state.isVoter());
            boolean isReported = !state.condition().equals(UNKNOWN);
            boolean isUnimpairedSoFar =
                    UNIMPAIRED.contains(host.path("condition").asText());
            if (isReported && isUnimpairedSoFar) {
                host.put("condition", state.condition());
            }
        }
    }

    private static ObjectNode unknownHost(String address) {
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

    public static ObjectNode operation(Fleet.Operation operation) {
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
        addUnavailableGroups(node, unavailable, withheld);
        List<Trouble> troubles = listing.troubles().stream()
                .filter(trouble -> isVisible.test(trouble.group()))
                .toList();
        addTroubles(node, troubles, withheld);
        return node;
    }

    /** @param withheld the groups whose error texts the caller may not see */
    private static void addUnavailableGroups(ObjectNode node, List<Group> unavailable, Set<String> withheld) {
        ArrayNode shown = node.putArray("unavailableGroups");
        int shownCount = Math.min(unavailable.size(), MAX_GROUPS);
        for (Group group : unavailable.subList(0, shownCount)) {
            String trouble = withheld.contains(group.name()) ? StatusJson.WITHHELD : group.trouble();
            shown.addObject()
                    .put("name", group.name())
                    .put("leader", group.leader().orElse(null))
                    .put("trouble", trouble);
        }
    }

    /** A running replica's problem may be the exception of a state machine, which can quote a command. */
    private static boolean mayQuoteData(Group group) {
        return group.replicas().stream()
                .anyMatch(replica -> ListedState.RUNNING.matches(replica.state())
                        && !replica.problem().isEmpty());
    }

    /** Limits each kind separately, so that thousands of one kind do not hide another. */
    private static void addTroubles(ObjectNode node, List<Trouble> troubles, Set<String> withheld) {
        ObjectNode counts = node.putObject("troubleCounts");
        ArrayNode shown = node.putArray("troubles");
        for (Trouble trouble : troubles) {
            String kind = trouble.kind().label();
            int count = counts.path(kind).asInt() + 1;
            counts.put(kind, count);
            if (count <= MAX_TROUBLES_PER_KIND) {
                shown.add(trouble(trouble, withheld.contains(trouble.group())));
            }
        }
    }

    public static ObjectNode trouble(Trouble trouble, boolean isWithheld) {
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
