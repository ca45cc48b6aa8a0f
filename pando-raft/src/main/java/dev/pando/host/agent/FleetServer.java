package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.StaleRosterException;
import dev.pando.access.HostCaller;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Ledger;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.metadata.OperationRecord;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.protocol.CallerScope;
import dev.pando.host.fleet.protocol.HostDetails;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Ownership;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.host.HostFence;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves the requests of clients, other hosts and the controller. Runs on the fleet's loop. */
final class FleetServer {
    /** A host with less free space takes no further replica. */
    private static final long MIN_FREE_BYTES = 16 << 20;

    private static final long FOLLOW_NANOS = 1_000_000_000;
    private static final Set<Operation> PLACING = EnumSet.of(
            Operation.START, Operation.RESTORE, Operation.JOIN, Operation.JOIN_AS_READ_REPLICA, Operation.TAKE_OVER);

    private final FleetAgent agent;
    private final FleetHost host;
    private final FleetHost.Resources resources;

    private final List<Follower> followers = new ArrayList<>();

    /** A request that waits until an operation differs from the one that it has seen. */
    private record Follower(OperationRecord seen, CompletableFuture<Boolean> changed) {}

    FleetServer(FleetAgent agent) {
        this.agent = agent;
        this.host = agent.host;
        this.resources = agent.resources;
    }

    CompletableFuture<?> serve(Request<?> request, HostCaller caller) {
        CallerView view = new CallerView(caller);
        if (request instanceof Request.Describe) {
            return completedFuture(describe(view.scope()));
        } else if (request instanceof Request.Find find) {
            return find(find.group());
        } else if (request instanceof Request.Read read) {
            return read(read, view);
        } else if (request instanceof Request.Wake wake) {
            Optional.ofNullable(host.view(wake.group()))
                    .map(ReplicaView::member)
                    .filter(LocalMember::isQuiescent)
                    .ifPresent(member -> member.sync().barrierAsync());
            return completedFuture(true);
        } else if (request instanceof Request.Follow follow) {
            return follow(follow, view);
        } else if (request instanceof Request.Step step) {
            return step(step);
        } else if (request instanceof Request.Bootstrap bootstrap) {
            return bootstrap(bootstrap).whenComplete((done, failure) -> agent.wake());
        } else if (request instanceof Request.Enrol enrol) {
            return enrol(enrol.with()).whenComplete((done, failure) -> agent.wake());
        } else if (request instanceof Request.Export export) {
            Metadata state = agent.state();
            return completedFuture(
                    state.excerpt(export.hasAllNames() ? state.groups().keySet() : state.contestedNames()));
        } else if (request instanceof Request.Supersede announcement) {
            return agent.standaloneRecoveries.supersede(announcement.successors());
        } else if (request instanceof Request.Screen) {
            return completedFuture(agent.standaloneScreening.evidence());
        } else if (request instanceof Request.ListTrash) {
            return completedFuture(view.trash(host.trashEntries()));
        } else if (request instanceof Request.Untrash untrash) {
            return untrash(untrash.group(), untrash.cluster());
        } else if (request instanceof Request.Unfence unfence) {
            return unfence(unfence.host()).whenComplete((done, failure) -> agent.wake());
        }
        MetadataGroup group = agent.metadata();
        if (request instanceof Request.Merge merge) {
            requireFleet(merge.fleet());
            return group.read()
                    .thenAccept(
                            state -> state.checkMayDissolveInto(merge.command().into()))
                    .thenCompose(checked -> group.submit(merge.command()))
                    .thenCompose(done -> group.read());
        } else if (request instanceof Request.Cede cede) {
            requireFleet(cede.fleet());
            return group.submit(new Command.Cede(cede.into())).thenCompose(done -> group.read());
        }
        // Without a quorum, the read fails first, and the caller knows that nothing has changed.
        return group.read().thenCompose(state -> {
            Command command = ((Request.Commit) request).command();
            if (command instanceof Command.Cancel cancel) {
                return group.submit(view.cancellation(state, cancel.operation()));
            }
            if (command instanceof Command.Submit submit) {
                state.requireCapacity(submit.token()); // keeps the retries of many callers out of the log
            }
            if (command instanceof Command.OfLedger && state.ledger().isEmpty()) {
                throw new NotDoneException(Ledger.REQUIRED);
            }
            return command instanceof Command.Assign decision ? group.decide(decision) : group.submit(command);
        });
    }

