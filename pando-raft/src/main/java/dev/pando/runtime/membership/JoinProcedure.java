package dev.pando.runtime.membership;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.ProtocolLevel;
import dev.pando.core.membership.Server;
import dev.pando.internal.EventLoop;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.runtime.peer.ProtocolLevelManager;
import dev.pando.storage.directory.Admission;
import dev.pando.transport.Backoff;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends join requests until this member belongs to the cluster or is closed. Tries each known address in turn, and the
 * leader's address first when a response names it. Duplicate requests are harmless. Runs on the node's event loop.
 */
final class JoinProcedure {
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

    private @Nullable Attempt attempt;
    private final Backoff backoff;
    private boolean isStopped;

    /** Whether the last request went to a member that is too old to check this member's state machines. */
    private boolean isUnchecked;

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
        if (attempt != null) {
            attempt.stop();
        }
    }

    boolean isUnchecked() {
        return isUnchecked;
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
        attempt = new Attempt(address);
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

    private final class Attempt implements ConnectionHandler {
        private final String address;
        private @Nullable Connection connection;
        private EventLoop.@Nullable Timer timeout;
        private boolean isFinished;

        Attempt(String address) {
            this.address = address;
        }

        void start() {
            // This node is not a member yet, but its options must already match the cluster's.
            connection = dialer.connect(address, dialer.hello(null, null), this);
            timeout = node.loop()
                    .schedule(
                            node.config().electionTimeoutNanos() * 10, () -> fail("The join request timed out.", null));
        }

        void stop() {
            isFinished = true;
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
            // Record the cluster id before sending the request, so that the leader's connection is accepted.
            resources
                    .identity()
                    .setCluster(
                            welcome.cluster(),
                            () -> sendJoin(opened, welcome.level()),
                            full -> fail(String.valueOf(full.getMessage()), null));
        }

        private void sendJoin(Connection opened, int level) {
            if (!isFinished) {
                isUnchecked = level < ProtocolLevel.MACHINE_CATALOG;
                Server self = new Server(node.self(), node.advertised());
                opened.send(
                        node.group(),
                        new Packet.Join(
                                node.nextRequestId(),
                                self,
                                admission.isReplica(),
                                admission.replaced(),
                                levels.highest(),
                                false,
                                isUnchecked
                                        ? null
                                        : new MachineRegistry(
                                                        node.config().options().machines())
                                                .refs()));
            }
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            if (packet instanceof Packet.Joining) {
                // The leader promotes this member automatically. Retry if that takes too long.
                lastErrors.put(address, "The cluster accepted this member, but it has not caught up yet.");
                stop();
                node.loop().schedule(node.config().electionTimeoutNanos() * 10, JoinProcedure.this::tryNext);
            } else if (packet instanceof Packet.Refused refused) {
                Packet.Refusal rejection = refused.refusal();
                if (rejection.code() == Packet.Refusal.Code.INVALID) {
                    stop();
                    lifecycle.joinRejected(address + ": " + rejection.detail());
                } else {
                    fail(rejection.detail(), rejection.leader());
                }
            }
        }

        @Override
        public void closed(Connection old, CloseReason reason) {
            boolean isFinal = reason.refusal() == Verdict.Code.OPTIONS || reason.refusal() == Verdict.Code.LEVEL;
            if (isFinal && !isFinished) {
                stop();
                lifecycle.joinRejected(address + ": " + reason.detail());
            } else {
                fail(reason.detail(), null);
            }
        }
    }
}
