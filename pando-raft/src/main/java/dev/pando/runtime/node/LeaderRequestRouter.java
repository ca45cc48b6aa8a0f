package dev.pando.runtime.node;

import dev.pando.core.membership.Server;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.leadership.LeadershipTransfers;
import dev.pando.runtime.read.ReadIndexBatcher;
import dev.pando.runtime.read.ReadIndexHandler;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Routes the requests that only the leader can serve: read index, join, membership change, leadership transfer and
 * status. They come from this member, clients, joining members or forwarding members. A member that is not the leader
 * forwards them at most one hop. Runs on the node's event loop.
 */
public final class LeaderRequestRouter implements LeaderRequests {
    private final NodeContext node;
    private final NodeComponents components;
    private final LeadershipTransfers transfers;
    private final ReadIndexHandler reads;
    private final ReadIndexBatcher byQuorum;
    private final ReadIndexBatcher byLease;

    /** Requests forwarded to the leader, keyed by the request id that they were forwarded with. */
    private final Map<Long, Forwarded> forwarded = new TreeMap<>();

    private long now;

    /**
     * A request that waits for the leader's response.
     *
     * @param request the request as it was sent
     * @param reply receives the response
     * @param untilTick the tick at which the request times out
     */
    private record Forwarded(Packet request, Consumer<Packet> reply, long untilTick) {}

    LeaderRequestRouter(NodeContext node, NodeComponents components) {
        this.node = node;
        this.components = components;
        this.transfers = new LeadershipTransfers(node);
        this.reads = new ReadIndexHandler(node);
        this.byQuorum = newReadBatcher(false);
        this.byLease = newReadBatcher(true);
    }

    @Override
    public void handle(Packet request, Consumer<Packet> reply) {
        if (request instanceof Packet.ReadIndex read) {
            if (read.forwarded()) {
                askReadIndex(read, reply);
            } else {
                ReadIndexBatcher batcher = read.leaseSuffices() ? byLease : byQuorum;
                batcher.add(answer -> reply.accept(withId(answer, read.requestId())));
            }
        } else if (request instanceof Packet.Join join) {
            if (node.leads()) {
                components.configChanges.join(join, reply);
            } else {
                spreadAddress(join);
                forward(
                        join.forwarded(),
                        join.requestId(),
                        reply,
                        id -> new Packet.Join(
                                id, join.server(), join.isReplica(), join.replaced(), join.highestLevel(), true),
                        20);
            }
        } else if (request instanceof Packet.Reconfigure reconfigure) {
            if (node.leads()) {
                components.configChanges.reconfigure(reconfigure, reply);
            } else {
                forward(
                        reconfigure.forwarded(),
                        reconfigure.requestId(),
                        reply,
                        id -> new Packet.Reconfigure(id, reconfigure.reconfiguration(), true),
                        20);
            }
        } else if (request instanceof Packet.Transfer transfer) {
            transfers.handle(transfer, reply);
        } else if (request instanceof Packet.Status status) {
            if (node.leads() || status.forwarded()) {
                reply.accept(components.statusPublisher.statusReply(status.requestId()));
            } else {
                forwardStatus(status, reply);
            }
        } else {
            throw new IllegalArgumentException("Not a request: " + request);
        }
    }

    /**
     * Passes a known member's address on to the peers while there is no leader. The member may have moved, and without
     * a leader the move can't be recorded, yet a candidate may need its vote.
     */
    private void spreadAddress(Packet.Join join) {
        boolean isKnown = components.peers.heardOf(join.server());
        if (isKnown && !join.forwarded() && node.core().leader() == null) {
            Packet told = new Packet.Join(
                    node.nextRequestId(), join.server(), join.isReplica(), join.replaced(), join.highestLevel(), true);
            components.peers.spread(told, join.server().id());
        }
    }

    /**
     * Handles a reconnect to the leader. Requests sent on the old connection get no response, so they are rejected,
     * except for reads, which are retried transparently.
     */
    void leaderReachable() {
        refuseWhere(
                f -> !(f.request() instanceof Packet.ReadIndex),
                "The connection to the leader was lost. Retry the request.");
        byQuorum.askAgain();
        byLease.askAgain();
    }

    private ReadIndexBatcher newReadBatcher(boolean leaseSuffices) {
        return new ReadIndexBatcher(
                answer -> askReadIndex(new Packet.ReadIndex(node.nextRequestId(), leaseSuffices, false), answer),
                node.config().electionTicks() / 2);
    }

