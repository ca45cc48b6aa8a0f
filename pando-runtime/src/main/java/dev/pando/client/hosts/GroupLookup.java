package dev.pando.client.hosts;

import dev.pando.AccessDeniedException;
import dev.pando.GroupExistsException;
import dev.pando.RaftException;
import dev.pando.UnknownGroupException;
import dev.pando.client.connection.GroupLocator.Placement;
import dev.pando.client.connection.GroupLocator.Request;
import dev.pando.client.hosts.HostRequests.Located;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.protocol.NoResponseException;
import dev.pando.host.fleet.protocol.Ownership;
import dev.pando.host.fleet.protocol.ReportedConflict;
import dev.pando.internal.FailureCause;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One round of asking hosts for a group, all at once. Runs on the event loop of the group's client.
 *
 * <p>A client that has no cluster yet asks the hosts that it was given, and waits briefly for all of them, to notice a
 * name that was started twice. Only if none runs the group does it ask all known hosts and those that they name. A
 * client that has a cluster asks all at once, and takes the first address that is new to it.
 *
 * <p>In a fleet, only the metadata group can tell that a group does not exist. Of two clusters, the lookup takes
 * the one that a host records as the successor. Without such a record, it fails.
 */
final class GroupLookup {
    /** How long an unresponsive host delays a lookup. It delays later ones only after it has responded again. */
    private static final long SLOW_HOST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String group;
    private final ClusterId wanted;
    private final List<String> tried;
    private final List<String> members;
    private final KnownHosts hosts;
    private final EventLoop loop;
    private final Function<String, CompletableFuture<Located>> ask;
    private final Consumer<UsedClusters.Use> onChosen;
    private final Consumer<Placement> onResult;

    /** In the order in which they were asked, which is the order of preference. */
    private final Set<String> asked = new LinkedHashSet<>();

    private final Set<String> pending = new LinkedHashSet<>();
    private final Map<String, Located> responses = new LinkedHashMap<>();
    private final Map<String, String> errors = new LinkedHashMap<>();

    private EventLoop.Timer timer = () -> {};

    /** The first denial by a given host or a member's host. Any other address may now belong to an unrelated host. */
    private @Nullable AccessDeniedException denial;

    private boolean isCertificateRejected;
    private boolean isAskingAll;
    private boolean isOverdue;
    private boolean isDone;

    /** @param ask asks one host; its future completes in a later task of the loop */
    GroupLookup(
            String group,
            Request request,
            KnownHosts hosts,
            EventLoop loop,
            Function<String, CompletableFuture<Located>> ask,
            Consumer<UsedClusters.Use> onChosen,
            Consumer<Placement> onResult) {
        this.onChosen = onChosen;
        this.group = group;
        this.wanted = request.cluster();
        this.tried = request.tried();
        this.members = request.members();
        this.hosts = hosts;
        this.loop = loop;
        this.ask = ask;
        this.onResult = onResult;
    }

    void start() {
        timer = loop.schedule(SLOW_HOST_NANOS, () -> {
            isOverdue = true;
            pending.forEach(address -> hosts.setUnresponsive(address, true));
            evaluate();
        });
        isAskingAll = hasCluster();
        ask(isAskingAll ? hosts.all() : hosts.given());
        ask(members); // they may have been forgotten
    }

    private boolean hasCluster() {
        return !wanted.equals(ClusterId.UNKNOWN);
    }

    private void ask(List<String> addresses) {
        for (String address : addresses) {
            // The limit ends a lookup among hosts that keep naming new addresses.
            if (asked.size() < hosts.given().size() + KnownHosts.MAX_LEARNED && asked.add(address)) {
                pending.add(address);
                CompletableFuture<?> unused =
                        ask.apply(address).whenComplete((located, failure) -> onResponse(address, located, failure));
            }
        }
    }

