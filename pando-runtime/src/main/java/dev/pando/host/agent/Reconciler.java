package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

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
import org.jspecify.annotations.Nullable;

/**
 * Brings a host's replicas and the metadata into agreement. {@link FleetAgent} runs it on the fleet's loop while
 * the host is in contact with a quorum. The {@linkplain dev.pando.host.agent package description} defines the terms.
 *
 * <p>Each {@link #run} takes these steps:
 *
 * <ol>
 *   <li>It tells the fleet of unknown clusters ({@link Claims}) and of changed members. The first run enrols the host.
 *   <li>It removes the <em>obsolete</em> replicas: those whose group was deleted, or that were removed from it.
 *   <li>It fences the replicas whose clusters have lost their names, and resumes those whose clusters own them again.
 * </ol>
 */
final class Reconciler {
    private static final int REPORTS_PER_COMMAND = 1_024;

    /** Leaves the disk pool to the running replicas. */
    private static final int PURGES_AT_ONCE = 16;

    private static final long UNCHECKED = -1;

    /** The index that is reported for a roster which may not be committed, so that it is no evidence of a removal. */
    private static final long UNCOMMITTED = 0;

    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final MetadataGroup group;
    private final Hosts hosts;
    private final Async async;
    private final Claims claims;
    private final Screening screening;

    /** The value of {@link Metadata#removals} when all replicas were last checked, or {@link #UNCHECKED}. */
    private long checkedRemovals = UNCHECKED;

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
     * @param former the state of this host's previous replica of the metadata group ({@link FormerMetadata}). It may
     *     list groups that the fleet has forgotten
     */
    CompletableFuture<?> run(Collection<String> changed, Metadata former) {
        long removals = group.state().removals();
        boolean mustCheckAll = !isEnrolled() || removals != checkedRemovals;
        List<ReplicaView> replicas = mustCheckAll ? host.views() : viewsOf(changed);
        checkedRemovals = UNCHECKED; // if this run fails, the next one checks all replicas
        viewsOf(changed).forEach(this::wakeGroupIfLeftBehind);
        replicas.forEach(replica -> screening.stopIfRolledBack(replica, group.state()));
        CompletableFuture<?> reported;
        if (isEnrolled()) {
            reported = claims.submit(replicas, /* isEnrolling= */ false).thenCompose(done -> report(replicas));
        } else {
            reported = enrol(replicas, former);
        }
        return reported.thenCompose(done -> removeObsolete(obsoleteAmong(replicas, group.state())))
                .thenCompose(done -> fenceContested(replicas))
                .thenCompose(done -> claims.liftFences())
                .thenRun(() -> checkedRemovals = removals);
    }

    private List<ReplicaView> viewsOf(Collection<String> names) {
        return names.stream().map(host::view).filter(Objects::nonNull).toList();
    }

    private CompletableFuture<Void> enrol(List<ReplicaView> replicas, Metadata former) {
        return group.read()
                .thenCompose(state -> requireOriginal())
                .thenCompose(done -> claims.submit(replicas, /* isEnrolling= */ true))
                .thenCompose(done -> claims.submitForgotten(former))
                .thenCompose(done -> report(replicas))
                .thenCompose(done -> register());
    }

    /**
     * Fences (keeps stopped) the replicas whose cluster is an orphan, was replaced, or shares its name with another
     * owner. {@link Screening} usually does that first, but ignores metadata that seems older than the host's own
     * record of who owns the name, the {@link Standing}. This method reads the metadata linearizably, so it can
     * overrule that record.
     */
    private CompletableFuture<?> fenceContested(List<ReplicaView> replicas) {
        List<ReplicaView> contested = replicas.stream()
                .filter(replica -> objectionTo(replica).isPresent())
                .toList();
        if (contested.isEmpty()) {
            return completedFuture(null);
        }
        return group.read().thenRun(() -> {
            for (ReplicaView replica : contested) {
                objectionTo(replica).ifPresent(objection -> host.setStanding(replica.group(), objection));
            }
        });
    }

