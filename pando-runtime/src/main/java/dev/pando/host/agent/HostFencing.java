package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import dev.pando.storage.host.HostFence;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Stores and applies a host's {@link HostFence}. {@link CopyDetector} makes the decisions. Any thread may read the
 * fence; the changes run on the fleet's loop.
 */
final class HostFencing {
    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final Async async;
    private final HostAlarm hostAlarm;

    HostFencing(FleetHost host, FleetHost.Resources resources, Async async, HostAlarm hostAlarm) {
        this.host = host;
        this.resources = resources;
        this.async = async;
        this.hostAlarm = hostAlarm;
    }

    Optional<HostFence> fence() {
        return resources.directory().fences().ofHost();
    }

    boolean isFencedAs(HostFence.Kind kind) {
        return fence().filter(fence -> fence.kind() == kind).isPresent();
    }

    /** Returns whether the fence also stops the metadata group's replica, which another host may be running. */
    boolean stopsMetadata() {
        return fence().filter(HostFence::stopsMetadata).isPresent();
    }

    /** Stops all replicas, because another host runs with this host's id. */
    CompletableFuture<Void> fenceAsCopyOf(String other) {
        if (stopsMetadata()) {
            return completedFuture(null);
        }
        hostAlarm.end();
        return set(new HostFence(HostFence.Kind.COPY, other, List.of()));
    }

    CompletableFuture<Void> set(HostFence fence) {
        resources.log().warn("{}", fence.explain(resources.address()));
        try {
            resources.directory().fences().fenceHost(fence);
        } catch (IOException e) {
            resources.log().warn("The host cannot record its fence: {}", Failures.messageOf(e));
        }
        return applyFence();
    }

    CompletableFuture<Void> lift() {
        eraseFence();
        return applyFence();
    }

    /** Removes the fence. The replicas stay stopped until {@link #applyFence}. */
    void eraseFence() {
        resources.log().info("This host is no longer fenced.");
        try {
            resources.directory().fences().unfenceHost();
        } catch (IOException e) {
            resources.log().warn("The host will be fenced again at its next start: {}", Failures.messageOf(e));
        }
    }

    CompletableFuture<Void> applyFence() {
        return Async.settled(async.onLoop(host.applyHostFence()));
    }

    /** Called after the host has entered another fleet, which ends the doubts about its former one. */
    void onFleetChanged() {
        hostAlarm.end();
        if (fence().isPresent() && !stopsMetadata()) {
            lift();
        }
    }

    /** Follows the mark with which a host of version 0.4 has recorded that the whole fleet is a copy. */
    CompletableFuture<Void> followCopyMark(MetadataGroup group) {
        boolean isCopy = group.state().origin().isCopy();
        if (isCopy && fence().isEmpty()) {
            return set(new HostFence(HostFence.Kind.REBUILT_COPY, "", List.of()));
        }
        if (isCopy || !isFencedAs(HostFence.Kind.REBUILT_COPY)) {
            return completedFuture(null);
        }
        // The local metadata may be outdated, so lifting the fence takes a linearizable read.
        return group.read().thenCompose(state -> {
            if (!state.origin().isCopy() && isFencedAs(HostFence.Kind.REBUILT_COPY)) {
                return lift();
            }
            return completedFuture(null);
        });
    }
}
