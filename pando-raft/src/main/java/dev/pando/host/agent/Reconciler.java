package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.HostedGroup;
import dev.pando.NotDoneException;
import dev.pando.Peer;
import dev.pando.Readiness;
import dev.pando.Roster;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.host.Standing;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Compares a host's replicas with the metadata. It reports those whose members have changed, submits the {@link Claims}
 * of unknown ones, enrols the host, and deletes obsolete replicas or moves them to the trash. Runs on the fleet's loop.
 */
final class Reconciler {
    private static final int REPORTS_PER_COMMAND = 1_024;

    /** Leaves the disk pool to the running replicas. */
    private static final int PURGES_AT_ONCE = 16;

    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final MetadataGroup group;
    private final Hosts hosts;
    private final Async async;
    private final Claims claims;
    private final Screening screening;

    /** The {@link Metadata#removals} up to which all replicas have been checked; -1 if they must be checked again. */
    private long checkedRemovals = -1;

    private boolean hasReportedAll;

    Reconciler(
            FleetHost host,
            FleetHost.Resources resources,
            MetadataGroup group,
            Hosts hosts,
            Async async,
            Screening screening) {
        this.host = host;
        this.resources = resources;
        this.group = group;
        this.hosts = hosts;
        this.async = async;
        this.screening = screening;
        this.claims = new Claims(host, resources, group, hosts, async, screening);
    }

    /** Returns whether the fleet has recorded this host as it is, and the replicas with which it started. */
    boolean isEnrolled() {
        return hasReportedAll && isRecorded();
    }

    private boolean isRecorded() {
        HostRecord own = group.state().hosts().get(resources.address());
        return own != null
                && own.isEnrolled()
                && resources.directory().id().equals(own.id())
                && own.zone().equals(resources.hostOptions().zone());
    }

    /**
     * @param changed the groups whose replicas may have changed since the last call
     * @param former see {@link Claims#submitForgotten}
     */
    CompletableFuture<?> run(Collection<String> changed, Metadata former) {
        long removals = group.state().removals();
        List<ReplicaView> replicas = !isEnrolled() || removals != checkedRemovals
                ? host.views()
                : changed.stream().map(host::view).filter(Objects::nonNull).toList();
        checkedRemovals = -1;
        changed.stream().map(host::view).filter(Objects::nonNull).forEach(this::wakeGroupIfLeftBehind);
        replicas.forEach(replica -> screening.stopIfRolledBack(replica, group.state()));
        boolean wasEnrolled = isEnrolled();
        CompletableFuture<?> reported = wasEnrolled
                ? claims.submit(replicas, false).thenCompose(done -> report(replicas))
                : enrol(replicas, former);
        return reported.thenCompose(done -> collect(
                        replicas.stream()
                                .filter(replica -> isObsolete(replica, group.state()))
                                .toList(),
                        wasEnrolled))
                .thenCompose(done -> fence(replicas.stream()
                        .filter(replica -> objectionTo(replica).isPresent())
                        .toList()))
                .thenCompose(done -> claims.liftFences())
                .thenRun(() -> checkedRemovals = removals);
    }

    private CompletableFuture<Boolean> enrol(List<ReplicaView> replicas, Metadata former) {
        return group.read()
                .thenCompose(state -> requireOriginal())
                .thenCompose(done -> claims.submit(replicas, true))
                .thenCompose(done -> claims.submitForgotten(former))
                .thenCompose(done -> report(replicas))
                .thenCompose(done -> register());
    }

    /** {@link Screening} ignores metadata that seems outdated. A linearizable read overrules any earlier standing. */
    private CompletableFuture<?> fence(List<ReplicaView> replicas) {
        if (replicas.isEmpty()) {
            return completedFuture(true);
        }
        return group.read()
                .thenRun(() -> replicas.forEach(replica ->
                        objectionTo(replica).ifPresent(objection -> host.setStanding(replica.group(), objection))));
    }

    private Optional<Standing> objectionTo(ReplicaView replica) {
        return Objections.recorded(group.state(), replica.group(), replica.cluster())
                .filter(objection -> !host.standingOf(replica.group()).isFenced());
    }

    /** An idle leader waits for a lost member to dial it, which a member that has missed the leader's joining cannot. */
    private void wakeGroupIfLeftBehind(ReplicaView replica) {
        LocalMember member = replica.member();
        GroupRecord known =
                group.state().find(replica.group(), replica.cluster()).orElse(null);
        if (member != null
                && known != null
                && known.rosterIndex() > member.roster().index()
                && member.term().leader().isEmpty()) {
            known.hosts().forEach(address -> hosts.call(address, new Request.Wake(replica.group())));
        }
    }

    private CompletableFuture<Boolean> report(List<ReplicaView> replicas) {
        List<Command.Sighting> news =
                replicas.stream().map(this::news).flatMap(Optional::stream).toList();
        return Async.inOrder(
                batches(news, REPORTS_PER_COMMAND),
                batch -> group.submit(new Command.Report(resources.address(), batch)));
    }

