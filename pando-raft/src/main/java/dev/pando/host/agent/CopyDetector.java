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
 * Keeps a copy of a host's data directory from serving beside its <em>original</em>, by setting and lifting the
 * {@link HostFence}. Runs on the fleet's loop. The {@linkplain dev.pando.host.agent package description} defines the
 * terms.
 *
 * <p>A directory at a new address was either moved or copied, and only a running original tells which. There are three
 * cases, each with its kind of fence:
 *
 * <ul>
 *   <li>{@code COPY}: this host has found its original running.
 *   <li>{@code DISPUTED}: another host has rebuilt this host's fleet from a directory at a new address. That was a real
 *       recovery or a rehearsal on a copy. This host stops until the original appears, or an operator decides.
 *   <li>{@code REBUILT_COPY}: this host is in such a rebuilt fleet, and the original has appeared in the old one.
 * </ul>
 *
 * <p>Except for {@link #examine}, the futures only signal completion.
 *
 * <p>A <em>fenced</em> host keeps its groups' files, but does not run them. A <em>rebuild</em> replaces a fleet that
 * has lost its quorum by a new one, which <em>succeeds</em> it. Two rebuilds of one fleet are <em>siblings</em>. A
 * <em>relocation</em> records a directory that took part in a rebuild at a new address.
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

    /** Returns whether the fence also stops the metadata group's replica, which another host may be running. */
    boolean stopsMetadata() {
        return fence().filter(HostFence::stopsMetadata).isPresent();
    }

    /** Compares another host with this one, and returns whether that host's metadata may be believed. */
    CompletableFuture<Boolean> examine(HostInfo other) {
        if (stopsMetadata() || other.details().isCopy()) {
            return completedFuture(false);
        }
        if (other.details().origin().isCopy()) {
            // The other host's whole fleet is a copy, which only its own hosts believe.
            return completedFuture(
                    other.fleet().equals(resources.directory().fleet().id()));
        }
        HostInfo own = self.get();
        if (isCopyOf(own, other)) {
            return setCopyFence(other.address()).thenApply(done -> false);
        }
        List<MemberId> originals = disputedOriginals(own, other);
        if (originals.isEmpty()) {
            return completedFuture(true);
        }
        return dispute(other, originals).thenApply(done -> false);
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

    /**
     * If the other host has rebuilt this fleet without this host, returns the ids of the hosts that took part at a new
     * address, and may thus have been copies. Otherwise returns none.
     */
    private static List<MemberId> disputedOriginals(HostInfo own, HostInfo other) {
        Origin origin = other.details().origin();
        boolean isRebuild =
                other.succeeds(own.fleet()) && !other.lineage().merged().contains(own.fleet());
        boolean tookPart = origin.survivors().contains(own.address());
        if (!isRebuild || tookPart) {
            return List.of();
        }
        return origin.relocationsSince(own.lineage()).stream()
                .map(Origin.Relocation::host)
                .toList();
    }

    /** Marks the rebuilt fleet as a copy if one of the originals runs. Otherwise fences this host. */
    private CompletableFuture<Boolean> dispute(HostInfo rebuilt, List<MemberId> originals) {
        ClusterId fleet = resources.directory().fleet().id();
        return isAnyRunning(originals).thenCompose(isRunning -> {
            if (isRunning) {
                return Async.succeeds(markFleetAsCopy(rebuilt));
            }
            boolean isUndecided = fence().isEmpty()
                    && fleet.equals(resources.directory().fleet().id());
            if (isUndecided) {
                return set(new HostFence(HostFence.Kind.DISPUTED, rebuilt.address(), originals));
            }
            return completedFuture(true);
        });
    }

    private CompletableFuture<Boolean> markFleetAsCopy(HostInfo member) {
        Command.MarkCopy mark = new Command.MarkCopy(member.fleet(), /* isCopy= */ true);
        return hosts.call(member.address(), new Request.Commit(mark));
    }

    /**
     * Returns whether an original runs in this fleet, in contact with a quorum. A lone original proves nothing, because
     * it may have returned long after a real recovery.
     */
    private CompletableFuture<Boolean> isAnyRunning(List<MemberId> originals) {
        FleetMembership fleet = resources.directory().fleet();
        return Census.take(hosts.within(async, resources.electionNanos()), fleet.contacts(), other -> false)
                .thenApply(census -> census.found().stream()
                        .anyMatch(other -> other.fleet().equals(fleet.id())
                                && other.hasQuorum()
                                && originals.contains(other.id())));
    }

    /**
     * Checks whether this host's original still runs at the previous address. Even an enrolled host must check: a copy
     * of the metadata group's only voter has a quorum of its own, and enrols itself.
     */
    CompletableFuture<Boolean> lookForOriginal() {
        if (movedFrom.isEmpty() || fence().isPresent()) {
            return completedFuture(true);
        }
        return hosts.within(async, resources.electionNanos())
                .call(movedFrom, new Request.Describe())
                .thenCompose(this::onHostAtPreviousAddress);
    }

    private CompletableFuture<Boolean> onHostAtPreviousAddress(HostInfo other) {
        HostInfo own = self.get();
        boolean isOriginal =
                Objects.equals(own.id(), other.id()) && !other.address().equals(own.address());
        if (!isOriginal) {
            movedFrom = "";
            return completedFuture(true);
        }
        // A starting host must load its metadata to tell how another fleet is related to its own.
        boolean isLoading = own.details().metadataIndex() == 0 && !other.fleet().equals(own.fleet());
        return async.after(isLoading ? resources.electionNanos() : 0).thenCompose(done -> yieldTo(other, self.get()));
    }

    /** Fences this host, or its whole fleet, if the original is in service or in another rebuild of the fleet. */
    private CompletableFuture<Boolean> yieldTo(HostInfo original, HostInfo own) {
        boolean isActive = isInService(original) || original.lineage().isSiblingOf(own.lineage());
        if (!isActive || fence().isPresent()) {
            return completedFuture(true);
        }
        if (own.succeeds(original.fleet())) {
            // This fleet was rebuilt from a copy. An operator's confirmation of the rebuild clears the relocations.
            boolean isConfirmed = own.details().origin().relocations().isEmpty();
            if (isConfirmed) {
                return completedFuture(true);
            }
            return markFleetAsCopy(own);
        }
        // Without its metadata, this host cannot rule out that its fleet succeeds the original's.
        boolean hasMetadata = own.details().metadataIndex() > 0;
        if (original.fleet().equals(own.fleet()) || hasMetadata) {
            return setCopyFence(original.address());
        }
        return completedFuture(true);
    }

    /** Fences a host whose fleet has rejected its replica of the metadata group, so that an operator decides. */
    void fenceAsCopyOf(String original) {
        if (fence().isEmpty()) {
            setCopyFence(original);
        }
    }

    /** Ends a dispute if an original has appeared. */
    CompletableFuture<Boolean> reviewDispute() {
        if (!isFencedAs(HostFence.Kind.DISPUTED)) {
            return completedFuture(true);
        }
        List<MemberId> originals = fence().orElseThrow().originals();
        return isAnyRunning(originals).thenCompose(isRunning -> {
            if (isRunning && isFencedAs(HostFence.Kind.DISPUTED)) {
                return lift();
            }
            return completedFuture(true);
        });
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
        // The local metadata may be outdated, so lifting the fence takes a linearizable read.
        return group.read().thenCompose(state -> {
            if (!state.origin().isCopy() && isFencedAs(HostFence.Kind.REBUILT_COPY)) {
                return lift();
            }
            return completedFuture(true);
        });
    }

    private CompletableFuture<Boolean> setCopyFence(String original) {
        return set(new HostFence(HostFence.Kind.COPY, original, List.of()));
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
