package dev.pando.host.fleet.survey;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Ledger;
import dev.pando.host.fleet.placement.Topology;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.argument.GroupNames;
import dev.pando.storage.host.TrashEntry;
import dev.pando.transport.HostPacket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The groups and hosts at about one time. In a fleet, the metadata decides which groups exist, and the hosts add their
 * state. A host is named by its advertised address.
 */
public final class Survey {
    private final Census census;
    private final @Nullable Fleet fleet;
    private final Optional<Ledger> ledger;
    private final boolean isCurrent;
    private final Map<String, HostInfo> responding = new TreeMap<>();
    private final Map<String, List<GroupView.Report>> reports = new TreeMap<>();
    private final Map<String, List<GroupView>> byName = new TreeMap<>();
    private final Map<String, List<GroupRecord>> records;
    private final Map<String, List<Trashed>> trash = new TreeMap<>();

    /** A replica in a host's trash. */
    record Trashed(String host, TrashEntry entry) {}

    Survey(
            Census census,
            Request.@Nullable Directory directory,
            Map<String, List<HostPacket.Replica>> replicas,
            Map<String, List<TrashEntry>> trashByHost,
            Predicate<String> isWanted) {
        this.census = census;
        this.fleet = directory == null ? null : directory.fleet();
        this.ledger = Optional.ofNullable(directory).flatMap(Request.Directory::ledger);
        for (HostInfo host : census.found()) {
            if (host.details().isCopy() || isTwin(host)) {
                census.exclude(
                        host.address(),
                        host,
                        "Host " + host.address()
                                + " runs on a copy of another host's data directory. Restart it with an empty one.");
                continue;
            }
            if (isUnrelated(host)) {
                census.excludeAsUnrelated(host.address(), host);
                continue;
            }
            responding.put(host.address(), host);
            for (HostPacket.Replica replica : replicas.getOrDefault(host.address(), List.of())) {
                reports.computeIfAbsent(replica.group(), unused -> new ArrayList<>())
                        .add(new GroupView.Report(host.address(), replica));
            }
            for (TrashEntry entry : trashByHost.getOrDefault(host.address(), List.of())) {
                trash.computeIfAbsent(entry.group(), unused -> new ArrayList<>())
                        .add(new Trashed(host.address(), entry));
            }
        }
        this.records = directory == null
                ? Map.of()
                : directory.groups().stream().collect(Collectors.groupingBy(GroupRecord::name));
        this.isCurrent = directory != null && directory.isCurrent();
        Stream.of(reports.keySet(), records.keySet(), trash.keySet())
                .flatMap(Set::stream)
                .filter(isWanted)
                .distinct()
                .forEach(name -> {
                    List<GroupRecord> recorded = new ArrayList<>(records.getOrDefault(name, List.of()));
                    recorded.addAll(undecided(name));
                    List<GroupView.Report> shown = reports(name).stream()
                            .filter(report -> !isCurrent || mayExist(report, recorded))
                            .toList();
                    byName.put(name, GroupView.of(name, shown, recorded, responding.keySet()));
                });
    }

    /** Returns whether a host that is not enrolled has the id of one that is. */
    boolean isTwin(HostInfo host) {
        return !host.isEnrolled()
                && census.found().stream()
                        .anyMatch(other -> other.isEnrolled() && Objects.equals(other.id(), host.id()));
    }

    /** Returns the fenced clusters that the metadata lacks, as after a recovery. They count as orphans until it decides. */
    private List<GroupRecord> undecided(String name) {
        return reports(name).stream()
                .filter(report -> report.isFenced() && !isFenced(report.host()))
                .map(report -> report.replica().cluster())
                .filter(cluster -> !cluster.equals(ClusterId.UNKNOWN) && !isRecorded(name, cluster))
                .distinct()
                .map(cluster -> GroupRecord.withoutMembers(name, cluster).asOrphan(true))
                .toList();
    }

    /** Returns whether a quorum has confirmed the metadata. */
    boolean isCurrent() {
        return isCurrent;
    }

    boolean isRecorded(String name, ClusterId cluster) {
        return records.getOrDefault(name, List.of()).stream()
                .anyMatch(group -> group.cluster().equals(cluster));
    }