    /** A fleet that does not list this host's address comes second to one that does. */
    private CompletableFuture<Boolean> enrol(HostInfo inviter) {
        ClusterId before = agent.enrolment.fleet();
        boolean isListed = inviter.neighbours().contains(resources.address());
        return (isListed ? completedFuture(true) : awaitClaims())
                .thenCompose(done -> agent.enrolment.meet(inviter))
                .whenComplete((isShared, failure) -> {
                    if (!before.equals(ClusterId.UNKNOWN) && !before.equals(agent.enrolment.fleet())) {
                        agent.enrol.run(); // replaces the former fleet's replica without waiting for a tick
                    }
                });
    }

    /** Lets a host that may have lost its disk return to the fleet that had its address. */
    private CompletableFuture<Boolean> awaitClaims() {
        if (!agent.isStandalone() || !host.views().isEmpty()) {
            return completedFuture(true);
        }
        return agent.followClaimants();
    }

    /** A replica that was fenced comes back fenced, and resumes when the host next compares it with the metadata. */
    private CompletableFuture<Boolean> untrash(String name, ClusterId cluster) {
        return agent.metadata().read().thenCompose(state -> {
            if (!state.owners(name).equals(List.of(cluster))) {
                throw new NotDoneException(
                        "Cluster " + cluster + " does not own the name '" + name + "', so it stays in the trash.");
            }
            return agent.async.onLoop(host.untrash(name, cluster)).handle((done, failure) -> {
                ReplicaView replica = host.view(name);
                if (failure != null && (replica == null || !replica.cluster().equals(cluster))) {
                    throw Failures.unchecked(failure);
                }
                return true;
            });
        });
    }

    private CompletableFuture<Boolean> unfence(MemberId expected) {
        HostFence fence = agent.copies.fence().orElse(null);
        if (fence == null || !expected.equals(resources.directory().id())) {
            return completedFuture(false);
        }
        ClusterId fleet = agent.enrolment.fleet();
        if (fence.kind() == HostFence.Kind.REBUILT_COPY) {
            return agent.metadata().submit(new Command.MarkCopy(fleet, false));
        }
        agent.enrolment.save(fleet, agent.enrolment.contacts()); // the operator has confirmed the present address
        return agent.copies.lift().thenApply(done -> true);
    }

    HostInfo describe() {
        return describe(CallerScope.ADMINISTERS_FLEET);
    }

    private HostInfo describe(CallerScope scope) {
        List<ReplicaView> replicas = host.views();
        String problem = agent.whyNotEnrolled();
        boolean isEnrolled = problem.isEmpty() && !agent.isStandalone();
        Set<String> neighbours = new TreeSet<>(agent.hosts());
        if (!agent.enrolment.hasFleet() && !replicas.isEmpty()) {
            neighbours.addAll(resources.mux().connectedHosts());
            replicas.stream().map(ReplicaView::member).filter(Objects::nonNull).forEach(member -> GroupRecord.membersOf(
                            member.roster())
                    .forEach(each -> neighbours.add(each.server().address())));
        }
        int freeSlots = Math.max(0, resources.hostOptions().maxGroups() - replicas.size());
        return new HostInfo(
                resources.address(),
                resources.directory().id(),
                resources.options().electionTimeoutMs(),
                agent.lineage(),
                isEnrolled,
                problem,
                agent.group().flatMap(MetadataGroup::controller).isPresent(),
                List.copyOf(neighbours),
                resources.hostOptions().zone(),
                condition(freeSlots),
                replicas.size(),
                freeSlots,
                Optional.of(details(scope)));
    }

