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
 * The counterpart of {@link Screening} for a starting host without a fleet. Only its replicas' logs name other hosts, so
 * each replica waits until its peers were asked. Each peer is asked once. Runs on the fleet's loop.
 */
final class StandaloneScreening {
    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final Hosts hosts;
    private final EmptyHosts emptyHosts;
    private final StandaloneRecoveries recoveries;
    private final Screening screening;

    /** By address. */
    private final Map<String, CompletableFuture<Boolean>> inquiries = new HashMap<>();

    /** By group. */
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

    /** A replica without peers may have gained some after its disk was copied. Those hosts dial this one. */
    CompletableFuture<Boolean> screen(String group, List<String> peers) {
        CompletableFuture<List<String>> others =
                peers.isEmpty() && resources.hasFixedPort() ? emptyHosts.awaitCallers() : completedFuture(peers);
        return others.thenCompose(all -> Async.forAll(all, address -> inquiries.computeIfAbsent(address, this::ask)))
                .thenCompose(done -> recoveries.supersede(successors.getOrDefault(group, List.of())));
    }

    private CompletableFuture<Boolean> ask(String address) {
        return Async.succeeds(Async.start(() -> hosts.call(address, new Request.Screen()))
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

    /** A fleet that lists this host may have been formed after the host's disk was copied. */
    private CompletableFuture<Boolean> learnMetadata(HostInfo other) {
        boolean listsThisHost = other.hasFleet() && other.neighbours().contains(resources.address());
        if (!listsThisHost || other.details().fence().isPresent()) {
            return completedFuture(false);
        }
        return hosts.call(other.address(), new Request.Export(true)).thenCompose(screening::learn);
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
