package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.Site.SECOND;

import dev.pando.Fleet;
import dev.pando.Peer;
import dev.pando.core.membership.ClusterId;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.situation.Situation;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Follows which clusters and fleets exist, and which cluster each fleet has given a name to. It samples what
 * applications can see on each host, and reads none of Pando's own records of recoveries, which are under test.
 */
final class Oracle {
    /** How long a running host may take to act on a record that it can reach. It covers one connect timeout. */
    static final long GRACE_NANOS = 5 * SECOND;

    private static final long SAMPLE_NANOS = SECOND / 10;

    final Confirmations confirmations;
    final Contacts contacts;

    private final Site site;
    private final Map<ClusterId, ClusterFacts> clusters = new LinkedHashMap<>();
    private final Map<ClusterId, FleetFacts> fleets = new HashMap<>();
    private final Map<OperatedHost, HostWatch> watches = new HashMap<>();
    private BiConsumer<OperatedHost, String> onMember = (host, group) -> {};

    Oracle(Site site) {
        this.site = site;
        this.confirmations = new Confirmations(clusters);
        this.contacts = new Contacts(site);
    }

    ClusterFacts cluster(String group, ClusterId id) {
        return clusters.computeIfAbsent(id, unused -> new ClusterFacts(group, id));
    }

    List<ClusterFacts> clustersOf(String group) {
        return clusters.values().stream()
                .filter(cluster -> cluster.group.equals(group))
                .toList();
    }

    HostWatch watch(OperatedHost host) {
        return watches.compute(
                host,
                (unused, known) -> known != null && known.startNanos == host.startNanos()
                        ? known
                        : new HostWatch(host.startNanos()));
    }

    /** Records a confirmed recovery. Its plan gives up the writes that the survivor does not have. */
    void recovered(OperatedHost survivor, String group, ClusterId from, ClusterId to) {
        ClusterFacts predecessor = cluster(group, from);
        ClusterFacts successor = cluster(group, to);
        successor.predecessor = predecessor;
        successor.recoveredNanos = site.now();
        successor.acknowledged.or(
                predecessor.guaranteed(survivor.directory.stored.getOrDefault(predecessor, new BitSet())));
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
        running.forEach(this::sampleFleet);
        running.forEach(this::sampleGroups);
        for (ClusterFacts cluster : clusters.values()) {
            List<OperatedHost> quorum = running.stream()
                    .flatMap(host -> quorumLedBy(host, cluster).stream())
                    .toList();
            cluster.sampleQuorum(quorum, site.now());
        }
    }