    private HostDetails details(CallerScope scope) {
        Metadata state = agent.state();
        boolean isOwn = state.lineage().id().equals(agent.enrolment.fleet());
        return new HostDetails(
                agent.supportsLedger(),
                isOwn ? state.index() : 0,
                agent.group().flatMap(MetadataGroup::controller).equals(Optional.of(resources.address())),
                isOwn ? state.origin() : Origin.NONE,
                agent.copies.fence(),
                agent.enrolment.formerAddress(),
                agent.enrolment.isUnknown(),
                state.isEstablished(),
                host.trashEntries().size(),
                host.accessStatus(),
                scope);
    }

    private String condition(int freeSlots) {
        if (agent.copies.fence().isPresent()) {
            return "fenced";
        }
        if (host.isDiskStalled()) {
            return "unhealthy";
        }
        try {
            long usable = resources
                    .environment()
                    .disk()
                    .usableBytes(resources.directory().path());
            return freeSlots == 0 || (usable >= 0 && usable < MIN_FREE_BYTES) ? "full" : "ok";
        } catch (IOException e) {
            return "unhealthy";
        }
    }

    /** Hides a replica that is about to be stopped or deleted. Without a quorum, responds with what it has. */
    private CompletableFuture<Request.Location> find(String name) {
        HostPacket.Located local = host.locate(name);
        ReplicaView replica = host.view(name);
        return confirm().thenApply(isCurrent -> {
            Metadata state = agent.state();
            boolean isHidden = replica != null
                    && ((isCurrent && state.isDeleted(name, replica.cluster()))
                            || state.superseded(name).contains(replica.cluster()));

            return new Request.Location(
                    isHidden ? new HostPacket.Located(ClusterId.UNKNOWN, false, local.otherHosts()) : local,
                    agent.enrolment.hasFleet(),
                    Optional.of(state.owners(name))
                            .filter(clusters -> isCurrent
                                    && state.whyIncomplete().isEmpty()
                                    && agent.copies.fence().isEmpty()
                                    && !isAwaitingDecision(replica)),
                    Optional.of(ownershipOf(name, replica)));
        });
    }

    private boolean isAwaitingDecision(@Nullable ReplicaView replica) {
        return replica != null && agent.state().isUnknown(replica.group(), replica.cluster());
    }

    /** A fenced host's metadata is not to be believed. */
    private Ownership ownershipOf(String name, @Nullable ReplicaView replica) {
        if (agent.copies.fence().isPresent()) {
            return new Ownership(Metadata.EMPTY.lineage(), 0, List.of(), agent.whyNotEnrolled());
        }
        Metadata state = agent.state();
        Set<ClusterId> superseded = new LinkedHashSet<>(state.superseded(name));
        if (replica != null && replica.member() != null) {
            superseded.addAll(host.ancestryOf(name).predecessors());
        }
        String problem = replica == null ? "" : replica.problem();
        if (problem.isEmpty() && state.active(name).stream().anyMatch(state::isLost)) {
            problem = "Group '" + name
                    + "' is lost: all its replicas were on hosts that were given up. Restore it from a backup, or delete it.";
        }
        return new Ownership(agent.lineage(), state.index(), List.copyOf(superseded), problem);
    }

    private CompletableFuture<Request.Directory> read(Request.Read request, CallerView view) {
        return confirm()
                .thenApply(isCurrent -> view.directory(
                        request,
                        agent.describe().orElseGet(() -> agent.metadata().describe()),
                        agent.state(),
                        isCurrent));
    }

    private CompletableFuture<Boolean> confirm() {
        return agent.group().map(MetadataGroup::confirm).orElseGet(() -> completedFuture(false));
    }