    /** Returns the metadata's reason to fence a replica, unless the replica is fenced already. */
    private Optional<Standing> objectionTo(ReplicaView replica) {
        return Objections.recorded(group.state(), replica.group(), replica.cluster())
                .filter(objection -> !host.standingOf(replica.group()).isFenced());
    }

    /**
     * Wakes a replica's group if the replica has missed a change of members and has no leader. A quiescent leader waits
     * for a returning member to dial it, but this member may not know the leader's address.
     */
    private void wakeGroupIfLeftBehind(ReplicaView replica) {
        LocalMember member = replica.member();
        GroupRecord recorded = recordOf(replica);
        if (member == null || recorded == null) {
            return;
        }
        boolean isBehind = recorded.rosterIndex() > member.roster().index();
        if (isBehind && member.term().leader().isEmpty()) {
            recorded.hosts().forEach(address -> hosts.call(address, new Request.Wake(replica.group())));
        }
    }

    private @Nullable GroupRecord recordOf(ReplicaView replica) {
        return group.state().find(replica.group(), replica.cluster()).orElse(null);
    }

    private CompletableFuture<Void> report(List<ReplicaView> replicas) {
        List<Command.Sighting> news =
                replicas.stream().map(this::news).flatMap(Optional::stream).toList();
        return Async.inOrder(
                batches(news, REPORTS_PER_COMMAND),
                batch -> group.submit(new Command.Report(resources.address(), batch)));
    }

    /** Returns a report if a replica has a committed change of members that the metadata lacks. */
    private Optional<Command.Sighting> news(ReplicaView replica) {
        GroupRecord recorded = recordOf(replica);
        LocalMember member = replica.member();
        if (recorded == null || member == null) {
            return Optional.empty();
        }
        boolean isNewer = member.roster().index() > recorded.rosterIndex();
        if (!isNewer || GroupRecord.membersOf(member.roster()).equals(recorded.members())) {
            return Optional.empty();
        }
        GroupRecord seen = describe(replica.group(), member);
        if (seen.rosterIndex() == UNCOMMITTED) {
            return Optional.empty();
        }
        return Optional.of(new Command.Sighting(seen, replica.id()));
    }

    /** Returns the record of a group as one of its members sees it. */
    static GroupRecord describe(String name, LocalMember member) {
        Roster roster = member.roster();
        // The member runs on another thread, so its roster may be replaced while the commit index is read.
        boolean isCommitted = roster.index() <= member.briefStatus().commitIndex() && roster.equals(member.roster());
        return new GroupRecord(
                name,
                member.cluster(),
                /* isOrphan= */ false,
                isCommitted ? roster.index() : UNCOMMITTED,
                GroupRecord.membersOf(roster),
                member.term().leader().map(Peer::address).orElse(""));
    }

    /**
     * Fails if this host may be a copy of another. A host that has moved takes its member of the metadata group along.
     * If that group still has a member at another address with this host's id, the original may run there.
     */
    private CompletableFuture<Void> requireOriginal() {
        MemberId id = resources.directory().id();
        List<String> members = GroupRecord.membersOf(group.member().roster()).stream()
                .map(member -> member.server().address())
                .toList();
        for (HostRecord other : group.state().hosts().values()) {
            boolean isSameHostElsewhere =
                    id.equals(other.id()) && !other.address().equals(resources.address());
            if (isSameHostElsewhere && members.contains(other.address())) {
                return requireAddressReused(other.address(), id);
            }
        }
        return completedFuture(null);
    }

    /** Fails unless a host with another id responds at this host's former address. */
    private CompletableFuture<Void> requireAddressReused(String address, MemberId id) {
        return hosts.call(address, new Request.Describe()).handle((there, failure) -> {
            if (failure == null && !id.equals(there.id())) {
                return null;
            }
            throw new NotDoneException("The data directory belongs to host " + address
                    + ". If it is a copy, restart this host with an empty one. Otherwise"
                    + " remove that host from the fleet.");
        });
    }

