package dev.pando.host.fleet.survey;

import dev.pando.AccessStatus;
import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.host.fleet.metadata.Ledger;
import dev.pando.host.fleet.placement.Topology;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.format.ListedState;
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
 * A picture of the hosts and groups at about one time. The controller plans from it, and a client turns it into a
 * {@linkplain #listing listing}. {@link Surveyor} collects the inputs.
 *
 * <p>It merges two sources. The fleet's metadata decides which groups exist, and the hosts' <em>reports</em> add the
 * state of each replica. Hosts without a fleet have only reports. A host is identified by its advertised address. The
 * {@linkplain dev.pando.host.fleet.survey package comment} defines the terms.
 *
 * <p>An <em>orphan</em> is a kept cluster that does not own its name. A <em>fenced</em> replica or host keeps its
 * files, but does not run. A <em>copy</em> is a host that runs on a copy of another's data directory. A host is
 * <em>enrolled</em> once it has reported its replicas to the fleet. The {@link Ledger} records deletions, recoveries
 * and lost hosts.
 */
public final class Survey {
    private final Census census;
    final Notices notices;

    /** The hosts that lead the parts of the metadata group; empty unless it has {@linkplain MetadataSplit split}. */
    final List<String> rivalLeaders;

    /** The fleet as its metadata records it; null if the hosts have none. */
    private final @Nullable Fleet fleet;

    private final Optional<Ledger> ledger;
    private final boolean isCurrent;

    /** By address, the hosts that responded, except copies and unrelated hosts. */
    private final Map<String, HostInfo> responding = new TreeMap<>();

    // The keys of these four maps are group names.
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
            Notices notices,
            List<String> rivalLeaders,
            Predicate<String> isWanted) {
        this.census = census;
        this.notices = notices;
        this.rivalLeaders = rivalLeaders;
        this.fleet = directory == null ? null : directory.fleet();
        this.ledger = Optional.ofNullable(directory).flatMap(Request.Directory::ledger);
        this.isCurrent = directory != null && directory.isCurrent();
        List<GroupRecord> recorded = directory == null ? List.of() : directory.groups();
        this.records = recorded.stream().collect(Collectors.groupingBy(GroupRecord::name));
        for (HostInfo host : census.found()) {
            String address = host.address();
            if (host.details().isCopy() || duplicatesEnrolledHost(host)) {
                String reason = "Host " + address
                        + " runs on a copy of another host's data directory. Restart it with an empty one.";
                census.exclude(address, host, reason);
            } else if (isUnrelated(host)) {
                census.excludeAsUnrelated(address, host);
            } else {
                addHost(host, replicas.getOrDefault(address, List.of()), trashByHost.getOrDefault(address, List.of()));
            }
        }
        Stream.of(reports.keySet(), records.keySet(), trash.keySet())
                .flatMap(Set::stream)
                .filter(isWanted)
                .distinct()
                .forEach(name -> byName.put(name, viewsOf(name)));
    }

    private void addHost(HostInfo host, List<HostPacket.Replica> replicas, List<TrashEntry> trashEntries) {
        responding.put(host.address(), host);
        for (HostPacket.Replica replica : replicas) {
            reports.computeIfAbsent(replica.group(), unused -> new ArrayList<>())
                    .add(new GroupView.Report(host.address(), replica));
        }
        for (TrashEntry entry : trashEntries) {
            trash.computeIfAbsent(entry.group(), unused -> new ArrayList<>()).add(new Trashed(host.address(), entry));
        }
    }

    private List<GroupView> viewsOf(String name) {
        List<GroupRecord> recorded = new ArrayList<>(records.getOrDefault(name, List.of()));
        recorded.addAll(undecided(name));
        // Only current metadata can show that a reported cluster does not exist.
        List<GroupView.Report> shown = reports(name).stream()
                .filter(report -> !isCurrent || mayExist(report, recorded))
                .toList();
        return GroupView.of(name, shown, recorded, responding.keySet());
    }

    /** Returns whether a host that is not enrolled has the id of one that is. */
    boolean duplicatesEnrolledHost(HostInfo host) {
        return !host.isEnrolled()
                && census.found().stream()
                        .anyMatch(other -> other.isEnrolled() && Objects.equals(other.id(), host.id()));
    }

    /**
     * Returns a record for each cluster that is fenced and that the metadata lacks. A recovered cluster is in that
     * state until the metadata group decides whether it gets the name. It counts as an orphan meanwhile.
     */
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

    /** Returns whether a foreign host has taken a recorded host's address. No plan may touch that host's groups. */
    private boolean isUnrelated(HostInfo host) {
        boolean isEmpty = !host.hasFleet() && host.replicas() == 0;
        if (isEmpty || !isRecordedAndNotAwaited(host.address()) || hasFleetId(host)) {
            return false;
        }
        // A host that a merge or a rebuild has not reached yet has another fleet id, but is related.
        return census.found().stream().filter(this::hasFleetId).noneMatch(member -> member.sharesFleetWith(host));
    }

    /** Returns whether a host reports that it is in the surveyed fleet. */
    private boolean hasFleetId(HostInfo host) {
        return fleet != null && fleet.id().equals(Optional.of(host.fleet()));
    }

    private boolean isRecordedAndNotAwaited(String address) {
        if (fleet == null) {
            return false;
        }
        return fleet.hosts().stream().anyMatch(host -> host.address().equals(address) && !isAwaited(host));
    }

    /** Returns whether the fleet would import the groups of any host that responds at this host's address. */
    private boolean isAwaited(Fleet.HostState host) {
        return isEnrolling(host) && !host.isDrained() && !isGivenUp(host.address());
    }

    private boolean isRecordedAsEnrolled(String address) {
        if (fleet == null) {
            return false;
        }
        return fleet.hosts().stream().anyMatch(host -> host.address().equals(address) && !isEnrolling(host));
    }

    private static boolean isEnrolling(Fleet.HostState host) {
        return host.condition().equals(HostConditions.ENROLLING);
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
        return host != null && hasFleetId(host) && isRecordedAsEnrolled(address);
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

    /** Returns the clusters that own a name: normally one, or none. */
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

    /** Returns whether a group's replicas have different results, and no majority has decided. */
    public boolean isDisputed(GroupView group) {
        return notices.isDisputed(group);
    }

    /** Returns whether each replica of a group is missing from its host, or is on a host that was given up. */
    public boolean isLost(GroupView group) {
        return group.replicas().stream().allMatch(this::isGone);
    }

    /** Returns whether a backup may replace a group: each replica is lost or has failed. Their files are kept. */
    public boolean isRestorable(GroupView group) {
        return ledger.isPresent()
                && group.replicas().stream()
                        .allMatch(replica -> isGone(replica) || replica.state() == ListedState.FAILED);
    }

    private boolean isGone(ReplicaState replica) {
        return replica.state() == ListedState.MISSING
                || (replica.state() == ListedState.UNREACHABLE && isGivenUp(replica.host()));
    }

    /** Returns whether the host at an address was removed, or was missing at a rebuild and has not returned. */
    public boolean isGivenUp(String address) {
        if (fleet == null || fleet.hosts().isEmpty()) {
            return false;
        }
        Optional<Fleet.HostState> recorded = fleet.hosts().stream()
                .filter(host -> host.address().equals(address))
                .findFirst();
        if (recorded.isEmpty()) {
            return true;
        }
        boolean isDeclaredLost = ledger.isPresent() && ledger.get().listsAsLost(address);
        return isDeclaredLost && isEnrolling(recorded.get());
    }

    public boolean responds(String host) {
        return responding.containsKey(host);
    }

    /** Returns the fleet's hosts in their present condition. */
    public List<Fleet.HostState> hosts() {
        if (fleet == null) {
            return List.of();
        }
        return fleet.hosts().stream().map(this::withPresentCondition).toList();
    }

    private Fleet.HostState withPresentCondition(Fleet.HostState host) {
        String condition = conditionOf(host.address());
        return new Fleet.HostState(host.address(), host.zone(), host.isDrained(), host.isVoter(), condition);
    }

    private String conditionOf(String address) {
        HostInfo info = responding.get(address);
        if (info == null) {
            return HostConditions.UNREACHABLE;
        }
        if (isFenced(address)) {
            return HostConditions.FENCED;
        }
        return isInFleet(address) && info.isEnrolled() ? info.condition() : HostConditions.ENROLLING;
    }

    /** Returns the hosts that are not drained, and are unreachable, unhealthy, fenced or not enrolled. */
    public List<Fleet.HostState> impaired() {
        return hosts().stream()
                .filter(host -> !host.isDrained()
                        && !List.of(HostConditions.OK, HostConditions.FULL).contains(host.condition()))
                .toList();
    }

    /** Returns where replicas may go. In a client's dry run, that includes hosts that are not in the fleet yet. */
    public Topology topology(Collection<String> excluded) {
        Map<String, String> zones = new TreeMap<>();
        Map<String, Integer> slots = new TreeMap<>();
        responding.forEach((address, host) -> {
            zones.put(address, host.zone());
            slots.put(address, host.condition().equals(HostConditions.OK) ? host.freeSlots() : 0);
        });
        for (Fleet.HostState host : hosts()) {
            zones.put(host.address(), host.zone());
            if (host.isDrained()
                    || List.of(HostConditions.ENROLLING, HostConditions.FENCED).contains(host.condition())) {
                slots.remove(host.address());
            }
        }
        excluded.forEach(slots::remove);
        return new Topology(zones, slots);
    }

    /** Names the hosts that cannot take replicas, in sentences that each start with a space. */
    public String describeUnavailable() {
        return hosts().stream()
                .filter(host -> host.isDrained() || !host.condition().equals(HostConditions.OK))
                .map(host ->
                        " Host " + host.address() + " is " + (host.isDrained() ? "drained" : host.condition()) + ".")
                .collect(Collectors.joining());
    }

    /** Returns the hosts that have replicas and did not respond, sorted. */
    public List<String> deadHosts() {
        return groups().stream()
                .flatMap(group -> group.replicas().stream())
                .map(ReplicaState::host)
                .filter(host -> !responds(host) && !UnknownAddress.is(host))
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Converts the survey to the type of the public API, and adds a {@link Diagnosis}.
     *
     * @param named further hosts to list, although they have no replicas and did not respond
     */
    public GroupListing listing(Collection<String> named) {
        Map<String, Integer> replicas = new TreeMap<>();
        Map<String, Integer> leaders = new TreeMap<>();
        for (GroupView group : groups()) {
            group.replicas().forEach(replica -> replicas.merge(replica.host(), 1, Integer::sum));
            if (group.leader() != null) {
                leaders.merge(group.leader(), 1, Integer::sum);
            }
        }
        List<GroupListing.Group> groups = byName.values().stream()
                .flatMap(List::stream)
                .map(notices::listed)
                .sorted(Comparator.comparing(GroupListing.Group::name, GroupNames.ORDER))
                .toList();
        List<GroupListing.HostLoad> loads = Stream.concat(addresses().stream(), named.stream())
                .distinct()
                .sorted()
                .map(host -> loadOf(host, replicas.getOrDefault(host, 0), leaders.getOrDefault(host, 0)))
                .toList();
        Optional<Fleet> presentFleet = fleet().map(this::withPresentHosts);
        return new GroupListing(groups, loads, presentFleet, Diagnosis.of(this, named), census.isFiltered());
    }

    private GroupListing.HostLoad loadOf(String host, int replicas, int leaders) {
        String problem = "";
        if (!responds(host)) {
            problem = census.failures().getOrDefault(host, "Host " + host + " was not reached.");
        }
        Optional<AccessStatus> access = hostAt(host).map(HostInfo::access);
        return new GroupListing.HostLoad(host, replicas, leaders, problem, access);
    }

    private Fleet withPresentHosts(Fleet recorded) {
        Optional<String> controller = recorded.controller().filter(this::responds);
        return new Fleet(recorded.id(), controller, recorded.problem(), hosts(), recorded.operations());
    }

    /** Returns the hosts that respond, belong to the fleet, or have replicas. */
    public Set<String> addresses() {
        Set<String> all = new TreeSet<>(responding.keySet());
        all.addAll(deadHosts());
        hosts().forEach(host -> all.add(host.address()));
        return all;
    }
}