    private CompletableFuture<Request.Update> follow(Request.Follow request, CallerView view) {
        MetadataGroup group = agent.metadata();
        return group.read()
                .thenCompose(state -> {
                    OperationRecord operation = view.followed(state, request.operation());
                    if (!request.seen().equals(Optional.of(operation.summary()))) {
                        return completedFuture(true);
                    }
                    CompletableFuture<Boolean> changed = agent.async.after(FOLLOW_NANOS);
                    followers.add(new Follower(operation, changed));
                    return changed;
                })
                .thenCompose(done -> {
                    Metadata state = group.state();
                    return agent.async.onLoop(host.releaseUploads(state)).thenApply(released -> state);
                })
                .thenApply(state -> {
                    OperationRecord operation = view.followed(state, request.operation());
                    return new Request.Update(
                            operation.summary(), operation.progress().after(request.knownSteps()));
                });
    }

    void onChange() {
        Map<Long, OperationRecord> operations = agent.state().operations();
        followers.removeIf(follower -> {
            if (!follower.seen.equals(operations.get(follower.seen.token()))) {
                follower.changed.complete(true);
            }
            return follower.changed.isDone();
        });
    }

    /**
     * A discard rests on evidence that cannot expire, and must work on a full disk, so it needs no read. Nor does a step in
     * a cluster that is known to be bound: if it has been abandoned since, its replica stays hidden and is deleted.
     */
    private CompletableFuture<GroupRecord> step(Request.Step step) {
        requireFleet(step.fleet());
        Operate operation = step.operation();
        String name = GroupNames.check(operation.group());
        Operation kind = operation.operation();
        return (kind == Operation.DISCARD || agent.state().bindings().containsKey(operation.cluster())
                        ? completedFuture(agent.state())
                        : agent.metadata().read())
                .thenCompose(state -> {
                    if (step.term()
                            < Math.max(
                                    state.term(),
                                    agent.group()
                                            .map(group -> group.member().term().number())
                                            .orElse(0L))) {
                        throw new NoLeaderException("The controller of term " + step.term() + " was deposed.");
                    }
                    if (PLACING.contains(kind)
                            && (state.isDrained(resources.address()) || state.isDeleted(name, operation.cluster()))) {
                        throw new StaleRosterException(
                                "The host was drained, or the group was deleted, after the step was planned.");
                    }
                    CompletableFuture<?> done = agent.async.onLoop(host.run(operation));
                    return state.bindings().containsKey(operation.cluster())
                            ? agent.activations
                                    .whenReady(operation.cluster(), done)
                                    .thenApply(member -> Reconciler.describe(name, member))
                            : done.thenApply(result -> {
                                agent.check(name, /* atOnce= */ true);
                                return GroupRecord.withoutMembers(name, operation.cluster());
                            });
                });
    }

    private void requireFleet(ClusterId fleet) {
        if (!fleet.equals(agent.enrolment.fleet())) {
            throw new NoLeaderException("Host " + resources.address() + " does not belong to fleet " + fleet + ".");
        }
    }

    private CompletableFuture<Boolean> bootstrap(Request.Bootstrap request) {
        Enrolment enrolment = agent.enrolment;
        if (request.replaced().equals(ClusterId.UNKNOWN)) {
            List<HostRecord> expected =
                    request.expected().stream().map(HostRecord::expected).toList();
            return awaitClaims()
                    .thenCompose(done -> agent.isStandalone()
                            ? enrolment.bootstrap(false, expected, List.of(), List.of())
                            : completedFuture(false));
        }
        return Async.succeeds(agent.awaitMetadata().thenCompose(MetadataGroup::read))
                .thenCompose(hasQuorum -> {
                    if (!request.replaced().equals(enrolment.fleet())) {
                        return completedFuture(false);
                    }
                    if (hasQuorum) {
                        throw new NotDoneException(MetadataGroup.HAS_QUORUM);
                    }
                    if (agent.copies.stopsMetadata()) {
                        throw new NotDoneException(agent.whyNotEnrolled());
                    }
                    return new Rebuilder(enrolment, agent)
                            .rebuild(request.replaced(), agent.state(), request.expected());
                });
    }
}
