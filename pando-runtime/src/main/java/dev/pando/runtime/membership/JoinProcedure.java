package dev.pando.runtime.membership;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.internal.descent.ClusterChoice;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.PolicyRequirement;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.runtime.peer.StatusProbe;
import dev.pando.storage.directory.Admission;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.retry.Backoff;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends join requests until this member belongs to the cluster or is closed. Tries each known address in turn, and the
 * leader's address first when a response names it. Duplicate requests are harmless. Runs on the node's event loop.
 *
 * <p>A member that has a list of peers first looks up who held its address, and asks to replace that predecessor.
 */
final class JoinProcedure {
    private static final Set<Verdict.Code> WITHOUT_GROUP =
            Set.of(Verdict.Code.UNKNOWN_GROUP, Verdict.Code.OTHER_CLUSTER, Verdict.Code.HOST, Verdict.Code.ITSELF);

    private final NodeContext node;
    private final NodeResources resources;
    private final MembershipLifecycle lifecycle;
    private final ProtocolLevelManager levels;
    private final PeerDialer dialer;
    private final Admission admission;

    /** The addresses left to try in this round. Refilled when empty. */
    private final ArrayDeque<String> remaining = new ArrayDeque<>();

    /** The latest status or error from each address. Read by any thread. */
    private final Map<String, String> lastErrors = Collections.synchronizedMap(new LinkedHashMap<>());

    /** The addresses whose latest response showed that the group is not there, with the rejection code. */
    private final Map<String, Verdict.Code> withoutGroup = new LinkedHashMap<>();

    /** The successor of each cluster that this member has seen to be replaced. */
    private final Map<ClusterId, Verdict.Welcome> successors = new HashMap<>();

    private @Nullable StatusProbe lookup;
    private @Nullable MemberId predecessor;
    private @Nullable MemberId rejectedPredecessor;
    private @Nullable Attempt attempt;
    private final Backoff backoff;
    private boolean isStopped;
    private boolean wasAccepted;
    private boolean hasSentRequest;

    JoinProcedure(
            NodeContext node,
            NodeResources resources,
            MembershipLifecycle lifecycle,
            ProtocolLevelManager levels,
            PeerDialer dialer,
            Admission admission) {
        this.node = node;
        this.resources = resources;
        this.lifecycle = lifecycle;
        this.levels = levels;
        this.dialer = dialer;
        this.admission = admission;
        this.backoff = resources.backoff();
    }

    void start() {
        remaining.addAll(admission.via());
        tryFirst();
    }

    void stop() {
        isStopped = true;
        if (lookup != null) {
            lookup.cancel();
        }
        if (attempt != null) {
            attempt.stop();
        }
    }

    /** Describes the latest status or error from each address. Called by any thread. */
    String lastErrors() {
        synchronized (lastErrors) {
            return lastErrors.isEmpty()
                    ? "No member responded."
                    : lastErrors.entrySet().stream()
                            .map(e -> e.getKey() + ": " + e.getValue())
                            .collect(Collectors.joining(" "));
        }
    }

    private void tryNext() {
        if (isStopped || lifecycle.hasJoined()) {
            return;
        }
        if (remaining.isEmpty()) {
            remaining.addAll(admission.via());
            node.loop().schedule(backoff.nextDelayNanos(), this::tryFirst);
        } else {
            tryFirst();
        }
    }

    private void tryFirst() {
        String address = remaining.poll();
        if (isStopped || address == null) {
            return;
        }
        if (admission.replaced() == null && !node.config().options().peers().isEmpty()) {
            lookup = new StatusProbe(
                    node.loop(),
                    resources.environment().transport(),
                    address,
                    resources.incarnation(),
                    node.config().electionTimeoutNanos() * 10,
                    result -> replacePredecessor(address, result));
        } else {
            attempt(address, admission.replaced());
        }
    }

