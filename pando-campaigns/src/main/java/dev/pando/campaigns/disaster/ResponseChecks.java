package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.FleetSite.SECOND;

import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.fault.OperatorCheck;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * After a recovery or an operator's mistake, several Raft clusters may exist under one group name. This class checks
 * that each call of {@link FleetTraffic} was served by the right cluster, with the right data. Every response lists all
 * writes that its cluster has, so a write is checked like a linearizable read.
 *
 * <p>{@code NoSilentLoss} fails if a response lacks a write that was acknowledged before the call began.
 * {@code NoWayBack} fails if a cluster serves although a recovery has replaced it by a successor. Neither fails if the
 * operator has caused the outcome, or if the host could not have known better. Each {@code why...} method returns the
 * reason why Pando is to blame, or empty if it is not.
 */
final class ResponseChecks {
    private final FleetSite site;
    private final Oracle oracle;

    /**
     * A read or write in flight.
     *
     * @param seen the clusters that have served the caller, to which the response adds
     * @param seenBefore those that had done so when the call began
     * @param acknowledged the writes that each cluster of the name had acknowledged when the call began
     */
    record Call(
            String caller,
            String group,
            long startNanos,
            Set<ClusterFacts> seen,
            List<ClusterFacts> seenBefore,
            Map<ClusterFacts, BitSet> acknowledged) {}

    ResponseChecks(FleetSite site, Oracle oracle) {
        this.site = site;
        this.oracle = oracle;
    }

    /** Records what is known when a call begins. */
    Call begin(String caller, Set<ClusterFacts> seen, String group) {
        Map<ClusterFacts, BitSet> acknowledged = new LinkedHashMap<>();
        oracle.clustersOf(group).forEach(cluster -> acknowledged.put(cluster, (BitSet) cluster.acknowledged.clone()));
        return new Call(caller, group, site.now(), seen, List.copyOf(seen), acknowledged);
    }

    /** Checks the response to a call, and records its writes as acknowledged. */
    void end(Call call, WriteSet.Response response) {
        oracle.sample();
        OperatedHost host = site.hosts(candidate -> candidate.machine.number() == response.machine())
                .get(0);
        ClusterFacts server = oracle.cluster(call.group(), response.cluster());
        site.log(
                host,
                describe(call, host, server) + ", with " + response.writes().cardinality() + " writes");
        call.acknowledged().forEach((other, writes) -> {
            BitSet missed = (BitSet) writes.clone();
            missed.andNot(response.writes());
            checkNoWayBack(call, host, server, other);
            checkNoSilentLoss(call, host, server, other, missed);
        });
        call.seen().add(server);
        server.acknowledged.or(response.writes());
        recordStored(host, server, response.writes());
    }

    private void checkNoWayBack(Call call, OperatedHost host, ClusterFacts server, ClusterFacts other) {
        if (!other.succeeds(server)) {
            return;
        }
        Optional<String> reason = whyKnowsSuccessor(call, host, server, other);
        if (reason.isPresent()) {
            String detail = describe(call, host, server) + ", which " + other + " has succeeded; " + reason.get();
            site.violated(OperatorCheck.NO_WAY_BACK.violation(detail));
        }
    }

    /** @param missed the writes that {@code other} had acknowledged, and that the response of {@code server} lacks */
    private void checkNoSilentLoss(
            Call call, OperatedHost host, ClusterFacts server, ClusterFacts other, BitSet missed) {
        if (missed.isEmpty()) {
            return;
        }
        Optional<String> reason =
                other == server ? whyMustKeep(call, host, server, missed) : whyMustYield(call, host, server, other);
        if (reason.isPresent()) {
            String detail = describe(call, host, server) + " without the writes " + missed + " of " + other + "; "
                    + reason.get();
            site.violated(OperatorCheck.NO_SILENT_LOSS.violation(detail));
        }
    }

    private static String describe(Call call, OperatedHost host, ClusterFacts server) {
        return call.caller() + " is served by " + server + " on " + host;
    }

    /**
     * Records that the host has the writes on disk, provided that its log has reached the commit index. A member may
     * apply an entry before it has stored it.
     */
    private static void recordStored(OperatedHost host, ClusterFacts server, BitSet writes) {
        host.member(server.group)
                .filter(member -> member.cluster().equals(server.id))
                .map(LocalMember::briefStatus)
                .filter(status -> host.log(server.group).lastIndex() >= status.commitIndex())
                .ifPresent(status -> host.directory.stored.put(server, writes));
    }

    /** Returns why a predecessor must not serve; empty if neither the caller nor the host can know the successor. */
    private Optional<String> whyKnowsSuccessor(
            Call call, OperatedHost host, ClusterFacts server, ClusterFacts successor) {
        if (oracle.confirmations.has(Confirmations.Kind.ADOPT, server)) {
            return Optional.empty();
        }
        if (call.seenBefore().contains(successor)) {
            return Optional.of("the caller has used the successor");
        }
        for (OperatedHost other : site.hosts(OperatedHost::isUp)) {
            long since = oracle.reachesReplicaSince(host, other, successor);
            boolean knowsAddress = oracle.watch(host).listsSince(other) <= Math.max(since, host.startNanos() + SECOND);
            if (!knowsAddress || !hadTime(call, host, since)) {
                continue;
            }
            if (!isAlarmRaisedBetween(host, other) && !isRejectedByOwnFleet(successor, host, other)) {
                return Optional.of("the host could reach " + other + ", which runs the successor");
            }
        }
        return Optional.empty();
    }

