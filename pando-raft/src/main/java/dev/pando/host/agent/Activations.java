package dev.pando.host.agent;

import dev.pando.NotDoneException;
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

/** Holds new replicas back from callers until the fleet has recorded their cluster. Runs on the fleet's loop. */
final class Activations {
    private final Map<LocalMember, CompletableFuture<Boolean>> held = new LinkedHashMap<>();
    private final Map<ClusterId, CompletableFuture<LocalMember>> launching = new HashMap<>();

    /** Returns the member of a launch as soon as it is ready, even if it is held. */
    CompletableFuture<LocalMember> whenReady(ClusterId cluster, CompletableFuture<?> launch) {
        CompletableFuture<LocalMember> ready = new CompletableFuture<>();
        launching.putIfAbsent(cluster, ready);
        launch.whenComplete((member, failure) -> ready.completeExceptionally(
                failure != null
                        ? failure
                        : new NotDoneException("The replica belongs to another cluster than " + cluster + ".")));
        return ready.whenComplete((member, failure) -> launching.remove(cluster, ready));
    }

    void hold(LocalMember member, CompletableFuture<Boolean> release) {
        held.put(member, release);
        CompletableFuture<LocalMember> ready = launching.get(member.cluster());
        if (ready != null) {
            ready.complete(member);
        }
    }

    /** Needs no metadata: the leader's host runs its replica only if the fleet has recorded the cluster. */
    CompletableFuture<?> releaseIfLeaderRuns(Hosts hosts) {
        return Async.forAll(
                List.copyOf(held.keySet()),
                member -> Async.forAll(member.term().leader().stream().toList(), leader -> hosts.call(
                                leader.address(),
                                new Request.Find(member.group().orElseThrow()))
                        .thenAccept(found -> {
                            CompletableFuture<Boolean> release = held.get(member);
                            if (release != null && found.replica().cluster().equals(member.cluster())) {
                                release.complete(true);
                            }
                        })));
    }

    /** A replica whose cluster was abandoned stays held until it is deleted. */
    void release(Metadata state, Lineage lineage) {
        held.entrySet().removeIf(each -> {
            LocalMember member = each.getKey();
            if (!lineage.hasIssued(member.cluster())
                    || state.find(member.group().orElseThrow(), member.cluster())
                            .isPresent()) {
                each.getValue().complete(true);
            }
            return each.getValue().isDone();
        });
    }
}