    private void replacePredecessor(String address, StatusProbe.Result result) {
        Packet.StatusReply status = result.status();
        if (status == null || status.leader() == null) {
            failed(address, status == null ? result.detail() : status.obstacle(), null);
            return;
        }
        ClusterId own = node.cluster();
        if (!own.equals(ClusterId.UNKNOWN) && !own.equals(status.cluster())) {
            lifecycle.rejectedAt(address, Verdict.Code.OTHER_CLUSTER);
            failed(
                    address,
                    "It belongs to cluster " + status.cluster() + ", but this member began to join cluster " + own
                            + ". If that cluster is lost, move this member's data directory away.",
                    null);
            return;
        }
        MemberId found = status.members().stream()
                .filter(member -> member.address().equalsIgnoreCase(node.advertised())
                        && !member.id().equals(node.self()))
                .map(Packet.MemberStatus::id)
                .findFirst()
                .orElse(null);
        MemberId before = predecessor;
        predecessor = found;
        if (found != null && !found.equals(before)) {
            node.log()
                    .warn("Member {} was at this address and has lost its data. Asking to replace it.", found.brief());
            remaining.addFirst(address); // the leader first needs an election timeout without a response from it
            node.loop().schedule(node.config().electionTimeoutNanos(), this::tryFirst);
        } else {
            attempt(address, found);
        }
    }

    private void attempt(String address, @Nullable MemberId replaced) {
        attempt = new Attempt(address, replaced);
        attempt.start();
    }

    private void failed(String address, String detail, @Nullable String leader) {
        if (!detail.equals(lastErrors.put(address, detail))) {
            node.log().warn("Could not join through {}: {}", address, detail);
        }
        if (leader != null && !leader.equals(address) && !remaining.contains(leader)) {
            remaining.addFirst(leader);
        }
        tryNext();
    }

    /** Records why a connection ended. Returns whether every given address has now reported that it lacks the group. */
    private boolean isGroupNowhere(String address, Verdict.@Nullable Code code) {
        if (code == null || !WITHOUT_GROUP.contains(code)) {
            withoutGroup.remove(address);
            return false;
        }
        withoutGroup.put(address, code);
        // A host's replacement knows its cluster from the start. Any other member that knows it may still be added.
        boolean isNewReplacement =
                resources.environment().groupName() != null && admission.replaced() != null && !hasSentRequest;
        return (node.cluster().equals(ClusterId.UNKNOWN) || isNewReplacement)
                && withoutGroup.keySet().containsAll(admission.via())
                && withoutGroup.values().stream().anyMatch(other -> other != Verdict.Code.ITSELF);
    }

    /** Reports the progress from the second acceptance on, because a peer waits for its promotion without a timeout. */
    private void accepted(String address) {
        lastErrors.put(address, "The cluster accepted this member, but it has not caught up yet.");
        if (wasAccepted && node.core().leader() == null) {
            node.log()
                    .warn(
                            "The cluster accepted this member, but its leader has not reached it at {}. Check that"
                                    + " the other members can connect to that address.",
                            node.advertised());
        } else if (wasAccepted) {
            node.log()
                    .info(
                            "This member is still catching up. Its log ends at index {}.",
                            node.core().lastIndex());
        }
        wasAccepted = true;
    }

    private final class Attempt implements ConnectionHandler {
        private final String address;
        private final @Nullable MemberId replaced;
        private @Nullable Connection connection;
        private EventLoop.@Nullable Timer timeout;
        private @Nullable ClusterChoice choice;
        private @Nullable PolicySurvey survey;
        private final long startNanos = node.loop().nanoTime();
        private boolean isFinished;

        Attempt(String address, @Nullable MemberId replaced) {
            this.address = address;
            this.replaced = replaced;
        }

        void start() {
            connection = dialer.connect(address, dialer.hello(null, null), this);
            timeout = node.loop()
                    .schedule(
                            node.config().electionTimeoutNanos() * 10, () -> fail("The join request timed out.", null));
        }

        void stop() {
            isFinished = true;
            if (choice != null) {
                choice.cancel();
            }
            if (survey != null) {
                survey.cancel();
            }
            if (timeout != null) {
                timeout.cancel();
            }
            if (connection != null) {
                connection.close();
            }
        }

        private void fail(String detail, @Nullable String leader) {
            if (!isFinished) {
                stop();
                failed(address, detail, leader);
            }
        }

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            if (isFinished) {
                return;
            }
            if (welcome.cluster().equals(ClusterId.UNKNOWN)) {
                fail("The node at this address does not belong to a cluster yet.", null);
                return;
            }
            if (node.cluster().equals(ClusterId.UNKNOWN)
                    && resources.environment().groupName() == null) {
                choose(opened, welcome);
            } else {
                checkPolicy(opened, welcome);
            }
        }

