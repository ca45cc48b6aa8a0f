package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import dev.pando.storage.host.FleetMembership;
import dev.pando.storage.host.HostFence;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sets and lifts the {@link HostFence}. A data directory at a new address was either moved or copied, and only a
 * running original tells which. Runs on the fleet's loop.
 */
final class CopyDetector {
    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final Hosts hosts;
    private final Async async;
    private final Supplier<HostInfo> self;

    /** The address at which an original may appear, if the host has ever moved; otherwise empty. */
    private String movedFrom;

    CopyDetector(FleetHost host, FleetHost.Resources resources, Hosts hosts, Async async, Supplier<HostInfo> self) {
        this.host = host;
        this.resources = resources;
        this.hosts = hosts;
        this.async = async;
        this.self = self;
        this.movedFrom = resources.directory().fleet().addressBefore(resources.address());
    }

    /** Called by any thread. */
    Optional<HostFence> fence() {
        return resources.directory().fences().ofHost();
    }

    private boolean isFencedAs(HostFence.Kind kind) {
        return fence().filter(fence -> fence.kind() == kind).isPresent();
    }

    boolean stopsMetadata() {
        return fence().filter(HostFence::stopsMetadata).isPresent();
    }

    /** Compares another host with this one, and returns whether that host's metadata may be believed. */
    CompletableFuture<Boolean> examine(HostInfo other) {
        if (stopsMetadata() || other.details().isCopy()) {
            return completedFuture(false);
        }
        if (other.details().origin().isCopy()) {
            return completedFuture(
                    other.fleet().equals(resources.directory().fleet().id()));
        }
        HostInfo own = self.get();
        if (isCopyOf(own, other)) {
            return set(new HostFence(HostFence.Kind.COPY, other.address(), List.of()))
                    .thenApply(done -> false);
        }
        List<MemberId> originals = disputedOriginals(own, other);
        return originals.isEmpty()
                ? completedFuture(true)
                : dispute(other, originals).thenApply(done -> false);
    }

    /** Of two hosts with one id, the copy is the one that has changed its address, or that the fleet no longer lists. */
    private static boolean isCopyOf(HostInfo own, HostInfo other) {
        if (!Objects.equals(own.id(), other.id()) || isInService(own)) {
            return false;
        }
        boolean isReplaced = other.fleet().equals(own.fleet()) && isInService(other);
        return isReplaced || own.details().hasMoved();
    }

    private static boolean isInService(HostInfo host) {
        return host.isEnrolled() && host.hasQuorum();
    }

    /** Returns the hosts from whose relocated directories another host has rebuilt this fleet, without this host. */
    private static List<MemberId> disputedOriginals(HostInfo own, HostInfo other) {
        Origin origin = other.details().origin();
        if (!other.succeeds(own.fleet())
                || other.lineage().merged().contains(own.fleet())
                || origin.survivors().contains(own.address())) {
            return List.of();
        }
        return origin.relocationsSince(own.lineage()).stream()
                .map(Origin.Relocation::host)
                .toList();
    }

    private CompletableFuture<Boolean> dispute(HostInfo rebuilt, List<MemberId> originals) {
        ClusterId fleet = resources.directory().fleet().id();
        return isAnyRunning(originals).thenCompose(isRunning -> {
            if (isRunning) {
                Request.Commit mark = new Request.Commit(new Command.MarkCopy(rebuilt.fleet(), true));
                return Async.succeeds(hosts.call(rebuilt.address(), mark));
            }
            boolean isUndecided = fence().isEmpty()
                    && fleet.equals(resources.directory().fleet().id());
            return isUndecided
                    ? set(new HostFence(HostFence.Kind.DISPUTED, rebuilt.address(), originals))
                    : completedFuture(true);
        });
    }

    /** A lone original that returns long after a real recovery proves nothing, so it must be in contact with a quorum. */
    private CompletableFuture<Boolean> isAnyRunning(List<MemberId> originals) {
        FleetMembership fleet = resources.directory().fleet();
        return Census.take(hosts.within(async, resources.electionNanos()), fleet.contacts(), other -> false)
                .thenApply(census -> census.found().stream()
                        .anyMatch(other -> other.fleet().equals(fleet.id())
                                && other.hasQuorum()
                                && originals.contains(other.id())));
    }

