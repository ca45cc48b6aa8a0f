package dev.pando.host.runtime;

import dev.pando.NotDoneException;
import dev.pando.Peer;
import dev.pando.RaftOptions;
import dev.pando.Readiness;
import dev.pando.Roster;
import dev.pando.StaleRosterException;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.runtime.bootstrap.MemberLauncher;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.runtime.statemachine.offline.Advance;
import dev.pando.transport.Address;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Checks and starts the {@link Operate} requests with which clients and the fleet's controller change one replica.
 * Stateless, and never blocks.
 *
 * <p>A caller may act on an outdated listing. A request for an existing group therefore names the cluster or member
 * that it means, and is rejected if the replica has another.
 *
 * <p>The controller <em>moves</em> a voter in two requests: a new replica joins without a vote, and then <em>takes
 * over</em> the vote of the old one.
 */
record ReplicaOperations(HostRuntime host, Uploads uploads) {
    /** The argument of a {@code TAKE_OVER} that does not state how many voters the group should have. */
    private static final long ANY_VOTER_COUNT = 0;

    /** Throws, or returns a failed future, if the request is rejected. */
    CompletableFuture<?> run(Operate request) {
        String group = GroupNames.check(request.group());
        return switch (request.operation()) {
            case START -> host.start(group, /* evenIfLeft= */ true); // the client has asked all hosts
            case JOIN, JOIN_AS_READ_REPLICA -> join(request);
            case RESTORE -> host.resources.fleet.start(group, cluster -> restore(request, cluster));
            case RESUME -> resume(request);
            case REPLACE -> replace(request);
            case DELETE -> {
                LocalMember unused = running(request); // checks the cluster
                yield host.delete(group);
            }
            case DISCARD -> host.resources.fleet.discard(group, () -> discard(request));
            case LEAVE -> running(request).leaveAsync();
            case LEAD -> {
                LocalMember local = running(request);
                yield local.transferLeadershipAsync(local.self().id());
            }
            case TAKE_OVER -> {
                LocalMember local = running(request);
                long expectedVoters = request.argument();
                MemberId predecessor = expectedVoters == ANY_VOTER_COUNT ? subject(request) : request.member();
                yield takeOver(local, predecessor, expectedVoters);
            }
            case REMOVE -> running(request).removeAsync(subject(request));
            case REMOVE_NON_VOTER -> removeNonVoter(running(request), subject(request));
        };
    }

    /** Like {@link #run}, for a request that the fleet has decided, which may concern its metadata group. */
    CompletableFuture<?> runForFleet(Operate request) {
        ClusterId cluster = request.cluster();
        return switch (request.operation()) {
            case START -> launch(request, (replica, result) -> replica.startWith(request.via(), cluster, result));
            case JOIN, JOIN_AS_READ_REPLICA -> join(request);
            case RESUME -> resume(request);
            case REPLACE -> replace(request);
            case RESTORE -> restore(request, cluster);
            case DISCARD -> discard(request);
            default -> run(request);
        };
    }

    private CompletableFuture<LocalMember> join(Operate request) {
        return launch(
                request, (replica, result) -> replica.join(request.cluster(), via(request), role(request), result));
    }

    private CompletableFuture<LocalMember> resume(Operate request) {
        return launch(request, (replica, result) -> {
            replica.expect(request.cluster());
            replica.resume(result);
        });
    }

    private CompletableFuture<LocalMember> replace(Operate request) {
        return launch(request, (replica, result) -> replica.replace(request.cluster(), via(request), result));
    }

    private CompletableFuture<LocalMember> launch(Operate request, ReplicaTable.Operation<LocalMember> operation) {
        return host.replicas.submit(request.group(), operation);
    }

    private static UnaryOperator<RaftOptions> role(Operate join) {
        MemberId replaced = join.member();
        if (join.operation() == Operation.JOIN_AS_READ_REPLICA) {
            return RaftOptions::readReplica;
        }
        return options -> replaced == null ? options : options.replaces(replaced);
    }

    /** Each entry must be a single address, so that the packet's limit on their number holds. */
    private static List<String> via(Operate request) {
        List<String> via = request.via().stream()
                .map(address -> Address.parsePeer(address).toString())
                .toList();
        MemberLauncher.requireValidAddress(via);
        return via;
    }

    /** Returns the member that the request must name. */
    private static MemberId subject(Operate request) {
        MemberId member = request.member();
        if (member == null) {
            throw new IllegalArgumentException("The operation " + request.operation() + " needs a member id.");
        }
        return member;
    }

    /** Returns the local member of the request's group. Throws unless it runs in the request's cluster. */
    private LocalMember running(Operate request) {
        ReplicaView view = host.replicas.view(request.group());
        if (view == null) {
            throw host.replicas.unknown(request.group());
        }
        LocalMember member = view.member();
        if (member == null) {
            throw new NotDoneException(describe(view) + " is not running.");
        }
        if (!view.cluster().equals(request.cluster())) {
            throw new NotDoneException(describe(view) + " belongs to cluster " + view.cluster() + ", not to cluster "
                    + request.cluster() + ".");
        }
        return member;
    }