    private Optional<Command.Sighting> news(ReplicaView replica) {
        GroupRecord known =
                group.state().find(replica.group(), replica.cluster()).orElse(null);
        LocalMember member = replica.member();
        if (known == null
                || member == null
                || member.roster().index() <= known.rosterIndex()
                || GroupRecord.membersOf(member.roster()).equals(known.members())) {
            return Optional.empty();
        }
        GroupRecord seen = describe(replica.group(), member);
        return seen.rosterIndex() == 0 ? Optional.empty() : Optional.of(new Command.Sighting(seen, replica.id()));
    }

    /** Gives the index 0 to a roster that is not known to be committed, so that it is no evidence of a removal. */
    static GroupRecord describe(String name, LocalMember member) {
        Roster roster = member.roster();
        boolean isCommitted = roster.index() <= member.briefStatus().commitIndex() && roster.equals(member.roster());
        return new GroupRecord(
                name,
                member.cluster(),
                false,
                isCommitted ? roster.index() : 0,
                GroupRecord.membersOf(roster),
                member.term().leader().map(Peer::address).orElse(""));
    }

    /** A host that has moved takes its member of the metadata group along. A copy of its directory does not. */
    private CompletableFuture<Boolean> requireOriginal() {
        MemberId id = resources.directory().id();
        List<String> members = GroupRecord.membersOf(group.member().roster()).stream()
                .map(member -> member.server().address())
                .toList();
        for (HostRecord other : group.state().hosts().values()) {
            if (id.equals(other.id())
                    && !other.address().equals(resources.address())
                    && members.contains(other.address())) {
                return hosts.call(other.address(), new Request.Describe()).handle((there, failure) -> {
                    if (failure == null && !id.equals(there.id())) {
                        return true; // another host has taken the former address
                    }

                    throw new NotDoneException("The data directory belongs to host " + other.address()
                            + ". If it is a copy, restart this host with an empty one. Otherwise"
                            + " remove that host from the fleet.");
                });
            }
        }
        return completedFuture(true);
    }

    private CompletableFuture<Boolean> register() {
        MemberId id = resources.directory().id();
        return (isRecorded()
                        ? completedFuture(true)
                        : group.submit(new Command.Register(
                                resources.address(), id, resources.hostOptions().zone())))
                .thenCompose(done -> group.refresh())
                .thenApply(state -> hasReportedAll = true);
    }

    /**
     * Removes those of the replicas that are obsolete according to a read that begins now.
     *
     * @param wasInContact false if the host is catching up with what it has missed
     */
    CompletableFuture<Boolean> collect(List<ReplicaView> replicas, boolean wasInContact) {
        return replicas.isEmpty()
                ? completedFuture(true)
                : group.read().thenCompose(state -> {
                    List<ReplicaView> obsolete = replicas.stream()
                            .filter(replica -> isObsolete(replica, state))
                            .toList();
                    return Async.inOrder(
                            batches(obsolete, PURGES_AT_ONCE),
                            batch -> Async.forAll(
                                    batch,
                                    replica -> Async.succeeds(async.onLoop(remove(replica, state, wasInContact)))));
                });
    }

    /** Frees the space at once only for a deletion that the host takes part in, or a replica that has never served. */
    private CompletableFuture<?> remove(ReplicaView replica, Metadata state, boolean wasInContact) {
        if (!state.isDeleted(replica.group(), replica.cluster())) {
            return host.trash(replica, "The replica was removed from its group while this host was out of contact.");
        }
        boolean isBeingDeleted = state.isBeingDeleted(replica.cluster());
        boolean isRecorded = state.hasTombstone(replica.cluster());
        boolean isAbandoned = replica.state() == HostedGroup.State.STARTING && (isRecorded || wasInContact);
        if (isBeingDeleted || isAbandoned) {
            return host.purge(replica);
        }
        return host.trash(
                replica,
                isRecorded
                        ? "The group was deleted while this host was out of contact."
                        : "The fleet's metadata no longer lists the group.");
    }

    static <T> List<List<T>> batches(List<T> all, int size) {
        return IntStream.iterate(0, from -> from < all.size(), from -> from + size)
                .mapToObj(from -> all.subList(from, Math.min(all.size(), from + size)))
                .toList();
    }

    private static boolean isObsolete(ReplicaView replica, Metadata state) {
        LocalMember member = replica.member();
        return state.isDeleted(replica.group(), replica.cluster())
                || (member != null
                        && state.find(replica.group(), replica.cluster())
                                .filter(known -> wasRemoved(member, known))
                                .isPresent());
    }

    /** Finds a replica that missed its removal, and none of whose former peers is left to tell it. */
    private static boolean wasRemoved(LocalMember member, GroupRecord known) {
        Roster own = member.roster();
        MemberId id = member.self().id();
        return known.rosterIndex() > own.index()
                && !known.has(id)
                && member.readiness().state() == Readiness.State.NO_QUORUM
                && GroupRecord.membersOf(own).stream()
                        .anyMatch(each -> each.server().id().equals(id));
    }
}