    private void askReadIndex(Packet.ReadIndex read, Consumer<Packet> reply) {
        if (node.leads()) {
            reads.read(read, reply);
        } else {
            forward(
                    read.forwarded(),
                    read.requestId(),
                    reply,
                    id -> new Packet.ReadIndex(id, read.leaseSuffices(), true),
                    2);
        }
    }

    /** Handles a response or a rejection from the leader. */
    void answered(Packet answer) {
        if (transfers.answered(answer)) {
            return;
        }
        if (answer instanceof Packet.ReadIndexReply reply) {
            pass(reply.requestId(), reply);
        } else if (answer instanceof Packet.Joining joining) {
            pass(joining.requestId(), joining);
        } else if (answer instanceof Packet.Reconfigured reconfigured) {
            pass(reconfigured.requestId(), reconfigured);
        } else if (answer instanceof Packet.StatusReply status) {
            pass(status.requestId(), status);
        } else if (answer instanceof Packet.Refused refused) {
            pass(refused.requestId(), refused);
        }
    }

    void tick() {
        now++;
        transfers.tick();
        byQuorum.tick();
        byLease.tick();
        refuseWhere(f -> f.untilTick() <= now, "The leader did not respond in time. Retry the request.");
    }

    /** Rejects the requests forwarded to the former leader, because they may be lost. */
    void leaderChanged() {
        refuseWhere(f -> true, "The leader has changed. Retry the request.");
        transfers.leaderChanged();
    }

    /** Fails all pending requests when the member stops. */
    void close() {
        leaderChanged();
        transfers.close();
    }

    private void refuseWhere(Predicate<Forwarded> which, String detail) {
        List<Long> rejected = new ArrayList<>();
        forwarded.forEach((id, f) -> {
            if (which.test(f)) {
                rejected.add(id);
            }
        });
        Packet.Refusal refusal = new Packet.Refusal(Packet.Refusal.Code.NO_LEADER, null, detail);
        rejected.forEach(id -> pass(id, new Packet.Refused(id, refusal)));
    }

    /** Forwards a status request. A follower that can't reach the leader responds with its own status. */
    private void forwardStatus(Packet.Status status, Consumer<Packet> reply) {
        forward(
                false,
                status.requestId(),
                answer -> reply.accept(
                        answer instanceof Packet.Refused
                                ? components.statusPublisher.statusReply(status.requestId())
                                : answer),
                id -> new Packet.Status(id, true),
                1);
    }

    private void forward(
            boolean alreadyForwarded,
            long requestId,
            Consumer<Packet> reply,
            LongFunction<Packet> request,
            int electionTimeouts) {
        if (alreadyForwarded) {
            reply.accept(new Packet.Refused(requestId, node.refusals().notLeader()));
        } else {
            send(requestId, reply, request, electionTimeouts, node::sendToLeader);
        }
    }

    @Override
    public void joinThroughAnybody(Server server, int turn, Consumer<Packet> reply) {
        send(
                node.nextRequestId(),
                reply,
                id -> new Packet.Join(id, server, false, null, components.level.highest(), false),
                1,
                packet -> components.peers.sendToAnybody(turn, packet));
    }

    private void send(
            long requestId,
            Consumer<Packet> reply,
            LongFunction<Packet> request,
            int electionTimeouts,
            Predicate<Packet> sender) {
        long id = node.nextRequestId();
        long untilTick = now + (long) electionTimeouts * node.config().electionTicks();
        Packet packet = request.apply(id);
        forwarded.put(id, new Forwarded(packet, answer -> reply.accept(withId(answer, requestId)), untilTick));
        if (!sender.test(packet)) {
            pass(id, new Packet.Refused(id, node.refusals().noLeader()));
        }
    }

    private void pass(long id, Packet answer) {
        Forwarded waiting = forwarded.remove(id);
        if (waiting != null) {
            waiting.reply().accept(answer);
        }
    }

    private static Packet withId(Packet answer, long id) {
        if (answer instanceof Packet.ReadIndexReply reply) {
            return new Packet.ReadIndexReply(id, reply.index());
        } else if (answer instanceof Packet.Joining joining) {
            return new Packet.Joining(id, joining.cluster(), joining.index());
        } else if (answer instanceof Packet.Reconfigured reconfigured) {
            return new Packet.Reconfigured(id, reconfigured.index(), reconfigured.configuration());
        } else if (answer instanceof Packet.StatusReply status) {
            return status.withRequestId(id);
        } else if (answer instanceof Packet.Refused refused) {
            return new Packet.Refused(id, refused.refusal());
        }
        throw new IllegalArgumentException("Not a response: " + answer);
    }
}
