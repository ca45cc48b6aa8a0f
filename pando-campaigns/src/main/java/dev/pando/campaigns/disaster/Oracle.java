package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.FleetSite.SECOND;

import dev.pando.Fleet;
import dev.pando.Peer;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.situation.Situation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The simulator's own record of which clusters and fleets exist, and which cluster owns each group name.
 * {@link ResponseChecks} and {@link LastCopyCheck} judge Pando against this record. The package comment defines the
 * terms.
 *
 * <p>The oracle samples what an application can see on each host, periodically and before each response is checked. It
 * reads none of Pando's own records of recoveries, because those are under test. It also checks
 * {@code FleetsStayApart}: a host must not move into the wrong fleet.
 */
final class Oracle {
    /**
     * How long a running host may take to act on a decision that it can learn from another host. It covers one connect
     * timeout.
     */
    static final long GRACE_NANOS = 5 * SECOND;

    private static final long SAMPLE_NANOS = SECOND / 10;

    final Confirmations confirmations;
    final Contacts contacts;

    /** The directories that the operator has ever copied to another machine. */
    final List<DiskCopy> copies = new ArrayList<>();

    /** Whether the operator has ever given a host a disk from another fleet than its present one. */
    boolean hasUndoneFleetChange;

    private final FleetSite site;
    private final Map<ClusterId, ClusterFacts> clusters = new LinkedHashMap<>();
    private final Map<ClusterId, FleetFacts> fleets = new HashMap<>();
    private final Map<OperatedHost, HostWatch> watches = new HashMap<>();
    private BiConsumer<OperatedHost, String> onMember = (host, group) -> {};

    Oracle(FleetSite site) {
        this.site = site;
        this.confirmations = new Confirmations(clusters);
        this.contacts = new Contacts(site);
    }

    /** Returns the facts about a cluster, which are created on first use. */
    ClusterFacts cluster(String group, ClusterId id) {
        return clusters.computeIfAbsent(id, unused -> new ClusterFacts(group, id));
    }

    List<ClusterFacts> clustersOf(String group) {
        return clusters.values().stream()
                .filter(cluster -> cluster.group.equals(group))
                .toList();
    }

    Collection<FleetFacts> fleets() {
        return fleets.values();
    }

    /** Returns the observations of the host's latest process. They start empty after each restart. */
    HostWatch watch(OperatedHost host) {
        HostWatch watch = watches.get(host);
        if (watch == null || watch.startNanos != host.startNanos()) {
            watch = new HostWatch(host.startNanos());
            watches.put(host, watch);
        }
        return watch;
    }

    /** Records a confirmed recovery. Its plan gives up the writes that the survivor does not have. */
    void recovered(OperatedHost survivor, String group, ClusterId from, ClusterId to) {
        ClusterFacts predecessor = cluster(group, from);
        ClusterFacts successor = cluster(group, to);
        successor.predecessor = predecessor;
        successor.recoveredNanos = site.now();
        successor.recoveredOn = survivor.directory.diskCopy;
        BitSet survivorWrites = survivor.directory.stored.getOrDefault(predecessor, new BitSet());
        successor.acknowledged.or(predecessor.guaranteed(survivorWrites));
        site.log(survivor, "has recovered " + predecessor + " as " + to);
        site.reached.reached(Situation.RECOVERY_RAN);
    }

    /** Sets the listener for each member that a host starts to run. */
    void onMember(BiConsumer<OperatedHost, String> listener) {
        onMember = listener;
    }

    void samplePeriodically() {
        sample();
        site.schedule(SAMPLE_NANOS, this::samplePeriodically);
    }

    void sample() {
        contacts.sample();
        List<OperatedHost> running = site.hosts(OperatedHost::isUp);
        // The host that has formed a fleet tells whether that was a rebuild, so leaders are sampled first.
        running.stream().sorted(Comparator.comparing(Oracle::followsMetadata)).forEach(this::sampleFleet);
        running.forEach(this::sampleGroups);
        for (ClusterFacts cluster : clusters.values()) {
            List<OperatedHost> quorum = running.stream()
                    .flatMap(host -> quorumLedBy(host, cluster).stream())
                    .toList();
            cluster.sampleQuorum(quorum, site.now());
        }
    }

    private static boolean followsMetadata(OperatedHost host) {
        return host.metadataMember().filter(LocalMember::isLeader).isEmpty();
    }