    boolean isFenced(String address) {
        return hostAt(address).flatMap(host -> host.details().fence()).isPresent();
    }

    /** Returns the host that responded at an address, even if it counts as down. */
    Optional<HostInfo> hostAt(String address) {
        return Optional.ofNullable(responding.get(address))
                .or(() -> Optional.ofNullable(census.excluded().get(address)));
    }

    /** Returns the fleet as its metadata records it; empty if the hosts are standalone. */
    Optional<Fleet> fleet() {
        return Optional.ofNullable(fleet);
    }

    /** Returns the clusters of each name, including orphans. A name that is only in a trash has none. */
    Map<String, List<GroupView>> clustersByName() {
        return byName;
    }

    List<Trashed> trashOf(String name) {
        return trash.getOrDefault(name, List.of());
    }

    /** Finds a host with groups or a fleet of its own at an enrolled host's address. No plan may touch its groups. */
    private boolean isUnrelated(HostInfo host) {
        Fleet own = fleet;
        return own != null
                && (host.hasFleet() || host.replicas() > 0)
                && own.hosts().stream()
                        .anyMatch(each -> each.address().equals(host.address())
                                && !each.condition().equals("enrolling"))
                && !own.id().equals(Optional.of(host.fleet()))
                && census.found().stream()
                        .noneMatch(other -> own.id().equals(Optional.of(other.fleet())) && other.sharesFleetWith(host));
    }

    /** Rules out the replicas of clusters that the fleet has deleted, or is still creating. */
    private boolean mayExist(GroupView.Report report, List<GroupRecord> recorded) {
        ClusterId cluster = report.replica().cluster();
        return cluster.equals(ClusterId.UNKNOWN)
                || !isInFleet(report.host())
                || recorded.stream().anyMatch(group -> group.cluster().equals(cluster));
    }

    private boolean isInFleet(String address) {
        HostInfo host = responding.get(address);
        return host != null
                && fleet != null
                && fleet.id().equals(Optional.of(host.fleet()))
                && fleet.hosts().stream()
                        .anyMatch(each -> each.address().equals(address)
                                && !each.condition().equals("enrolling"));
    }

    public Census census() {
        return census;
    }

    /** Returns all clusters but orphans, sorted by name. */
    public List<GroupView> groups() {
        return byName.values().stream()
                .flatMap(List::stream)
                .filter(group -> !group.isOrphan())
                .toList();
    }

    /** Returns the clusters of a name that are no orphans: normally one, or none. */
    public List<GroupView> named(String name) {
        return byName.getOrDefault(name, List.of()).stream()
                .filter(group -> !group.isOrphan())
                .toList();
    }

    /** Returns every replica with a name, whatever its cluster. */
    public List<GroupView.Report> reports(String name) {
        return reports.getOrDefault(name, List.of());
    }

    /** Returns the fleet's ledger, which may lack its tombstones; empty below protocol level 4. */
    public Optional<Ledger> ledger() {
        return ledger;
    }

    /** Returns whether each replica of a group is missing from its host, or is on a host that was given up. */
    public boolean isLost(GroupView group) {
        return group.replicas().stream().allMatch(this::isGone);
    }

    /** Returns whether a backup may replace a group, because each replica is lost or has failed. Their files are kept. */
    public boolean isRestorable(GroupView group) {
        return ledger.isPresent()
                && group.replicas().stream()
                        .allMatch(replica -> isGone(replica) || replica.state() == ReplicaState.State.FAILED);
    }

    private boolean isGone(ReplicaState replica) {
        return replica.state() == ReplicaState.State.MISSING
                || (replica.state() == ReplicaState.State.UNREACHABLE && isGivenUp(replica.host()));
    }

    /** Returns whether the host at an address was removed, or was missing at a rebuild and has not returned. */
    public boolean isGivenUp(String address) {
        if (fleet == null || fleet.hosts().isEmpty()) {
            return false;
        }
        boolean isDeclaredLost =
                ledger.filter(known -> known.listsAsLost(address)).isPresent();
        return fleet.hosts().stream()
                .filter(host -> host.address().equals(address))
                .allMatch(host -> isDeclaredLost && host.condition().equals("enrolling"));
    }

