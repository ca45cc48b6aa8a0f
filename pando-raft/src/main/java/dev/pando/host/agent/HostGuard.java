package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.StorageFailedException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import dev.pando.storage.host.Declaration;
import dev.pando.storage.host.HostConflict;
import dev.pando.storage.host.HostFence;
import dev.pando.storage.host.RecoveryRecords;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Stores and applies what a host knows about the other copies of its data: its {@link HostFence}, its alarm
 * ({@link HostConflict}) and the operator's {@link Declaration}. {@link CopyDetector} makes the decisions. Any
 * thread may read the records; the changes run on the fleet's loop.
 */
record HostGuard(FleetHost host, FleetHost.Resources resources, Async async) {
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
        endAlarm();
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
        endAlarm();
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

    Optional<HostConflict> alarm() {
        return records().conflict();
    }

    boolean hasAlarm(HostConflict.Cause cause) {
        return alarm().filter(alarm -> alarm.cause() == cause).isPresent();
    }

    /** Raises the alarm, unless one stands for the same conflict, or for a conflict that needs an operator. */
    void raise(HostConflict found) {
        boolean isRaised = alarm().filter(alarm ->
                        alarm.cause() == found.cause() && alarm.otherFleet().equals(found.otherFleet()))
                .isPresent();
        boolean isMinor = found.cause() == HostConflict.Cause.MOVED && alarm().isPresent();
        if (isRaised || isMinor || stopsMetadata()) {
            return;
        }
        resources.log().warn("{}", found.explain(resources.address()));
        try {
            records().raise(found);
        } catch (IOException e) {
            resources.log().warn("The host cannot record its alarm: {}", Failures.messageOf(e));
        }
    }

    /** Returns whether there was an alarm. */
    boolean endAlarm() {
        HostConflict ended = alarm().orElse(null);
        if (ended == null) {
            return false;
        }
        resources.log().info("The alarm about the conflict with host {} has ended.", ended.otherHost());
        try {
            records().endConflict();
        } catch (IOException e) {
            resources.log().warn("The alarm will return at the host's next start: {}", Failures.messageOf(e));
        }
        return true;
    }

    Declaration declaration() {
        return records().declaration();
    }

    /** Returns whether an operator has given up the fleet's old hosts, and this host has not been in service since. */
    boolean givesUpFleet() {
        return declaration().givenUp().contains(resources.directory().fleet().id());
    }

    /**
     * Records that an operator has given up the other copies of this host's directory, and these clusters.
     *
     * @param overruledMs the time of the other copy's declaration, or 0. Its clock may be ahead
     */
    void giveUp(List<ClusterId> clusters, long overruledMs) {
        long nowMs = Math.max(resources.environment().wallClockMs(async.loop()), overruledMs + 1);
        try {
            records().declare(declaration().givingUp(clusters, nowMs));
        } catch (IOException e) {
            throw new StorageFailedException(
                    "Host " + resources.address() + " cannot record the declaration: " + Failures.messageOf(e), e);
        }
        endAlarm();
    }

    /** Called while the host is in service. A fleet that works again is no longer given up by a later rebuild. */
    void onInService() {
        if (!givesUpFleet()) {
            return;
        }
        try {
            records()
                    .declare(declaration().without(resources.directory().fleet().id()));
        } catch (IOException e) {
            resources.log().warn("The host cannot update its declaration: {}", Failures.messageOf(e));
        }
    }

    private RecoveryRecords records() {
        return resources.directory().recoveryRecords();
    }
}