    /** Records which fleet a host is in, and how much of the metadata the host has applied. */
    private void sampleFleet(OperatedHost host) {
        LocalMember member = host.metadataMember().orElse(null);
        if (member == null || member.cluster().equals(ClusterId.UNKNOWN)) {
            host.fleet().flatMap(Fleet::id).map(fleets::get).ifPresent(fleet -> noteFleet(host, fleet));
            return;
        }
        DirectoryFacts directory = host.directory;
        FleetFacts fleet = fleets.computeIfAbsent(member.cluster(), id -> formedOn(host, id));
        noteFleet(host, fleet);
        long appliedIndex = member.briefStatus().appliedIndex();
        directory.noteMetadata(appliedIndex, member.isLeader());
        fleet.index = Math.max(fleet.index, appliedIndex);
        if (directory.diskCopy != null && member.term().leader().isPresent()) {
            boolean isAlone =
                    site.hosts(other -> other.directory.fleet == fleet).size() == 1;
            directory.diskCopy.onControllerSeen(fleet, isAlone);
        }
        for (FleetFacts rebuilt : fleets.values()) {
            boolean isRebuiltFromCopyOfHost = rebuilt.original == host && rebuilt.predecessor == fleet;
            if (isRebuiltFromCopyOfHost && member.readiness().isReady()) {
                rebuilt.originalWorkedNanos = site.now();
            }
        }
    }

    private void noteFleet(OperatedHost host, FleetFacts fleet) {
        if (fleet != host.directory.fleet) {
            site.log(host, "is in " + fleet);
            checkMayEnter(host, fleet);
            host.directory.fleet = fleet;
            host.directory.metadataIndex = 0;
            host.directory.joinedIndex = 0;
        }
    }

    /**
     * Creates the facts about a fleet that is first seen on this host. If the host had a fleet before, this is a
     * rebuild.
     */
    private FleetFacts formedOn(OperatedHost host, ClusterId id) {
        // An empty host may have entered a fleet and rebuilt it between two samples.
        Optional.ofNullable(host.directory.fleetAtMetadataStart)
                .map(fleets::get)
                .ifPresent(entered -> noteFleet(host, entered));
        FleetFacts formed = new FleetFacts(id);
        FleetFacts former = host.directory.fleet;
        if (former != null) {
            recordRebuild(host, former, formed);
        } else {
            inheritFromClaimants(host, formed);
        }
        return formed;
    }

    /** Expects a rebuilt fleet to know the names that its first host knew. */
    private void recordRebuild(OperatedHost host, FleetFacts former, FleetFacts rebuilt) {
        rebuilt.predecessor = former;
        rebuilt.original = host.directory.original;
        rebuilt.inherit(former, host.directory.metadataIndex, site.now());
        site.reached.reached(Situation.RECOVERY_RAN);
        site.reached.reached(Situation.FLEET_REBUILT);
        for (OperatedHost lost : site.hosts(other -> other.directory.fleet == former && !other.isUp())) {
            lost.isDeclaredLost = true;
        }
    }

    /**
     * A wiped host may form a new fleet while its old fleet still lists it. If the old fleet could have claimed the
     * host ever since the host started, the new fleet is expected to respect the old fleet's names.
     */
    private void inheritFromClaimants(OperatedHost host, FleetFacts formed) {
        for (OperatedHost controller : site.hosts(OperatedHost::isController)) {
            FleetFacts claimant = controller.directory.fleet;
            if (claimant != null && couldClaimSince(controller, claimant, host) <= host.startNanos()) {
                formed.inherit(claimant, claimant.index, site.now());
            }
        }
    }

    /** Returns since when the controller has had a quorum, has listed the host, and could reach it. */
    private long couldClaimSince(OperatedHost controller, FleetFacts fleet, OperatedHost host) {
        HostWatch watch = watch(controller);
        return Math.max(
                contacts.since(controller, host), Math.max(watch.hasQuorumSince(fleet), watch.listsSince(host)));
    }

    /**
     * Checks a host's move into another fleet, whose operator can then move and delete the host's groups. Unless a
     * merge was requested, the host must neither leave a working fleet for one rebuilt from a disk copy, nor move
     * between unrelated fleets that both have groups.
     */
    private void checkMayEnter(OperatedHost host, FleetFacts entered) {
        FleetFacts left = host.directory.fleet;
        if (left == null || confirmations.has(Confirmations.Kind.MERGE)) {
            return;
        }
        boolean originalWorkedRecently = site.now() - entered.originalWorkedNanos < GRACE_NANOS / 2;
        if (entered.predecessor == left
                && originalWorkedRecently
                && !confirmations.has(Confirmations.Kind.GIVE_UP_OLD)) {
            site.violated(new Violation(
                    "FleetsStayApart",
                    host + " has left the working " + left + " for " + entered + ", which was rebuilt from a copy of "
                            + entered.original));
        }
        boolean isRelated = left.root() == entered.root();
        if (!isRelated && hasUndeletedGroup(left) && hasUndeletedGroup(entered)) {
            site.violated(new Violation(
                    "FleetsStayApart",
                    host + " has moved from " + left + " to the unrelated " + entered
                            + "; both had groups, and the operator requested no merge"));
        }
    }

    private boolean hasUndeletedGroup(FleetFacts fleet) {
        return allGroups()
                .flatMap(group -> fleet.grantOf(group).stream())
                .anyMatch(grant -> !confirmations.has(Confirmations.Kind.DELETE, grant.owner()));
    }

