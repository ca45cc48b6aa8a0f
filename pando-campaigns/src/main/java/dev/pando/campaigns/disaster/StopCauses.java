package dev.pando.campaigns.disaster;

import dev.pando.HostStatus;
import dev.pando.HostedGroup;
import dev.pando.campaigns.disaster.Confirmations.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the stops in a fleet that have no cause, for the check {@code NoNeedlessStop}. A cause is a declaration of the
 * operator, or a proof: a duplicate, a disk that went back, or a second cluster under one name. A rehearsal on a copy
 * is no cause. Like the {@link Oracle}, this class judges by what the operator did, and not by the reason that Pando
 * gives. The package comment defines the terms.
 */
final class StopCauses {
    /** How long a host may stay fenced after it can reach the originals of all copies again. */
    private static final long LIFT_NANOS = 2 * Oracle.GRACE_NANOS;

    /**
     * How many searches must find a stop. The oracle samples the hosts, so it may notice a cause shortly after the stop.
     * The searches need not be consecutive, because a host may set and lift a wrong fence again and again.
     */
    static final int MIN_SIGHTINGS = 3;

    private final FleetSite site;
    private final Oracle oracle;

    /** How often each stop has been found without a cause, by its description. */
    private final Map<String, Integer> sightings = new HashMap<>();

    StopCauses(FleetSite site, Oracle oracle) {
        this.site = site;
        this.oracle = oracle;
    }

    /** Describes each fence, alarm and rejected replica that the running hosts have without a cause. Called periodically. */
    List<String> findNeedless() {
        List<String> found = new ArrayList<>();
        for (OperatedHost host : site.hosts(OperatedHost::isUp)) {
            findNeedlessOn(host).forEach(finding -> found.add("host " + host + " " + finding));
        }
        found.forEach(finding -> sightings.merge(finding, 1, Integer::sum));
        return found.stream()
                .filter(finding -> sightings.getOrDefault(finding, 0) >= MIN_SIGHTINGS)
                .toList();
    }

    private Stream<String> findNeedlessOn(OperatedHost host) {
        HostStatus.RecoveryState state = host.runtime().status().recovery();
        if (state.hasConflict() && !hasInstalledImage()) {
            return Stream.of("has the alarm about a copied directory");
        }
        if (state.isFenced()) {
            return mayFence(host) ? Stream.empty() : Stream.of("is fenced");
        }
        return host.runtime().groups().stream()
                .filter(replica -> isNeedlesslyStopped(host, replica))
                .map(replica -> "has stopped its replica of " + replica.name() + ": " + replica.problem());
    }

    private boolean hasInstalledImage() {
        return !oracle.copies.isEmpty() || oracle.fleets().stream().anyMatch(FleetFacts::isRewound);
    }

    boolean mayFence(OperatedHost host) {
        List<DiskCopy> copies = oracle.copies;
        if (copies.isEmpty()) {
            return false;
        }
        if (host.directory.original != null || hasDecidedForACopy()) {
            return true;
        }
        return copies.stream().anyMatch(copy -> mayStop(copy, host));
    }

    /** Returns whether the operator has let a copied directory continue, which may stop the other side. */
    private boolean hasDecidedForACopy() {
        return Stream.of(Kind.GIVE_UP_OLD, Kind.UNFENCE, Kind.MERGE).anyMatch(oracle.confirmations::has);
    }

    private boolean mayStop(DiskCopy copy, OperatedHost host) {
        if (copy.isOf(host)) {
            return copy.hasMovedIn || copy.isOfLaterFleetThan(host); // the original is now the duplicate
        }
        // A rebuild from a copy may be a real recovery, unless the original shows that it was a rehearsal.
        boolean hasRebuiltFleet = oracle.fleets().stream().anyMatch(fleet -> fleet.predecessor != null);
        return hasRebuiltFleet && (copy.hasMovedIn || !reachesWorkingOriginal(host, copy));
    }

    private boolean reachesWorkingOriginal(OperatedHost host, DiskCopy copy) {
        OperatedHost original = copy.source;
        FleetFacts fleet = host.directory.fleet;
        if (fleet == null || !copy.isOf(original) || original.directory.original != null) {
            return false;
        }
        long worksSince = oracle.watch(original).hasQuorumSince(fleet);
        long knowsSince = oracle.watch(host).listsSince(original);
        long reachesSince = oracle.contacts.since(host, original);
        return Math.max(worksSince, Math.max(knowsSince, reachesSince)) <= site.now() - LIFT_NANOS;
    }

    private boolean isNeedlesslyStopped(OperatedHost host, HostedGroup replica) {
        boolean isFenced = replica.state() == HostedGroup.State.STOPPED
                && !replica.problem().isEmpty();
        // A replica may also fail for an ordinary reason, such as a join that times out.
        boolean isTakenForACopy =
                replica.state() == HostedGroup.State.FAILED && replica.problem().contains(" copy");
        if (!isFenced && !isTakenForACopy) {
            return false;
        }
        StoredReplica stored =
                StoredReplica.current(host.machine.disk(), replica.name()).orElse(null);
        if (stored == null) {
            return false;
        }
        return oracle.clustersOf(replica.name()).stream()
                .filter(cluster -> cluster.id.equals(stored.cluster()))
                .anyMatch(cluster -> isFenced ? !mayFence(host, cluster) : !mayHaveGoneBack(host, cluster));
    }

    private static boolean mayHaveGoneBack(OperatedHost host, ClusterFacts cluster) {
        return cluster.isRewound() || host.directory.mayHaveForkedLog();
    }

    private boolean mayFence(OperatedHost host, ClusterFacts cluster) {
        boolean awaitsItsName = !cluster.hasRun;
        boolean isGivenUp =
                oracle.confirmations.has(Kind.DELETE, cluster) || oracle.confirmations.has(Kind.RESTORE, cluster);
        // A fleet that does not know the name may give it to a cluster that the oracle never sees running.
        boolean mayHaveUnseenRival = oracle.fleets().stream()
                .anyMatch(fleet -> fleet.grantOf(cluster.group).isEmpty());
        boolean hasRival =
                oracle.clustersOf(cluster.group).stream().anyMatch(other -> other != cluster && !isRehearsal(other));
        boolean mayBeResuming = mayFence(host); // after the host's fence was lifted
        return awaitsItsName || isGivenUp || mayHaveUnseenRival || hasRival || mayBeResuming;
    }

    /** Returns whether a cluster was recovered on a copy, and nothing has made that copy the real one. */
    private boolean isRehearsal(ClusterFacts cluster) {
        DiskCopy copy = cluster.recoveredOn;
        boolean isChosen = hasDecidedForACopy() || oracle.confirmations.has(Kind.ADOPT, cluster);
        return copy != null && !copy.hasMovedIn && !isChosen;
    }
}