        private void choose(Connection opened, Verdict.Welcome welcome) {
            Transport transport = resources.environment().transport();
            long handshakeNanos = node.loop().nanoTime() - startNanos;
            choice = new ClusterChoice(
                    node.loop(), transport, address, welcome, handshakeNanos, successors, objection -> {
                        if (objection == null) {
                            checkPolicy(opened, welcome);
                        } else {
                            fail(objection.detail(), null);
                        }
                    });
            choice.start(admission.via());
        }

        /** Precedes the request, so that a rejected member gets no data and changes no membership. */
        private void checkPolicy(Connection opened, Verdict.Welcome welcome) {
            boolean mayExpectPolicy = welcome.expectsPolicy().orElse(true);
            if (!mayExpectPolicy || !PolicySurvey.isNeeded(node, resources)) {
                enter(opened, welcome);
                return;
            }
            survey = new PolicySurvey(node, resources, welcome.cluster(), result -> {
                switch (result) {
                    case NOT_ALL_ENFORCE -> enter(opened, welcome);
                    case NO_RESPONSE ->
                        fail(
                                "It did not report whether it enforces an access policy, and this member has none. "
                                        + PolicyRequirement.REMEDY,
                                null);
                    case ALL_ENFORCE -> {
                        stop();
                        lifecycle.joinRejected("This server has no access policy, but all members that respond"
                                + " enforce one. " + PolicyRequirement.REMEDY);
                    }
                }
            });
            survey.start(address);
        }

        private void enter(Connection opened, Verdict.Welcome welcome) {
            // Record the cluster id before sending the request, so that the leader's connection is accepted.
            resources
                    .identity()
                    .setCluster(
                            welcome.cluster(),
                            () -> sendJoin(opened),
                            full -> fail(String.valueOf(full.getMessage()), null));
        }

        private void sendJoin(Connection opened) {
            if (!isFinished) {
                hasSentRequest = true;
                List<Packet.MachineRef> machines =
                        new MachineRegistry(node.config().options().machines()).refs();
                Server self =
                        new Server(node.self(), node.advertised(), node.config().isWitness());
                opened.send(
                        node.group(),
                        new Packet.Join(
                                node.nextRequestId(),
                                self,
                                admission.isReplica(),
                                replaced,
                                levels.highest(),
                                false,
                                machines));
            }
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            if (packet instanceof Packet.Joining) {
                // The leader promotes this member automatically. Retry if that takes too long.
                accepted(address);
                stop();
                node.loop().schedule(node.config().electionTimeoutNanos() * 10, JoinProcedure.this::tryNext);
            } else if (packet instanceof Packet.Raft raft && raft.message() instanceof Message.Removed && !isFinished) {
                lifecycle.removed();
            } else if (packet instanceof Packet.Refused refused && !node.isStopped()) {
                Packet.Refusal rejection = refused.refusal();
                // The entry that added a predecessor may have been overwritten since the lookup.
                boolean mayBeStale = predecessor != null && !predecessor.equals(rejectedPredecessor);
                if (rejection.code() == Packet.Refusal.Code.INVALID && mayBeStale) {
                    rejectedPredecessor = predecessor;
                    fail(rejection.detail(), null);
                } else if (rejection.code() == Packet.Refusal.Code.INVALID) {
                    stop();
                    lifecycle.joinRejected(address + ": " + rejection.detail());
                } else {
                    fail(rejection.detail(), rejection.leader());
                }
            }
        }

        @Override
        public void closed(Connection old, CloseReason reason) {
            boolean isFinal = reason.refusal() == Verdict.Code.OPTIONS
                    || reason.refusal() == Verdict.Code.LEVEL
                    || reason.refusal() == Verdict.Code.DENIED;
            if (isFinal && !isFinished) {
                stop();
                lifecycle.joinRejected(address + ": " + reason.detail());
            } else if (!isFinished && isGroupNowhere(address, reason.refusal())) {
                stop();
                lastErrors.put(address, reason.detail());
                lifecycle.joinRejected(lastErrors());
            } else {
                Verdict.Code code = reason.refusal();
                if (code != null && !isFinished) {
                    lifecycle.rejectedAt(address, code);
                }
                fail(reason.detail(), null);
            }
        }
    }
}