    public boolean responds(String host) {
        return responding.containsKey(host);
    }

    /** Returns the fleet's hosts in their present condition. */
    public List<Fleet.HostState> hosts() {
        return fleet == null
                ? List.of()
                : fleet.hosts().stream()
                        .map(host -> new Fleet.HostState(
                                host.address(),
                                host.zone(),
                                host.isDrained(),
                                host.isVoter(),
                                conditionOf(host.address())))
                        .toList();
    }

    private String conditionOf(String address) {
        HostInfo info = responding.get(address);
        if (info == null) {
            return "unreachable";
        }
        if (isFenced(address)) {
            return "fenced";
        }
        return isInFleet(address) && info.isEnrolled() ? info.condition() : "enrolling";
    }

    /** Returns the hosts that are not drained, and are down, stalled or not enrolled. */
    public List<Fleet.HostState> impaired() {
        return hosts().stream()
                .filter(host -> !host.isDrained() && !List.of("ok", "full").contains(host.condition()))
                .toList();
    }

    /** Returns where replicas may go. A host that is not the fleet's yet appears only in a client's dry run. */
    public Topology topology(Collection<String> excluded) {
        Map<String, String> zones = new TreeMap<>();
        Map<String, Integer> slots = new TreeMap<>();
        responding.forEach((address, host) -> {
            zones.put(address, host.zone());
            slots.put(address, host.condition().equals("ok") ? host.freeSlots() : 0);
        });
        for (Fleet.HostState host : hosts()) {
            zones.put(host.address(), host.zone());
            if (host.isDrained() || List.of("enrolling", "fenced").contains(host.condition())) {
                slots.remove(host.address());
            }
        }
        excluded.forEach(slots::remove);
        return new Topology(zones, slots);
    }

    /** Names the hosts that cannot take replicas, in sentences that each start with a space. */
    public String describeUnavailable() {
        return hosts().stream()
                .filter(host -> host.isDrained() || !host.condition().equals("ok"))
                .map(host ->
                        " Host " + host.address() + " is " + (host.isDrained() ? "drained" : host.condition()) + ".")
                .collect(Collectors.joining());
    }

    /** Returns the hosts that have replicas and did not respond, sorted. */
    public List<String> deadHosts() {
        return groups().stream()
                .flatMap(group ->
                        group
                                .hosts(replica -> !responds(replica.host()) && !UnknownAddress.is(replica.host()))
                                .stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** @param named further hosts to list, although they have no replicas and did not respond */
    public GroupListing listing(Collection<String> named) {
        Map<String, Integer> replicas = new TreeMap<>();
        Map<String, Integer> leaders = new TreeMap<>();
        for (GroupView group : groups()) {
            group.replicas().forEach(replica -> replicas.merge(replica.host(), 1, Integer::sum));
            if (group.leader() != null) {
                leaders.merge(group.leader(), 1, Integer::sum);
            }
        }
        return new GroupListing(
                byName.values().stream()
                        .flatMap(List::stream)
                        .map(GroupView::listed)
                        .sorted(Comparator.comparing(GroupListing.Group::name, GroupNames.ORDER))
                        .toList(),
                Stream.concat(addresses().stream(), named.stream())
                        .distinct()
                        .sorted()
                        .map(host -> new GroupListing.HostLoad(
                                host,
                                replicas.getOrDefault(host, 0),
                                leaders.getOrDefault(host, 0),
                                responds(host)
                                        ? ""
                                        : census.failures().getOrDefault(host, "Host " + host + " was not reached."),
                                hostAt(host).map(info -> info.details().access())))
                        .toList(),
                Optional.ofNullable(fleet)
                        .map(known -> new Fleet(
                                known.id(),
                                known.controller().filter(this::responds),
                                known.problem(),
                                hosts(),
                                known.operations())),
                Diagnosis.of(this, named),
                census.isFiltered());
    }

    /** Returns the hosts that respond, belong to the fleet, or have replicas. */
    public Set<String> addresses() {
        Set<String> all = new TreeSet<>(responding.keySet());
        all.addAll(deadHosts());
        hosts().forEach(host -> all.add(host.address()));
        return all;
    }
}
