package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NoLeaderException;
import dev.pando.Term;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.env.RollbackCheck;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.host.Standing;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stops replicas that would serve outdated data, as soon as any host's metadata shows that. Runs on the fleet's loop.
 * The {@linkplain dev.pando.host.agent package description} defines the terms.
 *
 * <p>While a host is down, an operator may recover or delete its groups. The host's own metadata does not show that
 * when it returns. It therefore {@linkplain #meet meets} other hosts, fetches their metadata if that is newer, and
 * fences the replicas whose clusters have lost their names. This needs no quorum; only lifting a fence does.
 *
 * <p>The same metadata reveals a leader that was <em>rolled back</em>: its disk was restored to before a committed
 * change of members.
 *
 * <p>To <em>fence</em> a replica is to stop it and keep its files. The host records the reason as the replica's
 * {@link Standing}; one that fences is an <em>objection</em>. A fleet's <em>successor</em> has absorbed it or was
 * rebuilt from it, and <em>siblings</em> are two rebuilds of one fleet. {@link CopyDetector} explains <em>copies</em>.
 *
 * <p>An unresponsive host delays the start by about one election timeout.
 */
final class Screening {
    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final Hosts hosts;
    private final Async async;
    private final CopyDetector copies;
    private final Supplier<Metadata> ownState;

    /** By fleet, the newest metadata of other hosts. Replicas read it when they start. */
    private volatile Map<ClusterId, Metadata> learned = Map.of();

    /** The clusters whose ownership a linearizable read has confirmed since this host last learned other metadata. */
    private final Set<ClusterId> confirmed = ConcurrentHashMap.newKeySet();

    /** The latest host whose metadata has shown a successor of this host's fleet; or null. */
    private @Nullable HostInfo hostOfSuccessor;

    /** The index of the host's own metadata when {@link #onChange} last acted on it. */
    private long screenedOwnIndex;

    Screening(
            FleetHost host,
            FleetHost.Resources resources,
            Hosts hosts,
            Async async,
            CopyDetector copies,
            Supplier<Metadata> ownState) {
        this.host = host;
        this.resources = resources;
        this.hosts = hosts;
        this.async = async;
        this.copies = copies;
        this.ownState = ownState;
    }

    /** Meets the hosts that respond within an election timeout, and those that they name. */
    CompletableFuture<?> meetAll(List<String> addresses) {
        long endNanos = async.loop().nanoTime() + resources.electionNanos();
        return async.retry(() -> findLoadedHosts(addresses, endNanos), Hosts::isTransient)
                .thenCompose(this::meetNewestFirst);
    }

    /** Takes a census. Until the deadline, it fails while a host is loading its metadata, so that it is retried. */
    private CompletableFuture<Census> findLoadedHosts(List<String> addresses, long endNanos) {
        long minTimeoutNanos = resources.electionNanos() / 4;
        long timeoutNanos = Math.max(endNanos - async.loop().nanoTime(), minTimeoutNanos);
        return Census.take(hosts.within(async, timeoutNanos), addresses, other -> true)
                .thenApply(census -> {
                    boolean hasTimeLeft = async.loop().nanoTime() - endNanos < 0;
                    if (hasTimeLeft && census.found().stream().anyMatch(this::isLoading)) {
                        throw new NoLeaderException("A host is still loading its metadata.");
                    }
                    return census;
                });
    }

    private CompletableFuture<Void> meetNewestFirst(Census census) {
        List<HostInfo> newestFirst = census.found().stream()
                .sorted(Comparator.comparingLong(other -> -other.details().metadataIndex()))
                .toList();
        return Async.inOrder(newestFirst, other -> Async.settled(meet(other)));
    }

    private boolean isLoading(HostInfo other) {
        boolean lacksMetadata = other.hasFleet() && other.details().metadataIndex() == 0;
        boolean mayNeverLoad =
                other.details().hasMoved() || other.details().fence().isPresent();
        return lacksMetadata && !mayNeverLoad && !other.address().equals(resources.address());
    }

    /** Acts on what another host knows. Returns false if this host must not follow it into its fleet. */
    CompletableFuture<Boolean> meet(HostInfo other) {
        if (ownFleet().equals(ClusterId.UNKNOWN) || other.address().equals(resources.address())) {
            return completedFuture(
                    !other.details().isCopy() && !other.details().origin().isCopy());
        }
        return copies.examine(other).thenCompose(isTrusted -> {
            if (!isTrusted || !hasNews(other)) {
                return completedFuture(isTrusted);
            }
            return fetchMetadata(other);
        });
    }

    /** Learns another host's metadata. Returns false if that host has changed its fleet meanwhile. */
    private CompletableFuture<Boolean> fetchMetadata(HostInfo other) {
        boolean needsAllNames =
                !other.fleet().equals(ownFleet()) || !host.views().isEmpty();
        return hosts.call(other.address(), new Request.Export(needsAllNames)).thenCompose(state -> {
            if (!state.lineage().id().equals(other.fleet())) {
                return completedFuture(false);
            }
            if (other.succeeds(ownFleet())) {
                hostOfSuccessor = other;
            }
            return learn(state).thenApply(done -> true);
        });
    }

    /**
     * Returns the address of a host whose fleet has succeeded this host's. Its metadata keeps replicas stopped here, so
     * this host must follow it even if its own fleet has a quorum and does not list that address.
     */
    Optional<String> successor() {
        return Optional.ofNullable(hostOfSuccessor)
                .filter(other -> other.succeeds(ownFleet()))
                .map(HostInfo::address);
    }

    /** Checks the running leaders against the metadata of other hosts. */
    void stopRolledBackLeaders() {
        for (Metadata other : learned.values()) {
            host.views().forEach(replica -> stopIfRolledBack(replica, other));
        }
    }

    /**
     * Stops a leader that lacks a configuration which the metadata records as committed. A deposed leader may lack it
     * harmlessly, so a read barrier first checks that a quorum follows this one. That quorum's disks then went back.
     */
    void stopIfRolledBack(ReplicaView replica, Metadata state) {
        LocalMember member = replica.member();
        if (member == null) {
            return;
        }
        long recordedIndex = state.find(replica.group(), replica.cluster())
                .map(GroupRecord::rosterIndex)
                .orElse(0L);
        Term term = member.term();
        if (!member.isLeader() || member.roster().index() >= recordedIndex) {
            return;
        }
        async.onLoop(member.sync().barrierAsync()).thenRun(() -> {
            if (member.term().equals(term) && member.roster().index() < recordedIndex) {
                member.stopAsync(new RollbackCheck(recordedIndex, 0).failure());
            }
        });
    }

    /** Returns whether another host has unseen metadata of this fleet, of a successor, or of a sibling. */
    private boolean hasNews(HostInfo other) {
        Metadata own = ownState.get();
        long index = other.details().metadataIndex();
        if (index <= learned.getOrDefault(other.fleet(), Metadata.EMPTY).index()) {
            return false;
        }
        if (other.fleet().equals(ownFleet())) {
            return index > own.index();
        }
        // A rebuild from a directory at a new address may be only a rehearsal on a copy.
        Origin origin = other.details().origin();
        boolean mayBeCopy = !origin.movedSince(own.lineage()).isEmpty()
                || origin.moved().stream().anyMatch(relocation -> hasOriginal(own, relocation));
        return other.succeeds(ownFleet()) || (other.lineage().isSiblingOf(own.lineage()) && !mayBeCopy);
    }

    /** Returns whether the host from whose directory a sibling was rebuilt has itself enrolled in this fleet. */
    private static boolean hasOriginal(Metadata own, Origin.Relocation relocation) {
        HostRecord recorded = own.hosts().get(relocation.formerAddress());
        return recorded != null && recorded.isEnrolled() && relocation.host().equals(recorded.id());
    }

    /** Acts on another host's metadata, unless newer metadata of that fleet is known. */
    CompletableFuture<Void> learn(Metadata state) {
        if (state.index()
                < learned.getOrDefault(state.lineage().id(), Metadata.EMPTY).index()) {
            return completedFuture(null);
        }
        Map<ClusterId, Metadata> all = new LinkedHashMap<>(learned);
        all.put(state.lineage().id(), state);
        learned = all;
        confirmed.clear();
        return fence(host.views());
    }

    /**
     * Exempts a cluster from the objections that were learned from this fleet's hosts, after a linearizable read has
     * shown that it owns its name. If the metadata went back in time, those objections would otherwise stand, because
     * they have the higher index.
     */
    void confirmOwner(ClusterId cluster) {
        if (learned.containsKey(ownFleet())) {
            confirmed.add(cluster);
        }
    }

    /** Called after the host's own metadata may have changed. */
    void onChange() {
        Metadata own = ownState.get();
        if (own.index() == screenedOwnIndex) {
            return;
        }
        screenedOwnIndex = own.index();
        Map<ClusterId, Metadata> newer = new LinkedHashMap<>(learned);
        newer.values().removeIf(other -> covers(own, other));
        learned = newer;
        fence(own.contestedNames().stream()
                .map(host::view)
                .filter(Objects::nonNull)
                .toList());
    }

    /** Returns whether the host's own metadata makes the other obsolete. */
    private static boolean covers(Metadata own, Metadata other) {
        ClusterId fleet = other.lineage().id();
        return own.lineage().id().equals(fleet)
                ? own.index() >= other.index()
                : own.lineage().predecessors().contains(fleet);
    }

    private CompletableFuture<Void> fence(List<ReplicaView> replicas) {
        return Async.settled(Async.forAll(replicas, this::fenceOnObjection));
    }

    private CompletableFuture<Void> fenceOnObjection(ReplicaView replica) {
        Standing objection = objectionTo(replica.group(), replica.cluster()).orElse(null);
        if (objection == null || !host.standingOf(replica.group()).yieldsTo(objection)) {
            return completedFuture(null);
        }
        return Async.settled(async.onLoop(host.setStanding(replica.group(), objection)));
    }

    /** Returns why a cluster must not serve, according to any metadata that this host has. Called by any thread. */
    Optional<Standing> objectionTo(String name, ClusterId cluster) {
        Metadata own = ownState.get();
        for (Metadata other : learned.values()) {
            if (other.lineage().id().equals(ownFleet()) && confirmed.contains(cluster)) {
                continue;
            }
            // A second rebuild of the fleet can reveal a rival, but it cannot overrule this fleet's decisions.
            // It seems unrelated once this host has entered a fleet that was rebuilt without any metadata.
            boolean isLoaded = own.index() > 0 && own.lineage().id().equals(ownFleet());
            boolean isSibling = isLoaded
                    ? !other.lineage().decidesFor(ownFleet())
                    : other.lineage().isSiblingOf(own.lineage());
            Optional<Standing> objection = Objections.ofOtherHost(other, ownFleet(), name, cluster)
                    .filter(found -> !isSibling || Objections.hasUnknownRival(found, own, name));
            if (objection.isPresent() && !covers(own, other)) {
                return objection;
            }
        }
        return Objections.recorded(own, name, cluster);
    }

    /** Returns the index of a cluster's newest configuration in any metadata, or 0. Called by any thread. */
    long recordedRosterIndex(String name, ClusterId cluster) {
        return Stream.concat(learned.values().stream(), Stream.of(ownState.get()))
                .flatMap(state -> state.find(name, cluster).stream())
                .mapToLong(GroupRecord::rosterIndex)
                .max()
                .orElse(0);
    }

    private ClusterId ownFleet() {
        return resources.directory().fleet().id();
    }
}
