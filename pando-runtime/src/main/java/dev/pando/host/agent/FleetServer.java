package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Fleet;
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
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves the fleet's {@link Request}s on one host. They come from clients, other hosts and the controller, and the
 * host's admin server has already checked the caller's role. {@link #serve} passes each kind to its handler.
 *
 * <p>Runs on the fleet's loop. The {@linkplain dev.pando.host.agent package description} defines the terms.
 *
 * <p>A name's <em>owner</em> is the cluster that serves under it, and a <em>superseded</em> cluster has lost it. A
 * <em>binding</em> records a cluster that is being created. A <em>fenced</em> replica or host keeps its files, but does
 * not run. A fleet <em>dissolves</em> by freezing its metadata for another to absorb. The {@link Ledger} records
 * deletions and recoveries.
 */
final class FleetServer {
    /** How long a {@code Follow} request waits for its operation to change. */
    private static final long FOLLOW_NANOS = 1_000_000_000;

    /** The operations that give this host a replica or a vote. */
    private static final Set<Operation> PLACING = EnumSet.of(
            Operation.START, Operation.RESTORE, Operation.JOIN, Operation.JOIN_AS_READ_REPLICA, Operation.TAKE_OVER);

    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final Async async;
    private final HostCalls calls;
    private final LocalFleet local;
    private final HostDescriber describer;
    private final Enrolment enrolment;
    private final HostFencing fencing;
    private final HostAlarm hostAlarm;
    private final CopyDetector copies;
    private final StandaloneRecoveries standaloneRecoveries;
    private final StandaloneScreening standaloneScreening;
    private final Activations activations;
    private final GroupChanges groupChanges;
    private final Jobs jobs;

    private final List<LongPoll> polls = new ArrayList<>();

    /** A request that waits until an operation differs from the one that it has seen. */
    private record LongPoll(OperationRecord seen, CompletableFuture<Void> changed) {}

    /** The host's recurring work, which a request may start early or wait for. */
    interface Jobs {
        /** Schedules a reaction to a change of the host's fleet or fence. */
        void wake();

        /** Takes the next step of the {@link Enrolment}. */
        void enrol();

        /** Schedules an immediate comparison of a group's replica with the metadata. */
        void check(String group);

        /** Like {@link LocalFleet#metadata}, but waits some time for a replica that is about to start. */
        CompletableFuture<MetadataGroup> awaitMetadata();
    }

    FleetServer(
            HostCalls calls,
            LocalFleet local,
            HostDescriber describer,
            Enrolment enrolment,
            HostFencing fencing,
            HostAlarm hostAlarm,
            CopyDetector copies,
            StandaloneRecoveries standaloneRecoveries,
            StandaloneScreening standaloneScreening,
            Activations activations,
            GroupChanges groupChanges,
            Jobs jobs) {
        this.host = calls.host();
        this.resources = calls.resources();
        this.async = calls.async();
        this.calls = calls;
        this.local = local;
        this.describer = describer;
        this.enrolment = enrolment;
        this.fencing = fencing;
        this.hostAlarm = hostAlarm;
        this.copies = copies;
        this.standaloneRecoveries = standaloneRecoveries;
        this.standaloneScreening = standaloneScreening;
        this.activations = activations;
        this.groupChanges = groupChanges;
        this.jobs = jobs;
    }

    CompletableFuture<?> serve(Request<?> request, HostCaller caller) {
        CallerView view = new CallerView(caller);
        return switch (request) {
            case Request.Describe _ -> completedFuture(describer.describe(view.scope()));
            case Request.Find find -> find(find.group());
            case Request.Read read -> read(read, view);
            case Request.Wake wake -> {
                wakeGroup(wake.group());
                yield completedFuture(true);
            }
            case Request.Follow follow -> follow(follow, view);
            case Request.Step step -> step(step);
            case Request.Bootstrap bootstrap -> bootstrap(bootstrap).whenComplete((done, failure) -> jobs.wake());
            case Request.Enrol enrol -> enrol(enrol.with()).whenComplete((done, failure) -> jobs.wake());
            case Request.Export export -> completedFuture(export(export));
            case Request.Supersede announcement -> standaloneRecoveries.onAnnounced(announcement);
            case Request.Introduce introduction -> onIntroduced(introduction.host());
            case Request.GiveUpOld declaration ->
                giveUpOld(declaration.host()).whenComplete((done, failure) -> jobs.wake());
            case Request.DismissAlarm _ -> completedFuture(hostAlarm.end());
            case Request.Screen _ -> completedFuture(standaloneScreening.evidence());
            case Request.ListTrash _ -> completedFuture(view.trash(host.trashEntries()));
            case Request.Untrash untrash -> untrash(untrash.group(), untrash.cluster());
            case Request.Unfence unfence -> unfence(unfence.host()).whenComplete((done, failure) -> jobs.wake());
            case Request.Merge merge -> merge(merge);
            case Request.Cede cede -> cede(cede);
            case Request.Commit commit -> commit(commit.command(), view);
            case Request.Inspect _, Request.Keep _ ->
                throw new IllegalArgumentException("The admin server serves " + request + " itself.");
        };
    }

    private CompletableFuture<Boolean> onIntroduced(HostInfo other) {
        if (enrolment.hasFleet()) {
            return other.hasFleet() ? copies.onIntroduced(other).thenApply(done -> true) : completedFuture(false);
        }
        return completedFuture(standaloneRecoveries.onIntroduced(other));
    }

    private CompletableFuture<Boolean> giveUpOld(MemberId expected) {
        if (!expected.equals(resources.directory().id())) {
            throw new NotDoneException("Another host now runs at " + resources.address() + ". Retry.");
        }
        if (enrolment.hasFleet()) {
            return copies.giveUpOld().thenApply(done -> standaloneRecoveries.giveUpOld());
        }
        return completedFuture(standaloneRecoveries.giveUpOld());
    }

    /** Wakes a quiescent group with a read barrier, whose result does not matter. */
    private void wakeGroup(String name) {
        Optional.ofNullable(host.view(name))
                .map(ReplicaView::member)
                .filter(LocalMember::isQuiescent)
                .ifPresent(member -> member.sync().barrierAsync());
    }

    private Metadata export(Request.Export request) {
        Metadata state = local.state();
        return state.excerpt(request.hasAllNames() ? state.groups().keySet() : state.contestedNames());
    }

    /** Dissolves this fleet into another, if the rules allow that, and returns its final metadata. */
    private CompletableFuture<Metadata> merge(Request.Merge merge) {
        MetadataGroup group = local.metadata();
        requireFleet(merge.fleet());
        return group.read()
                .thenAccept(state -> {
                    state.checkMayDissolveInto(merge.command().into());
                    state.lineage().checkIsNotRebuilt(merge.command().into());
                })
                .thenCompose(checked -> group.submit(merge.command()))
                .thenCompose(done -> group.read());
    }

    /** Like {@link #merge}, for a merge that an operator has ordered. */
    private CompletableFuture<Metadata> cede(Request.Cede cede) {
        MetadataGroup group = local.metadata();
        requireFleet(cede.fleet());
        return group.submit(new Command.Cede(cede.into())).thenCompose(done -> group.read());
    }

    private CompletableFuture<Boolean> commit(Command command, CallerView view) {
        if (command instanceof Command.MarkCopy mark && mark.isCopy()) {
            return completedFuture(false); // from a host of version 0.4, on a suspicion that now raises the alarm
        }
        MetadataGroup group = local.metadata();
        // Without a quorum, the read fails first, and the caller knows that nothing has changed.
        return group.read().thenCompose(state -> {
            if (command instanceof Command.Cancel cancel) {
                return group.submit(view.cancellation(state, cancel.operation()));
            }
            if (command instanceof Command.Submit submit) {
                state.requireCapacity(submit.token()); // keeps the retries of many callers out of the log
            }
            if (command instanceof Command.OfLedger && state.ledger().isEmpty()) {
                throw new NotDoneException(Ledger.REQUIRED);
            }
            if (command instanceof Command.Assign decision) {
                return group.decide(decision);
            }
            return group.submit(command);
        });
    }

    /** Enters the inviter's fleet. If that does not list this host's address, a fleet that does may claim it first. */
    private CompletableFuture<Boolean> enrol(HostInfo inviter) {
        ClusterId before = enrolment.fleet();
        boolean isListed = inviter.neighbours().contains(resources.address());
        CompletableFuture<Void> mayEnter = completedFuture(null);
        if (!isListed) {
            mayEnter = awaitClaims();
        }
        return mayEnter.thenCompose(done -> enrolment.meet(inviter)).whenComplete((isShared, failure) -> {
            if (!before.equals(ClusterId.UNKNOWN) && !before.equals(enrolment.fleet())) {
                jobs.enrol(); // replaces the former fleet's replica without waiting for a tick
            }
        });
    }

    /** Lets a host that may have lost its disk return to the fleet that had its address. */
    private CompletableFuture<Void> awaitClaims() {
        if (!enrolment.isStandalone() || !host.views().isEmpty()) {
            return completedFuture(null);
        }
        return groupChanges.followClaimants();
    }

    /** Takes the replica of a name's owner out of the trash. */
    private CompletableFuture<Boolean> untrash(String name, ClusterId cluster) {
        return local.metadata().read().thenCompose(state -> {
            if (!state.owners(name).equals(List.of(cluster))) {
                throw new NotDoneException(
                        "Cluster " + cluster + " does not own the name '" + name + "', so it stays in the trash.");
            }
            return async.onLoop(host.untrash(name, cluster)).handle((done, failure) -> {
                // A replica that was fenced comes back fenced, and so fails to resume. The Reconciler resumes it later.
                ReplicaView replica = host.view(name);
                boolean isBack = replica != null && replica.cluster().equals(cluster);
                if (failure != null && !isBack) {
                    throw Failures.unchecked(failure);
                }
                return true;
            });
        });
    }

    /** Lifts the host's fence for an operator. Returns false if it has none, or is not the expected host. */
    private CompletableFuture<Boolean> unfence(MemberId expected) {
        HostFence fence = fencing.fence().orElse(null);
        if (fence == null || !expected.equals(resources.directory().id())) {
            return completedFuture(false);
        }
        ClusterId fleet = enrolment.fleet();
        if (fence.kind() == HostFence.Kind.REBUILT_COPY) {
            // This fence covers the whole fleet. Each host lifts its own when it sees the mark cleared.
            return local.metadata().submit(new Command.MarkCopy(fleet, /* isCopy= */ false));
        }
        enrolment.save(fleet, enrolment.contacts()); // the operator has confirmed the present address
        return fencing.lift().thenApply(done -> true);
    }

    /** Tells a client whether a group runs here, and which clusters own its name. Works without a quorum too. */
    private CompletableFuture<Request.Location> find(String name) {
        HostPacket.Located local = host.locate(name);
        ReplicaView replica = host.view(name);
        return confirm().thenApply(isCurrent -> {
            HostPacket.Located visible = local;
            if (replica != null && isAboutToStop(replica, isCurrent)) {
                visible = new HostPacket.Located(ClusterId.UNKNOWN, false, local.otherHosts());
            }
            return new Request.Location(
                    visible,
                    enrolment.hasFleet(),
                    confirmedOwners(name, replica, isCurrent),
                    Optional.of(ownershipOf(name, replica)),
                    hostAlarm.current());
        });
    }

    private boolean isAboutToStop(ReplicaView replica, boolean isCurrent) {
        Metadata state = local.state();
        // Outdated metadata may be older than the cluster, and so mistake it for a deleted one.
        boolean isDeleted = isCurrent && state.isDeleted(replica.group(), replica.cluster());
        return isDeleted || state.superseded(replica.group()).contains(replica.cluster());
    }

    /** Returns a name's owners only if they are certain, because an empty list means that the group does not exist. */
    private Optional<List<ClusterId>> confirmedOwners(String name, @Nullable ReplicaView replica, boolean isCurrent) {
        Metadata state = local.state();
        boolean isReliable =
                isCurrent && state.whyIncomplete().isEmpty() && fencing.fence().isEmpty();
        if (!isReliable || isAwaitingDecision(replica)) {
            return Optional.empty();
        }
        return Optional.of(state.owners(name));
    }

    private boolean isAwaitingDecision(@Nullable ReplicaView replica) {
        return replica != null && local.state().isUnknown(replica.group(), replica.cluster());
    }

    /** Returns which clusters have lost a name, and why the group is down. A fenced host reports only its fence. */
    private Ownership ownershipOf(String name, @Nullable ReplicaView replica) {
        if (fencing.fence().isPresent()) {
            return new Ownership(Metadata.EMPTY.lineage(), 0, List.of(), local.whyNotEnrolled());
        }
        Metadata state = local.state();
        Set<ClusterId> superseded = new LinkedHashSet<>(state.superseded(name));
        if (replica != null && replica.member() != null) {
            superseded.addAll(host.ancestryOf(name).predecessors());
        }
        String problem = replica == null ? "" : replica.problem();
        if (problem.isEmpty() && state.active(name).stream().anyMatch(state::isLost)) {
            problem = "Group '" + name
                    + "' is lost: all its replicas were on hosts that were given up. Restore it from a backup, or delete it.";
        }
        return new Ownership(local.lineage(), state.index(), List.copyOf(superseded), problem);
    }

    private CompletableFuture<Request.Directory> read(Request.Read request, CallerView view) {
        return confirm().thenApply(isCurrent -> {
            Fleet fleet = local.describe().orElseGet(() -> local.metadata().describe());
            return view.directory(request, fleet, local.state(), isCurrent);
        });
    }

    /** Returns whether a quorum confirms that this host's metadata is current. */
    private CompletableFuture<Boolean> confirm() {
        return local.group().map(MetadataGroup::confirm).orElseGet(() -> completedFuture(false));
    }

    /** Responds with an operation's state once it differs from what the caller has seen, or after a short wait. */
    private CompletableFuture<Request.Update> follow(Request.Follow request, CallerView view) {
        MetadataGroup group = local.metadata();
        return group.read()
                .thenCompose(state -> awaitChange(request, view.followed(state, request.operation())))
                .thenCompose(done -> releaseUploads(group.state()))
                .thenApply(state -> {
                    OperationRecord operation = view.followed(state, request.operation());
                    return new Request.Update(
                            operation.summary(), operation.progress().after(request.knownSteps()));
                });
    }

    private CompletableFuture<Void> awaitChange(Request.Follow request, OperationRecord operation) {
        if (!request.seen().equals(Optional.of(operation.summary()))) {
            return completedFuture(null);
        }
        CompletableFuture<Void> changed = async.after(FOLLOW_NANOS);
        polls.add(new LongPoll(operation, changed));
        return changed;
    }

    /** Deletes the backups of finished restores before the caller learns of their end. Returns the given state. */
    private CompletableFuture<Metadata> releaseUploads(Metadata state) {
        return async.onLoop(host.releaseUploads(state)).thenApply(released -> state);
    }

    /** Ends the waits for the operations that have changed. Called after the metadata may have changed. */
    void onChange() {
        Map<Long, OperationRecord> operations = local.state().operations();
        for (LongPoll poll : polls) {
            if (!poll.seen.equals(operations.get(poll.seen.token()))) {
                poll.changed.complete(null);
            }
        }
        polls.removeIf(poll -> poll.changed.isDone());
    }

    /** Runs one step of the controller's plan on this host, unless the step is outdated. */
    private CompletableFuture<GroupRecord> step(Request.Step step) {
        requireFleet(step.fleet());
        Operate operation = step.operation();
        String name = GroupNames.check(operation.group());
        return metadataToCheck(operation).thenCompose(state -> {
            requireCurrent(step, state);
            return runStep(name, operation, state);
        });
    }

    /** Returns the metadata against which to check a step. That takes a linearizable read, with two exceptions. */
    private CompletableFuture<Metadata> metadataToCheck(Operate operation) {
        // A discard rests on evidence that cannot expire, and must work on a full disk.
        boolean isDiscard = operation.operation() == Operation.DISCARD;
        // If a creation has been abandoned meanwhile, its replica stays hidden from callers and is deleted.
        boolean isCreation = local.state().bindings().containsKey(operation.cluster());
        if (isDiscard || isCreation) {
            return completedFuture(local.state());
        }
        return local.metadata().read();
    }

    private void requireCurrent(Request.Step step, Metadata state) {
        long raftTerm =
                local.group().map(group -> group.member().term().number()).orElse(0L);
        if (step.term() < Math.max(state.term(), raftTerm)) {
            throw new NoLeaderException("The controller of term " + step.term() + " was deposed.");
        }
        Operate operation = step.operation();
        if (!PLACING.contains(operation.operation())) {
            return;
        }
        if (state.isDrained(resources.address()) || state.isDeleted(operation.group(), operation.cluster())) {
            throw new StaleRosterException(
                    "The host was drained, or the group was deleted, after the step was planned.");
        }
    }

    private CompletableFuture<GroupRecord> runStep(String name, Operate operation, Metadata state) {
        CompletableFuture<?> done = async.onLoop(host.run(operation));
        boolean isCreation = state.bindings().containsKey(operation.cluster());
        if (isCreation) {
            // The launch completes only after the activation, for which the controller needs this response.
            return activations
                    .whenReady(operation.cluster(), done)
                    .thenApply(member -> Reconciler.describe(name, member));
        }
        return done.thenApply(result -> {
            jobs.check(name);
            return GroupRecord.withoutMembers(name, operation.cluster());
        });
    }

    private void requireFleet(ClusterId fleet) {
        if (!fleet.equals(enrolment.fleet())) {
            throw new NoLeaderException("Host " + resources.address() + " does not belong to fleet " + fleet + ".");
        }
    }

    /** Forms a new fleet, or rebuilds the one that the request names. Returns false if another caller was first. */
    private CompletableFuture<Boolean> bootstrap(Request.Bootstrap request) {
        if (request.replaced().equals(ClusterId.UNKNOWN)) {
            return awaitClaims().thenCompose(done -> formFleet(request));
        }
        return Async.succeeds(jobs.awaitMetadata().thenCompose(MetadataGroup::read))
                .thenCompose(hasQuorum -> rebuildFleet(request, hasQuorum));
    }

    private CompletableFuture<Boolean> formFleet(Request.Bootstrap request) {
        if (!enrolment.isStandalone()) {
            return completedFuture(false);
        }
        List<HostRecord> expected =
                request.expected().stream().map(HostRecord::expected).toList();
        return enrolment.bootstrap(/* isDeclared= */ false, expected, List.of(), List.of());
    }

    private CompletableFuture<Boolean> rebuildFleet(Request.Bootstrap request, boolean hasQuorum) {
        if (!request.replaced().equals(enrolment.fleet())) {
            return completedFuture(false);
        }
        if (fencing.stopsMetadata()) {
            throw new NotDoneException(local.whyNotEnrolled());
        }
        return new Rebuilder(enrolment, calls, hasQuorum)
                .rebuild(request.replaced(), local.state(), request.expected());
    }
}