    private CompletableFuture<LocalMember> restore(Operate request, ClusterId cluster) {
        String group = request.group();
        return uploads.use(request.id(), "The backup of group '" + group + "'", source -> {
            long advanceIndexBy = request.argument();
            Advance.check(advanceIndexBy);
            Restoration backup = new Restoration(source, advanceIndexBy);
            return launch(request, (replica, result) -> replica.restore(cluster, backup, result));
        });
    }

    /** Deletes a replica, unless it was started again after the listing: it may now be a voter, or another member. */
    private CompletableFuture<Void> discard(Operate request) {
        return host.replicas.submit(request.group(), (replica, result) -> {
            ReplicaView view = replica.view();
            if (view != null && !isSame(view.id(), request.member())) {
                throw new NotDoneException(
                        describe(view) + " was restarted or replaced after it was listed, so it was not deleted.");
            }
            replica.expect(request.cluster());
            long listedLaunch = request.argument();
            replica.purge(listedLaunch, result);
        });
    }

    /** A replica that was listed while it was starting had no id yet. */
    private static boolean isSame(@Nullable MemberId actual, @Nullable MemberId listed) {
        return listed == null || listed.equals(actual);
    }

    /**
     * Promotes the local member and removes its predecessor, in one change.
     *
     * <p>The change is conditional on the roster that was checked here, so a concurrent change cannot lead to an
     * unplanned number of voters. If the roster already shows the change, the leader still confirms that it is
     * committed, because the predecessor's files may be deleted next.
     *
     * @param predecessor null to add a voter without removing one
     * @param expectedVoters the number of voters before the change, or {@link #ANY_VOTER_COUNT}
     */
    private static CompletableFuture<?> takeOver(
            LocalMember local, @Nullable MemberId predecessor, long expectedVoters) {
        Roster roster = local.roster();
        MemberId self = local.self().id();
        boolean isAppended = has(roster.voters(), self) && !has(roster.voters(), predecessor);
        boolean isPredecessorAsPlanned = predecessor == null || has(roster.voters(), predecessor);
        boolean isCountAsPlanned = expectedVoters == ANY_VOTER_COUNT
                || expectedVoters == roster.voters().size();
        boolean isAsPlanned = has(roster.replicas(), self) && isPredecessorAsPlanned && isCountAsPlanned;
        if (!isAppended && !isAsPlanned) {
            throw new StaleRosterException("Member " + local.self()
                    + " cannot take the vote that was planned for it, because the voters are now " + roster.voters()
                    + ". Another caller may be changing the group.");
        }
        Reconfiguration wanted = predecessor == null
                ? Reconfiguration.of(new Change.Promote(self))
                : Reconfiguration.of(new Change.Promote(self), new Change.Remove(predecessor));
        // An older leader promotes an unhealthy member, so the health is checked here too.
        // A stuck member passes, because the leader waits for it to continue.
        boolean isStuck = local.readiness().state() == Readiness.State.STUCK;
        String problem = isStuck ? "" : ReplicaReports.problemOf(local);
        CompletableFuture<Void> change;
        if (isAppended || problem.isEmpty()) {
            change = local.reconfigureAsync(wanted.ifCurrentIs(roster.index()));
        } else {
            change = CompletableFuture.failedFuture(new NotDoneException(
                    "Only a healthy member can become a voter. " + Failures.sentence(problem) + " Fix that first."));
        }
        // After the clean-up, the caller gets the original failure.
        return change.exceptionallyCompose(failure -> abandonIfUnhealthy(local).thenCompose(removed -> change));
    }

    /** Removes the new replica of a failed move, so that the group is as it was. */
    private static CompletableFuture<?> abandonIfUnhealthy(LocalMember local) {
        MemberId self = local.self().id();
        boolean isNonVoter = has(local.roster().replicas(), self);
        if (isNonVoter && !ReplicaReports.problemOf(local).isEmpty()) {
            return removeNonVoter(local, self).handle((done, failure) -> true);
        }
        return CompletableFuture.completedFuture(false);
    }

    private static CompletableFuture<?> removeNonVoter(LocalMember local, MemberId member) {
        Roster roster = local.roster();
        if (has(roster.voters(), member)) {
            throw new NotDoneException("Member " + member.brief() + " has become a voter, so it was not removed.");
        }
        return local.reconfigureAsync(
                Reconfiguration.of(new Change.Remove(member)).ifCurrentIs(roster.index()));
    }

    private static boolean has(List<Peer> peers, @Nullable MemberId id) {
        return peers.stream().anyMatch(peer -> peer.id().equals(id));
    }

    private String describe(ReplicaView view) {
        return "The replica of group '" + view.group() + "' at " + host.address();
    }
}