    private Stream<String> allGroups() {
        return Stream.concat(site.groups.stream(), Stream.of(FleetSite.UNRELATED_GROUP));
    }

    private void sampleGroups(OperatedHost host) {
        List<ClusterFacts> running = new ArrayList<>();
        for (String group : allGroups().toList()) {
            LocalMember member = host.member(group).orElse(null);
            if (member != null) {
                ClusterFacts cluster = cluster(group, member.cluster());
                running.add(cluster);
            }
        }
        HostWatch watch = watch(host);
        for (ClusterFacts cluster : running) {
            if (watch.runsSince(cluster) == ClusterFacts.NEVER) {
                onRunning(host, cluster);
            }
        }
        watch.update(host, running, isInOpenConflict(host), site.now());
    }

    /**
     * Records that a host has begun to run a cluster. A cluster's first run shows that the fleet has given it the name.
     */
    private void onRunning(OperatedHost host, ClusterFacts cluster) {
        site.log(host, "runs " + cluster);
        host.directory.seen.add(cluster);
        host.directory.servedOn = host;
        FleetFacts fleet = host.directory.fleet;
        if (fleet != null && !cluster.hasRun) {
            fleet.grantOf(cluster.group).ifPresent(grant -> judgeTransfer(fleet, grant.owner(), cluster));
            fleet.grant(cluster, site.now());
        }
        cluster.hasRun = true;
        onMember.accept(host, cluster.group);
    }

    /**
     * Decides whether a name was allowed to pass from its owner to another cluster. A wrong transfer is only recorded
     * here. It becomes a violation once a client misses a write because of it.
     */
    private void judgeTransfer(FleetFacts fleet, ClusterFacts owner, ClusterFacts taker) {
        if (confirmations.allowsTransfer(owner, taker) || hasAdoptedRival(owner)) {
            return;
        }
        if (taker.predecessor == null) {
            taker.displaced.put(owner, "it was created in " + fleet + " although no command had given up the name");
        } else if (!taker.succeeds(owner)) {
            taker.displaced.put(owner, "it was recovered from a cluster that did not have the name in " + fleet);
        } else if (owner.workedThroughout(taker.recoveredNanos, site.now(), contacts)
                && isWithinReach(owner, fleet, taker.recoveredNanos)) {
            taker.displaced.put(owner, "its recovery has displaced a group that had a quorum throughout");
        }
    }

    /**
     * Returns whether a host may serve beside another side. That takes a copied directory, and the alarm, which tells
     * the operator that both sides serve.
     */
    boolean isInOpenConflict(OperatedHost host) {
        return (!copies.isEmpty() || hasUndoneFleetChange) && host.hasAlarm();
    }

    /** Returns whether the operator has given the name to another cluster. */
    boolean hasAdoptedRival(ClusterFacts owner) {
        return clustersOf(owner.group).stream()
                .anyMatch(other -> other != owner && confirmations.has(Confirmations.Kind.ADOPT, other));
    }

    /**
     * Returns whether the cluster's running hosts are all in the fleet, and each running host of the fleet could reach
     * them.
     */
    private boolean isWithinReach(ClusterFacts cluster, FleetFacts fleet, long sinceNanos) {
        List<OperatedHost> holders = site.hosts(host -> host.isUp() && host.directory.seen.contains(cluster));
        List<OperatedHost> fleetHosts = site.hosts(host -> host.isUp() && host.directory.fleet == fleet);
        for (OperatedHost host : fleetHosts) {
            for (OperatedHost holder : holders) {
                long bothUpNanos = Math.max(host.startNanos(), holder.startNanos());
                boolean stayedConnected = contacts.since(host, holder) <= Math.max(sinceNanos, bothUpNanos);
                if (holder.directory.fleet != fleet || !stayedConnected) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Returns since when {@code other} has run the cluster within reach of {@code host}, or {@link ClusterFacts#NEVER}.
     */
    long reachesReplicaSince(OperatedHost host, OperatedHost other, ClusterFacts cluster) {
        return Math.max(contacts.since(host, other), watch(other).runsSince(cluster));
    }

    /**
     * Returns the hosts of the voters that this host reaches, if it leads the cluster and they are a majority;
     * otherwise none.
     */
    private List<OperatedHost> quorumLedBy(OperatedHost host, ClusterFacts cluster) {
        LocalMember leader = host.member(cluster.group).orElse(null);
        if (leader == null || !leader.cluster().equals(cluster.id) || !OperatedHost.leadsQuorum(leader)) {
            return List.of();
        }
        List<Peer> voters = leader.roster().voters();
        List<OperatedHost> connected = voters.stream()
                .flatMap(voter -> site.hostAt(voter.address()).stream())
                .filter(voter -> reachesReplicaSince(host, voter, cluster) != ClusterFacts.NEVER)
                .toList();
        return 2 * connected.size() > voters.size() ? connected : List.of();
    }
}