    private void onResponse(String address, Located located, @Nullable Throwable failure) {
        pending.remove(address);
        hosts.setUnresponsive(address, failure != null);
        if (failure instanceof AccessDeniedException denied
                && denial == null
                && (hosts.given().contains(address) || members.contains(address))) {
            denial = denied;
        }
        if (failure != null) {
            errors.put(address, " " + Failures.messageOf(failure));
            isCertificateRejected |= hosts.given().contains(address)
                    && failure.getCause() instanceof NoResponseException cause
                    && cause.isCertificateRejected();
        } else {
            responses.put(address, located);
            hosts.learn(List.of(address));
            hosts.learn(located.otherHosts());
        }
        if (pending.isEmpty() && !responses.isEmpty()) {
            hosts.recordFailures(errors.keySet(), loop.nanoTime());
        }
        evaluate();
    }

    private void evaluate() {
        if (isDone) {
            return;
        }
        List<String> found = hostsWith(this::isWanted);
        if (hasCluster() ? !tried.containsAll(found) : !found.isEmpty() && !awaitsResponsiveHost()) {
            finish(found);
            return;
        }
        isAskingAll |= !awaitsResponsiveHost();
        if (isAskingAll) {
            ask(hosts.all());
        }
        if (pending.isEmpty() || (isOverdue && (denial != null || isRecordedAsAbsent()))) {
            finish(found);
        }
    }

    private boolean awaitsResponsiveHost() {
        return !isOverdue && !pending.stream().allMatch(hosts::isUnresponsive);
    }

    private boolean isWanted(Located located) {
        return located.cluster() != null && (!hasCluster() || wanted.equals(located.cluster()));
    }

    /**
     * Returns whether a host reports a cluster that its address's fleet does not have: the host is cut off and has missed
     * a deletion, or it is unrelated to the given hosts and has taken the address of one that is down.
     */
    private boolean isOutdated(String address, Located located) {
        boolean isCutOff = located.isInFleet() && located.recorded() == null;
        boolean isLearned = !hasCluster() && !hosts.given().contains(address);
        boolean isUnlisted = isLearned
                && hosts.given().stream()
                        .map(responses::get)
                        .noneMatch(given -> given != null && given.otherHosts().contains(address));
        return located.cluster() != null
                && responses.entrySet().stream()
                        .filter(other -> isCutOff || (isLearned && hosts.given().contains(other.getKey())))
                        .map(Map.Entry::getValue)
                        .anyMatch(other -> other.recorded() != null
                                && (isUnlisted || other.otherHosts().contains(address))
                                && !other.recorded().contains(located.cluster()));
    }

    /** Returns whether the client's own history, or another host's record, rules out a host's cluster. */
    private boolean isSuperseded(Located located) {
        ClusterId cluster = located.cluster();
        if (cluster == null || hasCluster()) {
            return false;
        }
        Ownership own = located.ownership();
        return hosts.usedClusters()
                        .successorOf(group, new UsedClusters.Use(cluster, own))
                        .isPresent()
                || responses.values().stream()
                        .map(Located::ownership)
                        .anyMatch(other -> other.superseded().contains(cluster) && !own.isNewerThan(other));
    }

    /** Returns the owners that the given hosts' fleets have confirmed, whether or not they run. */
    private Set<ClusterId> recordedOwners() {
        Set<ClusterId> owners = new LinkedHashSet<>();
        for (Map.Entry<String, Located> response : responses.entrySet()) {
            Located located = response.getValue();
            boolean isLatest = responses.values().stream()
                    .noneMatch(other -> other.ownership().isNewerThan(located.ownership()));
            if (isLatest && hosts.given().contains(response.getKey())) {
                owners.addAll(Objects.requireNonNullElse(located.recorded(), List.of()));
            }
        }
        return owners;
    }

    /** Returns whether the group's fleet has confirmed that the group is gone. */
    private boolean isRecordedAsAbsent() {
        List<Located> confirmed = responses.values().stream()
                .filter(located -> located.recorded() != null)
                .toList();
        // Another fleet, whose host has taken a known address, never had the group.
        return confirmed.stream().noneMatch(this::recordsGroup)
                && confirmed.stream().anyMatch(this::knowsAMember);
    }