    /** A copy of the metadata group's only voter enrols itself at its new address, even while its original runs. */
    CompletableFuture<Boolean> lookForOriginal() {
        if (movedFrom.isEmpty() || fence().isPresent()) {
            return completedFuture(true);
        }
        return hosts.within(async, resources.electionNanos())
                .call(movedFrom, new Request.Describe())
                .thenCompose(other -> {
                    HostInfo own = self.get();
                    if (!Objects.equals(own.id(), other.id()) || other.address().equals(own.address())) {
                        movedFrom = "";
                        return completedFuture(true);
                    }
                    // A starting host must load its metadata to tell how another fleet is related to its own.
                    boolean isLoading =
                            own.details().metadataIndex() == 0 && !other.fleet().equals(own.fleet());
                    return async.after(isLoading ? resources.electionNanos() : 0)
                            .thenCompose(done -> yieldTo(other, self.get()));
                });
    }

    /** An original in the predecessor makes the whole rebuilt fleet a copy, unless an operator has confirmed the rebuild. */
    private CompletableFuture<Boolean> yieldTo(HostInfo original, HostInfo own) {
        boolean isActive = isInService(original) || original.lineage().isSiblingOf(own.lineage());
        if (!isActive || fence().isPresent()) {
            return completedFuture(true);
        }
        if (own.succeeds(original.fleet())) {
            boolean isConfirmed = own.details().origin().relocations().isEmpty();
            Request.Commit mark = new Request.Commit(new Command.MarkCopy(own.fleet(), true));
            return isConfirmed ? completedFuture(true) : hosts.call(own.address(), mark);
        }
        boolean isCopy = original.fleet().equals(own.fleet()) || own.details().metadataIndex() > 0;
        return isCopy ? set(new HostFence(HostFence.Kind.COPY, original.address(), List.of())) : completedFuture(true);
    }

    /** Fences a host whose fleet has rejected its replica of the metadata group, so that an operator decides. */
    void fenceAsCopyOf(String original) {
        if (fence().isEmpty()) {
            set(new HostFence(HostFence.Kind.COPY, original, List.of()));
        }
    }

    /** Ends a dispute if an original has appeared. */
    CompletableFuture<Boolean> reviewDispute() {
        if (!isFencedAs(HostFence.Kind.DISPUTED)) {
            return completedFuture(true);
        }
        return isAnyRunning(fence().orElseThrow().originals())
                .thenCompose(
                        isRunning -> isRunning && isFencedAs(HostFence.Kind.DISPUTED) ? lift() : completedFuture(true));
    }

    /** Called after the host has entered another fleet, which ends the doubts about its former one. */
    void onFleetChanged() {
        if (fence().isPresent() && !stopsMetadata()) {
            lift();
        }
    }

    /** Follows the metadata's record of whether the whole fleet is a copy. */
    CompletableFuture<Boolean> followMetadata(MetadataGroup group) {
        boolean isCopy = group.state().origin().isCopy();
        if (isCopy && fence().isEmpty()) {
            return set(new HostFence(HostFence.Kind.REBUILT_COPY, "", List.of()));
        }
        if (isCopy || !isFencedAs(HostFence.Kind.REBUILT_COPY)) {
            return completedFuture(true);
        }
        return group.read()
                .thenCompose(state -> !state.origin().isCopy() && isFencedAs(HostFence.Kind.REBUILT_COPY)
                        ? lift()
                        : completedFuture(true));
    }

    private CompletableFuture<Boolean> set(HostFence fence) {
        resources.log().warn("{}", fence.explain(resources.address()));
        try {
            resources.directory().fences().fenceHost(fence);
        } catch (IOException e) {
            resources.log().warn("The host cannot record its fence: {}", Failures.messageOf(e));
        }
        return Async.succeeds(async.onLoop(host.applyHostFence()));
    }

    CompletableFuture<Boolean> lift() {
        resources.log().info("This host is no longer fenced.");
        try {
            resources.directory().fences().unfenceHost();
        } catch (IOException e) {
            resources.log().warn("The host will be fenced again at its next start: {}", Failures.messageOf(e));
        }
        return Async.succeeds(async.onLoop(host.applyHostFence()));
    }
}