    private CompletableFuture<Void> register() {
        MemberId id = resources.directory().id();
        CompletableFuture<?> recorded = completedFuture(null);
        if (!isRecorded()) {
            recorded = group.submit(new Command.Register(
                    resources.address(), id, resources.hostOptions().zone()));
        }
        return recorded.thenCompose(done -> group.refresh()).thenRun(() -> hasReportedAll = true);
    }

    /** Removes those of the replicas that are obsolete according to a read that begins now. */
    CompletableFuture<Void> removeObsolete(List<ReplicaView> replicas) {
        if (replicas.isEmpty()) {
            return completedFuture(null);
        }
        return group.read().thenCompose(state -> {
            List<ReplicaView> obsolete = obsoleteAmong(replicas, state);
            return Async.inOrder(batches(obsolete, PURGES_AT_ONCE), batch -> removeAll(batch, state));
        });
    }

    private CompletableFuture<?> removeAll(List<ReplicaView> replicas, Metadata state) {
        return Async.forAll(replicas, replica -> {
            CompletableFuture<?> removed = remove(replica, state);
            return Async.settled(async.onLoop(removed));
        });
    }

    /**
     * Moves an obsolete replica to the trash, from which an operator can get it back. Its files are deleted at once
     * only if the deletion of its group is still in flight, or if its cluster has a tombstone and the replica is still
     * {@linkplain ReplicaView#isNew new}. Any other starting replica may have data from an earlier launch.
     */
    private CompletableFuture<?> remove(ReplicaView replica, Metadata state) {
        if (!state.isDeleted(replica.group(), replica.cluster())) {
            return host.trash(replica, "The replica was removed from its group while this host was out of contact.");
        }
        boolean isBeingDeleted = state.isBeingDeleted(replica.cluster());
        // Without a tombstone, the deletion is only inferred from the cluster's absence in the metadata. That is wrong
        // if the metadata was restored from an old disk, and even a new replica may have acknowledged entries.
        boolean hasTombstone = state.hasTombstone(replica.cluster());
        boolean isAbandoned = replica.isNew() && hasTombstone;
        if (isBeingDeleted || isAbandoned) {
            return host.purge(replica);
        }
        return host.trash(
                replica,
                hasTombstone
                        ? "The group was deleted while this host was out of contact."
                        : "The fleet's metadata no longer lists the group.");
    }

    static <T> List<List<T>> batches(List<T> all, int size) {
        return IntStream.iterate(0, from -> from < all.size(), from -> from + size)
                .mapToObj(from -> all.subList(from, Math.min(all.size(), from + size)))
                .toList();
    }

    private static List<ReplicaView> obsoleteAmong(List<ReplicaView> replicas, Metadata state) {
        return replicas.stream().filter(replica -> isObsolete(replica, state)).toList();
    }

    private static boolean isObsolete(ReplicaView replica, Metadata state) {
        return state.isDeleted(replica.group(), replica.cluster()) || hasMissedRemoval(replica, state);
    }

    /** Returns whether a replica was removed from its group, and none of its former peers is left to tell it. */
    private static boolean hasMissedRemoval(ReplicaView replica, Metadata state) {
        LocalMember member = replica.member();
        GroupRecord recorded = state.find(replica.group(), replica.cluster()).orElse(null);
        if (member == null || recorded == null) {
            return false;
        }
        Roster own = member.roster();
        MemberId id = member.self().id();
        boolean isMissingFromNewerRoster = recorded.rosterIndex() > own.index() && !recorded.has(id);
        if (!isMissingFromNewerRoster || member.readiness().state() != Readiness.State.NO_QUORUM) {
            return false;
        }
        // A member that is still joining is not in its own roster either.
        return GroupRecord.membersOf(own).stream()
                .anyMatch(entry -> entry.server().id().equals(id));
    }
}
