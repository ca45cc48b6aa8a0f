package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.storage.host.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Stops the old cluster of a recovered group on hosts that have no fleet, and so no metadata to ask. Runs on the
 * {@link FleetAgent}'s event loop, which such hosts have too.
 *
 * <p>A recovery makes a new cluster, the <em>successor</em>, from one replica, and declares the other hosts lost. If
 * those return, they would serve the old cluster, the <em>predecessor</em>. The successor's host therefore keeps
 * {@linkplain #announce announcing} the recovery to them, and they {@linkplain #supersede fence} their replicas.
 */
final class StandaloneRecoveries {
    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final HostCalls calls;
    private final Async async;

    StandaloneRecoveries(FleetHost host, FleetHost.Resources resources, HostCalls calls, Async async) {
        this.host = host;
        this.resources = resources;
        this.calls = calls;
        this.async = async;
    }

    /** Repeats every election timeout, until the host enters a fleet or has no recovered replica. */
    void announce() {
        Map<String, List<Request.Successor>> byHost = hasFleet() ? Map.of() : successorsByLostHost();
        if (byHost.isEmpty()) {
            return;
        }
        Async.forAll(
                        byHost.entrySet(),
                        lost -> calls.callAsClient(lost.getKey(), new Request.Supersede(lost.getValue())))
                .whenComplete((done, failure) -> async.loop().schedule(resources.electionNanos(), this::announce));
    }

    /**
     * Returns the clusters that were recovered on this host at its present address. A replica that was recovered at a
     * new address may be a copy, which must not stop its original's cluster.
     */
    List<Request.Successor> successors() {
        List<Request.Successor> successors = new ArrayList<>();
        for (ReplicaView replica : host.views()) {
            Ancestry ancestry = host.ancestryOf(replica.group());
            if (ancestry.formerAddress().equals(resources.address())) {
                successors.add(new Request.Successor(replica.group(), replica.cluster(), ancestry.predecessors()));
            }
        }
        return successors;
    }

    private Map<String, List<Request.Successor>> successorsByLostHost() {
        Map<String, List<Request.Successor>> byHost = new TreeMap<>();
        for (Request.Successor successor : successors()) {
            for (String lost : host.ancestryOf(successor.group()).lostAddresses()) {
                byHost.computeIfAbsent(lost, unused -> new ArrayList<>()).add(successor);
            }
        }
        return byHost;
    }

    /** Handles another host's announcement. In a fleet, only the metadata group decides. */
    CompletableFuture<Boolean> supersede(List<Request.Successor> successors) {
        if (hasFleet()) {
            return completedFuture(false);
        }
        return Async.succeeds(Async.forAll(successors, this::fencePredecessor));
    }

    /**
     * Stops this host's replica of the old cluster, and keeps its files. Its {@link Standing} records it as an orphan:
     * a cluster that does not own its name.
     */
    private CompletableFuture<Boolean> fencePredecessor(Request.Successor successor) {
        String name = successor.group();
        ReplicaView replica = host.view(name);
        if (replica == null
                || !successor.predecessors().contains(replica.cluster())
                || host.standingOf(name).isFenced()) {
            return completedFuture(false);
        }
        Standing orphan = new Standing(
                Standing.Kind.ORPHAN,
                replica.cluster(),
                successor.cluster(),
                /* fleet= */ ClusterId.UNKNOWN,
                /* index= */ 0);
        return Async.succeeds(async.onLoop(host.setStanding(name, orphan)));
    }

    private boolean hasFleet() {
        return !resources.directory().fleet().id().equals(ClusterId.UNKNOWN);
    }
}