    private boolean recordsGroup(Located located) {
        List<ClusterId> recorded = Objects.requireNonNull(located.recorded());
        return hasCluster() ? recorded.contains(wanted) : !recorded.isEmpty();
    }

    private boolean knowsAMember(Located located) {
        return !hasCluster()
                || members.isEmpty()
                || members.stream()
                        .anyMatch(member -> responses.containsKey(member)
                                || located.otherHosts().contains(member));
    }

    private List<String> hostsWith(Predicate<Located> condition) {
        return asked.stream()
                .filter(address -> responses.containsKey(address)
                        && condition.test(responses.get(address))
                        && !isOutdated(address, responses.get(address))
                        && !isSuperseded(responses.get(address)))
                .toList();
    }

    private void finish(List<String> found) {
        isDone = true;
        timer.cancel();
        RaftException conflict = hasCluster() ? null : conflict();
        if (conflict != null) {
            onResult.accept(failed(conflict));
            return;
        }
        Map<ClusterId, List<String>> clusters = clustersAt(found);
        Map<ClusterId, List<String>> rivals = new LinkedHashMap<>(clusters);
        if (!hasCluster()) {
            recordedOwners().forEach(owner -> rivals.putIfAbsent(owner, List.of()));
        }
        if (rivals.size() > 1) {
            onResult.accept(
                    failed(
                            new GroupExistsException(
                                    "Group '" + group + "' was started more than once, or recovered twice: "
                                            + describe(rivals)
                                            + ". Connect only to the hosts of one cluster, or choose one: pando groups list shows how.")));
        } else if (clusters.size() == 1) {
            if (!hasCluster()) {
                onChosen.accept(
                        new UsedClusters.Use(clusters.keySet().iterator().next(), newestOwnership(found)));
            }
            RaftException replaced = tried.containsAll(found) ? replaced() : null;
            onResult.accept(new Placement(clusters.keySet().iterator().next(), found, "", null, replaced));
        } else {
            onResult.accept(notFound());
        }
    }

    /** Returns the error for a client that has reached both sides of a {@link ReportedConflict}; otherwise null. */
    private @Nullable RaftException conflict() {
        for (Map.Entry<String, Located> one : responses.entrySet()) {
            for (Map.Entry<String, Located> other : responses.entrySet()) {
                if (opposes(one.getValue(), other.getKey(), other.getValue())) {
                    ReportedConflict alarm = one.getValue().conflict().orElseThrow();
                    return new GroupExistsException("Hosts " + one.getKey() + " and " + other.getKey()
                            + " have separate copies of group '" + group + "'. " + alarm.explain(one.getKey())
                            + " Until then, connect only to the hosts of one side.");
                }
            }
        }
        return null;
    }

    private static boolean opposes(Located one, String otherAddress, Located other) {
        ReportedConflict alarm = one.conflict().orElse(null);
        if (alarm == null) {
            return false;
        }
        // The conflict of standalone hosts concerns only their recovered groups.
        boolean isAffected = one.isInFleet()
                || (one.cluster() != null
                        && other.cluster() != null
                        && !one.cluster().equals(other.cluster()));
        ClusterId otherFleet = other.ownership().fleet().id();
        return isAffected && alarm.opposes(otherAddress, otherFleet, other.conflict());
    }

    private Ownership newestOwnership(List<String> addresses) {
        return addresses.stream()
                .map(address -> Objects.requireNonNull(responses.get(address)).ownership())
                .reduce((first, second) -> second.isNewerThan(first) ? second : first)
                .orElseThrow();
    }

    /** Returns why the hosts' replicas are of no use, as sentences that each start with a space. */
    private String explanations() {
        Set<String> sentences = new LinkedHashSet<>();
        responses.forEach((address, located) -> {
            if (isSuperseded(located)) {
                sentences.add(" Host " + address + " runs cluster " + located.cluster()
                        + ", which another cluster has replaced.");
            } else if (!located.ownership().problem().isEmpty()) {
                sentences.add(" " + located.ownership().problem());
            }
        });
        return String.join("", sentences);
    }