    private void sampleFleet(OperatedHost host) {
        LocalMember member = host.metadataMember().orElse(null);
        if (member == null || member.cluster().equals(ClusterId.UNKNOWN)) {
            host.fleet().flatMap(Fleet::id).map(fleets::get).ifPresent(fleet -> noteFleet(host, fleet));
            return;
        }
        DirectoryFacts directory = host.directory;
        FleetFacts fleet = fleets.computeIfAbsent(member.cluster(), id -> formedOn(host, id));
        noteFleet(host, fleet);
        directory.metadataIndex =
                Math.max(directory.metadataIndex, member.briefStatus().appliedIndex());
        fleet.index = Math.max(fleet.index, directory.metadataIndex);
        for (FleetFacts rebuilt : fleets.values()) {
            if (rebuilt.original == host
                    && rebuilt.predecessor == fleet
                    && member.readiness().isReady()) {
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
        }
    }

    /**
     * A rebuilt fleet must know the names that its first host knew. An empty host must not ignore a fleet that could
     * have claimed it ever since it started.
     */
    private FleetFacts formedOn(OperatedHost host, ClusterId id) {
        FleetFacts formed = new FleetFacts(id);
        FleetFacts former = host.directory.fleet;
        if (former != null) {
            formed.predecessor = former;
            formed.original = host.directory.original;
            formed.inherit(former, host.directory.metadataIndex, site.now());
            site.reached.reached(Situation.RECOVERY_RAN);
            site.reached.reached(Situation.FLEET_REBUILT);
            site.hosts(other -> other.directory.fleet == former && !other.isUp())
                    .forEach(lost -> lost.isDeclaredLost = true);
            return formed;
        }
        for (OperatedHost other : site.hosts(OperatedHost::isController)) {
            FleetFacts claimant = other.directory.fleet;
            if (claimant != null && couldClaimSince(other, claimant, host) <= host.startNanos()) {
                formed.inherit(claimant, claimant.index, site.now());
            }
        }
        return formed;
    }

    private long couldClaimSince(OperatedHost controller, FleetFacts fleet, OperatedHost host) {
        HostWatch watch = watch(controller);
        return Math.max(
                contacts.since(controller, host), Math.max(watch.hasQuorumSince(fleet), watch.listsSince(host)));
    }

    /** After a merge, the operator of either fleet can move and delete the groups of the other. */
    private void checkMayEnter(OperatedHost host, FleetFacts entered) {
        FleetFacts left = host.directory.fleet;
        if (left == null || confirmations.has(Confirmations.Kind.MERGE)) {
            return;
        }
        boolean followsCopy = entered.predecessor == left && site.now() - entered.originalWorkedNanos < GRACE_NANOS / 2;
        if (followsCopy) {
            site.violated(new Violation(
                    "FleetsStayApart",
                    host + " has left the working " + left + " for " + entered + ", which was rebuilt from a copy of "
                            + entered.original));
        }
        if (left.root() != entered.root() && isEstablished(left) && isEstablished(entered)) {
            site.violated(new Violation(
                    "FleetsStayApart",
                    host + " has moved from " + left + " to the unrelated " + entered
                            + "; both had groups, and the operator requested no merge"));
        }
    }

    private boolean isEstablished(FleetFacts fleet) {
        return allGroups()
                .flatMap(group -> fleet.grantOf(group).stream())
                .anyMatch(grant -> !confirmations.has(Confirmations.Kind.DELETE, grant.owner()));
    }

    private Stream<String> allGroups() {
        return Stream.concat(site.groups.stream(), Stream.of(Site.UNRELATED_GROUP));
    }

    private void sampleGroups(OperatedHost host) {
        List<ClusterFacts> running = allGroups()
                .flatMap(group -> host.member(group).map(member -> cluster(group, member.cluster())).stream())
                .toList();
        HostWatch watch = watch(host);
        for (ClusterFacts cluster : running) {
            if (watch.runsSince(cluster) == ClusterFacts.NEVER) {
                onRunning(host, cluster);
            }
        }
        watch.update(host, running, site.now());
    }

    private void onRunning(OperatedHost host, ClusterFacts cluster) {
        site.log(host, "runs " + cluster);
        host.directory.seen.add(cluster);
        FleetFacts fleet = host.directory.fleet;
        if (fleet != null && !cluster.hasRun) {
            fleet.grantOf(cluster.group).ifPresent(grant -> judgeTransfer(fleet, grant.owner(), cluster));
            fleet.grant(cluster, site.now());
        }
        cluster.hasRun = true;
        onMember.accept(host, cluster.group);
    }

    /** A transfer that nothing allows becomes a violation once a client misses a write because of it. */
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

    /** Returns whether the operator has given the name to another cluster. */
    boolean hasAdoptedRival(ClusterFacts owner) {
        return clustersOf(owner.group).stream()
                .anyMatch(other -> other != owner && confirmations.has(Confirmations.Kind.ADOPT, other));
    }

    /** Returns whether each running host of the fleet could reach the cluster's running hosts ever since a time or its start. */
    private boolean isWithinReach(ClusterFacts cluster, FleetFacts fleet, long sinceNanos) {
        List<OperatedHost> holders = site.hosts(host -> host.isUp() && host.directory.seen.contains(cluster));
        return site.hosts(host -> host.isUp() && host.directory.fleet == fleet).stream()
                .allMatch(host -> holders.stream()
                        .allMatch(holder -> holder.directory.fleet == fleet
                                && contacts.since(host, holder)
                                        <= Math.max(sinceNanos, Math.max(host.startNanos(), holder.startNanos()))));
    }

    private List<OperatedHost> quorumLedBy(OperatedHost host, ClusterFacts cluster) {
        LocalMember leader = host.member(cluster.group).orElse(null);
        if (leader == null || !leader.cluster().equals(cluster.id) || !OperatedHost.leadsQuorum(leader)) {
            return List.of();
        }
        List<Peer> voters = leader.roster().voters();
        List<OperatedHost> connected = voters.stream()
                .flatMap(voter -> site.hostAt(voter.address()).stream())
                .filter(voter ->
                        Math.max(contacts.since(host, voter), watch(voter).runsSince(cluster)) != ClusterFacts.NEVER)
                .toList();
        return 2 * connected.size() > voters.size() ? connected : List.of();
    }
}