    /**
     * All hosts of both sides serve during an alarm, but not all of them show it. After a move, only the two hosts with
     * one id do. After a rebuild, only the hosts that have met the other fleet do.
     */
    boolean isAlarmRaisedBetween(OperatedHost host, OperatedHost other) {
        if (oracle.isInOpenConflict(host)) {
            return true;
        }
        FleetFacts fleet = host.directory.fleet;
        boolean isShownByOwnFleet = fleet != other.directory.fleet
                && site.hosts(oracle::isInOpenConflict).stream().anyMatch(peer -> peer.directory.fleet == fleet);
        return oracle.isInOpenConflict(other) && (isCopyOfExistingHost(other) || isShownByOwnFleet);
    }

    /**
     * Returns whether the host's fleet has a recovered cluster too, and has never let it run. The other host's fleet
     * overrules that decision only if it was rebuilt from the host's.
     */
    boolean isRejectedByOwnFleet(ClusterFacts recovered, OperatedHost host, OperatedHost other) {
        FleetFacts own = host.directory.fleet;
        FleetFacts foreign = other.directory.fleet;
        if (own == null || foreign == null || foreign.isOrSucceeds(own)) {
            return false;
        }
        return site.hosts(peer -> peer.directory.fleet == own && !peer.directory.seen.contains(recovered)).stream()
                .flatMap(peer -> StoredReplica.current(peer.machine.disk(), recovered.group).stream())
                .anyMatch(replica -> replica.cluster().equals(recovered.id));
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isCopyOfExistingHost(OperatedHost copy) {
        OperatedHost original = copy.directory.original;
        return original != null && original.directory.hostId == copy.directory.hostId;
    }

    /** Returns why a cluster must have its own writes; empty if the operator has undermined their quorum. */
    @SuppressWarnings("ReferenceEquality")
    private Optional<String> whyMustKeep(Call call, OperatedHost host, ClusterFacts server, BitSet missed) {
        if (!server.guaranteed(missed).isEmpty()) {
            return Optional.of("no earlier copy of a disk accounts for that");
        }
        // A disk copy explains the loss. But a copy must not serve while it can reach the host that it was copied from.
        // Two copies of a third host's directory may not know of each other, so neither is the other's original.
        OperatedHost original = host.directory.servedBeforeOn;
        if (original == null
                || original.directory.hostId != host.directory.hostId
                || oracle.confirmations.has(Confirmations.Kind.UNFENCE)
                || oracle.confirmations.has(Confirmations.Kind.GIVE_UP_OLD)) {
            return Optional.empty();
        }
        long since = oracle.reachesReplicaSince(host, original, server);
        if (oracle.isInOpenConflict(host)) {
            return whyAlarmIsNoExcuse(call, host, original, since);
        }
        return hadTime(call, host, since)
                ? Optional.of("the host is a copy of " + original + ", which it could reach")
                : Optional.empty();
    }

    /**
     * Returns why a copy must not serve although it shows the alarm; empty if its original shows the alarm too, or has
     * not had time to raise it. Otherwise the alarm concerns another host, or the original's side is not warned.
     */
    private Optional<String> whyAlarmIsNoExcuse(
            Call call, OperatedHost copy, OperatedHost original, long reachesSinceNanos) {
        long oneSidedSinceNanos = Math.max(
                oracle.watch(copy).hasAlarmSince(), oracle.watch(original).lacksAlarmSince());
        boolean isOverdue = Math.max(reachesSinceNanos, oneSidedSinceNanos) <= call.startNanos() - Oracle.GRACE_NANOS;
        return isOverdue
                ? Optional.of("the host is a copy of " + original + ", which it could reach, and which has no alarm")
                : Optional.empty();
    }

    /**
     * Returns why the name belongs to the other cluster; empty if a confirmed plan or a lack of contact excuses the
     * host.
     */
    private Optional<String> whyMustYield(Call call, OperatedHost host, ClusterFacts server, ClusterFacts other) {
        if (oracle.confirmations.allowsTransfer(other, server)) {
            return Optional.empty();
        }
        if (server.displaced.containsKey(other)) {
            return Optional.of(server.displaced.get(other));
        }
        FleetFacts fleet = host.directory.fleet;
        if (fleet == null || !host.isUp() || server.succeeds(other) || oracle.hasAdoptedRival(other)) {
            return Optional.empty();
        }
        long hasQuorumSince = oracle.watch(host).hasQuorumSince(fleet);
        return fleet.grantOf(call.group())
                .filter(grant -> grant.owner() == other)
                .filter(grant -> hadTime(call, host, Math.max(hasQuorumSince, grant.nanos())))
                .map(grant -> "the host is in contact with " + fleet + ", in which that cluster has the name");
    }

    /**
     * Returns whether the host had time before the call to learn something that has been available since
     * {@code sinceNanos}. A host that starts must ask the others before it serves. A host that is already running has a
     * grace period.
     */
    private static boolean hadTime(Call call, OperatedHost host, long sinceNanos) {
        boolean isSinceStart = sinceNanos <= host.startNanos() && host.startNanos() <= call.startNanos();
        return isSinceStart || sinceNanos <= call.startNanos() - Oracle.GRACE_NANOS;
    }
}
