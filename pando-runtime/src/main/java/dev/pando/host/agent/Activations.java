package dev.pando.host.agent;

import dev.pando.NotDoneException;
import dev.pando.Peer;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Holds new replicas back from callers until the fleet has <em>activated</em> their cluster, which gives it its name.
 * Runs on the fleet's loop.
 *
 * <p>Two callers may create a group of one name at once, and only one of their clusters is activated. The other is
 * deleted, so it must not accept writes. A new member is therefore <em>held</em>: it runs Raft, but its launch does not
 * complete. The group's creator gets the member early from {@link #whenReady}, to have its cluster activated.
 */
final class Activations {
    /** The held members, each with the future that releases it. */
    private final Map<LocalMember, CompletableFuture<Void>> held = new LinkedHashMap<>();

    /** The pending results of {@link #whenReady}. */
    private final Map<ClusterId, CompletableFuture<LocalMember>> launching = new HashMap<>();

    /** Returns the member of a launch as soon as it is ready, even if it is held. */
    CompletableFuture<LocalMember> whenReady(ClusterId cluster, CompletableFuture<?> launch) {
        CompletableFuture<LocalMember> ready = new CompletableFuture<>();
        launching.putIfAbsent(cluster, ready);
        launch.whenComplete((member, failure) -> {
            // This has no effect if hold() has seen a member of the cluster, which is the normal case.
            if (failure != null) {
                ready.completeExceptionally(failure);
            } else {
                ready.completeExceptionally(
                        new NotDoneException("The replica belongs to another cluster than " + cluster + "."));
            }
        });
        return ready.whenComplete((member, failure) -> launching.remove(cluster, ready));
    }

    /** Holds a member that has become ready. Its launch waits for {@code release}. */
    void hold(LocalMember member, CompletableFuture<Void> release) {
        held.put(member, release);
        CompletableFuture<LocalMember> ready = launching.get(member.cluster());
        if (ready != null) {
            ready.complete(member);
        }
    }

    /**
     * Releases the members whose leader's host already serves their cluster, which proves that it was activated. A host
     * uses this while it has no contact with the metadata group.
     */
    CompletableFuture<?> releaseIfLeaderRuns(Hosts hosts) {
        return Async.forAll(List.copyOf(held.keySet()), member -> askLeader(hosts, member));
    }

    private CompletableFuture<Void> askLeader(Hosts hosts, LocalMember member) {
        Peer leader = member.term().leader().orElse(null);
        if (leader == null) {
            return CompletableFuture.allOf(); // nothing to wait for
        }
        Request.Find find = new Request.Find(member.group().orElseThrow());
        return hosts.call(leader.address(), find).thenAccept(found -> {
            CompletableFuture<Void> release = held.get(member);
            if (release != null && found.replica().cluster().equals(member.cluster())) {
                release.complete(null);
            }
        });
    }

    /**
     * Releases the members whose clusters the metadata lists, or which this fleet did not create. A member whose
     * cluster was abandoned stays held until its replica is deleted.
     */
    void release(Metadata state, Lineage lineage) {
        var entries = held.entrySet().iterator();
        while (entries.hasNext()) {
            var entry = entries.next();
            LocalMember member = entry.getKey();
            CompletableFuture<Void> release = entry.getValue();
            boolean isForeign = !lineage.hasIssued(member.cluster());
            if (isForeign || isActivated(member, state)) {
                release.complete(null);
            }
            if (release.isDone()) { // also if the replica has stopped
                entries.remove();
            }
        }
    }

    private static boolean isActivated(LocalMember member, Metadata state) {
        return state.find(member.group().orElseThrow(), member.cluster()).isPresent();
    }
}
