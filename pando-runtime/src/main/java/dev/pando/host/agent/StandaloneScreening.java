package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks whether the replicas of a starting host without a fleet are outdated. It is the counterpart of
 * {@link Screening}, and runs on the fleet's loop.
 *
 * <p>While the host was down, a group may have been recovered elsewhere, or the host's disk may have been restored from
 * a snapshot. Before a replica resumes, the host therefore asks that replica's peers for <em>evidence</em>: their
 * recoveries and commit indexes. A response covers all groups, so each peer is asked only once.
 *
 * <p>An unresponsive peer delays the replica by one election timeout, but at most one second.
 */
final class StandaloneScreening {
    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final Hosts hosts;
    private final EmptyHosts emptyHosts;
    private final StandaloneRecoveries recoveries;
    private final Screening screening;

    /** The inquiry to each peer, finished or not, by address. */
    private final Map<String, CompletableFuture<Void>> inquiries = new HashMap<>();

    /** The recovered clusters that peers have reported, by group. */
    private final Map<String, List<Request.Successor>> successors = new HashMap<>();

    private final Map<ClusterId, Long> commitIndexes = new ConcurrentHashMap<>();

    StandaloneScreening(HostCalls calls, EmptyHosts emptyHosts, StandaloneRecoveries recoveries, Screening screening) {
        Hosts asClient = calls::callAsClient;
        this.host = calls.host();
        this.resources = calls.resources();
        this.hosts = asClient.within(calls.async(), emptyHosts.waitNanos() / 2);
        this.emptyHosts = emptyHosts;
        this.recoveries = recoveries;
        this.screening = screening;
    }

    /**
     * Collects the evidence of a replica's peers, and fences the replica if one has recovered its group.
     *
     * <p>A <em>fenced</em> replica keeps its files, but does not run.
     */
    CompletableFuture<?> screen(String group, List<String> peers) {
        return hostsToAsk(peers)
                .thenCompose(addresses -> Async.forAll(addresses, this::askOnce))
                .thenCompose(done -> recoveries.supersede(successors.getOrDefault(group, List.of())));
    }

    /** A replica without peers may have gained some after its disk snapshot was taken. Their hosts dial this one. */
    private CompletableFuture<List<String>> hostsToAsk(List<String> peers) {
        if (peers.isEmpty() && resources.hasFixedPort()) {
            return emptyHosts.awaitCallers();
        }
        return completedFuture(peers);
    }

    private CompletableFuture<Void> askOnce(String address) {
        return inquiries.computeIfAbsent(address, this::ask);
    }

    private CompletableFuture<Void> ask(String address) {
        return Async.settled(Async.start(() -> hosts.call(address, new Request.Screen()))
                .thenAccept(this::record)
                .thenCompose(done -> hosts.call(address, new Request.Describe()))
                .thenCompose(this::learnMetadata));
    }

    private void record(Request.Evidence evidence) {
        evidence.commitIndexes().forEach((cluster, index) -> commitIndexes.merge(cluster, index, Math::max));
        for (Request.Successor successor : evidence.successors()) {
            successors
                    .computeIfAbsent(successor.group(), unused -> new ArrayList<>())
                    .add(successor);
        }
    }

    /** Fetches the metadata of a fleet that lists this host. It may have formed after the disk snapshot was taken. */
    private CompletableFuture<Void> learnMetadata(HostInfo other) {
        boolean listsThisHost = other.hasFleet() && other.neighbours().contains(resources.address());
        if (!listsThisHost || other.details().fence().isPresent()) {
            return completedFuture(null);
        }
        return hosts.call(other.address(), new Request.Export(/* hasAllNames= */ true))
                .thenCompose(screening::learn);
    }

    /** Returns the highest commit index that a peer has reported, or 0. Called by any thread. */
    long commitIndexOf(ClusterId cluster) {
        return commitIndexes.getOrDefault(cluster, 0L);
    }

    /** Responds to another host's inquiry. */
    Request.Evidence evidence() {
        Map<ClusterId, Long> own = new LinkedHashMap<>();
        for (ReplicaView replica : host.views()) {
            LocalMember member = replica.member();
            if (member != null) {
                own.put(replica.cluster(), member.briefStatus().commitIndex());
            }
        }
        List<Request.Successor> owners = recoveries.successors().stream()
                .filter(successor -> !host.standingOf(successor.group()).isFenced())
                .toList();
        return new Request.Evidence(owners, own);
    }
}