    private Placement notFound() {
        if (denial != null) {
            return failed(denial);
        }
        // A client that knows the group's members learns this from its own connections to them.
        if (isCertificateRejected && responses.isEmpty() && tried.isEmpty()) {
            return failed(FailureCause.certificateRejected(
                    String.join("", errors.values()).strip()));
        }
        List<String> stopped = hostsWith(located -> located.hasReplica() && located.cluster() == null);
        Map<ClusterId, List<String>> successors = successors();
        if (!stopped.isEmpty()
                || (responses.values().stream().anyMatch(Located::isInFleet)
                        ? !isRecordedAsAbsent()
                        : mayBeOnFailedHost(!successors.isEmpty()))) {
            String replicas = stopped.isEmpty()
                    ? " No host that responded has group '" + group + "'."
                    : " The replica of group '" + group + "' on " + list(stopped) + " is not running.";
            return new Placement(
                    ClusterId.UNKNOWN,
                    List.of(),
                    replicas + String.join("", errors.values()) + explanations(),
                    null,
                    replaced());
        }
        String responders = list(hostsWith(located -> true));
        if (!hasCluster()) {
            return failed(new UnknownGroupException("Group '" + group + "' is on none of the hosts " + responders
                    + ". Check the name, start the group, or give the address of a host that has it."));
        }
        return failed(new UnknownGroupException("Group '" + group + "' (cluster " + wanted
                + ") is no longer on any of the hosts " + responders
                + ". It was deleted, or has moved to hosts that they do not know."
                + (successors.isEmpty() ? "" : remedy(successors))));
    }

    /** Returns the other clusters that have the group's name, with their hosts. */
    private Map<ClusterId, List<String>> successors() {
        return clustersAt(hostsWith(located -> !isWanted(located)));
    }

    /** See {@link Placement#replaced}. A replica that missed the group's deletion must not hold its clients. */
    private @Nullable RaftException replaced() {
        Map<ClusterId, List<String>> successors = successors();
        return successors.isEmpty()
                ? null
                : new UnknownGroupException(
                        "Group '" + group + "' (cluster " + wanted + ") has no reachable leader." + remedy(successors));
    }

    private static String remedy(Map<ClusterId, List<String>> successors) {
        return " The name now belongs to " + describe(successors) + "; open a new client to use that.";
    }

    /**
     * Returns whether to keep waiting for the hosts that did not respond. There are two signs that a cluster is gone:
     * those hosts are retired, or its name has a new cluster. One suffices if most of its members' hosts have responded,
     * because the roster that the client knows is then outdated. Otherwise the cluster may only be down.
     */
    private boolean mayBeOnFailedHost(boolean hasSuccessor) {
        if (errors.isEmpty()) {
            return false;
        }
        boolean areRetired = !responses.isEmpty() && errors.keySet().stream().allMatch(hosts::isRetired);
        if (!hasCluster()) {
            return !areRetired || hosts.given().stream().anyMatch(errors::containsKey);
        }
        boolean isRosterOutdated =
                2 * members.stream().filter(responses::containsKey).count() > members.size();
        return isRosterOutdated ? !(areRetired || hasSuccessor) : !(areRetired && hasSuccessor);
    }

    private Map<ClusterId, List<String>> clustersAt(List<String> addresses) {
        Map<ClusterId, List<String>> clusters = new LinkedHashMap<>();
        for (String address : addresses) {
            Located located = responses.get(address);
            if (located != null && located.cluster() != null) {
                clusters.computeIfAbsent(located.cluster(), id -> new ArrayList<>())
                        .add(address);
            }
        }
        return clusters;
    }

    private static Placement failed(RaftException failure) {
        return new Placement(ClusterId.UNKNOWN, List.of(), "", failure);
    }

    private static String describe(Map<ClusterId, List<String>> clusters) {
        return clusters.entrySet().stream()
                .map(cluster -> "cluster " + cluster.getKey()
                        + (cluster.getValue().isEmpty() ? "" : " on " + list(cluster.getValue())))
                .collect(Collectors.joining(" and "));
    }

    private static String list(Collection<String> addresses) {
        return String.join(", ", addresses);
    }
}
