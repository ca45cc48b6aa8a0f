package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NoLeaderException;
import dev.pando.Term;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Metadata;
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

/**
 * Fences the replicas whose clusters have lost their names, as soon as any metadata shows that. A host that was given
 * up for lost has only outdated metadata, so it also reads that of the hosts that it meets. This needs no quorum;
 * only lifting a fence does. Runs on the fleet's loop.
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
        Supplier<CompletableFuture<Census>> attempt = () -> Census.take(
                        hosts.within(
                                async, Math.max(endNanos - async.loop().nanoTime(), resources.electionNanos() / 4)),
                        addresses,
                        other -> true)
                .thenApply(census -> {
                    if (async.loop().nanoTime() - endNanos < 0
                            && census.found().stream().anyMatch(this::isLoading)) {
                        throw new NoLeaderException("A host is still loading its metadata.");
                    }
                    return census;
                });
        return async.retry(attempt, Hosts::isTransient)
                .thenCompose(census -> Async.inOrder(
                        census.found().stream()
                                .sorted(Comparator.comparingLong(
                                        other -> -other.details().metadataIndex()))
                                .toList(),
                        other -> Async.succeeds(meet(other))));
    }

    private boolean isLoading(HostInfo other) {
        return other.extension().isPresent()
                && other.hasFleet()
                && other.details().metadataIndex() == 0
                && !other.details().hasMoved()
                && other.details().fence().isEmpty()
                && !other.address().equals(resources.address());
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
            boolean needsAllNames =
                    !other.fleet().equals(ownFleet()) || !host.views().isEmpty();
            return hosts.call(other.address(), new Request.Export(needsAllNames))
                    .thenCompose(state ->
                            state.lineage().id().equals(other.fleet()) ? learn(state) : completedFuture(false));
        });
    }

    /** Checks the running leaders against the metadata of other hosts. */
    void stopRolledBackLeaders() {
        for (Metadata other : learned.values()) {
            host.views().forEach(replica -> stopIfRolledBack(replica, other));
        }
    }

    /** A leader that a quorum confirms has every committed configuration, unless that quorum's disks went back. */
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

    private boolean hasNews(HostInfo other) {
        Metadata own = ownState.get();
        long index = other.details().metadataIndex();
        if (index <= learned.getOrDefault(other.fleet(), Metadata.EMPTY).index()) {
            return false;
        }
        if (other.fleet().equals(ownFleet())) {
            return index > own.index();
        }
        boolean mayBeCopy =
                !other.details().origin().relocationsSince(own.lineage()).isEmpty();
        return other.succeeds(ownFleet()) || (other.lineage().isSiblingOf(own.lineage()) && !mayBeCopy);
    }

    /** Acts on another host's metadata, unless newer metadata of that fleet is known. */
    CompletableFuture<Boolean> learn(Metadata state) {
        if (state.index()
                < learned.getOrDefault(state.lineage().id(), Metadata.EMPTY).index()) {
            return completedFuture(true);
        }
        Map<ClusterId, Metadata> all = new LinkedHashMap<>(learned);
        all.put(state.lineage().id(), state);
        learned = all;
        confirmed.clear();
        return fence(host.views());
    }

    /** After the metadata has gone back in time, what was learned earlier has a higher index although it is obsolete. */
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

    private static boolean covers(Metadata own, Metadata other) {
        ClusterId fleet = other.lineage().id();
        return own.lineage().id().equals(fleet)
                ? own.index() >= other.index()
                : own.lineage().predecessors().contains(fleet);
    }

    private CompletableFuture<Boolean> fence(List<ReplicaView> replicas) {
        return Async.succeeds(Async.forAll(replicas, replica -> objectionTo(replica.group(), replica.cluster())
                .filter(host.standingOf(replica.group())::yieldsTo)
                .map(objection -> Async.succeeds(async.onLoop(host.setStanding(replica.group(), objection))))
                .orElseGet(() -> completedFuture(true))));
    }

    /** Returns why a cluster must not serve, according to any metadata that this host has. Called by any thread. */
    Optional<Standing> objectionTo(String name, ClusterId cluster) {
        Metadata own = ownState.get();
        for (Metadata other : learned.values()) {
            if (other.lineage().id().equals(ownFleet()) && confirmed.contains(cluster)) {
                continue;
            }
            // A second rebuild of the fleet can reveal a rival, but it cannot overrule this fleet's decisions.
            boolean isSibling = other.lineage().isSiblingOf(own.lineage());
            Optional<Standing> objection = Objections.ofOtherHost(other, ownFleet(), name, cluster)
                    .filter(found -> !isSibling || Objections.hasUnknownRival(found, own, name));
            if (objection.isPresent() && !covers(own, other)) {
                return objection;
            }
        }
        return Objections.recorded(own, name, cluster);
    }

    /** Called by any thread. */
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
