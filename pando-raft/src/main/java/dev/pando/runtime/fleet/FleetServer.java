package dev.pando.runtime.fleet;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.StaleRosterException;
import dev.pando.core.membership.ClusterId;
import dev.pando.fleet.metadata.Command;
import dev.pando.fleet.metadata.GroupRecord;
import dev.pando.fleet.metadata.HostRecord;
import dev.pando.fleet.metadata.Lineage;
import dev.pando.fleet.metadata.Metadata;
import dev.pando.fleet.metadata.MetadataGroup;
import dev.pando.fleet.metadata.OperationRecord;
import dev.pando.fleet.protocol.HostInfo;
import dev.pando.fleet.protocol.Request;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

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

    CompletableFuture<?> serve(Request<?> request) {
        if (request instanceof Request.Describe) {
            return completedFuture(describe());
        } else if (request instanceof Request.Find find) {
            return find(find.group());
        } else if (request instanceof Request.Read read) {
            return read(read);
        } else if (request instanceof Request.Wake wake) {
            Optional.ofNullable(host.view(wake.group()))
                    .map(ReplicaView::member)
                    .filter(LocalMember::isQuiescent)
                    .ifPresent(member -> member.sync().barrierAsync());
            return completedFuture(true);
        } else if (request instanceof Request.Follow follow) {
            return follow(follow);
        } else if (request instanceof Request.Step step) {
            return step(step);
        } else if (request instanceof Request.Bootstrap bootstrap) {
            return bootstrap(bootstrap).whenComplete((done, failure) -> agent.wake());
        } else if (request instanceof Request.Enrol enrol) {
            return completedFuture(agent.enrolment.follow(enrol.with())).whenComplete((done, failure) -> agent.wake());
        }
        MetadataGroup group = agent.metadata();
        if (request instanceof Request.Merge merge) {
            requireFleet(merge.fleet());
            return group.submit(merge.command()).thenCompose(done -> group.read());
        }
        // Without a quorum, the read fails first, and the caller knows that nothing has changed.
        return group.read().thenCompose(state -> {
            Command command = ((Request.Commit) request).command();
            if (command instanceof Command.Submit submit) {
                state.requireCapacity(submit.token()); // keeps the retries of many callers out of the log
            }
            return group.submit(command);
        });
    }

    HostInfo describe() {
        List<ReplicaView> replicas = host.views();
        String problem = agent.whyNotEnrolled();
        boolean isEnrolled = problem.isEmpty() && !agent.isStandalone();
        Set<String> neighbours = new TreeSet<>(agent.hosts());
        if (!agent.enrolment.hasFleet()) {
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
                Optional.empty());
    }

    private String condition(int freeSlots) {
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

    /** Hides an orphan, and a replica that has missed its group's deletion. Without a quorum, responds with what it has. */
    private CompletableFuture<Request.Location> find(String name) {
        HostPacket.Located local = host.locate(name);
        ReplicaView replica = host.view(name);
        return confirm().thenApply(isCurrent -> {
            Metadata state = agent.state();
            boolean isHidden = replica != null
                    && ((isCurrent && state.isDeleted(name, replica.cluster()))
                            || state.find(name, replica.cluster())
                                    .filter(GroupRecord::isOrphan)
                                    .isPresent());
            List<GroupRecord> active = state.active(name);
            return new Request.Location(
                    isHidden ? new HostPacket.Located(ClusterId.UNKNOWN, false, local.otherHosts()) : local,
                    agent.enrolment.hasFleet(),
                    Optional.of(active.stream().map(GroupRecord::cluster).toList())
                            .filter(clusters ->
                                    isCurrent && state.whyIncomplete().isEmpty()));
        });
    }

    private CompletableFuture<Request.Directory> read(Request.Read request) {
        return confirm()
                .thenApply(isCurrent -> new Request.Directory(
                        agent.describe().orElseGet(() -> agent.metadata().describe()),
                        isCurrent,
                        agent.state().groups().entrySet().stream()
                                .dropWhile(name -> name.getKey().compareTo(request.after()) <= 0)
                                .limit(request.limit())
                                .flatMap(name -> name.getValue().stream())
                                .toList()));
    }

    private CompletableFuture<Boolean> confirm() {
        return agent.group().map(MetadataGroup::confirm).orElseGet(() -> completedFuture(false));
    }

    private CompletableFuture<Request.Update> follow(Request.Follow request) {
        MetadataGroup group = agent.metadata();
        return group.read()
                .thenCompose(state -> {
                    OperationRecord operation = state.operation(request.operation());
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
                    OperationRecord operation = state.operation(request.operation());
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
            return agent.isStandalone()
                    ? enrolment.bootstrap(
                            false,
                            request.expected().stream()
                                    .map(HostRecord::expected)
                                    .toList(),
                            List.of())
                    : completedFuture(false);
        }
        return Async.succeeds(Async.start(() -> agent.metadata().read())).thenCompose(hasQuorum -> {
            if (!request.replaced().equals(enrolment.fleet())) {
                return completedFuture(false);
            }
            if (hasQuorum) {
                throw new NotDoneException(MetadataGroup.HAS_QUORUM);
            }
            Lineage lost = agent.lineage();
            return enrolment.bootstrap(
                    lost.isDeclared(),
                    Stream.concat(
                                    agent.state().hosts().values().stream().map(HostRecord::unenrolled),
                                    request.expected().stream().map(HostRecord::expected))
                            .toList(),
                    Stream.concat(lost.predecessors().stream(), Stream.of(lost.id()))
                            .toList());
        });
    }
}
